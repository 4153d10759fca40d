package io.replicatedlog.client;

import java.util.List;

/**
 * The entries of a stream that a subscriber has received.
 *
 * <p>The offsets of a stream have gaps. So a missing offset says nothing, and each connection starts at the last
 * delivered entry: a node that does not send this entry first has another log. A stream has only committed entries,
 * which no fail-over removes; therefore the subscription then fails with a {@link LogReplacedException}.
 *
 * <p>If the node leaves out erased entries, the last delivered entry may be one of them, and its absence says nothing.
 *
 * <p>Offset 0 is an exception. From there a node reports no trim for a stream that has lost all its entries. So if the entry at 0 is
 * missing, the next connection reads a page, which has the start of the log.
 *
 * <p>Not thread-safe.
 */
final class DeliveredStreamEntries implements Delivered {

    /** The last delivered entry; {@link Position#START} before the first one. */
    private Position last;

    /** The start of the next connection: the last delivered entry, or a later offset if that entry was trimmed. */
    private long from;

    /** The subscriber has all entries of the stream below this offset. */
    private long next;

    /** Set until the connection has shown that its log has the last delivered entry. */
    private boolean isComparing;

    /** Set if the node has left out erased entries on this connection. */
    private boolean lacksErased;

    private boolean asksStart;

    private boolean mustReconnect;

    /** @param after the position of the last entry that an earlier subscription delivered */
    DeliveredStreamEntries(Position after) {
        last = after;
        startAfterLast();
    }

    private void startAfterLast() {
        from = Math.max(0, last.offset());
        next = last.offset() + 1;
    }

    @Override
    public long startConnection() {
        mustReconnect = false;
        lacksErased = false;
        isComparing = from == last.offset();
        return from;
    }

    @Override
    public boolean asksStart() {
        return asksStart;
    }

    @Override
    public boolean mustReconnect() {
        return mustReconnect;
    }

    @Override
    public List<LogEvent> receiveEntry(LogEvent.Entry entry) {
        if (asksStart) {
            requireLast(entry.position().equals(last)); // a node that has not trimmed yet
            returnToStream();
            return List.of();
        }
        if (lacksErased && entry.offset() > last.offset()) {
            isComparing = false;
        }
        if (isComparing) {
            if (!entry.position().equals(last)) {
                missLast();
            }
            isComparing = false;
            return List.of();
        }
        last = entry.position();
        startAfterLast();
        return List.of(entry);
    }

    @Override
    public void receiveExamined(long offset) {
        if (asksStart) {
            return;
        }
        if (isComparing && !lacksErased && offset >= last.offset()) {
            missLast();
        } else {
            next = Math.max(next, offset + 1);
        }
    }

    @Override
    public void receiveErased() {
        lacksErased = true;
    }

    private void missLast() {
        requireLast(last.offset() == 0);
        asksStart = true;
        mustReconnect = true;
    }

    private void returnToStream() {
        asksStart = false;
        mustReconnect = true;
    }

    /** Starts again after the last delivered entry, because the log was replaced: the new log may have others there. */
    @Override
    public List<LogEvent> receiveCut(long end) {
        requireLast(end > last.offset());
        startAfterLast();
        returnToStream();
        return List.of();
    }

    /**
     * {@inheritDoc}
     *
     * <p>The node reports the trim if the stream had an entry between the start of the connection and {@code start}.
     * The subscriber may have that entry. In this case the next connection starts after all that the subscriber has,
     * and the node reports the trim again only if entries are missing.
     */
    @Override
    public List<LogEvent> receiveTrimmed(long start) {
        if (asksStart) {
            from = next;
            returnToStream();
            return List.of();
        }
        boolean isBeyond = start > next;
        if (isBeyond && from < next) {
            from = next;
            mustReconnect = true;
            return List.of();
        }
        from = start;
        next = Math.max(next, start);
        isComparing = false;
        return isBeyond ? List.of(new LogEvent.Trimmed(start)) : List.of();
    }

    private void requireLast(boolean isThere) {
        if (!isThere) {
            throw new LogReplacedException(last);
        }
    }
}
