package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "salvage",
        description = "Save what is intact in a damaged data directory as a backup, and list what is not.")
final class SalvageDirectory implements Callable<Integer> {

    private final Shell shell;

    @Parameters(
            index = "0",
            paramLabel = "DIRECTORY",
            description = "A stopped node's data directory. It is not modified.")
    Path directory;

    @Parameters(index = "1", paramLabel = "FILE", description = "A new file, or a pipe; - for standard output.")
    String file;

    SalvageDirectory(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        shell.backups(file, Shell.OUT, shell::print).salvage(directory, file);
        return 0;
    }
}
