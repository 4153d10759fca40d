package io.replicatedlog.client.internal.events;

import io.replicatedlog.client.internal.events.EventParser.Event;
import io.replicatedlog.client.internal.http.BearerToken;
import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.threads.Serial;
import jakarta.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the first page of a stream, and reports one event: {@code trimmed} if the log starts after offset 0, otherwise the stream's first
 * entry, or {@code cut} if the stream has none. Unlike server-sent events, a page always has the start of the log.
 *
 * <p>Not thread-safe: the owner calls all methods in steps of one {@link Serial}, and the listener runs in steps, too.
 */
public final class StartConnection implements Connection {

    private final Nodes nodes;
    private final int node;
    private final Serial steps;
    private final EventConnection.Listener listener;
    private Runnable cancel = () -> {};
    private boolean isClosed;

    public StartConnection(Nodes nodes, int node, Serial steps, EventConnection.Listener listener) {
        this.nodes = nodes;
        this.node = node;
        this.steps = steps;
        this.listener = listener;
    }

    @Override
    public int node() {
        return node;
    }

    @Override
    public void open(NodeRequest request) {
        CompletableFuture<Reply> reply =
                nodes.send(node, NodeRequest.read(request.path() + "&limit=1"), nodes.answerTimeoutMs());
        cancel = () -> reply.cancel(true);
        reply.whenComplete((answer, failure) -> steps.execute(() -> {
            if (isClosed) {
                return;
            }
            if (failure instanceof BearerToken.UnusableException) {
                listener.lackedToken(failure.getMessage());
            } else if (failure != null) {
                listener.failed(NoAnswer.cause(failure), 0);
            } else if (answer.status() == 200 || answer.status() == 410) {
                report(answer);
            } else {
                listener.refused(answer);
            }
        }));
    }

    private void report(Reply reply) {
        Event event;
        try {
            event = event(reply);
        } catch (RuntimeException e) {
            listener.failed("unusable page: " + e, 0);
            return;
        }
        listener.received(List.of(event));
    }

    private static Event event(Reply reply) {
        JsonObject page = ClientJson.object(reply.body());
        long start = ClientJson.number(page, "start");
        if (start > 0) {
            return new Event("trimmed", "{\"start\":" + start + "}");
        }
        if (ClientJson.number(page, "committed") == 0) {
            throw new IllegalStateException("The node has no committed entry yet");
        }
        return page.getJsonArray("entries").stream()
                .findFirst()
                .map(entry -> new Event("entry", entry.toString()))
                .orElseGet(() -> new Event("cut", "{\"end\":0}"));
    }

    @Override
    public void read() {
        // The only request is pending.
    }

    @Override
    public void close() {
        isClosed = true;
        cancel.run();
    }
}
