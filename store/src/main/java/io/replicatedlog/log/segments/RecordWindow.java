package io.replicatedlog.log.segments;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Reads the records of a segment by position, through a window of the file. If the disk refuses to read a window, it is
 * read sector by sector, so that only records in an unreadable sector count as damaged.
 */
final class RecordWindow {

    private static final int WINDOW_BYTES = 1024 * 1024;

    /** The smallest unit that a disk or the system reads. */
    private static final int SECTOR_BYTES = 4096;

    /**
     * The limit of unreadable sectors in one segment. Beyond this limit the whole disk has failed, and each further
     * attempt may take seconds.
     */
    private static final int MAX_UNREADABLE = 64;

    private final DiskFile file;
    private final long size;
    private final IntConsumer read;

    /** The bytes of the segment from {@code windowAt}. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private long windowAt;

    /** The position up to which only the needed sectors are read, because the disk has refused a larger window. */
    private long carefulUntil;

    private int refused;

    /**
     * @param size how much of the file to read
     * @param read receives the number of bytes after each read; may wait, so that other threads can read as well
     */
    RecordWindow(DiskFile file, long size, IntConsumer read) {
        this.file = file;
        this.size = size;
        this.read = read;
    }

    /**
     * Reads and verifies the record at this position, and returns its size.
     *
     * @throws UnreadableException if the disk cannot read the record
     * @throws CorruptRecordException if there is no intact record
     */
    int verify(long position) throws IOException, CorruptRecordException {
        load(position, RecordFormat.HEADER_BYTES);
        int at = (int) (position - windowAt);
        if (window.limit() - at >= RecordFormat.HEADER_BYTES) {
            long bytes = 4L + window.getInt(at);
            if (bytes > 0 && bytes <= size - position) {
                load(position, (int) bytes);
            }
        }
        return RecordFormat.verify(window, (int) (position - windowAt));
    }

    /** The offset of the record at this position, which must be loaded. */
    long offset(long position) {
        return RecordFormat.offset(window, (int) (position - windowAt));
    }

    /** The epoch of the record at this position, which must be loaded. */
    long epoch(long position) {
        return RecordFormat.epoch(window, (int) (position - windowAt));
    }

    /** The verified record at this position, which must be loaded. */
    Entry entry(long position) {
        return RecordFormat.decode(window, (int) (position - windowAt));
    }

    /** The kind of the verified record at this position, which must be loaded. */
    Entry.Kind kind(long position) {
        return RecordFormat.kind(window, (int) (position - windowAt));
    }

    /**
     * The place of the next record, computed from this one's length, which is often intact in a damaged record; empty
     * if there is no record with the next offset.
     */
    Optional<SegmentIndex.Place> following(SegmentIndex.Place place) throws IOException {
        try {
            long position = place.position();
            long next = hasHeader(position) ? position + 4 + window.getInt((int) (position - windowAt)) : position;
            boolean isFollowed =
                    next > position && (next == size || hasHeader(next) && offset(next) == place.offset() + 1);
            return isFollowed ? Optional.of(new SegmentIndex.Place(place.offset() + 1, (int) next)) : Optional.empty();
        } catch (UnreadableException e) {
            return Optional.empty();
        }
    }

    private boolean hasHeader(long position) throws IOException {
        if (position + RecordFormat.HEADER_BYTES > size) {
            return false;
        }
        load(position, RecordFormat.HEADER_BYTES);
        return true;
    }

    /**
     * The next intact record after a damaged one; empty if there is none.
     *
     * @param damaged the place of the damaged record
     */
    Optional<SegmentIndex.Place> next(SegmentIndex.Tip damaged) throws IOException {
        return next(damaged, damaged.size() + 1L);
    }

    /**
     * As {@link #next(SegmentIndex.Tip)}, but not before a position.
     *
     * @param from after the start of the damaged record
     */
    Optional<SegmentIndex.Place> next(SegmentIndex.Tip damaged, long from) throws IOException {
        for (long position = from; position + RecordFormat.HEADER_BYTES <= size; position++) {
            try {
                load(position, RecordFormat.HEADER_BYTES);
                if (isPlausible(position, damaged)) {
                    verify(position);
                    return Optional.of(new SegmentIndex.Place(offset(position), (int) position));
                }
            } catch (UnreadableException e) {
                position = endOfSector(position) - 1;
            } catch (CorruptRecordException e) {
                // These bytes only looked like the start of a record.
            }
        }
        return Optional.empty();
    }

    /** A quick check whether a record with a higher offset may start at this position. */
    private boolean isPlausible(long position, SegmentIndex.Tip damaged) {
        long length = window.getInt((int) (position - windowAt));
        long offset = offset(position);
        return length >= 0
                && position + 4 + length <= size
                && offset > damaged.end()
                && offset - damaged.end() <= (position - damaged.size()) / RecordFormat.HEADER_BYTES;
    }

    /** Loads these bytes into the window, or as many of them as the segment has. */
    private void load(long position, int bytes) throws IOException {
        long until = Math.min(position + bytes, size);
        if (position >= windowAt && until <= windowAt + window.limit()) {
            return;
        }
        if (position >= carefulUntil) {
            long windowEnd = Math.min(size, position + Math.max(bytes, WINDOW_BYTES));
            try {
                fill(position, windowEnd);
                return;
            } catch (EOFException e) {
                throw e;
            } catch (IOException e) {
                carefulUntil = windowEnd;
            }
        }
        try {
            fill(position, Math.min(size, Math.max(until, endOfSector(position))));
        } catch (EOFException e) {
            throw e;
        } catch (IOException e) {
            refused++;
            throw refused > MAX_UNREADABLE ? e : new UnreadableException(e);
        }
    }

    private void fill(long from, long until) throws IOException {
        ByteBuffer next = ByteBuffer.allocate((int) (until - from));
        file.read(from, next);
        window = next.flip();
        windowAt = from;
        read.accept(window.limit());
    }

    private static long endOfSector(long position) {
        return (position / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }

    /** The disk cannot read some bytes of a file, but can read others. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1L;

        private UnreadableException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }
}
