package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.Backups;
import io.replicatedlog.backup.FileNames;
import io.replicatedlog.backup.Range;
import io.replicatedlog.cli.entries.RangeOptions;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "restore", description = "Make the data directory of a new log's first node from a backup.")
final class RestoreBackup implements Callable<Integer> {

    private final Shell shell;

    @Parameters(index = "0", paramLabel = "FILE", description = "A file, an archive, or - for standard input.")
    String file;

    @Parameters(index = "1", paramLabel = "DIRECTORY", description = "Empty or missing.")
    Path directory;

    @Mixin
    RangeOptions entries;

    RestoreBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        String retentionMs = shell.environment().get("REPLICATEDLOG_RETENTION_MS");
        Range range = entries.range();
        if (!range.equals(Range.ALL) && Backups.STANDARD.equals(file)) {
            throw new CommandFailure("--from and --until need a file or an archive, and cannot read standard input");
        }
        if (!range.equals(Range.ALL) || Archive.isMeant(file)) {
            shell.archives(shell::print).restore(FileNames.path(file), range, directory, retentionMs);
        } else {
            shell.backups(file, Shell.IN, shell::print).restore(file, directory, retentionMs);
        }
        return 0;
    }
}
