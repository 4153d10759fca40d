package io.replicatedlog.reading;

import io.replicatedlog.log.Log;

/**
 * The committed offset as this node knows it: a majority holds everything below, and so will every later primary. It
 * never falls while the log is the same. The primary raises it by the commit rule, a secondary by the primary's calls.
 *
 * <p>Thread-safe: written under its own monitor, read without.
 */
public final class CommittedOffset {

    private volatile long offset;

    /** @param known the stored committed offset, at least 0 */
    public CommittedOffset(long known) {
        this.offset = known;
    }

    public long get() {
        return offset;
    }

    /**
     * The part of the committed entries that a log holds. A log that ends earlier may end inside an append, which does
     * not count.
     *
     * @param end of the log
     */
    public static long within(Log log, long end, long committed) {
        return committed <= end ? committed : log.appendBoundaryAtOrBefore(end);
    }

    /** Raises the offset; a lower one changes nothing. */
    public synchronized void raise(long committed) {
        offset = Math.max(offset, committed);
    }

    /** Lowers the offset for a log that forks there. */
    public synchronized void lower(long fork) {
        offset = Math.min(offset, fork);
    }

    /** Resets the offset for a new log. */
    public synchronized void startOver() {
        offset = 0;
    }
}
