package io.replicatedlog.backup;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The entries of a backup that an operator asks for. An empty component sets no limit.
 *
 * @param log one of the logs in an archive; empty for the one that was backed up last
 * @param from the offset of the first entry
 * @param until the offset of the first entry that is left out
 * @param untilMs the first entry of this time or a later one is left out, with all that follow
 */
public record Range(Optional<UUID> log, OptionalLong from, OptionalLong until, OptionalLong untilMs) {

    public static final Range ALL = new Range(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());

    public Range(OptionalLong from, OptionalLong until, OptionalLong untilMs) {
        this(Optional.empty(), from, until, untilMs);
    }

    /** Returns whether the operator asks for an earlier state of the log. */
    boolean endsEarly() {
        return until.isPresent() || untilMs.isPresent();
    }

    public static Range from(long offset) {
        return new Range(OptionalLong.of(offset), OptionalLong.empty(), OptionalLong.empty());
    }
}
