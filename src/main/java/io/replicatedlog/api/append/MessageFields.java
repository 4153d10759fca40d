package io.replicatedlog.api.append;

import io.replicatedlog.api.StreamNames;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;

/** Reads the members {@code message}, {@code data} and {@code stream} of one JSON object, and refuses others. Not thread-safe. */
final class MessageFields {

    private final int maxBytes;
    private final String known;
    private String message;
    private String stream = "";

    /** Generated clients send {@code "data":null} beside a message. */
    private boolean hasNullData;

    /** @param known a clause that names the members of the object, for the refusal of another one */
    MessageFields(int maxBytes, String known) {
        this.maxBytes = maxBytes;
        this.known = known;
    }

    void read(String name, Event value, JsonParser parser) {
        switch (name) {
            case "message" -> set(JsonBody.message(value, parser, maxBytes));
            case "data" -> {
                hasNullData = value == Event.VALUE_NULL;
                if (!hasNullData) {
                    set(JsonBody.data(value, parser, maxBytes));
                }
            }
            case "stream" -> stream = StreamNames.require(value == Event.VALUE_STRING ? parser.getString() : "");
            default -> throw BadRequestProblem.unread(name, known);
        }
    }

    private void set(String text) {
        if (message != null) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, "Send either \"message\" or \"data\", not both");
        }
        message = text;
    }

    /** @return {@code null} if the object has none */
    String message(boolean hasList) {
        return message == null && hasNullData && !hasList ? "null" : message;
    }

    /** Empty if the object has none. */
    String stream() {
        return stream;
    }
}
