package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Makes the manual's reference from the help of the commands. {@code -Dreference.rewrite} writes the page. */
class CommandReferenceTest {

    private static final Path PAGE = Path.of("../../docs/reference/commands.md");
    private static final List<String> CONNECTION = List.of("--url", "--token-file", "--cacert", "--timeout");

    private static final String HEAD = """
            # Command reference

            <!-- CommandReferenceTest makes this page from the commands. Change their help, and run it with -Dreference.rewrite. -->

            This page lists every argument and option, as `replicated-log COMMAND --help` shows them. For examples and exit statuses, see [Command line](../start/command-line.md).
            """;

    @Test
    void shouldShowEachCommandAsItsHelpDoes() throws IOException {
        List<CommandSpec> commands = Sandbox.commandsAndGroups();
        String page = HEAD
                + commands.stream()
                        .filter(command -> command.parent().parent() == null)
                        .map(command -> "[`%s`](#%1$s)".formatted(command.name()))
                        .collect(Collectors.joining(", ", "\n", "\n"))
                + commands.stream().map(CommandReferenceTest::section).collect(Collectors.joining());
        if (Boolean.getBoolean("reference.rewrite")) {
            Files.writeString(PAGE, page);
        }

        assertThat(Files.readString(PAGE))
                .as("-Dreference.rewrite renews the page")
                .isEqualTo(page);
    }

    private static String section(CommandSpec command) {
        boolean callsNodes = CONNECTION.stream().allMatch(command.optionsMap()::containsKey);
        String rows = Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream()
                                .filter(option -> !option.usageHelp())
                                .filter(option -> !callsNodes || !CONNECTION.contains(option.longestName())))
                .filter(argument -> !argument.hidden())
                .map(argument -> "| `%s` | %s |\n"
                        .formatted(name(argument).replace("|", "\\|"), markdown(argument.description())))
                .collect(Collectors.joining());
        return "\n%s %s\n\n%s%s\n%s"
                .formatted(
                        command.parent().parent() == null ? "##" : "###",
                        Sandbox.name(command),
                        markdown(command.usageMessage().description()),
                        callsNodes
                                ? " Accepts the [connection options](../start/command-line.md#reach-the-nodes)."
                                : "",
                        rows.isEmpty() ? "" : "\n| argument | meaning |\n|---|---|\n" + rows);
    }

    private static String name(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
        }
        String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static String markdown(String... help) {
        return String.join(" ", help).replaceAll("[*|<]", "\\\\$0").replaceAll("(?<!\\S)--[a-z][a-z-]*", "`$0`");
    }
}
