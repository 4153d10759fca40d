package io.replicatedlog.cli.audit;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The auditor's demands on a log, beside equal entries.
 *
 * @param streams the entries to check
 * @param keep the age below which no entry may be trimmed; and no entry of chosen streams erased
 * @param acceptedErasures the offsets of erasures that may be early
 * @param nowMs the auditor's own time
 */
public record Demands(ChosenStreams streams, Optional<Duration> keep, Set<Long> acceptedErasures, long nowMs) {

    boolean mustStay(Leaf entry) {
        return keep.isPresent()
                && streams.includes(entry.stream())
                && entry.timestamp() >= nowMs - keep.get().toMillis();
    }

    boolean forbidsEarlyErasures() {
        return keep.isPresent() && !streams.isWholeLog();
    }

    /** A time in the auditor's future does not make an entry older. */
    boolean isEarly(Leaf entry, ErasureIndex.Found erasure) {
        return forbidsEarlyErasures()
                && streams.includes(entry.stream())
                && !acceptedErasures.contains(erasure.offset())
                && Math.min(erasure.timestamp(), nowMs) - entry.timestamp()
                        < keep.orElseThrow().toMillis();
    }
}
