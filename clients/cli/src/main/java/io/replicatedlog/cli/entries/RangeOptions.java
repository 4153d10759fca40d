package io.replicatedlog.cli.entries;

import io.replicatedlog.backup.Range;
import io.replicatedlog.cli.shell.Moments;
import io.replicatedlog.cli.shell.Shell;
import java.util.OptionalLong;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options that select a part of a backup. */
public final class RangeOptions {

    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    @Option(names = "--from", paramLabel = "OFFSET", description = "The first entry to include.")
    Long from;

    @Option(
            names = "--until",
            paramLabel = "OFFSET|TIME",
            description = "Stop before this offset or point in time, which also omits later erasures. A time: "
                    + Moments.FORMS + ".")
    String until;

    public Range range(Shell shell) {
        OptionalLong first = from == null ? OptionalLong.empty() : OptionalLong.of(from);
        if (until == null) {
            return new Range(first, OptionalLong.empty(), OptionalLong.empty());
        }
        return until.matches("[0-9]{1,18}")
                ? new Range(first, OptionalLong.of(Long.parseLong(until)), OptionalLong.empty())
                : new Range(first, OptionalLong.empty(), OptionalLong.of(untilMs(shell)));
    }

    private long untilMs(Shell shell) {
        try {
            return Moments.of(shell).parse(until).toInstant().toEpochMilli();
        } catch (TypeConversionException e) {
            throw new ParameterException(
                    command.commandLine(),
                    "--until must be an offset, or a time such as " + Moments.FORMS + "; not '" + until + "'",
                    e);
        }
    }
}
