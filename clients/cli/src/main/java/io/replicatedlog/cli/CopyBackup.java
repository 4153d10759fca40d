package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "copy", description = "Copy a backup file or an archive into an archive, without the erased messages.")
final class CopyBackup implements Callable<Integer> {

    private final Shell shell;

    @Parameters(index = "0", paramLabel = "BACKUP", description = "A file or an archive; it is only read.")
    Path backup;

    @Parameters(
            index = "1",
            paramLabel = "ARCHIVE",
            description = "A directory: missing, empty, or an archive to extend.")
    Path directory;

    @Option(names = "--from", paramLabel = "OFFSET", description = "The first entry to copy.")
    Long from;

    @Option(names = "--accept-gap", description = "Continue although BACKUP starts behind the end of ARCHIVE.")
    boolean isGapAccepted;

    CopyBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        shell.archives(shell::print)
                .copy(backup, from == null ? OptionalLong.empty() : OptionalLong.of(from), directory, isGapAccepted);
        return 0;
    }
}
