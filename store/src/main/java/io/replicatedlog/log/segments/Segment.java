package io.replicatedlog.log.segments;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.IntConsumer;

/**
 * One file of a {@link SegmentedLog}: consecutive records, named after the first offset. Any number of threads may read
 * while one appends; the log excludes both while it truncates.
 */
final class Segment implements Closeable {

    private static final int WRITE_AGAIN_BYTES = 1024 * 1024;

    private final long first;
    private final DiskFile file;
    private final SegmentIndex index;

    /** True if a force has failed. Guarded by the monitor of this segment. */
    private boolean hasFailed;

    /** @param index of the records in the file */
    Segment(long first, DiskFile file, SegmentIndex index) {
        this.first = first;
        this.file = file;
        this.index = index;
    }

    /** The name of the file, independent of the system's language. */
    static String name(long first) {
        return String.format(Locale.ROOT, "%020d.log", first);
    }

    /** The name of the index file. */
    static String indexName(long first) {
        return String.format(Locale.ROOT, "%020d.index", first);
    }

    /** The first offset of the segment with this file name; empty if the file is not a segment. */
    static OptionalLong firstOf(String file) {
        return firstOf(file, "log");
    }

    /** The first offset of the segment with this index file; empty if the file is not an index. */
    static OptionalLong firstOfIndex(String file) {
        return firstOf(file, "index");
    }

    private static OptionalLong firstOf(String file, String kind) {
        return file.matches("00[0-9]{18}\\." + kind)
                ? OptionalLong.of(Long.parseLong(file.substring(0, file.indexOf('.'))))
                : OptionalLong.empty();
    }

    long first() {
        return first;
    }

    /** The path of the file, for an operator. */
    String locate(Disk disk) {
        return disk.locate(name(first));
    }

    SegmentIndex index() {
        return index;
    }

    long end() {
        return index.tip().end();
    }

    int size() {
        return index.tip().size();
    }

    /**
     * Writes records at the end: all of them or none.
     *
     * @throws IOException if the write failed; if the partial write could not be removed, that second failure is
     *     suppressed in it
     */
    void append(Records records) throws IOException {
        int size = size();
        if (isShortened()) { // the write would restore the size, and hide the loss
            throw new IOException("another program has shortened the file");
        }
        try {
            file.write(size, records.bytes());
            for (long offset = records.first(); offset < records.end(); offset++) {
                index.add(records.sizeAt(offset), records.epochAt(offset), records.kindAt(offset));
            }
        } catch (Throwable e) {
            undo(size, e);
            throw e;
        }
    }

    /** Writes the entries from this offset again, unchanged. */
    void writeAgain(long from) throws IOException, DamagedRecordException {
        for (long next = Math.max(first, from); next < end(); ) {
            Records some = read(next, Integer.MAX_VALUE, WRITE_AGAIN_BYTES);
            file.write(placeOf(next).position(), some.bytes());
            next = some.end();
        }
    }

    /**
     * Makes every earlier write durable. Only one thread forces at a time, and none after a failed force: the system
     * may report the failure to one caller and success to another.
     */
    synchronized void force() throws IOException {
        if (hasFailed) {
            throw new IOException("a force of this file has failed before");
        }
        hasFailed = true; // unless the call returns normally
        file.force();
        hasFailed = false;
    }

    /**
     * The place of a record, or of the end.
     *
     * @param offset from the first to the end
     */
    SegmentIndex.Place placeOf(long offset) throws IOException, DamagedRecordException {
        SegmentIndex.Tip tip = index.tip();
        if (offset == tip.end()) {
            return new SegmentIndex.Place(offset, tip.size());
        }
        SegmentIndex.Place place = index.floor(offset);
        int position = place.position();
        for (long next = place.offset(); next < offset; ) {
            Records some = read(next, (int) (offset - next), SegmentIndex.INTERVAL_BYTES);
            position += some.sizeInBytes();
            next = some.end();
        }
        return new SegmentIndex.Place(offset, position);
    }

    /** Removes every record from this place in memory. The file is unchanged until {@link #truncateFile}. */
    void forget(SegmentIndex.Place place) {
        index.truncate(place);
    }

    /** Truncates the file after the last record; durable on return. */
    void truncateFile() throws IOException {
        file.truncate(size());
        force();
    }

