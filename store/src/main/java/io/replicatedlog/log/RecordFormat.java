package io.replicatedlog.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * The binary form of an entry, the same in memory, on the wire and on disk. All numbers are big-endian.
 *
 * <pre>
 *  0  int32   length      number of bytes after this field
 *  4  int32   CRC-32C     of all other bytes of the record, including the length
 *  8  int64   offset
 * 16  int64   epoch
 * 24  int64   timestamp   milliseconds since 1970
 * 32  int32   group       bit 31: the next entry belongs to the same append; bits 0 to 30: index within the append
 * 36  uint16  label length
 * 38  bytes   label, then message to the end; both UTF-8
 * </pre>
 *
 * <p>The label is the client's idempotency key. In an entry of a stream, a zero byte and the name of the stream follow the key.
 * In version 2, another zero byte and an int64 may follow the name: the offset of the previous entry of the stream, or -1
 * if the stream had no entry that was not trimmed.
 *
 * <p>In version 3, a byte of flags and the name of the writer may follow that offset. Such a label always has both zero
 * bytes: the name of the stream may be empty, and the offset may be -2 for unknown. Bit 0 of the flags marks an erasure,
 * and bit 1 an erased entry. Bits 0 and 2 together mark a change of the rules, which earlier releases take for an erasure of nothing.
 *
 * <p>The entries of one append are a <em>group</em>. A <em>boundary</em> is an offset between two groups, 0, or the end
 * of a log that ends with a complete group. The record before an offset determines the boundary at or before it.
 *
 * <p>CRC-32C is the Castagnoli polynomial of RFC 3720, which processors compute in hardware. All methods are stateless.
 */
public final class RecordFormat {

    /** The newest version. A record is also one of every later version. */
    public static final int VERSION = 3;

    /** The first version with flags and writers. */
    public static final int WITH_WRITERS = 3;

    /** As the previous entry: the stream was empty. */
    public static final long NO_PREVIOUS = -1;

    /** As the previous entry: the record does not say. */
    public static final long UNKNOWN_PREVIOUS = -2;

    /** Bytes of a record before its label. */
    public static final int HEADER_BYTES = 38;

    /** Longest label, in UTF-8 bytes. */
    public static final int MAX_LABEL_BYTES = 0xFFFF;

    /** In a group: the next entry belongs to the same append. */
    private static final int CONTINUED = 0x80000000;

    private static final int LENGTH_BYTES = 4;
    private static final int CHECKED_FROM = 8;

    private static final byte SEPARATOR = 0;

    private static final byte ERASURE_FLAG = 1;
    private static final byte ERASED_FLAG = 2;
    private static final byte RULES_FLAG = 4;

    private RecordFormat() {}

    /**
     * The label of an entry.
     *
     * @param key empty for none; without a zero character
     * @param stream empty for none
     */
    public static byte[] label(String key, String stream) {
        return (stream.isEmpty() ? key : key + (char) SEPARATOR + stream).getBytes(UTF_8);
    }

    /**
     * The label of an entry, in version 2 if it has a stream and the previous entry is known.
     *
     * @param previous the offset of the previous entry of the stream, {@link #NO_PREVIOUS} or {@link #UNKNOWN_PREVIOUS}
     */
    public static byte[] label(String key, String stream, long previous) {
        byte[] label = label(key, stream);
        return stream.isEmpty() || previous == UNKNOWN_PREVIOUS
                ? label
                : ByteBuffer.allocate(label.length + 1 + Long.BYTES)
                        .put(label)
                        .put(SEPARATOR)
                        .putLong(previous)
                        .array();
    }

    /**
     * The label of an entry, in version 3 unless it is a message without a writer.
     *
     * @param writer empty for none
     */
    public static byte[] label(String key, String stream, long previous, Entry.Kind kind, String writer) {
        if (kind == Entry.Kind.MESSAGE && writer.isEmpty()) {
            return label(key, stream, previous);
        }
        byte[] names = (key + (char) SEPARATOR + stream + (char) SEPARATOR).getBytes(UTF_8);
        byte[] by = writer.getBytes(UTF_8);
        return ByteBuffer.allocate(names.length + Long.BYTES + 1 + by.length)
                .put(names)
                .putLong(stream.isEmpty() ? UNKNOWN_PREVIOUS : previous)
                .put(flags(kind))
                .put(by)
                .array();
    }

    private static byte flags(Entry.Kind kind) {
        return switch (kind) {
            case MESSAGE -> 0;
            case ERASURE -> ERASURE_FLAG;
            case ERASED -> ERASED_FLAG;
            case RULES -> ERASURE_FLAG | RULES_FLAG;
        };
    }

    /** The group field of the entry at {@code index} among the {@code count} entries of its append. */
    public static int group(int index, int count) {
        return index < count - 1 ? index | CONTINUED : index;
    }

