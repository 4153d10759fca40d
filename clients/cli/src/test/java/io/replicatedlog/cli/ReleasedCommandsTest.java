package io.replicatedlog.cli;

import io.replicatedlog.released.Manual;
import io.replicatedlog.released.ReleasedList;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Every command line of the last release is still accepted; {@code system-tests/released/README.md} describes the lists. */
class ReleasedCommandsTest {

    private final Set<String> lines = new TreeSet<>();

    @Test
    void shouldStillHaveEveryCommandAndOptionAndRequireNoMore() {
        describe("replicated-log", Program.parser(null).getCommandSpec());

        ReleasedList.assertStillThere("jar-commands.txt", lines, ReleasedCommandsTest::isShown);
    }

    /** Looks for the command, and for the option if the line has one. */
    private static boolean isShown(String line) {
        return Manual.shows(line.replaceFirst(" (-|argument ).*", "").replaceFirst("replicated-log ", ""))
                && Stream.of(line.split(" "))
                        .filter(word -> word.startsWith("-"))
                        .allMatch(Manual::shows);
    }

    private void describe(String command, CommandSpec spec) {
        lines.add(command);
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
            lines.add(line);
        }
        if (argument.arity().max() > 0 && argument.isOption()) {
            lines.add(line + " VALUE");
        }
        if (argument.isMultiValue()) {
            lines.add(line + " several times");
        }
        for (Class<?> type : argument.auxiliaryTypes()) {
            for (Object value : type.isEnum() ? type.getEnumConstants() : new Object[0]) {
                lines.add(line + " " + ((Enum<?>) value).name());
            }
        }
        if (argument.required()) {
            lines.add(command + " requires " + name);
        }
    }
}
