package io.replicatedlog.secondary;

import io.replicatedlog.log.Records;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A bounded buffer of batches that arrived out of order. Buffered entries are neither readable nor acknowledged.
 * Dropping a batch is safe, because its sender sends it again; so any size is correct.
 *
 * <p>A full buffer drops the batch with the highest offset first, because lower ones are needed sooner.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link Replica}, except for {@link #size}.
 */
final class ReorderBuffer {

    /** The approximate heap size of the objects around the records of a batch. */
    private static final int OVERHEAD_BYTES = 512;

    private final int maxEntries;
    private final int maxBytes;

    /** The buffered batches by their first offset. They may overlap. */
    private final TreeMap<Long, Records> batches = new TreeMap<>();

    private long bytes;

    /** The number of entries in {@link #batches}, also for readers without the monitor. */
    private volatile int size;

    ReorderBuffer(int maxEntries, int maxBytes) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
    }

    /**
     * Buffers records if they fit. Of two batches with the same first offset the one with the higher epoch stays, else the
     * longer, else the first.
     */
    void add(Records records) {
        Records held = batches.get(records.first());
        if (records.isEmpty() || held != null && !replaces(records, held)) {
            return;
        }
        if (held != null) {
            remove(held.first());
        }
        batches.put(records.first(), records);
        count(records, 1);
        while (size > maxEntries || bytes > maxBytes) {
            remove(batches.lastKey());
        }
    }

    private static boolean replaces(Records records, Records held) {
        int byEpoch = Long.compare(records.epochAt(records.first()), held.epochAt(held.first()));
        return byEpoch > 0 || byEpoch == 0 && records.count() > held.count();
    }

    /** Removes and returns the records of one batch from {@code end} on, if any are buffered, and drops those below. */
    Optional<Records> take(long end) {
        while (!batches.isEmpty() && batches.firstKey() <= end) {
            Records lowest = remove(batches.firstKey());
            if (lowest.end() > end) {
                return Optional.of(lowest.from(end));
            }
        }
        return Optional.empty();
    }

    void clear() {
        batches.clear();
        bytes = 0;
        size = 0;
    }

    int size() {
        return size;
    }

    private Records remove(long first) {
        Records removed = batches.remove(first);
        count(removed, -1);
        return removed;
    }

    private void count(Records records, int sign) {
        size += sign * records.count();
        bytes += sign * (OVERHEAD_BYTES + (long) records.sizeInBytes());
    }
}
