package io.replicatedlog.log.segments;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.TooManyFilesException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;

/**
 * The segments of an open log, as files on a disk. Appends go to the last one, the active segment. An earlier segment
 * is <em>sealed</em> once it is completely forced and its index file is written; no other segment has an index file.
 *
 * <p>Modified under the locks of the {@link SegmentedLog}; {@link #of} and {@link #active} may be called during
 * {@link #roll}.
 */
final class Segments {

    private static final int MAX_GROWN_BYTES = 1536 * 1024 * 1024;

    private final Disk disk;

    /**
     * The start of the log: the first offset of the first segment, or an offset within it. Modified together with the
     * {@link ReadView}.
     */
    private volatile Start start;

    /** All segments, by first offset. */
    private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();

    /** The segments that are not sealed, by first offset; always includes the active one. */
    private final ConcurrentSkipListMap<Long, Segment> unsealed = new ConcurrentSkipListMap<>();

    /** True if files may have been created since the directory was last forced. */
    private final AtomicBoolean hasNewFiles = new AtomicBoolean(true);

    Segments(Disk disk, Start start) {
        this.disk = disk;
        this.start = start;
    }

    Start start() {
        return start;
    }

    /** Adds a segment at the end, or in the place of the one with the same first offset. */
    void add(Segment segment, boolean isSealed) {
        segments.put(segment.first(), segment);
        if (!isSealed) {
            unsealed.put(segment.first(), segment);
        }
    }

    /** The segment that contains this offset. */
    Segment of(long offset) {
        return segments.floorEntry(offset).getValue();
    }

