package io.replicatedlog.cli.calls;

import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** A length of time on the command line, like {@code 90d}. */
public final class Age {

    private Age() {}

    public static Duration of(String option, String value, Connection connection) {
        return of(option, value, connection.command.commandLine());
    }

    /** For a {@code --keep} that must accept minutes, as earlier releases did. Says so, because a person might mean months. */
    public static Duration toKeep(String value, Connection connection, Consumer<String> notes) {
        io.replicatedlog.log.Age.parse(value)
                .flatMap(age -> age.warning("--keep"))
                .ifPresent(notes);
        return of("--keep", value, connection);
    }

    public static Duration of(String option, String value, CommandLine command) {
        return io.replicatedlog.log.Age.parse(value)
                .map(age -> age.duration())
                .orElseThrow(() -> new ParameterException(
                        command, option + " must be a number and a unit, like 90d, 12h, 30m, 10s or 7y"));
    }
}
