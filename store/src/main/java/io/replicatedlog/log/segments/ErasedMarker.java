package io.replicatedlog.log.segments;

import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The offset below which every erasure is applied to the segments. It only saves work: without its file, all erasures are
 * applied again. The file has an int64 and its CRC-32C.
 *
 * <p>Changed under the locks of the {@link SegmentedLog}, and read without.
 */
final class ErasedMarker {

    static final String NAME = "erased";

    private static final int BYTES = Long.BYTES + Integer.BYTES;

    private final Disk disk;
    private volatile long until;

    /** False once the file is durably deleted. */
    private boolean mayExist;

    ErasedMarker(Disk disk) throws IOException {
        this.disk = disk;
        Optional<byte[]> stored = disk.read(NAME);
        mayExist = stored.isPresent();
        until = stored.filter(bytes -> bytes.length == BYTES)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong())
                .filter(offset -> Arrays.equals(encode(offset), stored.get()))
                .orElse(0L);
    }

    long until() {
        return until;
    }

    void raise(long offset) throws IOException {
        if (offset > until) {
            mayExist = true;
            disk.replace(NAME, encode(offset));
            until = offset;
        }
    }

    /** Call it before records come from elsewhere. Durable on return, and needs no free space. */
    void forget() throws IOException {
        until = 0;
        if (mayExist) {
            disk.delete(NAME);
            disk.force();
            mayExist = false;
        }
    }

    private static byte[] encode(long offset) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(offset);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, Long.BYTES);
        return bytes.putInt((int) crc.getValue()).array();
    }
}
