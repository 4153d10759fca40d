package io.replicatedlog.log;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The last committed entry that a client has passed. Two entries with the same offset and epoch are the same, and so are all entries
 * before them. A log whose disks were reverted keeps its id, but continues in a new epoch. So the client is a witness of the lost entries.
 */
public record LastEntry(long offset, long epoch) {
    /** The HTTP header, whose value is {@link #toString}. */
    public static final String HEADER = "Log-Last-Entry";

    /** Before the first entry. Every log continues it. */
    public static final LastEntry START = new LastEntry(-1, 0);

    /** The entry before an offset; empty if the log does not know it. */
    public static Optional<LastEntry> before(long end, Log log) {
        return log.epochAt(end - 1).stream()
                .mapToObj(epoch -> new LastEntry(end - 1, epoch))
                .findAny();
    }

    /** Returns whether a log has this entry. A trimmed entry counts, unless its epoch is too high for its place. */
    public boolean isIn(Log log) {
        OptionalLong held = log.epochAt(offset);
        long start = log.start();
        return held.isPresent()
                ? held.getAsLong() == epoch
                : offset < start && epoch <= log.epochAt(start - 1).orElse(epoch);
    }

    /**
     * The offset of the first entry of this one's history that a log lacks: the end of this entry's epoch in that log. Empty if the log
     * has no entry of the epoch, because the two histories may then part anywhere.
     */
    public Optional<Long> forkIn(Log log) {
        long low = Math.max(0, log.start() - 1);
        long high = Math.min(offset, log.end());
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (log.epochAt(middle).orElse(Long.MAX_VALUE) <= epoch) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return Optional.of(low).filter(end -> end > 0 && log.epochAt(end - 1).equals(OptionalLong.of(epoch)));
    }

    @Override
    public String toString() {
        return offset < 0 ? "start" : offset + "@" + epoch;
    }
}
