package io.replicatedlog.cli.consume;

import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.util.Optional;
import java.util.stream.Stream;

/** The members of a message that say which event it is. A member that cannot be a header counts as absent. */
record Envelope(JsonObject message) {

    static final Envelope NONE = new Envelope(JsonValue.EMPTY_JSON_OBJECT);

    /** Common servers refuse a request whose headers have 8 KiB. */
    private static final int MAX_HEADER_CHARS = 1_024;

    /** Returns whether the message is a CloudEvent in structured mode. */
    boolean isCloudEvent() {
        return Stream.of("specversion", "id", "source", "type")
                .allMatch(name -> message.get(name) instanceof JsonString);
    }

    /** A string or a whole number, encoded for a header of CloudEvents. */
    Optional<String> attribute(String name) {
        JsonValue value = message.get(name);
        String text = value instanceof JsonString string
                ? string.getString()
                : value instanceof JsonNumber number && number.isIntegral() ? number.toString() : "";
        boolean isText = text.codePoints()
                .noneMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE);
        return Optional.of(text)
                .filter(any -> isText && !text.isBlank() && text.length() <= MAX_HEADER_CHARS)
                .map(PercentEncoding::forHeader)
                .filter(encoded -> encoded.length() <= MAX_HEADER_CHARS);
    }

    /** In the form of W3C Trace Context. */
    Optional<String> traceParent() {
        return attribute("traceparent")
                .filter(text -> text.matches("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}"));
    }
}
