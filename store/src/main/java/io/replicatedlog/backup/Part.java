package io.replicatedlog.backup;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.RecordFormat;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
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
 * <p>A part that may have records of version 2 starts with "\x89RLC", and one with version 3 with "\x89RLD". If the log has ancestors, the
 * last letter is small, and the header continues:
 *
 * <pre>
 * 40  int32   size of the lineage, with all bits inverted
 * 44          the {@link Lineage}
 *     int32   CRC-32C of all before
 * </pre>
 *
 * @param log id of the records' log
 * @param lineage of that log
 * @param from the offset of the first record
 * @param previousEpoch the epoch of the entry before; 0 for none
 * @param recordVersion the highest version of the records
 */
public record Part(UUID log, Lineage lineage, long from, long previousEpoch, int recordVersion) {

    private static final int BEGIN = 0x89524C42;
    private static final int WITH_LINEAGE = 0x20;
    private static final int FORK_BYTES = 24;
    static final int END = 0x89524C45;

    /** Without a lineage. */
    static final int BEGIN_BYTES = 40;

    static final int END_BYTES = 16;

    /** Of a log without ancestors. */
    public Part(UUID log, long from, long previousEpoch, int recordVersion) {
        this(log, Lineage.NONE, from, previousEpoch, recordVersion);
    }

    /** Returns whether a header starts with this number. */
    static boolean isBeginning(int magic) {
        int plain = magic & ~WITH_LINEAGE;
        return plain >= BEGIN && plain < BEGIN + RecordFormat.VERSION;
    }

    /** Returns whether a header may start with these bytes, which are fewer than those of its magic number. */
    static boolean mayBeginWith(byte[] bytes) {
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(0, BEGIN)
                .limit(bytes.length)
                .equals(ByteBuffer.wrap(bytes));
    }

    /** The header with its checksums. */
    public ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(
                        BEGIN_BYTES + (lineage.isEmpty() ? 0 : 2 * Integer.BYTES + lineage.sizeInBytes()))
                .putInt(BEGIN + recordVersion - 1 + (lineage.isEmpty() ? 0 : WITH_LINEAGE))
                .putLong(log.getMostSignificantBits())
                .putLong(log.getLeastSignificantBits())
                .putLong(from)
                .putLong(previousEpoch);
        bytes.putInt(checksum(bytes, bytes.position()));
        if (!lineage.isEmpty()) {
            lineage.writeTo(bytes.putInt(~lineage.sizeInBytes()));
            bytes.putInt(checksum(bytes, bytes.position()));
        }
        return bytes.flip();
    }

    private static int checksum(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, length));
        return (int) crc.getValue();
    }

    /** Returns whether these {@link #BEGIN_BYTES} are the intact start of a header. */
    static boolean isHeader(ByteBuffer bytes) {
        int summed = BEGIN_BYTES - Integer.BYTES;
        return isBeginning(bytes.getInt(0)) && bytes.getInt(summed) == checksum(bytes, summed);
    }

    /**
     * Reads the rest of a header.
     *
     * @param magic its first four bytes
     * @param position of the header, for the message
     * @throws java.io.EOFException if the stream ends inside of it
     * @throws DamagedBackupException if a checksum does not match
     */
    static Part read(int magic, DataInput in, long position) throws IOException {
        ByteBuffer bytes = more(ByteBuffer.allocate(Integer.BYTES).putInt(magic), BEGIN_BYTES - Integer.BYTES, in);
        if (!isHeader(bytes)) {
            throw damaged(position);
        }
        Lineage lineage = Lineage.NONE;
        if ((magic & WITH_LINEAGE) != 0) {
            bytes = more(bytes, 2 * Integer.BYTES, in);
            int size = ~bytes.getInt(BEGIN_BYTES);
            int forks = bytes.getInt(BEGIN_BYTES + Integer.BYTES);
            // A damaged size must not look like an interrupted transfer.
            if (forks <= 0 || size != Integer.BYTES + (long) FORK_BYTES * forks) {
                throw damaged(position);
            }
            bytes = more(bytes, size, in);
            int summed = bytes.limit() - Integer.BYTES;
            if (bytes.getInt(summed) != checksum(bytes, summed)) {
                throw damaged(position);
            }
            lineage = Lineage.readFrom(bytes.position(BEGIN_BYTES + Integer.BYTES));
        }
        return new Part(
                new UUID(bytes.getLong(4), bytes.getLong(12)),
                lineage,
                bytes.getLong(20),
                bytes.getLong(28),
                (magic & ~WITH_LINEAGE) - BEGIN + 1);
    }

    /** The header at the start of a stream. @throws DamagedBackupException also if the stream ends inside of it */
    static Part read(InputStream stream) throws IOException {
        DataInput in = new DataInputStream(stream);
        try {
            return read(in.readInt(), in, 0);
        } catch (EOFException e) {
            throw (DamagedBackupException) damaged(0).initCause(e);
        }
    }

    private static ByteBuffer more(ByteBuffer bytes, int count, DataInput in) throws IOException {
        byte[] all = Arrays.copyOf(bytes.array(), bytes.capacity() + count);
        in.readFully(all, bytes.capacity(), count);
        return ByteBuffer.wrap(all);
    }

    private static DamagedBackupException damaged(long position) {
        return DamagedBackupException.at(position, "the header of a part is damaged");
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
