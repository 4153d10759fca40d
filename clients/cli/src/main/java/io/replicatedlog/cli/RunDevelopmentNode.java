package io.replicatedlog.cli;

import io.replicatedlog.cli.node.DevelopmentNode;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(name = "dev", description = "Run a development node and print its URL. Its entries are deleted when it stops.")
final class RunDevelopmentNode implements Callable<Integer> {

    private static final int MAX_PORT = 65_535;
    private static final Duration CLEAN_UP = Duration.ofSeconds(30);

    private final Shell shell;

    @Spec
    CommandSpec command;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The port to listen on; 0 picks a free one. Default: 8080.")
    int port = 8080;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "The address to listen on. Anyone who can reach the node can delete its entries."
                    + " Default: REPLICATEDLOG_DEV_HOST, or 127.0.0.1.")
    String host;

    @Option(
            names = "--until-eof",
            description = "Stop when standard input closes, for example because the parent process exits.")
    boolean endsWithInput;

    RunDevelopmentNode(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (port < 0 || port > MAX_PORT) {
            throw new ParameterException(command.commandLine(), "--port must be from 0 to " + MAX_PORT);
        }
        try (DevelopmentNode node = new DevelopmentNode(shell.environment())) {
            shell.ending().reached("the node and its entries are gone");
            shell.ending().onSignal(CLEAN_UP, () -> stop(node));
            if (endsWithInput) {
                node.closeAtEndOf(System.in);
            }
            node.start(
                            host != null
                                    ? host
                                    : shell.variable("REPLICATEDLOG_DEV_HOST").orElse("127.0.0.1"),
                            port)
                    .ifPresent(shell::show);
            node.awaitEnd();
        }
        return 0;
    }

    private void stop(DevelopmentNode node) {
        node.close();
        shell.ending().succeed();
    }
}
