package io.replicatedlog.cli.consume;

import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.client.consumer.Delivery;
import jakarta.json.Json;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParserFactory;
import java.io.StringReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Puts the log's attributes into a message that is a whole CloudEvent. An SDK reads only the body of such an event. */
final class StructuredEvent {

    /** Only the log sets these, also where an entry has no value for one. Some SDKs ignore the case of a name. */
    private static final List<String> RESERVED = List.of("stream", "offset", "generation", "by", "erasure");

    private static final JsonParserFactory PARSERS = Json.createParserFactory(Map.of());

    private StructuredEvent() {}

    /** The writer's other members keep their characters. */
    static String body(Delivery entry, Envelope envelope) {
        StringJoiner body = new StringJoiner(",", "{", "}");
        for (String member : members(entry.message())) {
            if (RESERVED.stream().noneMatch(name(member)::equalsIgnoreCase)) {
                body.add(member);
            }
        }
        members(attributes(entry, envelope)).forEach(body::add);
        return body.toString();
    }

    /** All are strings, as in headers: an integer of CloudEvents has only 32 bits. */
    private static String attributes(Delivery entry, Envelope envelope) {
        return JsonLine.of(json -> {
            json.write("stream", entry.stream())
                    .write("offset", Long.toString(entry.offset()))
                    .write("generation", Long.toString(entry.generation()));
            if (!entry.by().isEmpty()) {
                json.write("by", entry.by());
            }
            if (!envelope.message().containsKey("subject")) {
                json.write("subject", entry.stream());
            }
            if (!envelope.message().containsKey("time")) {
                json.write("time", Instant.ofEpochMilli(entry.timestamp()).toString());
            }
        });
    }

    /** Splits a valid object, which is not empty, at its own commas. */
    private static List<String> members(String object) {
        List<String> members = new ArrayList<>();
        int start = object.indexOf('{') + 1;
        int depth = 1;
        for (int at = start; depth > 0; at = after(object, at)) {
            char character = object.charAt(at);
            if (character == '{' || character == '[') {
                depth++;
            } else if (character == '}' || character == ']') {
                depth--;
            }
            if (depth == 0 || depth == 1 && character == ',') {
                members.add(object.substring(start, at));
                start = at + 1;
            }
        }
        return members;
    }

    /** The index behind a character, or behind the string that begins there. */
    private static int after(String json, int at) {
        if (json.charAt(at) != '"') {
            return at + 1;
        }
        int end = at + 1;
        while (json.charAt(end) != '"') {
            end += json.charAt(end) == '\\' ? 2 : 1;
        }
        return end + 1;
    }

    private static String name(String member) {
        try (JsonParser parser = PARSERS.createParser(new StringReader(member))) {
            parser.next();
            return parser.getString();
        }
    }
}
