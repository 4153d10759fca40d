package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.append.AppendAnswer;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.Scheduler;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Makes the appends of one request, one after the other. Some senders never repeat a request, so an append is repeated here
 * while a new primary is elected; its key keeps it from being stored twice. Not thread-safe: the steps do not overlap.
 */
final class Delivery {

    /** The time for which one append waits for a primary. */
    static final long PATIENCE_MS = 8_000;

    private static final long PAUSE_MS = 100;
    private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());

    private static final Set<String> OF_A_FAIL_OVER =
            Set.of(ProblemType.READ_ONLY.uri(), ProblemType.PRIMARY_UNKNOWN.uri(), ProblemType.OUTCOME_UNKNOWN.uri());

    private final List<byte[]> bodies;
    private final BiFunction<byte[], Integer, CompletionStage<Response>> append;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Shutdown shutdown;
    private final CompletableFuture<Response> answer = new CompletableFuture<>();

    private int done;
    private int events;
    private JsonObject first;

    /** The time of the first failure of the present append; the highest number before it. */
    private long failedMs = Long.MAX_VALUE;

    /** True if an attempt whose answer was lost may have stored events. */
    private boolean isInDoubt;

    /** @param append makes the append with this body and number */
    Delivery(
            List<byte[]> bodies,
            BiFunction<byte[], Integer, CompletionStage<Response>> append,
            Scheduler scheduler,
            Clock clock,
            Shutdown shutdown) {
        this.bodies = bodies;
        this.append = append;
        this.scheduler = scheduler;
        this.clock = clock;
        this.shutdown = shutdown;
    }

    /** @return one answer for all appends */
    CompletionStage<Response> start() {
        if (bodies.isEmpty()) {
            answer.complete(Response.ok("{\"count\":0}", MediaType.APPLICATION_JSON_TYPE)
                    .build());
        } else {
            sendWhen(CompletableFuture.completedFuture(null));
        }
        return answer;
    }

    /** A stop ends the pause, and counts as the answer to the append. */
    private void sendAfter(long pauseMs) {
        CompletableFuture<Void> pause = new CompletableFuture<>();
        sendWhen(shutdown.unlessStopped(pause));
        scheduler.after(pauseMs, () -> pause.complete(null));
    }

    private void sendWhen(CompletionStage<Void> due) {
        due.thenCompose(now -> append.apply(bodies.get(done), done))
                .exceptionally(ProblemMapper::answer)
                .thenAccept(this::answered)
                .exceptionally(failure -> {
                    answer.completeExceptionally(failure);
                    return null;
                });
    }

    private void answered(Response response) {
        JsonObject json = json(response.getEntity());
        if (response.getStatus() == Response.Status.OK.getStatusCode()) {
            stored(json, response);
            return;
        }
        boolean isLate = response.getStatus() == Response.Status.ACCEPTED.getStatusCode();
        isInDoubt |= isLate || "unknown".equals(json.getString("appended", ""));
        failedMs = Math.min(failedMs, clock.nowMs());
        boolean mayPass = OF_A_FAIL_OVER.contains(json.getString("type", ""))
                || ProblemType.STOPPING.uri().equals(json.getString("type", ""))
                        && response.getEntity() instanceof ShortBody;
        if (mayPass && clock.nowMs() - failedMs < PATIENCE_MS) {
            sendAfter(PAUSE_MS);
        } else if ((done > 0 || isInDoubt) && !ProblemType.KEY_REUSED.uri().equals(json.getString("type", ""))) {
            answer.complete(Problem.response(
                    ProblemType.OUTCOME_UNKNOWN,
                    events + " events are stored, and more may be: "
                            + json.getString("detail", "too few nodes have stored them in time")));
        } else {
            answer.complete(response);
        }
    }

    private void stored(JsonObject json, Response response) {
        first = done == 0 ? json : first;
        events += json.getInt("count");
        failedMs = Long.MAX_VALUE;
        if (++done < bodies.size()) {
            sendAfter(0); // not on a thread that answers clients
            return;
        }
        AppendAnswer all = new AppendAnswer(
                first.getJsonNumber("offset").longValue(),
                first.getJsonNumber("timestamp").longValue(),
                events,
                json.getInt("w"),
                json.getInt("acks"),
                null);
        answer.complete(Response.ok(all.toBody(), MediaType.APPLICATION_JSON_TYPE)
                .header(LogIds.HEADER, response.getHeaderString(LogIds.HEADER))
                .build());
    }

    /** The body of this node's response, or of a forwarded one; empty if it is not a JSON object. */
    static JsonObject json(Object entity) {
        String text = entity instanceof ShortBody body ? new String(body.bytes(), UTF_8) : String.valueOf(entity);
        try (JsonReader reader = READERS.createReader(new StringReader(text.startsWith("{") ? text : "{}"))) {
            return reader.readObject();
        }
    }
}
