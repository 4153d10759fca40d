package io.replicatedlog.client;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries of the whole log that a subscriber has received.
 *
 * <p>Two entries with the same offset and epoch are identical, and so are all entries before them. Therefore each
 * connection starts at the last delivered entry. If the node has another entry there, the next connections start
 * earlier, twice as far back each time, until the node sends an entry that was delivered. The first different entry
 * after that is the start of the cut.
 *
 * <p>A stored {@link Position} contains only one entry. If the log no longer has this entry, the client cannot
 * determine how many entries before it are gone, too. Then the subscription fails with a {@link LogReplacedException}.
 *
 * <p>Not thread-safe.
 */
final class DeliveredEntries implements Delivered {

    /**
     * The maximum number of epochs in memory, more than a log usually has. Entries of older epochs are not compared.
     */
    private static final int MAX_EPOCHS = 1_000;

    /** The epochs of the delivered entries, by the offset of the first entry of each epoch. */
    private final TreeMap<Long, Long> epochs = new TreeMap<>();

    /** The offset of the next entry to deliver. */
    private long next;

    /** The distance between the start of the next connection and {@link #next}. */
    private long back = 1;

    /** Set until the connection has received an entry. */
    private boolean isFirstEntry;

    /** Set if this connection cannot show how many of the delivered entries the node still has. */
    private boolean mustReconnect;

    /** The stored position after which this subscription started; {@code null} if the position no longer matters. */
    private Position stored;

    /** @param from the offset of the first entry to deliver */
    DeliveredEntries(long from) {
        this.next = from;
    }

    /** @param after the position of the last entry that an earlier subscription delivered */
    DeliveredEntries(Position after) {
        this.next = after.offset() + 1;
        if (next > 0) {
            epochs.put(after.offset(), after.epoch());
            stored = after;
        }
    }

    @Override
    public long startConnection() {
        isFirstEntry = true;
        mustReconnect = false;
        return epochs.isEmpty() ? next : Math.max(next - back, epochs.firstKey());
    }

    @Override
    public boolean mustReconnect() {
        return mustReconnect;
    }

    @Override
    public List<LogEvent> receiveEntry(LogEvent.Entry entry) {
        long offset = entry.offset();
        boolean isFirst = isFirstEntry;
        isFirstEntry = false;
        if (offset >= next) {
            recordDelivery(entry);
            return List.of(entry);
        }
        if (epochs.floorEntry(offset).getValue() == entry.epoch()) {
            back = 1;
            return List.of();
        }
        if (isFirst && offset > epochs.firstKey()) {
            back *= 2;
            mustReconnect = true;
            return List.of();
        }
        LogEvent cut = cutAt(offset);
        recordDelivery(entry);
        return List.of(cut, entry);
    }

    @Override
    public List<LogEvent> receiveCut(long end) {
        if (end >= next) {
            return List.of();
        }
        mustReconnect = true;
        return List.of(cutAt(end));
    }

    /**
     * {@inheritDoc}
     *
     * <p>The trimmed entries were committed, so the client need not compare them.
     */
    @Override
    public List<LogEvent> receiveTrimmed(long start) {
        if (stored != null && start > stored.offset()) {
            stored = null;
        }
        if (start >= next) {
            boolean isMissed = start > next;
            epochs.clear();
            next = start;
            return isMissed ? List.of(new LogEvent.Trimmed(start)) : List.of();
        }
        Map.Entry<Long, Long> first = epochs.floorEntry(start);
        if (first != null) {
            epochs.headMap(start).clear();
            epochs.put(start, first.getValue());
        }
        return List.of();
    }

    private void recordDelivery(LogEvent.Entry entry) {
        if (epochs.isEmpty() || epochs.lastEntry().getValue() != entry.epoch()) {
            epochs.put(entry.offset(), entry.epoch());
        }
        if (epochs.size() > MAX_EPOCHS) {
            epochs.pollFirstEntry();
        }
        next = entry.offset() + 1;
    }

    private LogEvent cutAt(long offset) {
        if (stored != null && offset <= stored.offset()) {
            throw new LogReplacedException(stored);
        }
        epochs.tailMap(offset).clear();
        next = offset;
        back = 1;
        return new LogEvent.Cut(offset);
    }
}
