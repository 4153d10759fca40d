package io.replicatedlog.api.append;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import jakarta.json.Json;
import jakarta.json.stream.JsonGenerator;
import jakarta.json.stream.JsonGeneratorFactory;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An append of one message that can be forwarded in one request with others.
 *
 * @param stream of the message; empty for none
 * @param options the members of its body beside the message, as JSON; only appends with equal options are combined
 */
record SimpleAppend(String message, String stream, String options) {

    private static final JsonGeneratorFactory GENERATORS = Json.createGeneratorFactory(Map.of());

    /** The limit of a body: for larger ones, combining costs more than a separate request. */
    private static final int MAX_BYTES = 16 * 1024;

    /**
     * Reads a body.
     *
     * @param target the stream in the URL; empty if there is none
     * @return empty if the body is large or has any other form; the primary then parses or refuses it
     */
    static Optional<SimpleAppend> read(byte[] body, int maxMessageBytes, String target) {
        if (body.length > MAX_BYTES) {
            return Optional.empty();
        }
        MessageFields fields = new MessageFields(maxMessageBytes, "an append of one message");
        StringBuilder options = new StringBuilder();
        try {
            JsonBody.parse(body, (name, value, parser) -> {
                switch (name) {
                    case "w", "timeoutMs" ->
                        options.append(",\"").append(name).append("\":").append(option(name, value, parser));
                    default -> fields.read(name, value, parser);
                }
            });
        } catch (BadRequestProblem e) {
            return Optional.empty();
        }
        String stream = fields.stream().isEmpty() ? target : fields.stream();
        return fields.message() != null && (target.isEmpty() || target.equals(stream))
                ? Optional.of(new SimpleAppend(fields.message(), stream, options.toString()))
                : Optional.empty();
    }

    private static String option(String name, Event value, JsonParser parser) {
        if (value == Event.VALUE_NUMBER) {
            return parser.getString();
        }
        if (value == Event.VALUE_STRING && List.of("majority", "all").contains(parser.getString())) {
            return '"' + parser.getString() + '"';
        }
        throw BadRequestProblem.unread(name, "an append of one message");
    }

    /**
     * The body of one append of several.
     *
     * @param appends with equal options, ordered by their streams
     */
    static String body(List<SimpleAppend> appends) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = GENERATORS.createGenerator(text)) {
            json.writeStartObject();
            if (appends.size() == 1) {
                write(json, appends.get(0).stream());
                json.write("message", appends.get(0).message());
            } else if (appends.stream().allMatch(append -> append.stream().isEmpty())) {
                write(json, appends);
            } else {
                json.writeStartArray("entries");
                appends.stream()
                        .collect(groupingBy(SimpleAppend::stream, LinkedHashMap::new, toList()))
                        .forEach((stream, messages) -> {
                            write(json.writeStartObject(), stream);
                            write(json, messages);
                            json.writeEnd();
                        });
                json.writeEnd();
            }
            json.writeEnd();
        }
        String body = text.toString();
        return body.substring(0, body.length() - 1) + appends.get(0).options() + "}";
    }

    private static void write(JsonGenerator json, String stream) {
        if (!stream.isEmpty()) {
            json.write("stream", stream);
        }
    }

    private static void write(JsonGenerator json, List<SimpleAppend> messages) {
        json.writeStartArray("messages");
        messages.forEach(append -> json.write(append.message()));
        json.writeEnd();
    }
}
