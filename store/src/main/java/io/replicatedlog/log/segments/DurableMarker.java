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
 * 20  int32   magic "RLD3"
 * 24  int64   committed offset
 * 32  int32   CRC-32C of all preceding bytes
 * </pre>
 *
 * <p>A release before 0.7.0 wrote only the first 20 bytes. The rest is then missing or fails its check, and counts as 0.
 */
final class DurableMarker implements Closeable {

    static final String NAME = "durable";

    private static final int MAGIC = 0x524C4432;
    private static final int MAGIC_OF_COMMITTED = 0x524C4433;
    private static final int LOSSY = 1;
    private static final int FULL = 2;

    /** Less than a sector, and so written atomically. */
    private static final int BYTES = 36;

    private static final int BYTES_WITHOUT_COMMITTED = 20;

    private final Disk disk;
    private volatile DiskFile file;

    /** The committed offset of the last write. */
    private volatile long committed;

    /**
     * The content of the marker.
     *
     * @param durable all entries below are forced
     * @param isLossy true if forced entries were lost, and the loss is not accepted yet
     * @param isFull true if appends were refused because the disk was full
     * @param committed all entries below are committed; at most {@code durable}
     */
    record Note(long durable, boolean isLossy, boolean isFull, long committed) {}

    DurableMarker(Disk disk) throws IOException {
        this.disk = disk;
        this.file = disk.open(NAME);
    }

    /** The last note; empty if there is none, or it is damaged. */
    Optional<Note> read() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), BYTES));
        file.read(0, bytes);
        return decode(bytes.flip());
    }

    /** Empty if the content of the file is damaged. */
    static Optional<Note> decode(ByteBuffer bytes) {
        if (bytes.limit() < BYTES_WITHOUT_COMMITTED) {
            return Optional.empty();
        }
        int flags = bytes.getInt(12);
        Note note = new Note(
                bytes.getLong(4),
                (flags & LOSSY) != 0,
                (flags & FULL) != 0,
                bytes.limit() < BYTES ? 0 : bytes.getLong(24));
        int wrong = bytes.mismatch(encode(note));
        if (wrong < 0) {
            return Optional.of(note);
        }
        return wrong < BYTES_WITHOUT_COMMITTED
                ? Optional.empty()
                : Optional.of(new Note(note.durable(), note.isLossy(), note.isFull(), 0));
    }

    void write(Note note) throws IOException {
        file.write(0, encode(note));
        committed = note.committed();
    }

    long committed() {
        return committed;
    }

    /** Returns false if another program has deleted, replaced or shortened the file. Any thread may call this. */
    boolean isIntact() throws IOException {
        return file.isInPlace() && file.size() >= BYTES;
    }

    /** Writes the file anew; durable on return. */
    void restore(Note note) throws IOException {
        disk.replace(NAME, encode(note).array());
        DiskFile before = file;
        file = disk.open(NAME);
        before.close();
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
        return withChecksum(withChecksum(bytes).putInt(MAGIC_OF_COMMITTED).putLong(note.committed()))
                .flip();
    }

    private static ByteBuffer withChecksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) crc.getValue());
    }
}
