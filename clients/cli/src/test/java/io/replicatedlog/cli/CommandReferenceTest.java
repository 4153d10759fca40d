package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

            This page lists every argument and option, as `replicated-log COMMAND --help` shows them. Commands that call nodes also accept the [connection options](../start/command-line.md#reach-the-nodes). For examples and exit statuses, see [Command line](../start/command-line.md).
            """;

    @Test
    void shouldShowEachCommandAsItsHelpDoes() throws IOException {
        List<CommandSpec> commands = Sandbox.commandsAndGroups();
        String page = HEAD
                + commands.stream()
                        .filter(command -> command.parent().parent() == null)
                        .map(command -> "[`%s`](#%1$s)".formatted(command.name()))
                        .collect(Collectors.joining(", ", "\n", "\n"))
                + IntStream.range(0, commands.size())
                        .mapToObj(i -> section(commands.get(i), commands.subList(0, i)))
                        .collect(Collectors.joining());
        if (Boolean.getBoolean("reference.rewrite")) {
            Files.writeString(PAGE, page);
        }

        assertThat(Files.readString(PAGE))
                .as("-Dreference.rewrite renews the page")
                .isEqualTo(page);
    }

    private record Row(String argument, String meaning) {}

    /** Several options that an earlier command has too take one row. */
    private static String section(CommandSpec command, List<CommandSpec> earlier) {
        List<Row> rows = new ArrayList<>(rows(command));
        earlier.stream()
                .filter(other -> sharedOptions(command, other).size() > 1)
                .max(Comparator.comparingInt(
                        other -> sharedOptions(command, other).size()))
                .ifPresent(other -> {
                    List<Row> shared = sharedOptions(command, other);
                    String name = Sandbox.name(other);
                    rows.removeAll(shared);
                    rows.add(new Row(
                            shared.stream().map(Row::argument).collect(Collectors.joining(", ")),
                            "As for [`%s`](#%s).".formatted(name, name.replace(' ', '-'))));
                });
        return "\n%s %s\n\n%s\n%s"
                .formatted(
                        command.parent().parent() == null ? "##" : "###",
                        Sandbox.name(command),
                        markdown(command.usageMessage().description()),
                        table(rows));
    }

    private static String table(List<Row> rows) {
        return switch (rows.size()) {
            case 0 -> "";
            case 1 ->
                "\n%s: %s\n"
                        .formatted(rows.getFirst().argument(), rows.getFirst().meaning());
            default ->
                rows.stream()
                        .map(row -> "| %s | %s |\n".formatted(row.argument(), row.meaning()))
                        .collect(Collectors.joining("", "\n| argument | meaning |\n|---|---|\n", ""));
        };
    }

    private static List<Row> sharedOptions(CommandSpec command, CommandSpec other) {
        return rows(command).stream()
                .filter(row -> row.argument().startsWith("`-"))
                .filter(rows(other)::contains)
                .toList();
    }

    private static List<Row> rows(CommandSpec command) {
        boolean callsNodes = CONNECTION.stream().allMatch(command.optionsMap()::containsKey);
        return Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream()
                                .filter(option -> !option.usageHelp())
                                .filter(option -> !callsNodes || !CONNECTION.contains(option.longestName())))
                .filter(argument -> !argument.hidden())
                .map(argument ->
                        new Row("`" + name(argument).replace("|", "\\|") + "`", markdown(argument.description())))
                .toList();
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
