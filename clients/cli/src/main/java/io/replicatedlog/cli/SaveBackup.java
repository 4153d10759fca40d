package io.replicatedlog.cli;

import io.replicatedlog.backup.BackupSource;
import java.io.IOException;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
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
    ReadLevel level = ReadLevel.LINEARIZABLE;

    SaveBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        shell.backups(file, Shell.OUT, shell::print).save(this::source, file);
        return 0;
    }

    private BackupSource source() {
        return new BackupSource(
                URI.create(node()),
                connection.token(),
                connection.tls(),
                level == ReadLevel.LINEARIZABLE,
                connection.timeout());
    }

    /** The primary if it is among the given nodes; otherwise the node with the most committed entries. */
    private String node() {
        List<AdminCalls.Answer> answers = new AdminCalls(shell, connection)
                .states(answer -> answer.body().getString("mode", "").equals("READ_WRITE"));
        return answers.stream()
                .filter(answer -> answer.isSuccess() && answer.body().containsKey("committed"))
                .max(Comparator.comparing(
                        answer -> answer.body().getJsonNumber("committed").longValue()))
                .orElseThrow(() -> AdminCalls.failure(answers))
                .node();
    }
}
