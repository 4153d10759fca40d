package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Lists and changes the consumers of a log, whether they run or not. The primary does the work. Each method
 * blocks, and throws the {@link LogException} of a failed request. A change that the consumer does not allow throws an
 * {@link IllegalArgumentException} with the reason, and changes nothing. Thread-safe.
 */
public final class Consumers {

    private static final String NO_SUCH_CONSUMER = "no-such-consumer";
    private static final String UNREAD = "unread";
    private static final String OLDEST = "oldest";

    private final LogClient log;

    public Consumers(LogClient log) {
        this.log = log;
    }

    /**
     * Returns all consumers in the format of {@code GET /api/v1/consumers}, with their failing entries and their problems. The search
     * for unread entries has a limit of time, and continues with the next call.
     */
    public List<JsonObject> describe() {
        List<JsonObject> all = new ArrayList<>();
        for (String after = ""; after != null; ) {
            JsonObject page = await(log.consumerRoutes().get("?after=" + after));
            all.addAll(page.getJsonArray("consumers").getValuesAs(JsonObject.class));
            after = page.getString("next", null);
        }
        return all;
    }

    /**
     * Returns one consumer in the format of {@code GET /api/v1/consumers/NAME}.
     *
     * @param failedEntries the most failed entries to list, up to 1,000
     * @return empty if the consumer has no position, or is deleted
     */
    public Optional<JsonObject> describe(String name, int failedEntries) {
        try {
            return Optional.of(await(log.consumerRoutes().get(path(name, "?limit=" + failedEntries))));
        } catch (RefusedException e) {
            if (NO_SUCH_CONSUMER.equals(e.type())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Asks again until a consumer's oldest unread entry is known.
     *
     * @param described a result of {@code describe}
     * @return empty if the consumer is deleted meanwhile
     */
    public Optional<JsonObject> searched(JsonObject described) {
        Optional<JsonObject> latest = Optional.of(described);
        while (latest.filter(Consumers::isSearching).isPresent()) {
            latest = describe(described.getString("name"), 0);
        }
        if (latest.filter(json -> json.containsKey("streams") && !json.containsKey(UNREAD))
                .isPresent()) {
            await(log.feed(latest.get().getString("streams")).readEnd(Level.COMMITTED)); // fails with the missing role
        }
        return latest;
    }

    private static boolean isSearching(JsonObject consumer) {
        JsonObject unread = consumer.getJsonObject(UNREAD);
        return unread != null && !unread.getBoolean("complete") && !unread.containsKey(OLDEST);
    }

    /** Returns the consumers that have a position in the log, in the order of their names. */
    public List<ConsumerStatus> list() {
        return reports().stream().map(ConsumerReport::status).toList();
    }

    /** Returns the same consumers as {@link #list}, with their failed entries. */
    public List<ConsumerReport> reports() {
        return describe().stream()
                .flatMap(json -> searched(json).stream())
                .map(Consumers::report)
                .toList();
    }

    /** Returns one consumer; empty if it has no position, or is deleted. */
    public Optional<ConsumerReport> report(String name) {
        return describe(name, 0).flatMap(this::searched).map(Consumers::report);
    }

    private static ConsumerReport report(JsonObject json) {
        String name = json.getString("name");
        if (json.containsKey("invalid")) {
            return new ConsumerReport(
                    new ConsumerStatus(name, "", "", -1, 0, Optional.empty(), false),
                    0,
                    false,
                    Optional.of(json.getString("invalid")));
        }
        return new ConsumerReport(
                new ConsumerStatus(
                        name,
                        json.getString("streams"),
                        json.getString("owner", ""),
                        ClientJson.number(json, "position"),
                        ClientJson.number(json, "generation"),
                        Optional.ofNullable(json.getJsonObject(UNREAD))
                                .map(unread -> unread.getJsonObject(OLDEST))
                                .map(oldest -> Instant.ofEpochMilli(ClientJson.number(oldest, "timestamp"))),
                        json.getBoolean("mayHaveLost")),
                ClientJson.number(json, "failed"),
                json.getBoolean("retrying"),
                Optional.empty());
    }

    /** Returns why the handler of a consumer's owner is {@linkplain HandlerUnavailableException unavailable}, as of its newest position. */
    public Optional<String> outage(String name) {
        return describe(name, 0).map(json -> json.getString("waiting", null));
    }

    /**
     * Makes one unread entry a failed one, so that the consumer continues without it. Later entries of its stream overtake it, and the generation
     * stays.
     */
    public void setAside(String name, long offset) {
        change(name, "/set-aside", ClientJson.newObject().add("offset", offset));
    }

    /**
     * Moves a consumer's position, backwards or forwards, and raises its {@linkplain Delivery#generation generation}.
     * An active instance stays active, and continues at the new position.
     *
     * @param offset from the start of the log to its committed end
     * @return the new generation
     * @throws IllegalArgumentException if the offset is outside of the log, or the consumer has no valid position
     */
    public long rewind(String name, long offset) {
        return rewind(name, ClientJson.newObject().add("to", offset));
    }

    /**
     * Sets the position like {@link #rewind(String, long)}, and also what the consumer reads. The consumer need not
     * have a position yet.
     */
    public long rewind(String name, String streams, long offset) {
        return rewind(name, ClientJson.newObject().add("to", offset).add("streams", streams));
    }

    private long rewind(String name, JsonObjectBuilder target) {
        return ClientJson.number(change(name, "/rewind", target), "generation");
    }

    /**
     * Asks the consumer to deliver its failed entries again, before any further entry. Returns at once: an instance does the
     * work, now or at its next start. An entry that fails again is set aside again. If records were trimmed, the consumer
     * {@linkplain ConsumerStatus#mayHaveLost shows a loss}.
     *
     * @return the number of entries
     * @throws IllegalArgumentException if the consumer has no valid position
     */
    public long retry(String name) {
        return ClientJson.number(change(name, "/retry", ClientJson.newObject()), "entries");
    }

    /**
     * As {@link #retry(String)}, for some of the failed entries.
     *
     * @param offsets of the entries; at least one
     */
    public void retry(String name, Collection<Long> offsets) {
        change(name, "/retry", ClientJson.newObject().add("offsets", ClientJson.numbers(offsets)));
    }

    /**
     * Accepts that the consumer's failed and lost entries stay unhandled, so that lists and metrics no longer show them. The
     * records stay in {@code failed:NAME}.
     *
     * @throws IllegalArgumentException if the consumer has no valid position
     */
    public void dismiss(String name) {
        change(name, "/dismiss", ClientJson.newObject());
    }

    /**
     * As {@link #dismiss(String)}, for some of the failed entries. A loss stays.
     *
     * @param offsets of the entries; at least one
     */
    public void dismiss(String name, Collection<Long> offsets) {
        change(name, "/dismiss", ClientJson.newObject().add("offsets", ClientJson.numbers(offsets)));
    }

    /**
     * Removes a consumer from lists and metrics. Its running instances {@linkplain LogConsumer#ended end}. An instance that starts
     * later is a new consumer.
     *
     * @throws IllegalArgumentException if there is no such consumer
     */
    public void delete(String name) {
        changed(log.consumerRoutes().delete(path(name, "")));
    }

    private JsonObject change(String name, String route, JsonObjectBuilder body) {
        return changed(log.consumerRoutes().post(path(name, route), body.build()));
    }

    private static JsonObject changed(CompletionStage<JsonObject> answer) {
        try {
            return await(answer);
        } catch (RefusedException e) {
            if (e.status() == 400
                    || List.of(NO_SUCH_CONSUMER, "cannot-change-consumer").contains(e.type())) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
            throw e;
        }
    }

    /**
     * Returns the path of a consumer below {@code /api/v1/consumers}.
     *
     * @throws IllegalArgumentException if no consumer can have this name
     */
    public static String path(String name, String rest) {
        Assignment.positionStream(name);
        return "/" + (name.matches("\\.{1,2}") ? Assignment.POSITIONS + name : name) + rest;
    }

    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof LogException known ? known : e;
        }
    }
}
