package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A subcommand of {@code consumers}: changes the position of one consumer, and prints one line. */
abstract class ConsumerChange implements Callable<Integer> {

    final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "NAME", description = "The consumer.")
    String name;

    ConsumerChange(Shell shell) {
        this.shell = shell;
    }

    /** @return the line for the operator */
    abstract String change(LogClient log);

    @Override
    public Integer call() {
        if (!connection
                .command
                .commandLine()
                .getParent()
                .getParseResult()
                .matchedOptions()
                .isEmpty()) {
            // Otherwise the default URL could be another log.
            throw connection.misuse("Give the options after " + connection.command.name());
        }
        shell.ending().reached("nothing was changed");
        try (LogClient log = connection.client().build()) {
            shell.print(change(log));
            return 0;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }
}