    /**
     * Reads and verifies at least one record, within the limits of {@link Log#read} and up to the end of the segment.
     *
     * @param from within the segment
     * @throws DamagedRecordException if a record is damaged
     */
    Records read(long from, int maxEntries, int maxBytes) throws IOException, DamagedRecordException {
        SegmentIndex.Tip tip = index.tip();
        if (from < first || from >= tip.end()) {
            throw new IndexOutOfBoundsException(from + " is not in [" + first + ", " + tip.end() + ")");
        }
        SegmentIndex.Place start = index.floor(from);
        long entriesBytes = maxEntries < tip.end() - from
                ? index.floor(from + maxEntries).position() - start.position()
                : Long.MAX_VALUE;
        long wanted = SegmentIndex.INTERVAL_BYTES + Math.min(maxBytes, entriesBytes);
        while (true) {
            ByteBuffer bytes = load(start.position(), (int) Math.min(wanted, tip.size() - start.position()));
            Run run = new Run(first, bytes, start, tip);
            Records read = run.read(from, maxEntries, maxBytes);
            if (!read.isEmpty()) {
                return read;
            }
            wanted = run.bytesNeeded() + maxBytes;
        }
    }

    /** Returns whether the file lacks bytes that were written to it. */
    boolean isShortened() throws IOException {
        return size() > file.size();
    }

    /** @see DiskFile#isInPlace */
    boolean isInPlace() throws IOException {
        return file.isInPlace();
    }

    /** Replaces the content of a file with the bytes of this segment, unchecked. */
    void copyTo(DiskFile copy) throws IOException {
        copy.truncate(0);
        long size = Math.min(size(), file.size());
        for (long done = 0; done < size; done += WRITE_AGAIN_BYTES) {
            copy.write(done, load(done, (int) Math.min(WRITE_AGAIN_BYTES, size - done)));
        }
    }

    /** Reads the whole segment and verifies every record, as {@link SegmentScan}. */
    SegmentScan scan(IntConsumer read) throws IOException {
        return new SegmentScan(file, first, size(), Long.MAX_VALUE, read);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Removes a partial write, which the next start could take for entries. */
    private void undo(int size, Throwable cause) {
        try {
            file.truncate(size);
        } catch (Throwable e) {
            cause.addSuppressed(e);
        }
    }

    private ByteBuffer load(long position, int bytes) throws IOException {
        ByteBuffer loaded = ByteBuffer.allocate(bytes);
        file.read(position, loaded);
        return loaded.flip();
    }

    /** The bytes of a segment from a known place, parsed record by record. */
    private static final class Run {
        private final long segment;
        private final ByteBuffer bytes;
        private final int start;
        private final long end;
        private final boolean isComplete;
        private long offset;
        private int position;
        private int needed;

        Run(long segment, ByteBuffer bytes, SegmentIndex.Place start, SegmentIndex.Tip tip) {
            this.segment = segment;
            this.bytes = bytes;
            this.start = start.position();
            this.end = tip.end();
            this.isComplete = start.position() + bytes.limit() == tip.size();
            this.offset = start.offset();
        }

        /** Reads records; returns none if the bytes end within the first of them. */
        Records read(long from, int maxEntries, int maxBytes) throws DamagedRecordException {
            while (offset < from && hasRecord()) {
                next();
            }
            int first = position;
            int[] positions = new int[16];
            int count = 0;
            while (offset >= from && count < maxEntries && offset < end && hasRecord()) {
                if (count > 0 && position + RecordFormat.size(bytes, position) - first > maxBytes) {
                    break;
                }
                if (count == positions.length) {
                    positions = Arrays.copyOf(positions, 2 * count);
                }
                positions[count++] = position - first;
                next();
            }
            return Records.ofVerified(bytes.slice(first, position - first), Arrays.copyOf(positions, count), from);
        }

        /** The number of bytes that the run needs to include the next record. */
        long bytesNeeded() {
            return needed;
        }

        private boolean hasRecord() {
            int available = bytes.limit() - position;
            needed = position + RecordFormat.HEADER_BYTES;
            if (available >= RecordFormat.HEADER_BYTES) {
                needed = position + Math.max(RecordFormat.HEADER_BYTES, RecordFormat.size(bytes, position));
            }
            return isComplete || available >= needed - position;
        }

        private void next() throws DamagedRecordException {
            try {
                int size = RecordFormat.verify(bytes, position);
                if (RecordFormat.offset(bytes, position) != offset) {
                    throw new CorruptRecordException(
                            "offset " + RecordFormat.offset(bytes, position) + " instead of " + offset);
                }
                position += size;
                offset++;
            } catch (CorruptRecordException e) {
                throw new DamagedRecordException(segment, offset, (long) start + position, e.getMessage());
            }
        }
    }
}
