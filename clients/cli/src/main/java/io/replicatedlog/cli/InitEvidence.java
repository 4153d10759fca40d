package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.ChosenStreams;
import io.replicatedlog.cli.audit.Evidence;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.StoredText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "init", description = "Create a private key and empty evidence. Prints the public verifier key.")
final class InitEvidence implements Callable<Integer> {

    private final Shell shell;

    @Spec
    CommandSpec command;

    @Parameters(paramLabel = "EVIDENCE", description = "A directory; empty or missing.")
    Path directory;

    @Option(
            names = "--key",
            required = true,
            paramLabel = "FILE",
            description = "A new file for the private key, outside of EVIDENCE.")
    String keyFile;

    @Option(
            names = "--origin",
            converter = StoredText.class,
            paramLabel = "NAME",
            description = "The unique name of evidence and key, like example.com/orders. Default: a random name.")
    String origin;

    @Option(
            names = "--streams",
            paramLabel = "STREAMS",
            split = ",",
            description = "Evidence of only these streams or prefixes, like 'audit-*'. Default: the whole log.")
    List<String> streams = new ArrayList<>();

    InitEvidence(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        if (origin != null && !origin.matches("[!-~&&[^+]]{1,200}")) {
            throw new ParameterException(
                    command.commandLine(), "--origin must have 1 to 200 characters of ASCII, without spaces and +");
        }
        ChosenStreams chosen = Audit.streams(streams, command.commandLine());
        String name = origin == null ? "replicated-log/" + UUID.randomUUID() : origin;
        shell.ending().reached("the key and the evidence may be incomplete");
        shell.print(
                Evidence.create(directory, Audit.keyFile(keyFile), name, chosen).toString());
        return 0;
    }
}
