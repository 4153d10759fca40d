package io.replicatedlog.log.segments;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A planned truncation of a log. The {@link SegmentedLog} excludes appends and forces during its steps. */
final class Truncation {

    private static final int COPY_BYTES = 1024 * 1024;

    private final Disk disk;
    private final Segments segments;
    private final List<Segment> removed;
    private final Segment last;
    private final SegmentIndex.Place place;

    /**
     * @param removed the segments that are removed completely, from the end
     * @param last the segment before them
     * @param place the new end of {@code last}
     */
    Truncation(Disk disk, Segments segments, List<Segment> removed, Segment last, SegmentIndex.Place place) {
        this.disk = disk;
        this.segments = segments;
        this.removed = removed;
        this.last = last;
        this.place = place;
    }

    /** The size of the entries that will be removed. */
    long sizeInBytes() {
        return removed.stream().mapToLong(Segment::size).sum() + last.size() - place.position();
    }

    /**
     * Copies the entries that will be removed to a separate file, for an operator.
     *
     * @return a notice for the log file
     * @throws NoSpaceException if the copy does not fit on the disk; no part of it remains
     */
    String save() throws IOException, DamagedRecordException {
        long end = segments.end();
        String entries = "cut-" + place.offset() + "-" + end + "-of-epoch-"
                + segments.of(end - 1).index().lastEpoch();
        KeptName kept = KeptName.of(disk, entries);
        boolean isStarted = kept.last().isPresent() && isStarted(kept.last().get(), end);
        String name = isStarted ? kept.last().get() : kept.free();
        try (DiskFile file = disk.open(name)) {
            copy(file, end);
        } catch (NoSpaceException e) {
            disk.delete(name);
            throw e;
        }
        disk.force();
        return "Truncated the log by " + (end - place.offset()) + " entries from offset " + place.offset()
                + "; the entries are kept in " + disk.locate(name);
    }

    /** Returns whether a file is a complete or partial copy of these entries, from an earlier attempt that failed. */
    private boolean isStarted(String name, long end) throws IOException, DamagedRecordException {
        try (DiskFile file = disk.open(name)) {
            long size = file.size();
            boolean isSame = size <= sizeInBytes();
            long position = 0;
            for (long next = place.offset(); isSame && next < end && position < size; ) {
                Records some = segments.of(next).read(next, Integer.MAX_VALUE, COPY_BYTES);
                ByteBuffer stored = ByteBuffer.allocate((int) Math.min(some.sizeInBytes(), size - position));
                file.read(position, stored);
                isSame = stored.flip().equals(some.bytes().slice().limit(stored.limit()));
                position += stored.limit();
                next = some.end();
            }
            return isSame;
        }
    }

    private void copy(DiskFile file, long end) throws IOException, DamagedRecordException {
        long position = 0;
        for (long next = place.offset(); next < end; ) {
            Records some = segments.of(next).read(next, Integer.MAX_VALUE, COPY_BYTES);
            file.write(position, some.bytes());
            position += some.sizeInBytes();
            next = some.end();
        }
        file.force();
    }

    /** Truncates in memory. The caller must exclude readers. */
    void forget() {
        segments.remove(removed, last);
        last.forget(place);
    }

    /**
     * Truncates the files from the end, each step durable before the next. A crash between them leaves a log without
     * gaps, and an index file only beside the segment that it describes.
     */
    void apply() throws IOException {
        for (Segment segment : removed) {
            segment.close();
            delete(disk, segment.first());
        }
        disk.delete(Segment.indexName(last.first()));
        disk.force();
        last.truncateFile();
    }

    /** Deletes a segment; durable on return. */
    static void delete(Disk disk, long first) throws IOException {
        disk.delete(Segment.name(first));
        disk.delete(Segment.indexName(first));
        disk.force();
    }

    /** Closes the files of the removed segments without changing them. */
    void closeRemoved() throws IOException {
        for (Segment segment : removed) {
            segment.close();
        }
    }
}
