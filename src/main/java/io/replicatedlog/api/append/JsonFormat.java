package io.replicatedlog.api.append;

import io.replicatedlog.api.StreamNames;
import io.replicatedlog.api.append.AppendRequest.Builder;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.settings.NodeConfig;
import jakarta.enterprise.context.Dependent;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** One JSON object with the messages and the options of an append. */
@Dependent
@Consumes(MediaType.APPLICATION_JSON)
final class JsonFormat implements BodyFormat {

    /** An object has one of these members, or a single message. */
    private static final Set<String> LISTS = Set.of("messages", "entries");

    private static final String MEMBERS =
            "the body has \"message\", \"data\", \"messages\" or \"entries\", and optionally \"stream\", \"expect\", \"w\" and \"timeoutMs\"";
    private static final String NOT_ENTRIES =
            "\"entries\" must be an array of objects such as {\"stream\":\"order-17\",\"message\":\"paid\"}";
    private static final String NOT_EXPECTED =
            "\"expect\" must be an object with the expected offset of each stream, such as {\"order-17\":5130}, or null for an empty one";

    @Override
    public AppendRequest decode(byte[] body, UnaryOperator<String> query, NodeConfig config) {
        return decode(body, config, (name, value, parser) -> false);
    }

    /** Reads members that are not those of an append. It may be called twice for one member. */
    interface MoreMembers {
        /** @return false if the member is unknown */
        boolean read(String name, Event value, JsonParser parser);
    }

    static AppendRequest decode(byte[] body, NodeConfig config, MoreMembers more) {
        Builder plain = new Builder(config);
        Optional<byte[]> options = PlainMessages.read(body, plain);
        if (options.isPresent()) {
            try {
                return read(options.get(), plain, more);
            } catch (BadRequestProblem e) {
                // The whole body is parsed, because the message names a place in it.
            }
        }
        return read(body, new Builder(config), more);
    }

    /** @param request has the list of {@link PlainMessages}, or is empty */
    private static AppendRequest read(byte[] body, Builder request, MoreMembers more) {
        List<String> forms = new ArrayList<>(request.size() == 0 ? List.of() : List.of("messages"));
        MessageFields fields = new MessageFields(request.maxMessageBytes(), MEMBERS);
        JsonBody.parse(body, (name, value, parser) -> {
            Event first = LISTS.contains(name) ? firstElement(name, value, parser) : value;
            if (first == Event.END_ARRAY) {
                return; // generated clients send an empty list for each one that is not set
            }
            if (LISTS.contains(name)) {
                forms.add(name);
                request.clearMessages(); // a second form is refused as such, not as too many messages
            }
            switch (name) {
                case "messages" -> readMessages(first, parser, request);
                case "entries" -> readEntries(first, parser, request);
                case "expect" -> readExpected(value, parser, request);
                case "timeoutMs" -> request.timeoutMs(JsonBody.number(value, parser, Integer.MAX_VALUE));
                case "w" -> request.w(writeConcern(value, parser));
                default -> {
                    if (!more.read(name, value, parser)) {
                        fields.read(name, value, parser);
                    }
                }
            }
        });
        String single = fields.message(!forms.isEmpty());
        if (forms.size() != (single == null ? 1 : 0)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_MESSAGE,
                    forms.isEmpty()
                            ? "The body has no message; send {\"message\":\"hello\"}"
                            : "The body has more than one of \"message\", \"data\", \"messages\" and \"entries\"; send one of them");
        }
        if (forms.contains("entries") && !fields.stream().isEmpty()) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "Each of the \"entries\" names its own \"stream\"; remove the one beside them");
        }
        if (single != null) {
            request.add(JsonBody.utf8(single));
        }
        request.nameFrom(0, fields.stream());
        return request.build(single == null);
    }

    /** A number in quotes is invalid, like any other value but a number or a name. */
    private static String writeConcern(Event value, JsonParser parser) {
        String text = value == Event.VALUE_STRING || value == Event.VALUE_NUMBER ? parser.getString() : "";
        JsonBody.skip(value, parser);
        return value == Event.VALUE_NUMBER || "majority".equals(text) || "all".equals(text) ? text : "";
    }

    /** The first event in a list, which is its end if the list is empty. */
    private static Event firstElement(String name, Event value, JsonParser parser) {
        if (value == Event.START_ARRAY) {
            return parser.next();
        }
        throw "entries".equals(name)
                ? new BadRequestProblem(ProblemType.BAD_REQUEST, NOT_ENTRIES)
                : new BadRequestProblem(ProblemType.INVALID_MESSAGE, "\"messages\" must be an array of JSON strings");
    }

    private static void readMessages(Event first, JsonParser parser, Builder request) {
        for (Event next = first; next != Event.END_ARRAY; next = parser.next()) {
            request.add(JsonBody.utf8(JsonBody.message(next, parser, request.maxMessageBytes())));
        }
    }

    /** Reads an array of objects, each with the {@code message} or the {@code messages} of one stream. */
    private static void readEntries(Event element, JsonParser parser, Builder request) {
        for (Event next = element; next != Event.END_ARRAY; next = parser.next()) {
            if (next != Event.START_OBJECT) {
                throw new BadRequestProblem(ProblemType.BAD_REQUEST, NOT_ENTRIES);
            }
            int first = request.size();
            MessageFields entry = new MessageFields(request.maxMessageBytes(), NOT_ENTRIES);
            JsonBody.readObject(parser, (name, member, rest) -> {
                if ("messages".equals(name)) {
                    readMessages(firstElement(name, member, rest), rest, request);
                } else {
                    entry.read(name, member, rest);
                }
            });
            boolean hasList = request.size() > first;
            String single = entry.message(hasList);
            if (hasList == (single != null)) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_MESSAGE, "Each entry must have either \"message\" or \"messages\"");
            }
            if (single != null) {
                request.add(JsonBody.utf8(single));
            }
            request.nameFrom(first, entry.stream());
        }
    }

    /** Reads for each stream the offset from which it must have no entry, or {@code null} if it must be empty. */
    private static void readExpected(Event value, JsonParser parser, Builder request) {
        if (value != Event.START_OBJECT) {
            throw new BadRequestProblem(ProblemType.INVALID_CONDITION, NOT_EXPECTED);
        }
        JsonBody.readObject(parser, (name, next, rest) -> {
            long offset = JsonBody.number(next, rest, Long.MAX_VALUE);
            if (offset < 0 && next != Event.VALUE_NULL) {
                throw new BadRequestProblem(ProblemType.INVALID_CONDITION, NOT_EXPECTED);
            }
            request.expect(StreamNames.require(name), offset < 0 ? AppendStreams.EMPTY : offset);
        });
    }
}
