package io.replicatedlog.client;

import io.replicatedlog.client.internal.events.EventParser;
import io.replicatedlog.client.internal.http.NodeRequest;
import java.util.List;

/**
 * The events of one subscription: says what to request from a node, and converts the server-sent events of the answer.
 *
 * <p>Not thread-safe.
 *
 * @param <E> the type of the events that the subscriber receives
 */
interface Subscribed<E> {

    /** Starts a connection. @return the request that continues after the last converted event */
    NodeRequest startConnection();

    /** @param logId the log whose events the node sends; empty if the node has not named it */
    default void opened(String logId) {}

    /**
     * @return the events to deliver
     * @throws LogReplacedException if the subscription cannot continue in the node's log
     */
    List<E> receive(EventParser.Event event);

    /** Returns whether the client must replace the connection by another one to the same node. */
    default boolean mustReconnect() {
        return false;
    }

    /** Returns the length of an event's message; 0 if it has none. */
    int characters(E event);

    /** Returns whether the next connection must only find out what has become of a stream's entry at offset 0. */
    default boolean asksStart() {
        return false;
    }
}
