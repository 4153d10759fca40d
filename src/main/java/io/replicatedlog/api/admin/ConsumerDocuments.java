package io.replicatedlog.api.admin;

import io.replicatedlog.consumers.ConsumerPosition;
import io.replicatedlog.consumers.ConsumerState;
import io.replicatedlog.consumers.FailedEntry;
import io.replicatedlog.consumers.PositionChanges.Change;
import io.replicatedlog.log.Entry;
import io.replicatedlog.time.Clock;
import jakarta.json.Json;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonObjectBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The answers of {@link ConsumersResource}; {@code openapi.yaml} describes their members. */
final class ConsumerDocuments {

    private static final JsonBuilderFactory BUILDERS = Json.createBuilderFactory(Map.of());

    private static final String OFFSET = "offset";
    private static final String STREAM = "stream";
    private static final String STREAMS = "streams";
    private static final String POSITION = "position";

    private ConsumerDocuments() {}

    static JsonObjectBuilder object() {
        return BUILDERS.createObjectBuilder();
    }

    static <T> JsonArrayBuilder array(List<T> items, Function<T, JsonObjectBuilder> document) {
        JsonArrayBuilder array = BUILDERS.createArrayBuilder();
        items.forEach(item -> array.add(document.apply(item)));
        return array;
    }

    static JsonObjectBuilder of(ConsumerState consumer) {
        ConsumerPosition position = consumer.position();
        JsonObjectBuilder json = object().add("name", consumer.name().text())
                .add("problems", BUILDERS.createArrayBuilder(consumer.problems(Clock.SYSTEM.wallClockMs())));
        if (position.fault().isPresent()) {
            return json.add("invalid", position.fault().get().sentence());
        }
        json.add("failing", array(consumer.failing(), ConsumerDocuments::of))
                .add("failed", consumer.failed())
                .add("retrying", position.isRetrying())
                .add("mayHaveLost", consumer.mayHaveLost());
        addUnlessEmpty(json, "waiting", position.waiting());
        consumer.unread().ifPresent(unread -> json.add("unread", of(unread)));
        json.addAll(of(position)).add("storedAt", position.timestamp());
        return addUnlessEmpty(json, "owner", position.owner());
    }

    private static JsonObjectBuilder of(ConsumerPosition position) {
        return object().add(STREAMS, position.streams())
                .add(POSITION, position.next())
                .add("generation", position.generation());
    }

    static JsonObjectBuilder of(ConsumerState.Unread unread) {
        JsonObjectBuilder json = object().add("count", unread.count()).add("complete", unread.isComplete());
        unread.oldest().ifPresent(entry -> json.add("oldest", of(entry)));
        return json;
    }

    private static JsonObjectBuilder of(Entry entry) {
        return object().add(OFFSET, entry.offset()).add(STREAM, entry.stream()).add("timestamp", entry.timestamp());
    }

    private static JsonObjectBuilder of(ConsumerState.Failing entry) {
        JsonObjectBuilder json = addUnlessEmpty(object().add(OFFSET, entry.offset()), STREAM, entry.stream());
        return addUnlessEmpty(json.add("attempts", entry.attempts()), "error", entry.error());
    }

    static JsonObjectBuilder of(FailedEntry entry, ConsumerPosition position) {
        JsonObjectBuilder json = object();
        if (entry.offset() >= 0) {
            json.add(OFFSET, entry.offset()).add(STREAM, entry.stream());
        }
        return json.add("attempts", entry.attempts())
                .add("error", entry.error())
                .add("retrying", position.isRetrying(entry.record()))
                .add("record", entry.record())
                .add("timestamp", entry.timestamp());
    }

    /** The answer to a change of failed entries. */
    static JsonObjectBuilder ofEntries(Change change) {
        return object().add("entries", change.entries()).add("mayHaveLost", change.hasLoss());
    }

    static JsonObjectBuilder ofSetAside(Change change, long offset) {
        JsonObjectBuilder json = ofEntries(change);
        change.failingInsteadOf(offset).ifPresent(other -> json.add("failingInstead", other));
        return json;
    }

    /** The answer to a rewind or a deletion. It has the position before, so that an operator can go back. */
    static JsonObjectBuilder ofMove(Change change) {
        JsonObjectBuilder json = change.after().isDeleted() ? object() : of(change.after());
        change.before()
                .ifPresent(before -> json.add(
                        "before",
                        before.isOfMirror()
                                ? of(before).add("mirror", true)
                                : of(before).add("restore", before.offset())));
        return json;
    }

    private static JsonObjectBuilder addUnlessEmpty(JsonObjectBuilder json, String member, String text) {
        return text.isEmpty() ? json : json.add(member, text);
    }
}
