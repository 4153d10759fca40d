package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.ArchiveBackup;
import io.replicatedlog.backup.ArchiveException;
import io.replicatedlog.backup.BackupSource;
import io.replicatedlog.backup.FileNames;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.ReadLevel;
import io.replicatedlog.cli.shell.AgeOption;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Back up the log while it runs. An existing file or archive is extended incrementally.")
final class SaveBackup implements Callable<Integer> {

    private static final long MIN_PAUSE_MS = 1_000;

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(
            paramLabel = "FILE",
            description = "A file; - for standard output; or an archive: a directory, or a new name that ends with /.")
    String file;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "The read consistency: linearizable (default), or committed, which needs no majority.")
    ReadLevel level = ReadLevel.LINEARIZABLE;

    @Option(
            names = {"-f", "--follow"},
            description = "Back up to an archive continuously, and wait for unavailable nodes.")
    boolean isFollowing;

    @Option(
            names = "--every",
            paramLabel = "AGE",
            description = "The pause between backups with --follow, like 10s or 1h. Default: 5m.")
    Age every = Age.of("5m");

    @Option(
            names = "--accept-gap",
            description = "Continue an archive although entries were trimmed before they were archived.")
    boolean isGapAccepted;

    @Option(
            names = "--keep",
            converter = AgeOption.ToKeepOrForever.class,
            paramLabel = "AGE",
            description = "Store a minimum age in the archive, like 7y or forever. prune then rejects a shorter one.")
    Age keep;

    @Option(
            names = "--erase-after",
            converter = AgeOption.ToKeepOrForever.class,
            paramLabel = "AGE",
            description =
                    "Store in the archive how long it keeps erased messages after their erasure arrives, so that you can"
                            + " recover them. Use forever for a locked bucket. Default: " + ArchiveBackup.ERASE_AFTER
                            + "; an archive with --keep has no default.")
    Age eraseAfter;

    @Option(
            names = "--upload",
            paramLabel = "REMOTE",
            description = "Upload the archive with rclone, into a folder of its own below this path, like s3:logs.")
    String upload;

    SaveBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {

        if (Archive.isMeant(file)) {
            shell.ending().reached("no entry was saved");
            ArchiveBackup.Options options = new ArchiveBackup.Options(
                    FileNames.path(file),
                    isGapAccepted,
                    Optional.ofNullable(keep),
                    Optional.ofNullable(eraseAfter),
                    Optional.ofNullable(upload));
            shell.archives(shell::print).save(source(), options);
            while (isFollowing) {
                Thread.sleep(Math.max(every.ms(), MIN_PAUSE_MS));
                extendAgain(options.repeated());
            }
        } else if (isFollowing || isGapAccepted) {
            throw connection.misuse(
                    "--follow and --accept-gap need an archive: a directory, or a new name that ends with /");
        } else if (keep != null || eraseAfter != null || upload != null) {
            throw connection.misuse((keep != null ? "--keep" : eraseAfter != null ? "--erase-after" : "--upload")
                    + " needs an archive: a directory, or a new name that ends with /");
        } else {
            shell.backups(file, Shell.OUT, shell::print).save(this::source, file);
        }
        return 0;
    }

    /** Only a fault of the archive ends the command. */
    private void extendAgain(ArchiveBackup.Options options) throws ArchiveException {
        try {
            shell.archives(shell::progress).save(source(), options);
        } catch (ArchiveException e) {
            throw e;
        } catch (IOException | CommandFailure e) {
            shell.complain(shell.explain(e) + "; trying again in " + every);
        }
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
