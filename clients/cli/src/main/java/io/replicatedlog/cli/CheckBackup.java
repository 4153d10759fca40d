package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.FileNames;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "check", description = "Verify every byte of a backup.")
final class CheckBackup implements Callable<Integer> {

    private final Shell shell;

    @Parameters(paramLabel = "FILE", description = "A file, an archive, or - for standard input.")
    String file;

    CheckBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        if (Archive.isMeant(file)) {
            shell.archives(shell::show).check(FileNames.path(file));
        } else {
            shell.backups(file, Shell.IN, shell::show).check(file);
        }
        return 0;
    }
}
