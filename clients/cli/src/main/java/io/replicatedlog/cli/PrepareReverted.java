package io.replicatedlog.cli;

import io.replicatedlog.backup.RevertedDirectory;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "reverted",
        description = "Prepare a stopped node's data directory after a rollback to a snapshot or another old copy.")
final class PrepareReverted implements Callable<Integer> {
    private final Shell shell;

    @Spec
    CommandSpec command;

    @Parameters(paramLabel = "DIRECTORY", description = "The data directory.")
    Path directory;

    @Option(
            names = "--refill",
            description = "Resync this node, if most nodes were not rolled back. It does not vote until the resync"
                    + " is complete.")
    boolean refills;

    @Option(
            names = "--new-log",
            description = "Bootstrap a log with a new id from these entries, as restore does. For the first node;"
                    + " the others start empty.")
    boolean beginsNewLog;

    PrepareReverted(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        if (refills == beginsNewLog) {
            throw new ParameterException(command.commandLine(), "Give either --refill, or --new-log");
        }
        if (Files.notExists(directory.resolve(IdentityFile.NAME)) || Files.isRegularFile(directory)) {
            throw new CommandFailure(directory + " is not a data directory: it has no file " + IdentityFile.NAME);
        }
        shell.ending().reached("repeat the command before you start the node");
        String result;
        try (Disk disk = new DirectoryDisk(directory, PosixFiles.ownerOnly(directory))) {
            try {
                result = prepare(new RevertedDirectory(disk));
            } finally {
                PosixFiles.giveFilesToOwnerOf(directory);
            }
        } catch (ReplicatedLogException e) {
            throw new IOException(e.getMessage(), e);
        }
        shell.print(result);
        return 0;
    }

    private String prepare(RevertedDirectory reverted) throws IOException {
        if (refills) {
            reverted.markIncomplete(UUID.randomUUID());
            return directory
                    + " is marked as incomplete. Start the node; its vote counts again once the other nodes have refilled it";
        }
        if (!shell.confirms(() -> "Begin a new log from " + directory
                + "? Clients must then read the log again, and the other nodes must start empty.")) {
            throw new CommandFailure("Nothing was changed");
        }
        return directory + " begins a new log with its entries before offset " + reverted.beginNewLog(UUID.randomUUID())
                + ". Start it as the first node, and the other nodes with empty directories. Then repeat the erasures that came after this copy";
    }
}
