package io.replicatedlog.cli;

import io.replicatedlog.cli.node.ConfiguredNode;
import io.replicatedlog.cli.node.SystemdUnit;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command that builds the data directory of a new log from its first parameter. */
abstract class NewDirectoryCommand implements Callable<Integer> {

    @Spec
    CommandSpec command;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DIRECTORY",
            description = "The data directory. It must be empty or not exist yet.")
    Path directory;

    @Option(
            names = Main.CONFIG,
            paramLabel = "DIR",
            description = "Instead of DIRECTORY, use the data directory set in this node configuration from init.")
    Path config;

    ConfiguredNode node(Shell shell) throws IOException, InterruptedException {
        if ((directory == null) == (config == null)) {
            throw new ParameterException(command.commandLine(), "Give either DIRECTORY, or --config");
        }
        return config == null
                ? new ConfiguredNode(directory, shell.environment())
                : ConfiguredNode.of(config, shell.environment(), SystemdUnit.installed(), shell::note);
    }
}
