package io.replicatedlog.cli.entries;

import io.replicatedlog.syntax.Backdating;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParserFactory;
import java.io.StringReader;
import java.util.Map;

/**
 * A line of {@code read --json}, without the members that a log assigns.
 *
 * @param stream empty for none
 */
public record ExportedEntry(String stream, String message) {

    /** Parsson refuses more than 15 million characters by default, and a message may have more. */
    static final JsonParserFactory PARSERS =
            Json.createParserFactory(Map.of("org.eclipse.parsson.maxParsingLimit", Integer.MAX_VALUE));

    /** JSON needs up to six bytes for a byte of a message. */
    private static final int MAX_ESCAPE_BYTES = 6;

    private static final int MAX_ENVELOPE_BYTES = 4096;

    /** The length of the longest line for a message of this size. */
    public static int maxLineBytes(int messageBytes) {
        return (int) Math.min((long) MAX_ESCAPE_BYTES * messageBytes + MAX_ENVELOPE_BYTES, Integer.MAX_VALUE);
    }

    /** @throws IllegalArgumentException unless the line is one exported entry */
    public static ExportedEntry parse(String line) {
        JsonObject entry = object(line);
        if (Backdating.isAskedBy(entry::containsKey)) {
            throw new IllegalArgumentException(Backdating.REJECTION);
        }
        if (!(entry.get("message") instanceof JsonString message)) {
            throw new IllegalArgumentException("It has no string \"message\""
                    + (entry.containsKey("data") ? "; export with read --json, not --as-json" : ""));
        }
        JsonValue stream = entry.getOrDefault("stream", JsonValue.NULL);
        if (!(stream instanceof JsonString) && !stream.equals(JsonValue.NULL)) {
            throw new IllegalArgumentException("Its \"stream\" is not a string");
        }
        return new ExportedEntry(entry.getString("stream", ""), message.getString());
    }

    private static JsonObject object(String line) {
        RuntimeException cause = null;
        try (JsonParser parser = PARSERS.createParser(new StringReader(line))) {
            if (parser.next() == JsonParser.Event.START_OBJECT) {
                JsonObject object = parser.getObject();
                if (!parser.hasNext()) {
                    return object;
                }
            }
        } catch (RuntimeException e) { // the parser has several kinds, also for its limits
            cause = e;
        }
        throw new IllegalArgumentException("It is not one JSON object", cause);
    }
}
