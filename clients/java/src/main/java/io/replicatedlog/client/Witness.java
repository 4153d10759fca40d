package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.http.Transport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The furthest committed entry that a consumer has passed, in any of its reads. Each request of that consumer names the entry. So a
 * log whose disks were reverted refuses the consumer's reads, and its positions too. No request has a place: a consumer takes its
 * position from a restored log, and must notice that log. Thread-safe.
 */
final class Witness implements Transport {
    private final Transport transport;
    private final AtomicReference<Position> furthest = new AtomicReference<>(Position.START);

    Witness(Transport transport) {
        this.transport = transport;
    }

    void passed(Position entry) {
        furthest.accumulateAndGet(entry, Position::furthest);
    }

    @Override
    public CompletableFuture<Reply> send(int node, NodeRequest request, Runnable progress) {
        return transport.send(node, witnessed(request), progress);
    }

    @Override
    public CompletableFuture<Reply> stream(
            int node, NodeRequest request, Consumer<String> logId, Flow.Subscriber<List<ByteBuffer>> events) {
        return transport.stream(node, witnessed(request), logId, events);
    }

    private NodeRequest witnessed(NodeRequest request) {
        return request.with(NodeRequest.PLACE, "").after(furthest.get().toString());
    }
}
