package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Every command line of a release is still accepted; {@code system-tests/released/README.md} describes the lists. */
class ReleasedCommandsTest {

    private final Set<String> accepted = new TreeSet<>();
    private final Set<String> required = new TreeSet<>();

    @ParameterizedTest
    @EnumSource(from = "WITH_CONSUMERS")
    void shouldStillHaveEveryCommandAndOptionAndRequireNoMore(Release release) throws IOException {
        describe("replicated-log", Program.parser(null).getCommandSpec());
        Path list = release.file("lists/jar-commands.txt");
        if (release.toString().equals(System.getProperty("released.write"))) {
            Files.write(
                    list,
                    Stream.concat(accepted.stream(), required.stream()).sorted().toList());
        }
        Set<String> released = new TreeSet<>(Files.readAllLines(list));

        assertThat(accepted)
                .containsAll(released.stream()
                        .filter(line -> !line.contains(" requires "))
                        .toList());
        assertThat(required)
                .filteredOn(line -> released.contains(line.replaceFirst(" requires .*", "")))
                .isNotEmpty()
                .isSubsetOf(released);
    }

    private void describe(String command, CommandSpec spec) {
        accepted.add(command);
        for (OptionSpec option : spec.options()) {
            for (String name : option.names()) {
                describe(command, name, option);
            }
        }
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            describe(command, "argument " + (parameter.index().min() + 1), parameter);
        }
        spec.subcommands().forEach((name, below) -> describe(command + " " + name, below.getCommandSpec()));
    }

    private void describe(String command, String name, ArgSpec argument) {
        String line = command + " " + name;
        if (argument.arity().min() == 0 || argument.isPositional()) {
            accepted.add(line);
        }
        if (argument.arity().max() > 0 && argument.isOption()) {
            accepted.add(line + " VALUE");
        }
        if (argument.isMultiValue()) {
            accepted.add(line + " several times");
        }
        for (Class<?> type : argument.auxiliaryTypes()) {
            for (Object value : type.isEnum() ? type.getEnumConstants() : new Object[0]) {
                accepted.add(line + " " + ((Enum<?>) value).name());
            }
        }
        if (argument.required()) {
            required.add(command + " requires " + name);
        }
    }
}
