package io.replicatedlog.api.append;

import java.util.Map;
import jakarta.json.stream.JsonGeneratorFactory;
import jakarta.json.Json;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import jakarta.json.stream.JsonGenerator;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.io.StringWriter;
import java.util.List;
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
        String[] message = {null};
        String[] stream = {target};
        StringBuilder options = new StringBuilder();
        try {
            JsonBody.parse(body, (name, value, parser) -> {
                switch (name) {
                    case "message" -> message[0] = JsonBody.message(value, parser, maxMessageBytes);
                    case "stream" -> {
                        stream[0] = AppendMessages.stream(value, parser);
                        if (!target.isEmpty() && !stream[0].equals(target)) {
                            throw BadRequestProblem.unread(name, "an append to " + target);
                        }
                    }
                    case "w", "timeoutMs" ->
                        options.append(",\"").append(name).append("\":").append(option(name, value, parser));
                    default -> throw BadRequestProblem.unread(name, "an append of one message");
                }
            });
        } catch (BadRequestProblem e) {
            return Optional.empty();
        }
        return Optional.ofNullable(message[0]).map(text -> new SimpleAppend(text, stream[0], options.toString()));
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
                for (int i = 0; i < appends.size(); ) {
                    String stream = appends.get(i).stream();
                    int end = i + 1;
                    while (end < appends.size() && appends.get(end).stream().equals(stream)) {
                        end++;
                    }
                    json.writeStartObject();
                    write(json, stream);
                    write(json, appends.subList(i, end));
                    json.writeEnd();
                    i = end;
                }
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
