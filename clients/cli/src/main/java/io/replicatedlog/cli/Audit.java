package io.replicatedlog.cli;

import io.replicatedlog.backup.FileNames;
import io.replicatedlog.cli.audit.SignerKey;
import io.replicatedlog.cli.shell.CommandFailure;
import java.nio.file.Path;
import picocli.CommandLine.Command;

@Command(
        name = "audit",
        description = "Keep signed evidence of the log, and compare the log with it.",
        subcommands = {InitEvidence.class, SealLog.class, VerifyLog.class, ProveEntry.class, CheckReceipt.class})
final class Audit {

    private Audit() {}

    /** The value of {@code --key}. A message about a missing file would print a key that is given in its place. */
    static Path keyFile(String argument) {
        if (SignerKey.isIn(argument)) {
            throw new CommandFailure("--key takes the name of a file, not the key itself");
        }
        return FileNames.path(argument);
    }
}
