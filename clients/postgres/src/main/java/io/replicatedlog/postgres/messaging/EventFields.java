package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.FeedEvent;
import jakarta.json.JsonArray;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the top-level fields of a JSON event that the inbox and the outbox use. */
final class EventFields {

    static final String ID = "eventId";
    static final String FORMER_IDS = "formerEventIds";
    static final String TIME = "eventTime";
    static final String TRACE = "traceparent";

    private static final Pattern TRACEPARENT =
            Pattern.compile("00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

    private EventFields() {}

    static Optional<JsonObject> parse(String message) {
        // A stored event may begin with a byte-order mark, which a parser of JSON text rejects.
        String text = message.startsWith("\uFEFF") ? message.substring(1) : message;
        return new FeedEvent.Entry("", 0, 0, 0, "", text)
                .data()
                .filter(JsonObject.class::isInstance)
                .map(JsonObject.class::cast);
    }

    /** Returns a field that is a number, or a text that is not blank. */
    static Optional<String> valueIn(String message, String field) {
        return parse(message)
                .map(json ->
                        json.get(field) instanceof JsonNumber number ? number.toString() : json.getString(field, ""))
                .filter(value -> !value.isBlank());
    }

    static Optional<String> traceparentIn(String message) {
        return message.contains(TRACE) ? valueIn(message, TRACE).filter(EventFields::isTraceparent) : Optional.empty();
    }

    static boolean isTraceparent(String text) {
        return TRACEPARENT.matcher(text).matches();
    }

    static List<String> formerIdsIn(String message) {
        return message.contains(FORMER_IDS)
                        && parse(message).map(json -> json.get(FORMER_IDS)).orElse(null) instanceof JsonArray ids
                ? ids.stream()
                        .filter(JsonString.class::isInstance)
                        .map(id -> ((JsonString) id).getString())
                        .toList()
                : List.of();
    }
}
