package io.replicatedlog.api.append;

import io.replicatedlog.api.StreamNames;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.runtime.NodeConfig;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A request to append one or several messages.
 *
 * @param messages in UTF-8, at least one
 * @param streams of the messages, and what the client expects of them
 * @param isBulk whether the messages were sent as a list
 * @param timeoutMs how long the client waits, in milliseconds; empty for the node's own limit
 */
public record AppendRequest(
        List<byte[]> messages, AppendStreams streams, boolean isBulk, WriteQuorum w, OptionalInt timeoutMs) {

    /**
     * Parses one JSON object.
     *
     * @param nodes the number of members
     * @throws BadRequestProblem if the body is not a valid append
     */
    public static AppendRequest parse(byte[] body, NodeConfig config, int nodes) {
        AppendMessages plain = new AppendMessages(config);
        Optional<byte[]> options = PlainMessages.read(body, plain);
        if (options.isPresent()) {
            try {
                Fields members = new Fields(config, nodes);
                members.messages = plain;
                JsonBody.parse(options.get(), members);
                return members.request();
            } catch (BadRequestProblem e) {
                // The whole body is parsed, because the message names a place in it.
            }
        }
        Fields members = new Fields(config, nodes);
        JsonBody.parse(body, members);
        return members.request();
    }

    /**
     * Parses NDJSON: each line is a message, as a JSON string or an object with {@code message}.
     *
     * @param w as in the JSON form, {@code null} for the default
     * @param timeoutMs as in the JSON form, {@code null} for the node's own limit
     * @param nodes the number of members
     * @throws BadRequestProblem if the body is not a valid append; the detail names the first invalid line
     */
    public static AppendRequest parseLines(byte[] body, String w, String timeoutMs, NodeConfig config, int nodes) {
        WriteQuorum writeConcern = w == null
                ? defaultWriteConcern(config, nodes)
                : WriteQuorum.parse(w, nodes).orElseThrow(() -> invalidWriteConcern(nodes));
        OptionalInt timeout = OptionalInt.empty();
        if (timeoutMs != null) {
            long number = timeoutMs.matches("[0-9]{1,9}") ? Integer.parseInt(timeoutMs) : -1;
            timeout = OptionalInt.of(validTimeout(number, config));
        }
        AppendMessages messages = new AppendMessages(config);
        messages.readLines(body);
        return new AppendRequest(
                messages.atLeastOne(), new AppendStreams(messages.streams(), Map.of()), true, writeConcern, timeout);
    }

    /**
     * The same request for one stream, whose name is in the URL.
     *
     * @param expected as in {@link AppendStreams}; empty for no condition
     * @throws BadRequestProblem if the body names other streams
     */
    AppendRequest to(String stream, OptionalLong expected) {
        if (streams.names().stream().anyMatch(name -> !name.isEmpty() && !name.equals(stream))
                || !streams.expected().isEmpty()) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "This request appends to stream " + stream
                            + " alone; send messages of several streams to /api/v1/append");
        }
        return new AppendRequest(
                messages,
                new AppendStreams(
                        Collections.nCopies(messages.size(), stream),
                        expected.isPresent() ? Map.of(stream, expected.getAsLong()) : Map.of()),
                isBulk,
                w,
                timeoutMs);
    }

    /**
     * The configured write concern, reduced to all members if it exceeds their number: members may have been removed
     * since.
     */
    private static WriteQuorum defaultWriteConcern(NodeConfig config, int nodes) {
        return WriteQuorum.parse(config.defaultWriteConcern(), nodes).orElseGet(() -> new WriteQuorum(nodes));
    }

    private static BadRequestProblem invalidWriteConcern(int nodes) {
        return new BadRequestProblem(
                ProblemType.INVALID_WRITE_CONCERN,
                "\"w\" must be a whole number from 1 to " + nodes + " (the members), \"majority\" or \"all\"");
    }

    private static int validTimeout(long timeoutMs, NodeConfig config) {
        int maxWaitMs = config.bounds().maxWaitMs();
        if (timeoutMs < 0 || timeoutMs > maxWaitMs) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_TIMEOUT,
                    "\"timeoutMs\" must be a whole number of milliseconds from 0 to " + maxWaitMs);
        }
        return (int) timeoutMs;
    }

    private static final String NOT_EXPECTED =
            "\"expect\" must be an object with the expected offset of each stream, such as {\"order-17\":5130}, or null for an empty one";

    /** Collects the members of the JSON form. */
    private static final class Fields implements JsonBody.Member {
        private final NodeConfig config;
        private final int nodes;
        private AppendMessages message;
        private AppendMessages messages;
        private AppendMessages entries;
        private String stream = "";
        private final Map<String, Long> expected = new LinkedHashMap<>();
        private WriteQuorum w;
        private OptionalInt timeoutMs = OptionalInt.empty();

        private Fields(NodeConfig config, int nodes) {
            this.config = config;
            this.nodes = nodes;
        }

        @Override
        public void read(String name, Event value, JsonParser parser) {
            switch (name) {
                case "message" -> {
                    message = new AppendMessages(config);
                    message.readOne(value, parser);
                }
                case "messages" -> {
                    messages = new AppendMessages(config);
                    messages.readArray(value, parser);
                }
                case "entries" -> {
                    entries = new AppendMessages(config);
                    entries.readEntries(value, parser);
                }
                case "stream" -> stream = AppendMessages.stream(value, parser);
                case "expect" -> readExpected(value, parser);
                case "w" -> w = writeConcern(value, parser);
                case "timeoutMs" ->
                    timeoutMs = OptionalInt.of(validTimeout(JsonBody.number(value, parser, Integer.MAX_VALUE), config));
                default ->
                    throw BadRequestProblem.unread(
                            name,
                            "the body has \"message\", \"messages\" or \"entries\", and optionally \"stream\", \"expect\", \"w\" and"
                                    + " \"timeoutMs\"");
            }
        }

        private WriteQuorum writeConcern(Event value, JsonParser parser) {
            Optional<WriteQuorum> parsed = value == Event.VALUE_STRING
                    ? WriteQuorum.named(parser.getString(), nodes)
                    : WriteQuorum.of(JsonBody.number(value, parser, nodes), nodes);
            return parsed.orElseThrow(() -> invalidWriteConcern(nodes));
        }

        /** Reads for each stream the offset from which it must have no entry, or {@code null} if it must be empty. */
        private void readExpected(Event value, JsonParser parser) {
            if (value != Event.START_OBJECT) {
                throw new BadRequestProblem(ProblemType.INVALID_CONDITION, NOT_EXPECTED);
            }
            JsonBody.readObject(parser, (name, next, rest) -> {
                boolean isNumber =
                        next == Event.VALUE_NUMBER && rest.getString().matches("[0-9]{1,18}");
                if (!isNumber && next != Event.VALUE_NULL) {
                    throw new BadRequestProblem(ProblemType.INVALID_CONDITION, NOT_EXPECTED);
                }
                expected.put(
                        StreamNames.require(name),
                        isNumber ? Long.parseLong(rest.getString()) : AppendStreams.EMPTY);
            });
        }

        private AppendRequest request() {
            if (Stream.of(message, messages, entries).filter(Objects::nonNull).count() > 1) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_MESSAGE,
                        "The body has more than one of \"message\", \"messages\" and \"entries\"; send one of them");
            }
            if (entries != null && !stream.isEmpty()) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_STREAM,
                        "Each of the \"entries\" names its own \"stream\"; remove the one beside them");
            }
            if (message == null && messages == null && entries == null) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_MESSAGE, "The body has no \"message\"; send {\"message\":\"hello\"}");
            }
            AppendMessages given = Stream.of(message, messages, entries)
                    .filter(Objects::nonNull)
                    .findAny()
                    .orElseThrow();
            int count = given.atLeastOne().size();
            return new AppendRequest(
                    given.atLeastOne(),
                    new AppendStreams(
                            stream.isEmpty() ? given.streams() : Collections.nCopies(count, stream), expected),
                    message == null,
                    w != null ? w : defaultWriteConcern(config, nodes),
                    timeoutMs);
        }
    }
}
