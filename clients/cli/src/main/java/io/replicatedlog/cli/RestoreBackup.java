package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.FileNames;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "restore", description = "Make the data directory of a new log's first node from a backup.")
final class RestoreBackup implements Callable<Integer> {

    private final Shell shell;

    @Parameters(index = "0", paramLabel = "FILE", description = "A file, an archive, or - for standard input.")
    String file;

    @Parameters(index = "1", paramLabel = "DIRECTORY", description = "Empty or missing.")
    Path directory;

    @Option(
            names = "--from",
            paramLabel = "OFFSET",
            description = "The first entry to restore; not from standard input.")
    Long from;

    RestoreBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        String retentionMs = shell.environment().get("REPLICATEDLOG_RETENTION_MS");
        if (from != null || Archive.isMeant(file)) {
            OptionalLong first = from == null ? OptionalLong.empty() : OptionalLong.of(from);
            shell.archives(shell::print).restore(FileNames.path(file), first, directory, retentionMs);
        } else {
            shell.backups(file, Shell.IN, shell::print).restore(file, directory, retentionMs);
        }
        return 0;
    }
}
