package io.replicatedlog.cli;

import io.replicatedlog.backup.BackupSource;
import io.replicatedlog.backup.Backups;
import io.replicatedlog.client.Level;
import java.io.IOException;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.HttpsURLConnection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "backup", description = "Back up the log while it runs. Extends an existing file.")
final class SaveBackup implements Callable<Integer> {

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "FILE", description = "The backup; - for standard output.")
    String file;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "linearizable (default), or committed, which needs no majority.")
    Level level = Level.LINEARIZABLE;

    SaveBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        if (level == Level.LOCAL) {
            throw connection.misuse("--level must be linearizable or committed");
        }
        Backups backups = shell.backups(file, Shell.OUT);
        URI node = URI.create(node());
        connection.tls().ifPresent(tls -> HttpsURLConnection.setDefaultSSLSocketFactory(tls.getSocketFactory()));
        backups.save(new BackupSource(node, connection.token(), level == Level.LINEARIZABLE), file);
        return 0;
    }

    /** The primary if it is among the given nodes; otherwise the node with the most committed entries. */
    private String node() {
        List<AdminCalls.Answer> answers = new AdminCalls(shell, connection)
                .states(answer -> answer.body().getString("mode", "").equals("READ_WRITE"));
        return answers.stream()
                .filter(answer -> answer.isSuccess() && answer.body().containsKey("committed"))
                .max(Comparator.comparing(
                        answer -> answer.body().getJsonNumber("committed").longValue()))
                .orElseThrow(() -> new CommandFailure(AdminCalls.cause(answers)))
                .node();
    }
}
