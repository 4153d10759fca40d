package io.replicatedlog.reading;

import io.replicatedlog.log.Log;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The offsets and epochs of the entries that a reader has received; shows how many of them are still in the log. Two
 * entries with the same offset and epoch are the same, and so are all entries before them. Not thread-safe.
 */
public final class SentEntries {

    /** The epochs by the offset of their first entry. */
    private final TreeMap<Long, Long> epochs = new TreeMap<>();

    private long last;

    /** Records the next entry that was sent, or that a source with gaps has skipped. */
    public void add(long offset, long epoch) {
        last = offset;
        if (epochs.isEmpty() || epochs.lastEntry().getValue() != epoch) {
            epochs.put(offset, epoch);
        }
    }

    /** Forgets the entries from {@code end} on, after the reader was told that they are gone. */
    public void cut(long end) {
        epochs.tailMap(end).clear();
    }

    /** For committed entries, which never change: another epoch at the offset of the last one shows another log. */
    boolean areOfAnotherLog(Log log) {
        if (epochs.isEmpty()) {
            return false;
        }
        long epoch = epochs.lastEntry().getValue();
        return log.epochAt(last).orElse(epoch) != epoch;
    }

    /**
     * The end of the received entries that this log still has.
     *
     * @param next the offset after the last entry that was sent
     * @return {@code next} if the log has all of them, or none were sent; otherwise a lower offset
     */
    public long stillIn(Log log, long next) {
        if (epochs.isEmpty()) {
            return next;
        }
        long same = next;
        while (same > Math.max(epochs.firstKey(), log.start())) { // trimmed entries were committed
            Map.Entry<Long, Long> sent = epochs.floorEntry(same - 1);
            OptionalLong held = log.epochAt(same - 1);
            if (held.equals(OptionalLong.of(sent.getValue()))) {
                return same;
            }
            boolean isOlder = held.isPresent() && held.getAsLong() < sent.getValue();
            same = isOlder ? sent.getKey() : log.stepBack(same - 1, sent.getValue());
        }
        return Math.min(Math.max(same, epochs.firstKey()), log.end());
    }
}
