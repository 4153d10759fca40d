package io.replicatedlog.streams;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.replicatedlog.log.Disk;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The streams of a range of the log, in a file that never changes. Big-endian:
 *
 * <pre>
 *  0  int32   magic "RLS1"
 *  4  int64   log id, upper half; then the lower half
 * 20  int64   first offset of the range
 * 28  int64   end offset of the range
 * 36  int64   epoch of the last entry
 * 44  int32   number of streams, then for each, by hash: int64 hash of its name, int32 position, int32 size
 *     bytes   for each stream: uint8 length of its name, the name, then its offsets: the distance of each one to the one before,
 *             of the first one to the first offset of the range; 7 bits a byte, the lowest first
 *     int32   CRC-32C of all preceding bytes
 * </pre>
 *
 * <p>Thread-safe.
 */
final class StreamPart implements Closeable {

    private static final int MAGIC = 0x524C5331;
    private static final int HEADER_BYTES = 48;
    private static final int SLOT_BYTES = 16;
    private static final int CRC_BYTES = 4;

    /** The slots that are read at a time, because hashes are distributed evenly and the wanted one is near its expected place. */
    private static final int WINDOW_SLOTS = 512;

    private final Range range;
    private final int count;
    private final Bytes file;

    /**
     * The entries that a part covers.
     *
     * @param log its id
     * @param epoch of the last entry
     */
    record Range(UUID log, long first, long end, long epoch) {}

    /** The encoded part. */
    interface Bytes extends Closeable {
        int size();

        /** @throws IOException if the bytes are unreadable or damaged */
        ByteBuffer read(int position, int bytes) throws IOException;
    }

    private record InMemory(ByteBuffer content) implements Bytes {
        @Override
        public int size() {
            return content.limit();
        }

        @Override
        public ByteBuffer read(int position, int bytes) {
            return content.slice(position, bytes);
        }

        @Override
        public void close() {
            // There is no file.
        }
    }

    private StreamPart(Range range, int count, Bytes file) {
        this.range = range;
        this.count = count;
        this.file = file;
    }

    static String name(long first) {
        return String.format(Locale.ROOT, "%020d.streams", first);
    }

    /** The first offset of the part with this file name; empty for other files. */
    static OptionalLong firstOf(String file) {
        return file.matches("[0-9]{20}\\.streams")
                ? OptionalLong.of(Long.parseLong(file.substring(0, file.indexOf('.'))))
                : OptionalLong.empty();
    }

    /** Writes a part; durable on return. */
    static StreamPart write(Disk disk, Range range, Map<String, Offsets> streams) throws IOException {
        byte[] content = encode(range, streams);
        disk.replace(name(range.first()), content);
        return new StreamPart(range, streams.size(), new CheckedFile(disk.open(name(range.first())), content));
    }

    /** A part without a file, for a disk that refuses it. */
    static StreamPart inMemory(Range range, Map<String, Offsets> streams) {
        return new StreamPart(range, streams.size(), new InMemory(ByteBuffer.wrap(encode(range, streams))));
    }

    /**
     * Opens a part.
     *
     * @return empty if the file is damaged
     */
    static Optional<StreamPart> open(Disk disk, long first) throws IOException {
        Optional<byte[]> bytes = disk.read(name(first)).filter(StreamPart::isIntact);
        if (bytes.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes.get()).position(Integer.BYTES);
        Range range = new Range(new UUID(in.getLong(), in.getLong()), in.getLong(), in.getLong(), in.getLong());
        int count = in.getInt();
        return Optional.of(new StreamPart(range, count, new CheckedFile(disk.open(name(first)), bytes.get())));
    }

    private static boolean isIntact(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length >= HEADER_BYTES + CRC_BYTES
                && in.getInt(0) == MAGIC
                && in.getInt(bytes.length - CRC_BYTES) == Checksum.of(bytes, 0, bytes.length - CRC_BYTES);
    }

    Range range() {
        return range;
    }

    /** All streams of this part. */
    List<StreamSummary> summaries() throws IOException {
        ByteBuffer all = file.read(0, file.size());
        List<StreamSummary> streams = new ArrayList<>();
        for (int slot = HEADER_BYTES; slot < HEADER_BYTES + count * SLOT_BYTES; slot += SLOT_BYTES) {
            ByteBuffer one = all.slice(all.getInt(slot + 8), all.getInt(slot + 12));
            String name = readName(one);
            long first = range.first() + readNumber(one);
            long last = first;
            while (one.hasRemaining()) {
                last += readNumber(one);
            }
            streams.add(new StreamSummary(name, first, last));
        }
        return streams;
    }