    /** The segment that receives appends. */
    Segment active() {
        return segments.lastEntry().getValue();
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns whether the last segment can receive appends; after opening, it may be sealed. */
    boolean hasActive() {
        return !unsealed.isEmpty() && unsealed.lastKey().equals(segments.lastKey());
    }

    /** The offset after the last entry. */
    long end() {
        return segments.isEmpty() ? start.offset() : active().end();
    }

    /** The greatest append boundary up to an offset, which must not be above the end. Reads one record. */
    long appendBoundaryAtOrBefore(long offset) throws IOException, DamagedRecordException {
        return offset <= start.offset()
                ? offset
                : Math.max(start.offset(), of(offset - 1).read(offset - 1, 1, 1).appendBoundaryAtOrBefore(offset));
    }

    List<Segment> all() {
        return List.copyOf(segments.values());
    }

    boolean contains(Segment segment) {
        return segments.get(segment.first()) == segment;
    }

    boolean isSealed(Segment segment) {
        return !unsealed.containsKey(segment.first());
    }

    /** The first offset of the next segment; the highest number if there is none. */
    long firstAfter(long offset) {
        return Objects.requireNonNullElse(segments.higherKey(offset), Long.MAX_VALUE);
    }

    /** The offsets of the erasures in {@code [from, until)}. */
    long[] erasures(long from, long until) {
        LongStream.Builder found = LongStream.builder();
        for (long next = from; next < until; next = firstAfter(next)) {
            of(next).index().erasures(next, until, found);
        }
        return found.build().toArray();
    }

    /** Starts the next segment without forcing it; the next {@link #pendingForce} includes it. */
    void roll() throws IOException {
        long first = end();
        hasNewFiles.set(true);
        DiskFile file = disk.open(Segment.name(first));
        try {
            file.truncate(0);
        } catch (Throwable e) {
            file.close();
            throw e;
        }
        add(new Segment(first, file, new SegmentIndex(first)), false);
    }

    /** As {@link #roll}. Without a free descriptor, the active segment grows instead, as long as positions in it fit an int. */
    void rollOrGrow(int bytes) throws IOException {
        try {
            roll();
        } catch (TooManyFilesException e) {
            if (bytes > MAX_GROWN_BYTES - active().size()) {
                throw e;
            }
        }
    }

    /** Starts the next segment, unless the active one is empty. */
    void rollIfUsed() throws IOException {
        if (active().size() > 0) {
            roll();
        }
    }

    /** The next force, which covers every entry that was appended before this call and is not known to be forced. */
    PendingForce pendingForce() {
        return new PendingForce(hasNewFiles.getAndSet(false), List.copyOf(unsealed.values()));
    }

    /**
     * One force of the log: it covers the segments that were not sealed when it started, in order, and so may run during
     * appends. After a crash between any two steps, an index file exists only beside a segment that is forced, as are
     * all segments before it.
     */
    final class PendingForce {

        private final boolean includesDirectory;

        /** In order; the last one was active. */
        private final List<Segment> covered;

        private PendingForce(boolean includesDirectory, List<Segment> covered) {
            this.includesDirectory = includesDirectory;
            this.covered = covered;
        }

        /**
         * Forces the segments, and seals the complete ones.
         *
         * @throws IOException if a force failed; it must not be repeated
         */
        void force() throws IOException {
            if (includesDirectory) {
                disk.force();
            }
            int last = covered.size() - 1;
            for (Segment complete : covered.subList(0, last)) {
                complete.force();
                seal(complete);
            }
            covered.get(last).force();
        }

        /** Returns whether at least one of the segments is complete. */
        boolean hasComplete() {
            return covered.size() > 1;
        }
    }

    /** Writes the index file, which only saves time at the next start: without space or a descriptor, a later force writes it. */
    void seal(Segment segment) throws IOException {
        try {
            disk.replace(Segment.indexName(segment.first()), segment.index().encode());
        } catch (NoSpaceException | TooManyFilesException e) {
            return;
        }
        unsealed.remove(segment.first());
    }

    /**
     * Writes every entry from this offset again that is not known to be forced. An earlier process may have failed to
     * force it: the system then treats it as written, and would report success for the next force.
     */
    void writeAgain(long from) throws IOException, DamagedRecordException {
        for (Segment segment : unsealed.values()) {
            segment.writeAgain(from);
        }
    }

    /** Plans a truncation at an offset, which must not be above the end. Changes no file yet. */
    Truncation truncation(long newEnd) throws IOException, DamagedRecordException {
        List<Segment> removed = new ArrayList<>();
        Segment last = active();
        while (last.first() >= newEnd && segments.lowerEntry(last.first()) != null) {
            removed.add(last);
            last = segments.lowerEntry(last.first()).getValue();
        }
        return new Truncation(disk, this, removed, last, last.placeOf(newEnd));
    }

    /** Removes the entries from an offset, if there are any; durable on return. Only for segments without readers. */
    void truncate(long maxEnd) throws IOException, DamagedRecordException {
        if (end() > maxEnd) {
            Truncation truncation = truncation(maxEnd);
            truncation.forget();
            truncation.apply();
        }
    }

    /** Removes the last segments in memory, and makes the one before them active. Files are unchanged. */
    void remove(List<Segment> removed, Segment nowActive) {
        for (Segment segment : removed) {
            segments.remove(segment.first());
            unsealed.remove(segment.first());
        }
        unsealed.put(nowActive.first(), nowActive);
    }

    /**
     * Sets the start of the log, and removes the segments before it in memory. Files are unchanged.
     *
     * @return the removed segments
     */
    List<Segment> trim(Start next) {
        start = next;
        List<Segment> dropped =
                List.copyOf(segments.headMap(segments.floorKey(next.offset())).values());
        dropped.forEach(segment -> {
            segments.remove(segment.first());
            unsealed.remove(segment.first());
        });
        return dropped;
    }

    /** Closes and deletes the files of trimmed segments; durable on return. */
    void delete(List<Segment> trimmed) throws IOException {
        for (Segment segment : trimmed) {
            segment.close();
            disk.delete(Segment.name(segment.first()));
            disk.delete(Segment.indexName(segment.first()));
        }
        if (!trimmed.isEmpty()) {
            disk.force();
        }
    }

    /** Closes and deletes all files; durable on return. */
    void delete() throws IOException {
        while (!segments.isEmpty()) {
            Segment last = segments.pollLastEntry().getValue();
            last.close();
            Truncation.delete(disk, last.first());
        }
        unsealed.clear();
    }

    /**
     * The size in bytes of the records that precede an offset in its segment. If these records cannot be read, the
     * result is rounded up to the next place in the index: the log then counts as smaller, so retention keeps more
     * entries, not fewer.
     */
    int bytesBefore(long offset) {
        Segment segment = of(offset);
        try {
            return segment.placeOf(offset).position();
        } catch (IOException | DamagedRecordException e) {
            return segment.index().ceiling(offset).position();
        }
    }

    /**
     * The size in bytes of all records from the start.
     *
     * @param beforeStart {@link #bytesBefore} the start, passed in because reading it may take long
     */
    long sizeInBytes(int beforeStart) {
        long first = segments.floorKey(start.offset());
        long size = segments.tailMap(first).values().stream()
                .mapToLong(Segment::size)
                .sum();
        return first == start.offset() ? size : size - beforeStart;
    }

    /** Removes every segment in memory. Files are unchanged. */
    void clear() {
        segments.clear();
        unsealed.clear();
    }

    void close() throws IOException {
        while (!segments.isEmpty()) {
            segments.pollLastEntry().getValue().close();
        }
    }
}
