package io.replicatedlog.cli;

import io.replicatedlog.backup.ArchiveCopy;
import io.replicatedlog.cli.entries.RangeOptions;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin
    RangeOptions entries;

    @Option(names = "--accept-gap", description = "Continue although BACKUP starts after the end of ARCHIVE.")
    boolean isGapAccepted;

    @Option(names = "--accept-erased", description = "Continue although ARCHIVE contains messages that BACKUP erases.")
    boolean isErasedAccepted;

    @Option(
            names = "--erasures-of",
            paramLabel = "SUCCESSOR",
            description = "Also apply the erasures in this backup of a log that continues BACKUP, but knows no parent.")
    Path successor;

    CopyBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        shell.archives(shell::print)
                .copy(new ArchiveCopy(
                        backup,
                        entries.range(shell),
                        directory,
                        isGapAccepted,
                        isErasedAccepted,
                        Optional.ofNullable(successor)));
        return 0;
    }
}
