package io.replicatedlog.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "restore", description = "Make the data directory of a new log's first node from a backup.")
final class RestoreBackup implements Callable<Integer> {

    private final Shell shell;

    @Parameters(index = "0", paramLabel = "FILE", description = "The backup; - for standard input.")
    String file;

    @Parameters(index = "1", paramLabel = "DIRECTORY", description = "Empty or missing.")
    Path directory;

    RestoreBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        shell.backups(file, Shell.IN, shell::print)
                .restore(file, directory, shell.environment().get("REPLICATEDLOG_RETENTION_MS"));
        return 0;
    }
}
