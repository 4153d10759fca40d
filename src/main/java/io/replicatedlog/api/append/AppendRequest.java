package io.replicatedlog.api.append;

import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ConsumerInputs;
import io.replicatedlog.api.append.Submission.Sender;
import io.replicatedlog.consumers.ConsumerMessages;
import io.replicatedlog.consumers.ConsumerName;
import io.replicatedlog.consumers.ConsumerPosition;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.settings.NodeConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A request to append one or several messages.
 *
 * @param messages in UTF-8, at least one
 * @param streams of the messages, and what the client expects of them
 * @param isBulk whether the messages were sent as a list; then the answer has their count
 * @param w the write concern as the client wrote it; empty for the primary's default. {@link #quorum} checks it
 * @param timeoutMs how long the client waits, in milliseconds; empty for the node's own limit
 */
public record AppendRequest(
        List<byte[]> messages,
        AppendStreams streams,
        boolean isBulk,
        Optional<String> w,
        OptionalInt timeoutMs,
        AppendCondition condition) {

    public AppendRequest with(AppendCondition other) {
        return new AppendRequest(messages, streams, isBulk, w, timeoutMs, other);
    }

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
                timeoutMs,
                condition);
    }

    /**
     * @param nodes the number of members
     * @throws BadRequestProblem if the write concern is invalid
     */
    WriteQuorum quorum(NodeConfig config, int nodes) {
        if (w.isEmpty()) { // the default may exceed the number of members, if some were removed since
            return WriteQuorum.parse(config.defaultWriteConcern(), nodes).orElseGet(() -> new WriteQuorum(nodes));
        }
        return WriteQuorum.parse(w.get(), nodes)
                .orElseThrow(() -> new BadRequestProblem(
                        ProblemType.INVALID_WRITE_CONCERN,
                        "\"w\" must be a whole number from 1 to " + nodes + " (the members), \"majority\" or \"all\""));
    }

    Append toAppend(WriteQuorum quorum, Sender sender) {
        return new Append(
                sender.permit().storedKey(condition.key()),
                condition.since(),
                messages,
                streams,
                quorum,
                condition.expectedEnds(),
                condition.logId(),
                sender.trace(),
                sender.permit().caller().name(),
                Entry.Kind.MESSAGE);
    }

    /** Checks that the token may append each message, and set each condition. */
    void requireAllowed(Permit permit) {
        if (streams.names().isEmpty()) {
            permit.requireWrite("");
        }
        streams.names().forEach(permit::requireWrite);
        for (int i = 0; i < streams.names().size(); i++) {
            if (ConsumerName.isOfPositions(streams.names().get(i))) {
                ConsumerPosition.ofNew(messages.get(i))
                        .ifPresent(position -> ConsumerInputs.requireChoice(permit, position.streams()));
            }
        }
        streams.expected().keySet().forEach(permit::requireCondition);
        if (!condition.expectedEnds().isEmpty()) {
            permit.requireCondition("");
        }
    }

    /** Rejects a message that would break the consumer to whose stream it goes. */
    void requireFitForConsumers() {
        for (int i = 0; i < streams.names().size(); i++) {
            Optional<String> fault = ConsumerMessages.fault(streams.names().get(i), messages.get(i));
            if (fault.isPresent()) {
                throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, fault.get());
            }
        }
    }

    /** Collects what a body format decodes. Throws {@link BadRequestProblem} beyond the node's limits. Not thread-safe. */
    public static final class Builder {
        private final NodeConfig config;
        private final List<byte[]> messages = new ArrayList<>();

        /** The streams of the first messages; the others have none. */
        private final List<String> streams = new ArrayList<>();

        private final Map<String, Long> expected = new LinkedHashMap<>();
        private Optional<String> w = Optional.empty();
        private OptionalInt timeoutMs = OptionalInt.empty();

        public Builder(NodeConfig config) {
            this.config = config;
        }

        int maxMessageBytes() {
            return config.bounds().maxMessageBytes();
        }

        int size() {
            return messages.size();
        }

        /** Adds a message in UTF-8. */
        public void add(byte[] message) {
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
        public void nameFrom(int first, String stream) {
            while (!stream.isEmpty() && streams.size() < size()) {
                streams.add(streams.size() < first ? "" : stream);
            }
        }

        /** @param offset as in {@link AppendStreams} */
        void expect(String stream, long offset) {
            expected.put(stream, offset);
        }

        public void w(String text) {
            w = Optional.of(text);
        }

        /** @param parsed negative if the client's value is not a whole number */
        public void timeoutMs(long parsed) {
            int maxWaitMs = config.bounds().maxWaitMs();
            if (parsed < 0 || parsed > maxWaitMs) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_TIMEOUT,
                        "\"timeoutMs\" must be a whole number of milliseconds from 0 to " + maxWaitMs);
            }
            timeoutMs = OptionalInt.of((int) parsed);
        }

        public AppendRequest build(boolean isBulk) {
            if (messages.isEmpty()) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_MESSAGE, "The request has no messages; send at least one");
            }
            while (!streams.isEmpty() && streams.size() < size()) {
                streams.add("");
            }
            return new AppendRequest(
                    messages, new AppendStreams(streams, expected), isBulk, w, timeoutMs, AppendCondition.NONE);
        }
    }
}
