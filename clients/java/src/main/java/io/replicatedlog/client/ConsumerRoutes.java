package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.ProblemDocument;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The routes below {@code /api/v1/consumers}, with the JSON of the HTTP API. {@link io.replicatedlog.client.consumer.Consumers} has
 * a method for each. A change is not repeated once a node may have received it: its stage then fails with an
 * {@link OutcomeUnknownException}. Nodes before release 0.6.0 refuse every request. Thread-safe.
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
        return reader.stage(turn.thenCompose(any -> reader.fetch(request, reply -> ClientJson.object(reply.body())))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        NoAnswer.unwrap(failure) instanceof RefusedException refused
                                        && "not-found".equals(refused.type())
                                ? needsUpgrade()
                                : failure)));
    }

    private static RefusedException needsUpgrade() {
        return new RefusedException(new ProblemDocument(
                404,
                "not-found",
                "Listing and changing consumers needs release 0.6.0 on this node and on the primary. Upgrade the nodes, or use"
                        + " the program or client of their release",
                true,
                -1,
                -1,
                ""));
    }
}
