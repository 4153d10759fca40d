package io.replicatedlog.primary;

import io.opentelemetry.api.trace.SpanContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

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
        String writer) {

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
        this(key, since, messages, AppendStreams.NONE, w, expectedEnds, Optional.empty(), trace, "");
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
}
