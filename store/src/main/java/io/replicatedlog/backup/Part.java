package io.replicatedlog.backup;

import io.replicatedlog.log.RecordFormat;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The header of a part of a backup (left) and its end (right). All numbers are big-endian. The magic numbers are
 * negative, and so differ from a record, which starts with its positive length.
 *
 * <pre>
 *  0  int32   magic "\x89RLB"             0  int32   magic "\x89RLE"
 *  4  int64   log id, its upper half      4  int64   offset after the last record
 * 12  int64   log id, its lower half     12  int32   CRC-32C of the part, up to here
 * 20  int64   first offset
 * 28  int64   epoch of the entry before
 * 36  int32   CRC-32C of all before
 * </pre>
 *
 * <p>A part that may have records of version 2 starts with "\x89RLC", and one with version 3 with "\x89RLD".
 *
 * @param log id of the records' log
 * @param from the offset of the first record
 * @param previousEpoch the epoch of the entry before; 0 for none
 * @param recordVersion the highest version of the records
 */
public record Part(UUID log, long from, long previousEpoch, int recordVersion) {

    private static final int BEGIN = 0x89524C42;
    static final int END = 0x89524C45;
    static final int BEGIN_BYTES = 40;
    static final int END_BYTES = 16;

    /** Returns whether a header starts with this number. */
    static boolean isBeginning(int magic) {
        return magic >= BEGIN && magic < BEGIN + RecordFormat.VERSION;
    }

    /** Returns whether a header may start with these bytes, which are fewer than those of its magic number. */
    static boolean mayBeginWith(byte[] bytes) {
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(0, BEGIN)
                .limit(bytes.length)
                .equals(ByteBuffer.wrap(bytes));
    }

    /** The header with its checksum. */
    public ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BEGIN_BYTES)
                .putInt(BEGIN + recordVersion - 1)
                .putLong(log.getMostSignificantBits())
                .putLong(log.getLeastSignificantBits())
                .putLong(from)
                .putLong(previousEpoch);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) crc.getValue()).flip();
    }

    /**
     * @param bytes from {@link #encode}
     * @throws DamagedBackupException if the checksum does not match
     */
    static Part decode(ByteBuffer bytes, long position) throws DamagedBackupException {
        return find(bytes).orElseThrow(() -> DamagedBackupException.at(position, "the header of a part is damaged"));
    }

    /** The part with this header; empty if the bytes are not a valid header. */
    static Optional<Part> find(ByteBuffer bytes) {
        Part part = new Part(
                new UUID(bytes.getLong(4), bytes.getLong(12)),
                bytes.getLong(20),
                bytes.getLong(28),
                bytes.getInt(0) - BEGIN + 1);
        return Optional.of(part)
                .filter(found -> isBeginning(bytes.getInt(0)) && found.encode().equals(bytes));
    }

    /**
     * The end of a part.
     *
     * @param part the checksum of all bytes before; updated with those of the end
     */
    public static ByteBuffer end(long end, CRC32C part) {
        ByteBuffer bytes = ByteBuffer.allocate(END_BYTES).putInt(END).putLong(end);
        part.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) part.getValue()).flip();
    }
}
