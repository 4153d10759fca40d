package io.replicatedlog.api.append;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.runtime.NodeConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A request to append one or several messages.
 *
 * @param messages in UTF-8, at least one
 * @param streams of the messages, and what the client expects of them
 * @param isBulk whether the messages were sent as a list
 * @param timeoutMs how long the client waits, in milliseconds; empty for the node's own limit
 */
record AppendRequest(
        List<byte[]> messages, AppendStreams streams, boolean isBulk, WriteQuorum w, OptionalInt timeoutMs) {

    /**
     * The same request for one stream, whose name is in the URL.
     *
     * @param stream empty if the URL has none; then the request stays as it is
     * @param expected as in {@link AppendStreams}; empty for no condition
     * @throws BadRequestProblem if the body names other streams
     */
    AppendRequest to(String stream, OptionalLong expected) {
        if (stream.isEmpty()) {
            return this;
        }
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

    Append append(AppendCondition condition, Optional<UUID> logId, SpanContext trace) {
        return new Append(
                condition.key(), condition.since(), messages, streams, w, condition.expectedEnds(), logId, trace);
    }

    /** Collects what a body format decodes. Throws {@link BadRequestProblem} beyond the node's limits. Not thread-safe. */
    static final class Builder {
        private final NodeConfig config;
        private final int nodes;
        private final List<byte[]> messages = new ArrayList<>();

        /** The streams of the first messages; the others have none. */
        private final List<String> streams = new ArrayList<>();

        private final Map<String, Long> expected = new LinkedHashMap<>();
        private WriteQuorum w;
        private OptionalInt timeoutMs = OptionalInt.empty();

        /** @param nodes the number of members */
        Builder(NodeConfig config, int nodes) {
            this.config = config;
            this.nodes = nodes;
        }

        int maxMessageBytes() {
            return config.bounds().maxMessageBytes();
        }

        int size() {
            return messages.size();
        }

        /** Adds a message in UTF-8. */
        void add(byte[] message) {
            if (message.length > maxMessageBytes()) {
                throw JsonBody.tooLarge(maxMessageBytes());
            }
            if (size() == config.bounds().maxBatchEntries()) {
                throw new BadRequestProblem(
                        ProblemType.TOO_LARGE,
                        "The limit of a request is " + size() + " messages; send the rest in another request");
            }
            messages.add(message);
        }

        void clearMessages() {
            messages.clear();
            streams.clear();
        }

        /** Sets the stream of all messages from this one on, unless its name is empty. */
        void nameFrom(int first, String stream) {
            while (!stream.isEmpty() && streams.size() < size()) {
                streams.add(streams.size() < first ? "" : stream);
            }
        }

        /** @param offset as in {@link AppendStreams} */
        void expect(String stream, long offset) {
            expected.put(stream, offset);
        }

        /** @param parsed empty if the client's value is invalid */
        void w(Optional<WriteQuorum> parsed) {
            w = parsed.orElseThrow(() -> new BadRequestProblem(
                    ProblemType.INVALID_WRITE_CONCERN,
                    "\"w\" must be a whole number from 1 to " + nodes + " (the members), \"majority\" or \"all\""));
        }

        /** @param parsed negative if the client's value is not a whole number */
        void timeoutMs(long parsed) {
            int maxWaitMs = config.bounds().maxWaitMs();
            if (parsed < 0 || parsed > maxWaitMs) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_TIMEOUT,
                        "\"timeoutMs\" must be a whole number of milliseconds from 0 to " + maxWaitMs);
            }
            timeoutMs = OptionalInt.of((int) parsed);
        }

        AppendRequest build(boolean isBulk) {
            if (messages.isEmpty()) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_MESSAGE, "The request has no messages; send at least one");
            }
            while (!streams.isEmpty() && streams.size() < size()) {
                streams.add("");
            }
            if (w == null) { // the default may exceed the number of members, if some were removed since
                w = WriteQuorum.parse(config.defaultWriteConcern(), nodes).orElseGet(() -> new WriteQuorum(nodes));
            }
            return new AppendRequest(messages, new AppendStreams(streams, expected), isBulk, w, timeoutMs);
        }
    }
}