    /** Returns whether the next entry belongs to the same append, given the group field of this one. */
    static boolean isContinued(int group) {
        return (group & CONTINUED) != 0;
    }

    /** The number of preceding entries of the same append, given the group field of this one. */
    public static int index(int group) {
        return group & ~CONTINUED;
    }

    /**
     * Encodes an entry at the buffer's position, and moves the position to the end of the record.
     *
     * @throws IllegalArgumentException if the label is longer than {@link #MAX_LABEL_BYTES}
     */
    public static void encode(
            ByteBuffer into, long offset, long epoch, long timestamp, int group, byte[] label, byte[] message) {
        int position = into.position();
        int size = size(label, message);
        into.putInt(size - LENGTH_BYTES)
                .putInt(0)
                .putLong(offset)
                .putLong(epoch)
                .putLong(timestamp)
                .putInt(group)
                .putShort((short) label.length)
                .put(label)
                .put(message)
                .putInt(position + LENGTH_BYTES, checksum(into, position, size));
    }

    /**
     * The size in bytes of a record with this label and message.
     *
     * @throws IllegalArgumentException if the label is longer than {@link #MAX_LABEL_BYTES}
     */
    static int size(byte[] label, byte[] message) {
        if (label.length > MAX_LABEL_BYTES) {
            throw new IllegalArgumentException("The limit of a label is " + MAX_LABEL_BYTES + " bytes");
        }
        return Math.addExact(HEADER_BYTES + label.length, message.length);
    }

    /**
     * Encodes an entry. The caller must have refused text that has no UTF-8 form (a lone surrogate).
     *
     * @throws IllegalArgumentException if the label is longer than {@link #MAX_LABEL_BYTES}
     */
    public static byte[] encode(Entry entry) {
        byte[] label = label(entry.key(), entry.stream(), entry.previous(), entry.kind(), entry.writer());
        byte[] message = entry.message().getBytes(UTF_8);
        ByteBuffer record = ByteBuffer.allocate(size(label, message));
        encode(record, entry.offset(), entry.epoch(), entry.timestamp(), entry.group(), label, message);
        return record.array();
    }

    /**
     * Verifies the bounds and the checksum of the record at {@code position}, and returns its size in bytes.
     *
     * @param buffer read by absolute positions only, up to its limit
     * @throws CorruptRecordException if there is no complete and intact record
     */
    public static int verify(ByteBuffer buffer, int position) throws CorruptRecordException {
        int available = buffer.limit() - position;
        if (available < HEADER_BYTES) {
            throw new CorruptRecordException("a record's header is incomplete: " + available + " bytes");
        }
        int length = buffer.getInt(position);
        if (length < HEADER_BYTES - LENGTH_BYTES || length > available - LENGTH_BYTES) {
            throw new CorruptRecordException("a record's length is invalid: " + length);
        }
        int size = LENGTH_BYTES + length;
        if (buffer.getInt(position + LENGTH_BYTES) != checksum(buffer, position, size)) {
            throw new CorruptRecordException("a record's checksum does not match");
        }
        if (HEADER_BYTES + labelLength(buffer, position) > size) {
            throw new CorruptRecordException("a record's label is longer than the record");
        }
        return size;
    }

    /** The size in bytes of a verified record. */
    public static int size(ByteBuffer buffer, int position) {
        return LENGTH_BYTES + buffer.getInt(position);
    }

    /** The size of a verified record's message in UTF-8 bytes. */
    static int messageSize(ByteBuffer buffer, int position) {
        return size(buffer, position) - HEADER_BYTES - labelLength(buffer, position);
    }

    /** The offset in the header at {@code position}; not verified. */
    public static long offset(ByteBuffer buffer, int position) {
        return buffer.getLong(position + 8);
    }

    /** The epoch in the header at {@code position}; not verified. */
    public static long epoch(ByteBuffer buffer, int position) {
        return buffer.getLong(position + 16);
    }

    static long timestamp(ByteBuffer buffer, int position) {
        return buffer.getLong(position + 24);
    }

    static int group(ByteBuffer buffer, int position) {
        return buffer.getInt(position + 32);
    }

    /** The greatest boundary up to the offset after a verified record. */
    static long appendBoundaryAtOrBefore(ByteBuffer buffer, int position) {
        int group = group(buffer, position);
        return isContinued(group) ? offset(buffer, position) - index(group) : offset(buffer, position) + 1;
    }

    /** Decodes a verified record. */
    public static Entry decode(ByteBuffer buffer, int position) {
        return decode(buffer, position, messageSize(buffer, position));
    }

    /** As {@link #decode}, but without reading the message, which is empty in the result. */
    static Entry decodeHeader(ByteBuffer buffer, int position) {
        return decode(buffer, position, 0);
    }

