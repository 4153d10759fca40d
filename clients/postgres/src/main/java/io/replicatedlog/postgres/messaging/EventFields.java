package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.FeedEvent;
import jakarta.json.Json;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads and adds the top-level fields of a JSON event that the inbox and the outbox use. */
final class EventFields {

    static final String ID = "eventId";
    static final String TIME = "eventTime";
    static final String TRACE = "traceparent";

    private static final Pattern TRACEPARENT =
            Pattern.compile("00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

    /** Looks for a JSON provider once, and only if needed. */
    private static final class Builders {
        static final JsonBuilderFactory FACTORY = Json.createBuilderFactory(Map.of());
    }

    private EventFields() {}

    static Optional<JsonObject> parse(String message) {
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

    /**
     * Adds the fields that an event does not have itself, and keeps the rest of its text. An id that is {@code null} counts as none.
     *
     * @param fields whose names and values need no escapes
     */
    static String adding(String message, JsonObject own, Class<?> type, Map<String, String> fields) {
        if (JsonValue.NULL.equals(own.get(ID)) && !declares(type, ID)) {
            JsonObject rest =
                    Builders.FACTORY.createObjectBuilder(own).remove(ID).build();
            return adding(rest.toString(), rest, type, fields);
        }
        StringBuilder text = new StringBuilder(message.substring(0, message.lastIndexOf('}')));
        String separator = own.isEmpty() ? "" : ",";
        for (Map.Entry<String, String> field : fields.entrySet()) {
            if (!own.containsKey(field.getKey()) && !declares(type, field.getKey())) {
                text.append(separator)
                        .append('"')
                        .append(field.getKey())
                        .append("\":\"")
                        .append(field.getValue())
                        .append('"');
                separator = ",";
            }
        }
        return text.append('}').toString();
    }

    /** A mapper may leave out a field that is {@code null}, and would then read our value into it. For an id that fits, that is wanted. */
    private static boolean declares(Class<?> type, String name) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(level -> Stream.of(level.getDeclaredFields()))
                .filter(field -> field.getName().equals(name))
                .anyMatch(
                        field -> !ID.equals(name) || field.getType() != String.class && field.getType() != UUID.class);
    }
}
