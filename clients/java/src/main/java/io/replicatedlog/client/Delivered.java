package io.replicatedlog.client;

import java.util.List;

/**
 * What a subscriber has received, as far as needed to continue on any node without a gap or a repetition.
 *
 * <p>Not thread-safe.
 */
interface Delivered {

    /** Starts a connection. @return the offset of the first entry to request from the node */
    long startConnection();

    /** Returns whether the started connection must only find out what has become of the entry at offset 0. */
    default boolean asksStart() {
        return false;
    }

    /** Returns whether the client must replace the connection by another one to the same node. */
    boolean mustReconnect();

    /**
     * Handles an entry from a node.
     *
     * @return the events to deliver
     * @throws LogReplacedException if the log no longer has the last entry that the application has read
     */
    List<LogEvent> receiveEntry(LogEvent.Entry entry);

    /**
     * Handles a cut: the node's log no longer has the sent entries from {@code end} on. Entries before {@code end} may
     * be gone, too.
     *
     * @return the events to deliver
     * @throws LogReplacedException if the log no longer has the last entry that the application has read
     */
    List<LogEvent> receiveCut(long end);

    /**
     * Handles a trim: the node's log starts at {@code start}.
     *
     * @return the events to deliver
     */
    List<LogEvent> receiveTrimmed(long start);

    /**
     * Handles the report that the node has sent everything up to and including an offset.
     *
     * @throws LogReplacedException if the log no longer has the last entry that the application has read
     */
    default void receiveExamined(long offset) {}

    /** Handles the report that the node leaves out erased entries among those that follow. */
    default void receiveErased() {}
}
