package io.replicatedlog.client.internal.http;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Sends requests to the nodes, which are numbered from 0. Thread-safe; no method blocks. */
public interface Transport {

    /** Why appends and reads fail after the close of the client. */
    String CLOSED = "The client was closed";

    /**
     * Sends a request.
     *
     * @param progress runs for each sent part of the request, and each received part of the answer; must not block
     * @return completes exceptionally if there is no answer; cancelling the future ends the request
     */
    CompletableFuture<Reply> send(int node, NodeRequest request, Runnable progress);

    /**
     * Opens a stream of server-sent events.
     *
     * @param logId receives the header {@code Log-Id} before the body, or an empty text
     * @param events receives the body, as far as requested, if the answer is such a stream
     * @return any other answer; completes exceptionally if the stream breaks; cancelling the future ends the stream
     */
    CompletableFuture<Reply> stream(
            int node, NodeRequest request, Consumer<String> logId, Flow.Subscriber<List<ByteBuffer>> events);
}
