package io.replicatedlog.streams;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.replicatedlog.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * All streams up to the end of the last {@link StreamPart}, in a file beside the parts. It saves a start from reading all of them.
 *
 * @param log its id
 * @param first the first offset of the first part
 * @param end of the last part
 * @param knownFrom as {@link StreamIndex#knownFrom}
 * @param forgotten a stream that is not here has no entry above this offset
 */
record StreamCatalogue(UUID log, long first, long end, long knownFrom, long forgotten, List<Known> streams) {

    private static final String NAME = "streams";

    /** "RLC1". */
    private static final int MAGIC = 0x524C4331;

    private static final int HEADER_BYTES = 56;
    private static final int STREAM_BYTES = 25;
    private static final int CRC_BYTES = 4;

    /**
     * A stream.
     *
     * @param first the offset of its first entry, which may have been trimmed
     * @param last the offset of its last entry
     * @param deleted the last offset in parts that were deleted; -1 for none
     */
    record Known(String name, long first, long last, long deleted) {}

    /** Replaces the file; durable on return. */
    void write(Disk disk) throws IOException {
        int size = HEADER_BYTES + CRC_BYTES;
        for (Known stream : streams) {
            size += STREAM_BYTES + stream.name().length();
        }
        ByteBuffer out = ByteBuffer.allocate(size)
                .putInt(MAGIC)
                .putLong(log.getMostSignificantBits())
                .putLong(log.getLeastSignificantBits())
                .putLong(first)
                .putLong(end)
                .putLong(knownFrom)
                .putLong(forgotten)
                .putInt(streams.size());
        for (Known stream : streams) {
            out.put((byte) stream.name().length())
                    .put(stream.name().getBytes(US_ASCII))
                    .putLong(stream.first())
                    .putLong(stream.last())
                    .putLong(stream.deleted());
        }
        disk.replace(NAME, out.putInt(checksum(out.array())).array());
    }

    /** Reads the file; empty if there is none, or it is damaged. */
    static Optional<StreamCatalogue> read(Disk disk) throws IOException {
        return disk.read(NAME).flatMap(StreamCatalogue::decode);
    }

    private static Optional<StreamCatalogue> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES + CRC_BYTES
                || in.getInt(bytes.length - CRC_BYTES) != checksum(bytes)
                || in.getInt() != MAGIC) {
            return Optional.empty();
        }
        UUID log = new UUID(in.getLong(), in.getLong());
        long first = in.getLong();
        long end = in.getLong();
        long knownFrom = in.getLong();
        long forgotten = in.getLong();
        int count = in.getInt();
        List<Known> streams = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] name = new byte[Byte.toUnsignedInt(in.get())];
            in.get(name);
            streams.add(new Known(new String(name, US_ASCII), in.getLong(), in.getLong(), in.getLong()));
        }
        return Optional.of(new StreamCatalogue(log, first, end, knownFrom, forgotten, streams));
    }

    private static int checksum(byte[] bytes) {
        return Checksum.of(bytes, 0, bytes.length - CRC_BYTES);
    }
}