    private static Entry decode(ByteBuffer buffer, int position, int messageLength) {
        int labelLength = labelLength(buffer, position);
        byte[] text = new byte[labelLength + messageLength];
        buffer.get(position + HEADER_BYTES, text);
        int label = position + HEADER_BYTES;
        int keyLength = fieldEnd(buffer, label, label + labelLength) - label;
        String stream = keyLength == labelLength ? null : stream(buffer, position);
        int writer = Math.min(labelLength, flagsAt(buffer, position) + 1 - label);
        return new Entry(
                offset(buffer, position),
                epoch(buffer, position),
                timestamp(buffer, position),
                group(buffer, position),
                new String(text, 0, keyLength, UTF_8),
                stream == null ? "" : stream,
                stream == null ? UNKNOWN_PREVIOUS : previous(buffer, position),
                new String(text, labelLength, messageLength, UTF_8),
                kind(buffer, position),
                writer == labelLength ? "" : new String(text, writer, labelLength - writer, UTF_8));
    }

    /** The message of a verified record. */
    static String message(ByteBuffer buffer, int position) {
        return text(buffer, labelEnd(buffer, position), position + size(buffer, position));
    }

    /** The writer of a verified record; empty for none. */
    static String writer(ByteBuffer buffer, int position) {
        int end = labelEnd(buffer, position);
        return text(buffer, Math.min(end, flagsAt(buffer, position) + 1), end);
    }

    private static String text(ByteBuffer buffer, int from, int until) {
        if (buffer.hasArray()) {
            return new String(buffer.array(), buffer.arrayOffset() + from, until - from, UTF_8);
        }
        byte[] text = new byte[until - from];
        buffer.get(from, text);
        return new String(text, UTF_8);
    }

    /** The position of the separator that ends a field of a label; {@code end} if there is none. */
    private static int fieldEnd(ByteBuffer buffer, int from, int end) {
        for (int i = from; i < end; i++) {
            if (buffer.get(i) == SEPARATOR) {
                return i;
            }
        }
        return end;
    }

    /** The name of the stream of a verified record; {@code null} for none. */
    static String stream(ByteBuffer buffer, int position) {
        int end = labelEnd(buffer, position);
        int start = fieldEnd(buffer, position + HEADER_BYTES, end) + 1;
        if (start > end) {
            return null;
        }
        byte[] name = new byte[fieldEnd(buffer, start, end) - start];
        buffer.get(start, name);
        return name.length == 0 ? null : new String(name, UTF_8);
    }

    /** The previous entry in the stream of a verified record, as in {@link #label(String, String, long)}. */
    static long previous(ByteBuffer buffer, int position) {
        int flags = flagsAt(buffer, position);
        return flags <= labelEnd(buffer, position) ? buffer.getLong(flags - Long.BYTES) : UNKNOWN_PREVIOUS;
    }

    /** The kind of a verified record. */
    public static Entry.Kind kind(ByteBuffer buffer, int position) {
        int at = flagsAt(buffer, position);
        int flags = at < labelEnd(buffer, position) ? buffer.get(at) : 0;
        if ((flags & ERASURE_FLAG) != 0) {
            return (flags & RULES_FLAG) == 0 ? Entry.Kind.ERASURE : Entry.Kind.RULES;
        }
        return (flags & ERASED_FLAG) != 0 ? Entry.Kind.ERASED : Entry.Kind.MESSAGE;
    }

    /** The lowest version that has a verified record. */
    static int version(ByteBuffer buffer, int position) {
        int beyond = labelEnd(buffer, position) - flagsAt(buffer, position);
        return 2 + Integer.signum(beyond);
    }

    /** The position of the flags: the end of the label in version 2, and beyond that end in version 1. */
    private static int flagsAt(ByteBuffer buffer, int position) {
        int end = labelEnd(buffer, position);
        return fieldEnd(buffer, fieldEnd(buffer, position + HEADER_BYTES, end) + 1, end) + 1 + Long.BYTES;
    }

    private static int labelEnd(ByteBuffer buffer, int position) {
        return position + HEADER_BYTES + labelLength(buffer, position);
    }

    private static int labelLength(ByteBuffer buffer, int position) {
        return Short.toUnsignedInt(buffer.getShort(position + 36));
    }

    private static int checksum(ByteBuffer buffer, int position, int size) {
        CRC32C crc = new CRC32C();
        update(crc, buffer, position, LENGTH_BYTES);
        update(crc, buffer, position + CHECKED_FROM, size - CHECKED_FROM);
        return (int) crc.getValue();
    }

    /** Avoids a slice where it can, because a search verifies millions of records a second. */
    private static void update(CRC32C crc, ByteBuffer buffer, int from, int length) {
        if (buffer.hasArray()) {
            Objects.checkFromIndexSize(from, length, buffer.limit());
            crc.update(buffer.array(), buffer.arrayOffset() + from, length);
        } else {
            crc.update(buffer.slice(from, length));
        }
    }
}
