package io.replicatedlog.secondary;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A bounded buffer of entries that arrived out of order. Buffered entries are neither readable nor acknowledged.
 * Dropping one is safe, because its sender sends it again; so any size is correct.
 *
 * <p>A full buffer drops the entry with the highest offset first, because lower ones are needed sooner.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link Replica}, except for {@link #size}.
 */
final class ReorderBuffer {

    private final int maxEntries;
    private final int maxBytes;

    /** The buffered entries by offset. */
    private final TreeMap<Long, Entry> entries = new TreeMap<>();

    /** The sum of {@link #size} over {@link #entries}. */
    private long bytes;

    /** The number of {@link #entries}, for readers without the monitor. */
    private volatile int size;

    ReorderBuffer(int maxEntries, int maxBytes) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
    }

    /**
     * Buffers an entry if it fits. Of two entries with the same offset the one with the higher epoch stays, else the
     * first.
     */
    void add(Entry entry) {
        Entry held = entries.get(entry.offset());
        if (held != null && held.epoch() >= entry.epoch()) {
            return;
        }
        if (held != null) {
            remove(held.offset());
        }
        entries.put(entry.offset(), entry);
        bytes += size(entry);
        while (entries.size() > maxEntries || bytes > maxBytes) {
            remove(entries.lastKey());
        }
        size = entries.size();
    }

    /** Removes and returns the entry at {@code end}, if it is buffered, and drops all entries below. */
    Optional<Entry> take(long end) {
        while (!entries.isEmpty() && entries.firstKey() < end) {
            remove(entries.firstKey());
        }
        Optional<Entry> next = Optional.ofNullable(entries.get(end));
        next.ifPresent(entry -> remove(end));
        size = entries.size();
        return next;
    }

    void clear() {
        entries.clear();
        bytes = 0;
        size = 0;
    }

    int size() {
        return size;
    }

    private void remove(long offset) {
        bytes -= size(entries.remove(offset));
    }

    /** The approximate heap size of an entry: at most two bytes a character, and its objects. */
    private static long size(Entry entry) {
        return RecordFormat.HEADER_BYTES
                + 128L
                + 2L * (entry.key().length() + entry.message().length());
    }
}
