package io.replicatedlog.client.internal.events;

import io.replicatedlog.client.internal.http.NodeRequest;

/** The source of the events of a subscription. Reports to an {@link EventConnection.Listener}, and has the same rule for threads. */
public interface Connection {

    /** Returns the node that was asked last. */
    int node();

    /** Sends the request, and reads the first events without a call of {@link #read}. */
    void open(NodeRequest request);

    /** Requests the next events, unless the connection already waits for some. */
    void read();

    void close();
}
