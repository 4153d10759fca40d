package io.replicatedlog.log.segments;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntConsumer;

/**
 * The segments of a {@link SegmentedLog} that readers see, up to its end. Readers share a lock. A change holds it
 * exclusively, but only while it truncates or replaces the segments in memory, never during a write or a force: files
 * change only where they are no longer read.
 */
final class ReadView {

    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** {@code null} if no segments are open. */
    private volatile Segments segments;

    private volatile Start start = Start.ZERO;

    private volatile long end;

    /**
     * The number of truncations and replacements of the segments. A trim does not count, because the remaining entries
     * do not change.
     */
    private volatile long changes;

    /** The monitor that guards the overwriting of damage below the start. */
    private final Object blanking = new Object();

    /** {@code null} before the first read. */
    private volatile LastRead lastRead;

    /**
     * The result of the last read. Secondaries and readers at the end of the log request the same entries, which are
     * then read and checked only once.
     *
     * @param changes at the time of the read; the result is invalid after another change
     */
    private record LastRead(long changes, Records records) {

        boolean isFor(long now, long from, long until, int maxBytes) {
            return changes == now
                    && records.first() == from
                    && records.end() == until
                    && records.sizeInBytes() <= maxBytes;
        }
    }

    /** The open segments; {@code null} if there are none. */
    Segments segments() {
        return segments;
    }

    /** The first readable offset. */
    long start() {
        return start.offset();
    }

    /** The end of the readable entries. */
    long end() {
        return end;
    }

    /** A number that changes whenever entries that were read may have been replaced. */
    long changes() {
        return changes;
    }

    /** Sets the end after an append. */
    void extend(long newEnd) {
        end = newEnd;
    }

    /** Replaces the segments after they were opened. */
    void show(Segments opened) {
        change(opened.end(), () -> {
            segments = opened;
            start = opened.start();
        });
    }

    /** Removes the segments; afterwards no entry can be read. */
    void close() {
        change(end, () -> segments = null);
    }

    /**
     * Trims the segments in memory.
     *
     * @return the segments without remaining entries
     */
    List<Segment> trim(Start next) {
        lock.writeLock().lock();
        try {
            start = next;
            return segments.trim(next);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Replaces a segment in memory with a copy that has the same offsets. */
    void replace(Segment copy) {
        change(end, () -> segments.add(copy, false));
    }

    /** As {@link Log#erasures}. */
    long[] erasures(long from, long until) {
        lock.readLock().lock();
        try {
            return segments == null || segments.isEmpty()
                    ? new long[0]
                    : segments.erasures(Math.max(from, start.offset()), Math.min(until, end));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Truncates the segments in memory. */
    void truncate(Truncation truncation, long newEnd) {
        change(newEnd, truncation::forget);
    }

    /** Hides entries that may no longer be in the files. */
    void hide(long newEnd) {
        change(newEnd, () -> {});
    }

    /** The epoch of an entry, or of the one before the start; empty if there is no such entry in open segments. */
    OptionalLong epochAt(long offset) {
        lock.readLock().lock();
        try {
            if (offset >= 0 && offset == start.offset() - 1) {
                return OptionalLong.of(start.epoch());
            }
            return offset < start.offset() || offset >= end || segments == null
                    ? OptionalLong.empty()
                    : OptionalLong.of(segments.of(offset).index().epochAt(offset));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** The epoch of the entry before an offset; 0 if there is none. */
    long epochBefore(long offset) {
        return epochAt(offset - 1).orElse(0);
    }

    /** The greatest append boundary up to an offset and the end; 0 if no segments are open. */
    long appendBoundaryAtOrBefore(long offset) throws IOException, DamagedRecordException {
        lock.readLock().lock();
        try {
            if (segments == null) {
                return 0;
            }
            long limit = Math.min(offset, end);
            return pastTrimmed(Math.max(start.offset(), limit - 1), () -> segments.appendBoundaryAtOrBefore(limit));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Reads across segments within the limits of {@link Log#read}; returns no entry if no segments are open. */
    Records read(long from, int maxEntries, int maxBytes) throws IOException, DamagedRecordException {
        lock.readLock().lock();
        try {
            if (from < start.offset()) {
                throw new TrimmedException(from, start.offset(), start.epoch());
            }
            long until = segments == null ? from : Math.min(end, from + Math.min(maxEntries, Long.MAX_VALUE - from));
            LastRead last = lastRead;
            if (last != null && last.isFor(changes, from, until, maxBytes)) {
                return last.records();
            }
            List<Records> parts = new ArrayList<>();
            long bytes = 0;
            for (long next = from; next < until && bytes < maxBytes; ) {
                Segment segment = segments.of(next);
                long first = next;
                int bytesLeft = (int) (maxBytes - bytes);
                Records part = pastTrimmed(first, () -> segment.read(first, (int) (until - first), bytesLeft));
                bytes += part.sizeInBytes();
                if (bytes > maxBytes && !parts.isEmpty()) {
                    break;
                }
                parts.add(part);
                next = part.end();
                if (next < segment.end()) {
                    break;
                }
            }
            Records read = Records.concat(from, parts);
            if (!read.isEmpty() && read.end() == until) {
                lastRead = new LastRead(changes, read);
            }
            return read;
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Reads a segment and checks every record. Holds no lock, because that takes long: it starts again if entries are
     * truncated meanwhile, and ends if the segment is trimmed or replaced. Damage below the start is ignored.
     *
     * @param read as for {@link SegmentScan}
     */
    void verify(Segment segment, IntConsumer read) throws IOException, DamagedRecordException {
        boolean isChecked = false;
        while (!isChecked && isOpen(segment)) {
            long before = changes;
            try {
                SegmentScan scan = segment.scan(read);
                if (scan.damage().isPresent() && scan.index().tip().end() < start.offset()) {
                    scan = blankTrimmed(segment);
                }
                Optional<DamagedRecordException> damage = scan.damaged();
                if (damage.isPresent() && changes == before && isOpen(segment)) {
                    throw damage.get();
                }
                isChecked = damage.isEmpty();
            } catch (IOException e) {
                if (changes == before && isOpen(segment)) {
                    throw e;
                }
            }
        }
    }

    private boolean isOpen(Segment segment) {
        Segments open = segments;
        return open != null && open.contains(segment);
    }

    /** A read from files. */
    @FunctionalInterface
    interface Reading<T> {
        T read() throws IOException, DamagedRecordException;
    }

    /**
     * Reads; if damage below the start prevents that, overwrites the damage and reads again. If the disk refuses to
     * read, the cause may be a single record, which is then reported as damaged.
     *
     * @param offset of an entry in the segment
     */
    private <T> T pastTrimmed(long offset, Reading<T> reading) throws IOException, DamagedRecordException {
        try {
            return reading.read();
        } catch (DamagedRecordException e) {
            if (e.offset() >= start.offset()) {
                throw e;
            }
            blankTrimmed(segments.of(offset));
            return reading.read();
        } catch (IOException e) {
            Optional<DamagedRecordException> damage =
                    blankTrimmed(segments.of(offset)).damaged();
            if (damage.isPresent()) {
                throw damage.get();
            }
            throw e;
        }
    }

    private SegmentScan blankTrimmed(Segment segment) throws IOException {
        synchronized (blanking) {
            SegmentScan scan = segment.scan(read -> {});
            scan.blankBelow(start.offset(), segment.index());
            return scan;
        }
    }

    private void change(long newEnd, Runnable step) {
        lock.writeLock().lock();
        try {
            end = newEnd;
            changes = changes + 1;
            step.run();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
