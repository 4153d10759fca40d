package io.replicatedlog.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;

/** A log on the heap, limited in bytes, that is lost when the process ends. Thread-safe: guarded by its own monitor. */
public final class InMemoryLog implements Log {

    /** The overhead of a record on the heap: the array's header, padding and the reference in the list. */
    static final int OVERHEAD_BYTES = 28;

    private static final int ERASED_AT_ONCE = 1_000;

    private final long maxBytes;
    private final Holds holds = new Holds(this, this::freeBytes);

    private long start;

    /** The epoch of the entry before the start. */
    private long epochBeforeStart;

    /** The records; offset {@code start + i} is at index {@code i}. */
    private List<byte[]> records = new ArrayList<>();

    private final NavigableSet<Long> erasures = new TreeSet<>();

    private long erasedUntil;
    private long usedBytes;
    private long lastEpoch;
    private long incarnation;

    /** @param maxBytes the heap limit of all records, each with {@value #OVERHEAD_BYTES} bytes of overhead */
    public InMemoryLog(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public synchronized long start() {
        return start;
    }

    @Override
    public synchronized long end() {
        return start + records.size();
    }

    @Override
    public synchronized long sizeInBytes() {
        return usedBytes - (long) OVERHEAD_BYTES * records.size();
    }

    @Override
    public long durable() {
        return end();
    }

    @Override
    public synchronized long appendBoundaryAtOrBefore(long offset) {
        long end = Math.min(offset, end());
        return end <= start
                ? end
                : Math.max(start, RecordFormat.appendBoundaryAtOrBefore(ByteBuffer.wrap(record(end - 1)), 0));
    }

    @Override
    public long force() {
        return end();
    }

    @Override
    public synchronized long incarnation() {
        return incarnation;
    }

    @Override
    public synchronized OptionalLong epochAt(long offset) {
        if (offset >= 0 && offset == start - 1) {
            return OptionalLong.of(epochBeforeStart);
        }
        return offset < start || offset >= end()
                ? OptionalLong.empty()
                : OptionalLong.of(RecordFormat.epoch(ByteBuffer.wrap(record(offset)), 0));
    }

    @Override
    public synchronized long append(long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages) {
        Records added = Records.encode(end(), epoch, timestamp, labels, messages);
        append(added);
        return added.first();
    }

    @Override
    public synchronized void append(Records added) {
        if (added.first() != end()) {
            throw new IllegalArgumentException("Records from " + added.first() + " at end " + end());
        }
        if (added.isEmpty()) {
            return;
        }
        checkEpoch(added.epochAt(added.first()));
        reserve(added.sizeInBytes(), added.count());
        for (long offset = added.first(); offset < added.end(); offset++) {
            records.add(added.encodedAt(offset));
            if (added.kindAt(offset).isListed()) {
                erasures.add(offset);
            }
        }
        lastEpoch = added.epochAt(added.end() - 1);
    }

    @Override
    public Records read(long from, int maxEntries, int maxBytes) {
        return Records.join(from, select(from, maxEntries, maxBytes));
    }

    @Override
    public Records readIntact(long from, long previousEpoch, int maxEntries, int maxBytes) {
        return Records.empty(from);
    }

    @Override
    public synchronized void trim(long next) {
        if (next > end()) {
            throw new IllegalArgumentException("A log that ends at offset " + end() + " cannot start at " + next);
        }
        if (next > start) {
            epochBeforeStart = epochAt(next - 1).orElseThrow();
            List<byte[]> dropped = records.subList(0, (int) (next - start));
            dropped.forEach(record -> usedBytes -= record.length + OVERHEAD_BYTES);
            dropped.clear();
            erasures.headSet(next).clear();
            start = next;
        }
    }

    @Override
    public synchronized long[] erasures(long from, long until) {
        return erasures.subSet(from, Math.max(from, until)).stream()
                .mapToLong(Long::longValue)
                .toArray();
    }

    @Override
    public synchronized long erasedUntil() {
        return erasedUntil;
    }

    @Override
    public ErasePlan.Result erase(ErasePlan plan) {
        for (long from = start(); from < plan.until(); from += ERASED_AT_ONCE) {
            eraseSome(plan, from);
        }
        synchronized (this) {
            boolean isSameLog = incarnation == plan.incarnation();
            erasedUntil = Math.max(erasedUntil, isSameLog ? plan.until() : 0);
            return new ErasePlan.Result(0, isSameLog);
        }
    }

    private synchronized void eraseSome(ErasePlan plan, long from) {
        if (incarnation == plan.incarnation()) {
            Records erased = plan.erasures().apply(read(Math.max(from, start), ERASED_AT_ONCE, Integer.MAX_VALUE));
            for (long offset = erased.first(); offset < erased.end(); offset++) {
                if (erased.kindAt(offset) == Entry.Kind.ERASED) {
                    usedBytes += erased.sizeAt(offset) - record(offset).length;
                    records.set((int) (offset - start), erased.encodedAt(offset));
                }
            }
        }
    }

    @Override
    public Holds holds() {
        return holds;
    }

    private synchronized long freeBytes() {
        return maxBytes - usedBytes;
    }

    @Override
    public synchronized void resetTo(long next, long epoch, long committed) {
        records = new ArrayList<>();
        start = next;
        epochBeforeStart = epoch;
        erasures.clear();
        erasedUntil = 0;
        usedBytes = 0;
        lastEpoch = epoch;
        incarnation++;
    }

    @Override
    public synchronized void rewind(long end) {
        truncate(end);
        erasedUntil = Math.min(erasedUntil, end);
        incarnation++;
    }

    @Override
    public synchronized void truncate(long end) {
        if (end < start) {
            throw new IllegalArgumentException("A log that starts at offset " + start + " cannot end at " + end);
        }
        while (end() > end) {
            usedBytes -= records.remove(records.size() - 1).length + OVERHEAD_BYTES;
        }
        erasures.tailSet(end).clear();
        lastEpoch = epochBefore(end());
    }

    private synchronized List<byte[]> select(long from, int maxEntries, int maxBytes) {
        if (from < 0) {
            throw new IndexOutOfBoundsException("Offsets start at 0, not at " + from);
        }
        if (from < start) {
            throw new TrimmedException(from, start, epochBefore(start));
        }
        List<byte[]> selected = new ArrayList<>();
        long bytes = 0;
        for (long offset = from; offset < end() && selected.size() < maxEntries; offset++) {
            byte[] record = record(offset);
            bytes += record.length;
            if (bytes > maxBytes && !selected.isEmpty()) {
                break;
            }
            selected.add(record);
        }
        return selected;
    }

    private byte[] record(long offset) {
        return records.get((int) (offset - start));
    }

    private void reserve(long bytes, int count) {
        long needed = bytes + (long) count * OVERHEAD_BYTES;
        if (needed > maxBytes - usedBytes || records.size() > Integer.MAX_VALUE - 8 - count) {
            throw new LogFullException("The log in memory uses " + usedBytes + " of at most " + maxBytes
                    + " bytes; too few are free for " + needed + " more");
        }
        usedBytes += needed;
    }

    private void checkEpoch(long epoch) {
        if (epoch < lastEpoch) {
            throw new IllegalArgumentException("Epoch " + epoch + " after " + lastEpoch);
        }
    }
}
