package io.replicatedlog.streams;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/**
 * The part of a log that an index has. It is stored with each change of the streams.
 *
 * @param end the index has the entries below this offset
 * @param epoch of the entry before the end
 * @param knownFrom the index has every entry from this offset on, also if the log has trimmed it
 * @param sweptTo runs that end below this offset were deleted
 * @param streams the number of names
 * @param completeFrom no run with this offset or a later one is missing, also during a sweep
 */
record IndexState(UUID logId, long end, long epoch, long knownFrom, long sweptTo, long streams, long completeFrom) {

    /** Of the keys and values. Version 2 lacks {@link #completeFrom}, and an index of any other is built again. */
    private static final byte VERSION = 3;

    private static final int BYTES = 1 + 8 * Long.BYTES;

    IndexState extended(long newEnd, long newEpoch, int newStreams) {
        return new IndexState(logId, newEnd, newEpoch, knownFrom, sweptTo, streams + newStreams, completeFrom);
    }

    /** @param last the last entry of a stream whose name is deleted */
    IndexState forgetting(long last) {
        return new IndexState(logId, end, epoch, Math.max(knownFrom, last + 1), sweptTo, streams - 1, completeFrom);
    }

    /** @param last the last entry of a run that is deleted */
    IndexState withoutRun(long last) {
        return new IndexState(logId, end, epoch, knownFrom, sweptTo, streams, Math.max(completeFrom, last + 1));
    }

    IndexState swept(long offset) {
        return new IndexState(logId, end, epoch, knownFrom, Math.max(sweptTo, offset), streams, completeFrom);
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(VERSION)
                .putLong(logId.getMostSignificantBits())
                .putLong(logId.getLeastSignificantBits())
                .putLong(end)
                .putLong(epoch)
                .putLong(knownFrom)
                .putLong(sweptTo)
                .putLong(streams)
                .putLong(completeFrom)
                .array();
    }

    /** @param bytes {@code null} for none */
    static Optional<IndexState> decode(byte[] bytes) {
        boolean isVersion2 = bytes != null && bytes.length == BYTES - Long.BYTES && bytes[0] == 2;
        if (!isVersion2 && (bytes == null || bytes.length != BYTES || bytes[0] != VERSION)) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(1);
        UUID logId = new UUID(in.getLong(), in.getLong());
        long end = in.getLong();
        long epoch = in.getLong();
        long knownFrom = in.getLong();
        long sweptTo = in.getLong();
        long streams = in.getLong();
        long completeFrom = isVersion2 ? Math.max(knownFrom, sweptTo) : in.getLong();
        return Optional.of(new IndexState(logId, end, epoch, knownFrom, sweptTo, streams, completeFrom));
    }
}
