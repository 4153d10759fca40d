package io.replicatedlog.log.segments;

import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file beside the segments with the durable offset of the log. The file is written after each force of the log,
 * but is itself forced only sometimes, so the stored offset may be too low and is never too high. After a crash, the
 * stored offset distinguishes the incomplete end of an unacknowledged write from damage to acknowledged entries.
 *
 * <p>Not thread-safe, except for {@link #force}: the {@link SegmentedLog} writes it under its lock for appends. The
 * file, big-endian:
 *
 * <pre>
 *  0  int32   magic "RLD2"
 *  4  int64   durable offset
 * 12  int32   flags: 1 lossy, 2 full
 * 16  int32   CRC-32C of all preceding bytes
 * </pre>
 */
final class DurableMarker implements Closeable {

    static final String NAME = "durable";

    private static final int MAGIC = 0x524C4432;
    private static final int LOSSY = 1;
    private static final int FULL = 2;

    /** Less than a sector, and so written atomically. */
    private static final int BYTES = 20;

    private final DiskFile file;

    /**
     * The content of the marker.
     *
     * @param durable all entries below are forced
     * @param isLossy true if forced entries were lost, and the loss is not accepted yet
     * @param isFull true if appends were refused because the disk was full
     */
    record Note(long durable, boolean isLossy, boolean isFull) {}

    DurableMarker(Disk disk) throws IOException {
        this.file = disk.open(NAME);
    }

    /** The last note; empty if there is none, or it is damaged. */
    Optional<Note> read() throws IOException {
        if (file.size() < BYTES) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        file.read(0, bytes);
        return decode(bytes.flip());
    }

    /** Empty if the content of the file is damaged. */
    static Optional<Note> decode(ByteBuffer bytes) {
        if (bytes.limit() != BYTES) {
            return Optional.empty();
        }
        int flags = bytes.getInt(12);
        Note note = new Note(bytes.getLong(4), (flags & LOSSY) != 0, (flags & FULL) != 0);
        return bytes.equals(encode(note)) ? Optional.of(note) : Optional.empty();
    }

    void write(Note note) throws IOException {
        file.write(0, encode(note));
    }

    void force() throws IOException {
        file.force();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static ByteBuffer encode(Note note) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .putInt(MAGIC)
                .putLong(note.durable())
                .putInt((note.isLossy() ? LOSSY : 0) | (note.isFull() ? FULL : 0));
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) crc.getValue()).flip();
    }
}
