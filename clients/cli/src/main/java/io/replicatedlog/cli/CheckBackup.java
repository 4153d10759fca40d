package io.replicatedlog.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "check", description = "Check every byte of a backup.")
final class CheckBackup implements Callable<Integer> {

    private final Shell shell;

    @Parameters(paramLabel = "FILE", description = "The backup; - for standard input.")
    String file;

    CheckBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        shell.backups(file, Shell.IN, shell::show).check(file);
        return 0;
    }
}
