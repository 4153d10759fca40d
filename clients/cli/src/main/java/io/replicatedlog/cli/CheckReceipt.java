package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.audit.MessageFile;
import io.replicatedlog.cli.audit.Receipt;
import io.replicatedlog.cli.audit.VerifierKey;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.shell.Shell;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "check", description = "Check that a receipt proves a message. Needs no node and no evidence.")
final class CheckReceipt implements Callable<Integer> {

    private final Shell shell;

    @Parameters(index = "0", paramLabel = "RECEIPT", description = "The file that audit prove has written.")
    Path receipt;

    @Parameters(
            index = "1",
            paramLabel = "MESSAGE",
            description = "A file with the message; a trailing newline is allowed.")
    Path message;

    @Option(
            names = "--verifier",
            required = true,
            paramLabel = "KEY",
            description = "The verifier key that audit init has printed, or a file with it.")
    String verifier;

    CheckReceipt(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        shell.ending().reached("the receipt is not confirmed");
        Leaf leaf = Receipt.check(receipt, VerifierKey.ofArgument(verifier));
        boolean isExact = MessageFile.compare(message, leaf);
        shell.show(message + (isExact ? "" : ", without its last line end or byte-order mark,")
                + " was sealed as entry " + leaf.offset()
                + (leaf.stream().isEmpty() ? "" : " in stream " + leaf.stream())
                + ", with the time " + Instant.ofEpochMilli(leaf.timestamp())
                + (leaf.writer().isEmpty() ? "" : ", written by " + leaf.writer())
                + (leaf.isErasure() ? "; it is an erasure of " + Words.selection(leaf) : ""));
        return 0;
    }
}
