package io.replicatedlog.idempotency;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The contents of the store. It is written together with each change of the runs.
 *
 * @param mark the runs have the keys up to here
 * @param knownFrom the keys of entries below this offset may be missing
 * @param nextId for the next run
 */
record SavedKeys(Mark mark, long knownFrom, long nextId, List<KeyRun> runs) {

    /** Of the keys and values. An index of an unknown version is built again. */
    private static final byte VERSION = 2;

    /** Of release 0.11.0. Its mark, runs and keys also have times, which are skipped. */
    private static final byte VERSION_WITH_TIMES = 1;

    private static final int HEAD_BYTES = 1 + 7 * Long.BYTES;
    private static final int RUN_BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

    /**
     * A place in a log.
     *
     * @param epoch of the entry before the end
     * @param start of the log. The keys of earlier entries may be missing, so the index is of no use if these come back
     */
    record Mark(UUID logId, long end, long epoch, long start) {

        Mark withStart(long newStart) {
            return new Mark(logId, end, epoch, newStart);
        }
    }

    static SavedKeys empty(Mark mark) {
        return new SavedKeys(mark, mark.end(), 0, List.of());
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + runs.size() * RUN_BYTES)
                .put(VERSION)
                .putLong(mark.logId().getMostSignificantBits())
                .putLong(mark.logId().getLeastSignificantBits())
                .putLong(mark.end())
                .putLong(mark.epoch())
                .putLong(mark.start())
                .putLong(knownFrom)
                .putLong(nextId);
        for (KeyRun run : runs) {
            out.putLong(run.id()).putInt(run.bits()).putInt(run.from()).putInt(run.until());
            out.putLong(run.end());
        }
        return out.array();
    }

    /** @param bytes {@code null} for none */
    static Optional<SavedKeys> decode(byte[] bytes) {
        if (bytes == null || bytes[0] != VERSION && bytes[0] != VERSION_WITH_TIMES) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(1);
        int timeBytes = bytes[0] == VERSION_WITH_TIMES ? Long.BYTES : 0;
        Mark mark = new Mark(
                new UUID(in.getLong(), in.getLong()), in.getLong(), in.getLong(), timeBytes > 0 ? 0 : in.getLong());
        in.position(in.position() + 2 * timeBytes);
        long knownFrom = in.getLong();
        long nextId = in.getLong();
        List<KeyRun> runs = new ArrayList<>();
        while (in.hasRemaining()) {
            runs.add(new KeyRun(in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getLong()));
            in.position(in.position() + timeBytes);
        }
        return Optional.of(new SavedKeys(mark, knownFrom, nextId, List.copyOf(runs)));
    }
}
