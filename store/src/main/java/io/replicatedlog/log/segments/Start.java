package io.replicatedlog.log.segments;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The start of a log in files, stored in a small file beside the segments that is replaced atomically. The start is not
 * in the {@link DurableMarker}, which is written in place and may be torn or outdated, whereas an acknowledged trim
 * must persist. The first segment does not define the start either, because it may have trimmed entries. The file,
 * big-endian:
 *
 * <pre>
 *  0  int32   magic "RLS1"
 *  4  int64   first offset
 * 12  int64   epoch of the preceding entry
 * 20  int32   CRC-32C of all preceding bytes
 * </pre>
 *
 * @param offset the first readable offset
 * @param epoch of the preceding entry; 0 if there was none
 */
record Start(long offset, long epoch) {

    static final String NAME = "start";

    /** The start of a log that was never trimmed, which has no file. */
    static final Start ZERO = new Start(0, 0);

    private static final int MAGIC = 0x524C5331;
    private static final int BYTES = 24;

    /** @throws StorageException if the file is damaged */
    static Start read(Disk disk) throws IOException {
        Optional<byte[]> stored = disk.read(NAME);
        if (stored.isEmpty()) {
            return ZERO;
        }
        return decode(stored.get()).orElseThrow(() -> Damage.of(disk, disk.locate(NAME) + " is damaged"));
    }

    /** Empty if the content of the file is damaged. */
    static Optional<Start> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length == BYTES
                ? Optional.of(new Start(in.getLong(4), in.getLong(12)))
                        .filter(start -> in.equals(ByteBuffer.wrap(start.encode())))
                : Optional.empty();
    }

    /** Returns whether this start needs a file, and that file is missing or damaged. */
    boolean isLostFrom(Disk disk) throws IOException {
        return offset > 0 && disk.read(NAME).flatMap(Start::decode).isEmpty();
    }

    /** Stores the start; durable on return. */
    void store(Disk disk) throws IOException {
        disk.replace(NAME, encode());
    }

    private byte[] encode() {
        ByteBuffer bytes =
                ByteBuffer.allocate(BYTES).putInt(MAGIC).putLong(offset).putLong(epoch);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) crc.getValue()).array();
    }
}
