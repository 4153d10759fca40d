package io.replicatedlog.api.append;

import io.replicatedlog.api.StreamNames;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;

/** Reads the members {@code message} and {@code stream} of one JSON object, and refuses others. Not thread-safe. */
final class MessageFields {

    private final int maxBytes;
    private final String known;
    private String message;
    private String stream = "";

    /** @param known a clause that names the members of the object, for the refusal of another one */
    MessageFields(int maxBytes, String known) {
        this.maxBytes = maxBytes;
        this.known = known;
    }

    void read(String name, Event value, JsonParser parser) {
        switch (name) {
            case "message" -> message = JsonBody.message(value, parser, maxBytes);
            case "stream" -> stream = StreamNames.require(value == Event.VALUE_STRING ? parser.getString() : "");
            default -> throw BadRequestProblem.unread(name, known);
        }
    }

    /** {@code null} if the object has none. */
    String message() {
        return message;
    }

    /** Empty if the object has none. */
    String stream() {
        return stream;
    }
}
