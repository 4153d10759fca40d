package io.replicatedlog.cli.calls;

import io.replicatedlog.log.Ages;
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
        if (Ages.isInMinutes(value)) {
            notes.accept("--keep " + value + " means " + Ages.inWords(value) + ". For months, give days");
        }
        return of("--keep", value, connection);
    }

    public static Duration of(String option, String value, CommandLine command) {
        return Ages.parse(value)
                .orElseThrow(() -> new ParameterException(
                        command, option + " must be a number and a unit, like 90d, 12h, 30m, 10s or 7y"));
    }
}
