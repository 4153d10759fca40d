package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Evidence;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "prove", description = "Write a receipt for one sealed entry. Needs no node and no private key.")
final class ProveEntry implements Callable<Integer> {

    private final Shell shell;

    @Parameters(index = "0", paramLabel = "EVIDENCE", description = "The directory that audit init created.")
    Path directory;

    @Parameters(index = "1", paramLabel = "OFFSET", description = "The entry. If it was sealed twice, the newer one.")
    long number;

    @Option(names = "--leaf", description = "OFFSET is the index of a leaf; reaches entries of a replaced log.")
    boolean isLeaf;

    ProveEntry(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        shell.ending().reached("no receipt was written");
        Evidence evidence = new Evidence(directory, Evidence.verifierOf(directory));
        long index = isLeaf ? number : evidence.indexOf(number).orElse(-1);
        if (index < 0 || index >= evidence.size()) {
            throw new CommandFailure((isLeaf ? "Leaf " : "Entry ") + number + " is not sealed in " + directory);
        }
        if (evidence.leaf(index).isErased()) {
            shell.note(
                    "The entry was erased before it was sealed; the receipt has its time and its stream, but proves no message");
        }
        try (Lines out = shell.lines()) {
            evidence.receipt(index).lines().forEach(out::write);
        }
        return 0;
    }
}
