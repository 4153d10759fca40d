package io.replicatedlog.log.segments;

import io.replicatedlog.log.Entry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * The sparse index of one segment: its end, its epochs, its erasures, and a place about every {@value #INTERVAL_BYTES} bytes. The
 * index is in memory. For a sealed segment it is also in a file, so that the next start need not scan the segment. The
 * file, big-endian:
 *
 * <pre>
 *  0  int32   magic "RLI2"
 *  4  int64   first offset
 * 12  int64   end offset
 * 20  int32   size of the segment in bytes
 * 24  int32   number of epochs, then for each: int64 its first offset, int64 the epoch
 *     int32   number of places, then for each: int32 offset relative to the first, int32 position
 *     int32   for each erasure: its offset relative to the first
 *     int32   CRC-32C of all preceding bytes
 * </pre>
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
final class SegmentIndex {

    static final int INTERVAL_BYTES = 8192;

    private static final int MAGIC = 0x524C4932;
    private static final int CRC_BYTES = 4;

    private final long first;
    private long end;
    private int size;

    /** Pairs of an epoch's first offset, and the epoch; {@code epochCount} of them. */
    private long[] epochs = new long[2];

    private int epochCount;

    /** Pairs of an offset, relative to the first, and its position; {@code placeCount} of them. */
    private int[] places = new int[16];

    private int placeCount;

    /** The offsets of the erasures, relative to the first; {@code erasureCount} of them. */
    private int[] erasures = {};

    private int erasureCount;

    /** A record and its position in the segment. */
    record Place(long offset, int position) {}

    /** The end of the segment: as an offset, and in bytes. */
    record Tip(long end, int size) {}

    SegmentIndex(long first) {
        this.first = first;
        this.end = first;
    }

    /** Adds a record at the end. */
    synchronized void add(int bytes, long epoch, Entry.Kind kind) {
        if (kind.isListed()) {
            addErasure((int) (end - first));
        }
        if (epochCount == 0 || epochs[2 * epochCount - 1] != epoch) {
            addEpoch(end, epoch);
        }
        if (placeCount == 0 || size - places[2 * placeCount - 1] >= INTERVAL_BYTES) {
            addPlace((int) (end - first), size);
        }
        end++;
        size += bytes;
    }

    synchronized Tip tip() {
        return new Tip(end, size);
    }

    /** The last known place at or before an offset within the segment. */
    synchronized Place floor(long offset) {
        int low = 0;
        for (int high = placeCount; high - low > 1; ) {
            int middle = (low + high) >>> 1;
            if (first + places[2 * middle] <= offset) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return new Place(first + places[2 * low], places[2 * low + 1]);
    }

    /** The first known place at or after an offset within the segment; the end if there is none. */
    synchronized Place ceiling(long offset) {
        for (int i = 0; i < placeCount; i++) {
            if (first + places[2 * i] >= offset) {
                return new Place(first + places[2 * i], places[2 * i + 1]);
            }
        }
        return new Place(end, size);
    }

    /** The epoch of the entry at an offset within the segment. */
    synchronized long epochAt(long offset) {
        int found = epochCount - 1;
        while (epochs[2 * found] > offset) {
            found--;
        }
        return epochs[2 * found + 1];
    }

    /** Passes on the offsets of the erasures in {@code [from, until)}. */
    synchronized void erasures(long from, long until, LongConsumer found) {
        int at = Arrays.binarySearch(erasures, 0, erasureCount, (int) (Math.max(first, Math.min(from, end)) - first));
        for (int i = at < 0 ? -at - 1 : at; i < erasureCount && first + erasures[i] < until; i++) {
            found.accept(first + erasures[i]);
        }
    }

    /** The epoch of the last entry; 0 if there is none. */
    synchronized long lastEpoch() {
        return epochCount == 0 ? 0 : epochs[2 * epochCount - 1];
    }

    /** Removes every record from this place. */
    synchronized void truncate(Place place) {
        end = place.offset();
        size = place.position();
        while (epochCount > 0 && epochs[2 * epochCount - 2] >= end) {
            epochCount--;
        }
        while (placeCount > 0 && places[2 * placeCount - 1] >= size) {
            placeCount--;
        }
        while (erasureCount > 0 && first + erasures[erasureCount - 1] >= end) {
            erasureCount--;
        }
    }

    /** Encodes the content of the index file. */
    synchronized byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(32 + 16 * epochCount + 8 * placeCount + 4 * erasureCount + CRC_BYTES)
                .putInt(MAGIC)
                .putLong(first)
                .putLong(end)
                .putInt(size)
                .putInt(epochCount);
        Arrays.stream(epochs, 0, 2 * epochCount).forEach(out::putLong);
        out.putInt(placeCount);
        Arrays.stream(places, 0, 2 * placeCount).forEach(out::putInt);
        Arrays.stream(erasures, 0, erasureCount).forEach(out::putInt);
        return out.putInt(checksum(out.array())).array();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @param first the first offset of the segment
     * @param size of the segment in bytes
     * @return empty if the bytes are damaged, or the index of another segment
     */
    static Optional<SegmentIndex> decode(byte[] bytes, long first, long size) {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            if (bytes.length < CRC_BYTES
                    || in.getInt(bytes.length - CRC_BYTES) != checksum(bytes)
                    || in.getInt() != MAGIC
                    || in.getLong() != first) {
                return Optional.empty();
            }
            SegmentIndex index = new SegmentIndex(first);
            index.end = in.getLong();
            index.size = in.getInt();
            for (int epochs = in.getInt(); epochs > 0; epochs--) {
                index.addEpoch(in.getLong(), in.getLong());
            }
            for (int places = in.getInt(); places > 0; places--) {
                index.addPlace(in.getInt(), in.getInt());
            }
            while (in.remaining() > CRC_BYTES) {
                index.addErasure(in.getInt());
            }
            return index.size == size ? Optional.of(index) : Optional.empty();
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    private void addEpoch(long offset, long epoch) {
        if (2 * epochCount == epochs.length) {
            epochs = Arrays.copyOf(epochs, 2 * epochs.length);
        }
        epochs[2 * epochCount] = offset;
        epochs[2 * epochCount + 1] = epoch;
        epochCount++;
    }

    private void addErasure(int offset) {
        if (erasureCount == erasures.length) {
            erasures = Arrays.copyOf(erasures, 2 * erasureCount + 1);
        }
        erasures[erasureCount++] = offset;
    }

    private void addPlace(int offset, int position) {
        if (2 * placeCount == places.length) {
            places = Arrays.copyOf(places, 2 * places.length);
        }
        places[2 * placeCount] = offset;
        places[2 * placeCount + 1] = position;
        placeCount++;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - CRC_BYTES);
        return (int) crc.getValue();
    }
}
