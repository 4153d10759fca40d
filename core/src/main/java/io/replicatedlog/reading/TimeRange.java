package io.replicatedlog.reading;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;

/**
 * The entries that were appended in a time, found by halving the log. If a primary's clock went backwards, the range starts
 * and ends at one of the places where the timestamps pass its limits.
 *
 * @param sinceMs the earliest timestamp
 * @param untilMs all timestamps are below it
 * @param before all offsets are below it
 */
public record TimeRange(long sinceMs, long untilMs, long before) {

    public static final TimeRange ALL = new TimeRange(Long.MIN_VALUE, Long.MAX_VALUE);

    public TimeRange(long sinceMs, long untilMs) {
        this(sinceMs, untilMs, Long.MAX_VALUE);
    }

    /**
     * Raises the offset of a read to the start of this range.
     *
     * @param from an offset, or {@link ReadRequest#START}
     * @param end of the entries that the reader may see
     */
    public long from(Log log, long from, long end) {
        long first = sinceMs == Long.MIN_VALUE ? 0 : firstAtOrAfter(log, sinceMs, end);
        return first > log.start() ? Math.max(from, first) : from;
    }

    /** The offset at which this range ends; the highest number if it has no end. */
    public long until(Log log, long end) {
        return untilMs == Long.MAX_VALUE ? before : Math.min(before, firstAtOrAfter(log, untilMs, end));
    }

    private static long firstAtOrAfter(Log log, long timeMs, long end) {
        long low = log.start();
        for (long high = end; low < high; ) {
            long middle = (low + high) >>> 1;
            try {
                Records one = log.read(middle, 1, 1);
                if (one.isEmpty() || one.headerAt(middle).timestamp() >= timeMs) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            } catch (TrimmedException e) {
                low = e.start();
            }
        }
        return low;
    }
}
