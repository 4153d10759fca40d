package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The routes below {@code /api/v1/consumers}, with the JSON of the HTTP API. {@link io.replicatedlog.client.consumer.Consumers} has
 * a method for each. A change is not repeated once a node may have received it: its stage then fails with an
 * {@link OutcomeUnknownException}. Thread-safe.
 */
public final class ConsumerRoutes {

    private final LogWriter writer;
    private final LogReader reader;

    ConsumerRoutes(LogWriter writer, LogReader reader) {
        this.writer = writer;
        this.reader = reader;
    }

    /** @param rest of the path, with its query, such as {@code /billing?limit=10} */
    public CompletionStage<JsonObject> get(String rest) {
        return send(false, NodeRequest.read(NodeRequest.CONSUMERS + rest));
    }

    /** @param rest of the path, such as {@code /billing/retry} */
    public CompletionStage<JsonObject> post(String rest, JsonObject body) {
        return send(
                !rest.endsWith("/errors"),
                NodeRequest.change(NodeRequest.CONSUMERS + rest, body.toString().getBytes(UTF_8)));
    }

    /** @param rest of the path, such as {@code /billing} */
    public CompletionStage<JsonObject> delete(String rest) {
        return send(true, NodeRequest.deletion(NodeRequest.CONSUMERS + rest));
    }

    /** @param changesLog true to wait for the client's earlier appends */
    private CompletionStage<JsonObject> send(boolean changesLog, NodeRequest request) {
        CompletableFuture<Void> turn = changesLog ? writer.turn() : CompletableFuture.completedFuture(null);
        return reader.stage(turn.thenCompose(any -> reader.fetch(request, reply -> ClientJson.object(reply.body()))));
    }
}
