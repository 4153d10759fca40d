package io.replicatedlog.primary;

import io.replicatedlog.reading.CommittedOffset;
import java.util.Map;
import java.util.TreeMap;

/**
 * The commit rule: everything below the committed offset is held by a majority, and by every log that a later primary
 * may start with. In an established epoch, an entry on a majority meets both conditions: the log of each of these nodes
 * matches the primary's up to where the epoch started, and every later primary has the log of one of them, which is
 * ahead of every log without the entry (see {@code docs/architecture.md}). So an established epoch commits at once what
 * it started with, and needs no entry of its own for that.
 *
 * <p>The committed offset never splits an append, because a later primary truncates an incomplete one: all its entries
 * stay, or none.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link PrimaryLog}, under which all acknowledgements arrive. The
 * offset itself never falls.
 */
final class Commitment {

    /**
     * The number of appends with several messages that are tracked separately; later ones are committed together, like
     * one append.
     */
    private static final int MOST = 100_000;

    private final Acknowledgements held;
    private final CommittedOffset committed;

    /** The uncommitted appends with several messages: their end by their first offset. */
    private final TreeMap<Long, Long> groups = new TreeMap<>();

    /**
     * The offset at which the established epoch started; {@code Long.MAX_VALUE} without one: then the offset does not
     * advance.
     */
    private long start = Long.MAX_VALUE;

    Commitment(Acknowledgements held, CommittedOffset committed) {
        this.held = held;
        this.committed = committed;
    }

    /** Marks the epoch that started at this offset as established. */
    void established(long at) {
        start = at;
        committed.raise(start);
        advance();
    }

    /** Ends the epoch. */
    void end() {
        start = Long.MAX_VALUE;
        groups.clear();
    }

    /** Records one append with the entries from {@code first} to below {@code end}. */
    void appended(long first, long end) {
        if (end - first > 1) {
            groups.put(groups.size() < MOST ? first : groups.lastKey(), end);
        }
    }

    /** Resets the committed offset for a new log. */
    void startOver() {
        committed.startOver();
    }

    /** Applies the commit rule. Call it whenever a node has acknowledged more. */
    void advance() {
        long whole = appendBoundaryAtOrBefore(held.heldByMajority());
        if (whole > start) {
            committed.raise(whole);
            groups.headMap(whole).clear();
        }
    }

    /** The highest offset up to {@code offset} that does not split an append. */
    long appendBoundaryAtOrBefore(long offset) {
        Map.Entry<Long, Long> group = groups.lowerEntry(offset);
        return group != null && offset < group.getValue() ? group.getKey() : offset;
    }

    long offset() {
        return committed.get();
    }
}
