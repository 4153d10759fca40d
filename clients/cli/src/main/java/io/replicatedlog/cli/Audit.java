package io.replicatedlog.cli;

import io.replicatedlog.backup.FileNames;
import io.replicatedlog.cli.audit.ChosenStreams;
import io.replicatedlog.cli.audit.SignerKey;
import io.replicatedlog.cli.shell.CommandFailure;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

@Command(
        name = "audit",
        description = "Keep signed evidence of the log, and use it to detect tampering.",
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

    /** @param patterns the values of {@code --streams} */
    static ChosenStreams streams(List<String> patterns, CommandLine command) {
        try {
            if (patterns.isEmpty() && command.getParseResult().hasMatchedOption("--streams")) {
                throw new IllegalArgumentException("--streams is empty");
            }
            return ChosenStreams.of(patterns);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, e.getMessage(), e);
        }
    }
}
