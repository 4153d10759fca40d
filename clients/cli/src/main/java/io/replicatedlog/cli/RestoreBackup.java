package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.Backups;
import io.replicatedlog.backup.FileNames;
import io.replicatedlog.backup.Range;
import io.replicatedlog.backup.StandbyDirectory;
import io.replicatedlog.cli.entries.RangeOptions;
import io.replicatedlog.cli.node.ConfiguredNode;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.log.RetentionAge;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "restore", description = "Restore a backup into a data directory, for the first node of a new log.")
final class RestoreBackup extends NewDirectoryCommand {

    private final Shell shell;

    @Parameters(index = "0", paramLabel = "FILE", description = "A file, an archive, or - for standard input.")
    String file;

    @Mixin
    RangeOptions entries;

    @Option(
            names = "--undo",
            paramLabel = "ERASURE",
            description =
                    "With --until or --log-id: do not repeat the later erasure at this offset, or those of the log with"
                            + " this id. Can be repeated.")
    List<String> undone = new ArrayList<>();

    @Option(
            names = "--standby",
            description = "For a node of a standby site: keep the log's id, and copy only the later entries.")
    boolean isStandby;

    RestoreBackup(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Range range = entries.range(shell);
        if (range.equals(Range.ALL) && !undone.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--undo needs --until or --log-id");
        }
        if (isStandby && !range.equals(Range.ALL)) {
            throw new ParameterException(command.commandLine(), "--standby needs the whole backup");
        }
        if (!range.equals(Range.ALL) && Backups.STANDARD.equals(file)) {
            throw new CommandFailure(
                    "--log-id, --from and --until need a file or an archive, and cannot read standard input");
        }
        ConfiguredNode node = node(shell);
        RetentionAge retention = RetentionAge.ofEnvironment(node.settings()).orElse(null);
        if (!range.equals(Range.ALL) || Archive.isMeant(file)) {
            shell.archives(shell::print)
                    .restore(FileNames.path(file), range, Set.copyOf(undone), node.data(), retention);
        } else {
            shell.backups(file, Shell.IN, shell::print).restore(file, node.data(), retention);
        }
        if (isStandby) {
            shell.ending().reached("the restore is not complete; empty " + node.data() + " before the next one");
            shell.print("It is ready for a standby node of log " + StandbyDirectory.keepLog(node.data()));
        }
        return 0;
    }
}
