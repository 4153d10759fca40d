package io.replicatedlog.cli.audit;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The auditor's demands on a log, beside equal entries.
 *
 * @param streams the entries to check
 * @param keep the age from which an entry may be trimmed or erased; empty if none may be
 * @param acceptedErasures the offsets of erasures that may be early
 * @param nowMs the auditor's own time
 */
public record Demands(ChosenStreams streams, Optional<Duration> keep, Set<Long> acceptedErasures, long nowMs) {

    boolean mustStay(Leaf entry) {
        return streams.includes(entry.stream()) && isYoung(entry, nowMs);
    }

    /** A time in the auditor's future does not make an entry older. */
    boolean isEarly(Leaf entry, ErasureIndex.Found erasure) {
        return streams.includes(entry.stream())
                && !acceptedErasures.contains(erasure.offset())
                && isYoung(entry, Math.min(erasure.timestamp(), nowMs));
    }

    private boolean isYoung(Leaf entry, long atMs) {
        return keep.isEmpty()
                || Math.max(0, atMs - entry.timestamp()) < keep.get().toMillis();
    }
}
