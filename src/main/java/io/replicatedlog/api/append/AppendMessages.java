package io.replicatedlog.api.append;

import io.replicatedlog.api.StreamNames;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.runtime.NodeConfig;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Parses the messages of one append request, within the node's limits. Not thread-safe. */
final class AppendMessages {

    private static final String NOT_ENTRIES =
            "\"entries\" must be an array of objects such as {\"stream\":\"order-17\",\"message\":\"paid\"}";
    private static final String NOT_A_LINE = "expected a JSON string, or an object such as {\"message\":\"hello\"}";

    private final List<byte[]> messages = new ArrayList<>();

    /** The streams of the first messages; the others have none. */
    private final List<String> streams = new ArrayList<>();

    private final int maxBytes;
    private final int most;

    AppendMessages(NodeConfig config) {
        this.maxBytes = config.bounds().maxMessageBytes();
        this.most = config.bounds().maxBatchEntries();
    }

    /** Reads one JSON string. */
    void readOne(Event value, JsonParser parser) {
        put(JsonBody.utf8(text(value, parser)));
    }

    /** Reads a JSON array of strings. */
    void readArray(Event value, JsonParser parser) {
        if (value != Event.START_ARRAY) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, "\"messages\" must be an array of JSON strings");
        }
        for (Event next = parser.next(); next != Event.END_ARRAY; next = parser.next()) {
            readOne(next, parser);
        }
    }

    /**
     * Reads a JSON array of objects, each with the messages of one stream: {@code {"stream":"a","message":"one"}}, or with
     * {@code "messages"}.
     */
    void readEntries(Event value, JsonParser parser) {
        if (value != Event.START_ARRAY) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, NOT_ENTRIES);
        }
        Set<String> seen = new HashSet<>();
        for (Event next = parser.next(); next != Event.END_ARRAY; next = parser.next()) {
            if (next != Event.START_OBJECT) {
                throw new BadRequestProblem(ProblemType.BAD_REQUEST, NOT_ENTRIES);
            }
            String[] stream = {""};
            int before = messages.size();
            int[] forms = {0};
            JsonBody.readObject(parser, (name, member, rest) -> {
                switch (name) {
                    case "stream" -> stream[0] = stream(member, rest);
                    case "message" -> {
                        forms[0]++;
                        readOne(member, rest);
                    }
                    case "messages" -> {
                        forms[0]++;
                        readArray(member, rest);
                    }
                    default -> throw BadRequestProblem.unread(name, NOT_ENTRIES);
                }
            });
            if (messages.size() == before || forms[0] > 1) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_MESSAGE, "Each entry must have either \"message\" or \"messages\"");
            }
            if (!stream[0].isEmpty() && !seen.add(stream[0])) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_STREAM,
                        "Stream " + stream[0] + " is there twice; send all of its \"messages\" in one entry");
            }
            nameFrom(before, stream[0]);
        }
    }

    /** Sets the stream of all messages from this one on. */
    private void nameFrom(int first, String stream) {
        if (!stream.isEmpty()) {
            while (streams.size() < first) {
                streams.add("");
            }
            while (streams.size() < messages.size()) {
                streams.add(stream);
            }
        }
    }

    /** The streams of the messages, as {@link AppendStreams#names}. */
    List<String> streams() {
        if (!streams.isEmpty()) {
            while (streams.size() < messages.size()) {
                streams.add("");
            }
        }
        return streams;
    }

    /** Reads the name of a stream. */
    static String stream(Event value, JsonParser parser) {
        return StreamNames.require(value == Event.VALUE_STRING ? parser.getString() : "");
    }

    /**
     * Reads NDJSON; a problem names the first invalid line. Skips empty lines, and the other members of an entry, so
     * that lines read from one log can be appended to another.
     */
    void readLines(byte[] body) {
        int number = 1;
        for (int start = 0; start < body.length; number++) {
            int end = start;
            while (end < body.length && body[end] != '\n') {
                end++;
            }
            try {
                readLine(ByteBuffer.wrap(body, start, end - start));
            } catch (BadRequestProblem e) {
                throw new BadRequestProblem(e.type(), "Line " + number + ": " + e.getMessage());
            }
            start = end + 1;
        }
    }

    /** The messages in UTF-8, at least one. */
    List<byte[]> atLeastOne() {
        if (messages.isEmpty()) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, "The request has no messages; send at least one");
        }
        return messages;
    }

    private void readLine(ByteBuffer line) {
        if (isBlank(line)) {
            return;
        }
        String[] message = {null};
        String[] stream = {""};
        JsonBody.parse(line, NOT_A_LINE, (first, parser) -> {
            if (first == Event.START_OBJECT) {
                JsonBody.readObject(parser, (name, value, rest) -> {
                    switch (name) {
                        case "message" -> message[0] = text(value, rest);
                        case "stream" -> stream[0] = stream(value, rest);
                        case "offset", "epoch", "timestamp" -> JsonBody.skip(value, rest);
                        default ->
                            throw BadRequestProblem.unread(
                                    name, "a line has one \"message\"; send \"w\" and \"timeoutMs\" in the query");
                    }
                });
            } else {
                message[0] = text(first, parser);
            }
        });
        if (message[0] == null) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, "\"message\" is missing");
        }
        put(JsonBody.utf8(message[0]));
        nameFrom(messages.size() - 1, stream[0]);
    }

    private static boolean isBlank(ByteBuffer line) {
        for (int i = line.position() + JsonBody.markLength(line); i < line.limit(); i++) {
            if (line.get(i) != ' ' && line.get(i) != '\t' && line.get(i) != '\r') {
                return false;
            }
        }
        return true;
    }

    private String text(Event value, JsonParser parser) {
        return JsonBody.message(value, parser, maxBytes);
    }

    /**
     * Adds a message in UTF-8.
     *
     * @throws BadRequestProblem if the message is too large, or exceeds the number of messages
     */
    void add(byte[] message) {
        if (message.length > maxBytes) {
            throw JsonBody.tooLarge(maxBytes);
        }
        put(message);
    }

    private void put(byte[] message) {
        if (messages.size() == most) {
            throw new BadRequestProblem(
                    ProblemType.TOO_LARGE,
                    "The limit of a request is " + most + " messages; send the rest in another request");
        }
        messages.add(message);
    }
}