    /** The offsets of a stream in {@code [from, until)}, at most {@code most}. */
    long[] between(String name, long from, long until, int most) throws IOException {
        Offsets found = new Offsets();
        ByteBuffer stream = find(name);
        for (long offset = range.first(); stream.hasRemaining() && found.count() < most; ) {
            offset += readNumber(stream);
            if (offset >= until) {
                break;
            }
            if (offset >= from) {
                found.add(offset);
            }
        }
        return found.between(from, until, most);
    }

    /** The last offset of a stream below {@code until}; empty if there is none. */
    OptionalLong lastBelow(String name, long until) throws IOException {
        long[] all = between(name, range.first(), until, Integer.MAX_VALUE);
        return all.length == 0 ? OptionalLong.empty() : OptionalLong.of(all[all.length - 1]);
    }

    /** The encoded offsets of a stream; nothing if it has none here. */
    private ByteBuffer find(String name) throws IOException {
        long hash = hash(name);
        int low = 0;
        for (int high = count; low < high; ) {
            // As an unsigned fraction of all hashes.
            int expected = (int) ((hash >>> 1) / 0x1p63 * count);
            int start = Math.max(low, Math.min(expected, high - 1) - WINDOW_SLOTS / 2);
            int slots = Math.min(WINDOW_SLOTS, high - start);
            ByteBuffer window = file.read(HEADER_BYTES + start * SLOT_BYTES, slots * SLOT_BYTES);
            if (Long.compareUnsigned(hash, window.getLong(0)) < 0) {
                high = start;
            } else if (Long.compareUnsigned(hash, window.getLong((slots - 1) * SLOT_BYTES)) > 0) {
                low = start + slots;
            } else {
                return find(name, hash, window, slots);
            }
        }
        return ByteBuffer.allocate(0);
    }

    private ByteBuffer find(String name, long hash, ByteBuffer window, int slots) throws IOException {
        for (int i = 0; i < slots; i++) {
            if (window.getLong(i * SLOT_BYTES) == hash) {
                ByteBuffer stream = file.read(window.getInt(i * SLOT_BYTES + 8), window.getInt(i * SLOT_BYTES + 12));
                if (readName(stream).equals(name)) {
                    return stream;
                }
            }
        }
        return ByteBuffer.allocate(0);
    }

    private static byte[] encode(Range range, Map<String, Offsets> streams) {
        List<Map.Entry<String, Offsets>> byHash = new ArrayList<>(streams.entrySet());
        byHash.sort(Comparator.comparingLong(stream -> hash(stream.getKey()) ^ Long.MIN_VALUE));
        int table = HEADER_BYTES + byHash.size() * SLOT_BYTES;
        ByteArrayOutputStream offsets = new ByteArrayOutputStream();
        ByteBuffer head = ByteBuffer.allocate(table)
                .putInt(MAGIC)
                .putLong(range.log().getMostSignificantBits())
                .putLong(range.log().getLeastSignificantBits())
                .putLong(range.first())
                .putLong(range.end())
                .putLong(range.epoch())
                .putInt(byHash.size());
        for (Map.Entry<String, Offsets> stream : byHash) {
            int position = offsets.size();
            write(stream.getKey(), stream.getValue(), range.first(), offsets);
            head.putLong(hash(stream.getKey())).putInt(table + position).putInt(offsets.size() - position);
        }
        byte[] encoded = Arrays.copyOf(head.array(), table + offsets.size() + CRC_BYTES);
        System.arraycopy(offsets.toByteArray(), 0, encoded, table, offsets.size());
        int checked = encoded.length - CRC_BYTES;
        ByteBuffer.wrap(encoded).putInt(checked, Checksum.of(encoded, 0, checked));
        return encoded;
    }

    private static void write(String name, Offsets offsets, long first, ByteArrayOutputStream out) {
        out.write(name.length());
        out.writeBytes(name.getBytes(US_ASCII));
        long before = first;
        for (int i = 0; i < offsets.count(); i++) {
            long distance = offsets.get(i) - before;
            for (; distance > 0x7F; distance >>>= 7) {
                out.write((int) distance & 0x7F | 0x80);
            }
            out.write((int) distance);
            before = offsets.get(i);
        }
    }

    private static String readName(ByteBuffer in) {
        byte[] name = new byte[Byte.toUnsignedInt(in.get())];
        in.get(name);
        return new String(name, US_ASCII);
    }

    private static long readNumber(ByteBuffer in) {
        long number = 0;
        int shift = 0;
        byte next;
        do {
            next = in.get();
            number |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        return number;
    }

    /** FNV-1a, with the last step of MurmurHash3 for an even distribution. */
    private static long hash(String name) {
        long hash = 0xCBF29CE484222325L;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * 0x100000001B3L;
        }
        hash = (hash ^ hash >>> 33) * 0xFF51AFD7ED558CCDL;
        hash = (hash ^ hash >>> 33) * 0xC4CEB9FE1A85EC53L;
        return hash ^ hash >>> 33;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
