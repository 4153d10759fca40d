package io.replicatedlog.primary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * A request to append messages at consecutive offsets, all of them or none.
 *
 * @param key the idempotency key, without a zero character; empty for none
 * @param since for a repeated append: an earlier append under this key cannot lie below this offset
 * @param messages UTF-8, at least one; not copied
 * @param w how many nodes must hold the messages
 * @param streams of the messages
 * @param expectedEnds the append is refused unless the log ends at one of these offsets; empty for no condition
 * @param logId the append is refused unless the log has this id; empty for no condition
 * @param trace of the request
 * @param writer the name of the client; empty for none
 * @param kind of the entries
 */
public record Append(
        String key,
        OptionalLong since,
        List<byte[]> messages,
        AppendStreams streams,
        WriteQuorum w,
        Set<Long> expectedEnds,
        Optional<UUID> logId,
        SpanContext trace,
        String writer,
        Entry.Kind kind) {

    /**
     * An append that the log has accepted, either now or with an earlier request under the same key.
     *
     * @param epoch of the primary that waits for the outcome
     * @param timestamp of its entries, in milliseconds since 1970-01-01 UTC
     * @param outcome of the wait for its write concern; {@link PendingAppends#leave} ends the wait early
     */
    public record Accepted(Epoch epoch, long timestamp, CompletionStage<Outcome> outcome) {}

    /** The limit of a client's key, in printable ASCII characters. */
    public static final int MAX_KEY_LENGTH = 200;

    public Append {
        Objects.requireNonNull(key);
        Objects.requireNonNull(trace);
        if (messages.isEmpty()) {
            throw new IllegalArgumentException("An append has at least one message");
        }
    }

    /** An append without streams. */
    public Append(
            String key,
            OptionalLong since,
            List<byte[]> messages,
            WriteQuorum w,
            Set<Long> expectedEnds,
            SpanContext trace) {
        this(
                key,
                since,
                messages,
                AppendStreams.NONE,
                w,
                expectedEnds,
                Optional.empty(),
                trace,
                "",
                Entry.Kind.MESSAGE);
    }

    /** A first attempt without a trace. */
    public Append(String key, List<byte[]> messages, WriteQuorum w, OptionalLong expectedEnd) {
        this(
                key,
                OptionalLong.empty(),
                messages,
                w,
                expectedEnd.isPresent() ? Set.of(expectedEnd.getAsLong()) : Set.of(),
                SpanContext.getInvalid());
    }

    /** An append without a key or a condition. */
    public static Append of(List<byte[]> messages, WriteQuorum w) {
        return new Append("", messages, w, OptionalLong.empty());
    }

    /** Erasures in the log with this id. A majority must hold them, which commits them. */
    public static Append ofErasures(List<String> messages, String writer, UUID logId, int members) {
        return ofOperator(messages, Erasure.STREAM, Entry.Kind.ERASURE, writer, logId, members);
    }

    /** A change of the rules of the log with this id. */
    public static Append ofRules(String message, String writer, UUID logId, int members) {
        return ofOperator(List.of(message), StreamName.RULES, Entry.Kind.RULES, writer, logId, members);
    }

    /** The record of a trim in the log with this id. */
    public static Append ofTrim(String message, String writer, UUID logId, int members) {
        return ofOperator(List.of(message), StreamName.TRIMS, Entry.Kind.MESSAGE, writer, logId, members);
    }

    private static Append ofOperator(
            List<String> messages, String stream, Entry.Kind kind, String writer, UUID logId, int members) {
        AppendStreams streams = new AppendStreams(Collections.nCopies(messages.size(), stream), Map.of());
        return ofOperator(messages, streams, kind, writer, logId, members);
    }

    /** The messages of an operator's command in the log with this id. A majority must hold them. */
    public static Append ofOperator(
            List<String> messages, AppendStreams streams, String writer, UUID logId, int members) {
        return ofOperator(messages, streams, Entry.Kind.MESSAGE, writer, logId, members);
    }

    private static Append ofOperator(
            List<String> messages, AppendStreams streams, Entry.Kind kind, String writer, UUID logId, int members) {
        return new Append(
                "",
                OptionalLong.empty(),
                messages.stream().map(message -> message.getBytes(UTF_8)).toList(),
                streams,
                WriteQuorum.majority(members),
                Set.of(),
                Optional.of(logId),
                SpanContext.getInvalid(),
                writer,
                kind);
    }

    /** One message of this node in the log with this id, if the stream has no entry from {@code expected} on. */
    public static Append ofStream(String stream, String message, long expected, UUID logId) {
        return new Append(
                "",
                OptionalLong.empty(),
                List.of(message.getBytes(UTF_8)),
                new AppendStreams(List.of(stream), Map.of(stream, expected)),
                WriteQuorum.majority(1),
                Set.of(),
                Optional.of(logId),
                SpanContext.getInvalid(),
                "",
                Entry.Kind.MESSAGE);
    }
}
