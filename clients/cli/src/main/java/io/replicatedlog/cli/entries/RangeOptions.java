package io.replicatedlog.cli.entries;

import io.replicatedlog.backup.Range;
import io.replicatedlog.cli.shell.Moments;
import io.replicatedlog.cli.shell.Shell;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options that select a part of a backup. */
public final class RangeOptions {

    public static final String LOG =
            "Which log of an archive to use, after a restore. Default: the one that was backed up last.";

    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    @Option(names = "--log-id", paramLabel = "ID", description = LOG)
    UUID log;

    @Option(names = "--from", paramLabel = "OFFSET", description = "The first entry to include.")
    Long from;

    @Option(
            names = "--until",
            paramLabel = "OFFSET|TIME",
            description = "Stop before this offset or point in time. A time: " + Moments.FORMS + ".")
    String until;

    public Range range(Shell shell) {
        OptionalLong first = from == null ? OptionalLong.empty() : OptionalLong.of(from);
        if (until == null) {
            return new Range(Optional.ofNullable(log), first, OptionalLong.empty(), OptionalLong.empty());
        }
        return until.matches("[0-9]{1,18}")
                ? new Range(
                        Optional.ofNullable(log), first, OptionalLong.of(Long.parseLong(until)), OptionalLong.empty())
                : new Range(Optional.ofNullable(log), first, OptionalLong.empty(), OptionalLong.of(untilMs(shell)));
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
