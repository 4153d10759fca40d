package io.replicatedlog.client.internal.http;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Asks the other nodes for their role while an append gets no answer. A primary that hangs has a successor long before the
 * client's own time-out. Thread-safe.
 *
 * @param attempt is cancelled once another node is the primary; the append must have a key
 */
public record PrimarySearch(Nodes nodes, CompletableFuture<Reply> attempt) {

    public static final NodeRequest REQUEST = NodeRequest.read("/api/v1/cluster");

    /** A little below the default election time-out. */
    private static final long START_MS = 900;

    private static final long PAUSE_MS = 100;

    /** @param silent the node that has the append */
    public void start(int silent) {
        if (nodes.names().size() > 1) {
            Runnable cancel = nodes.time()
                    .after(
                            START_MS,
                            () -> IntStream.range(0, nodes.names().size())
                                    .filter(node -> node != silent)
                                    .forEach(node -> ask(node, PAUSE_MS)));
            attempt.whenComplete((reply, failure) -> cancel.run());
        }
    }

    /** The pauses grow, because the cause may also be a primary that has too much work. */
    private void ask(int node, long pauseMs) {
        if (!attempt.isDone()) {
            nodes.send(node, REQUEST, nodes.answerTimeoutMs()).whenComplete((reply, failure) -> {
                if (failure == null && isNewPrimary(node, reply)) {
                    attempt.cancel(true);
                } else {
                    nodes.time().after(pauseMs, () -> ask(node, pauseMs + pauseMs / 4));
                }
            });
        }
    }

    private boolean isNewPrimary(int node, Reply reply) {
        return reply.status() == 200
                && ClientJson.structure(reply.body()).orElse(null) instanceof JsonObject state
                && "PRIMARY".equals(state.getString("role", ""))
                && state.get("epoch") instanceof JsonNumber epoch
                && nodes.route().leads(node, epoch.longValue());
    }
}
