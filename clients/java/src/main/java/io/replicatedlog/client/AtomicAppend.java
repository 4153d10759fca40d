package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import io.replicatedlog.client.internal.json.MessageJson;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Messages for several streams, and conditions on streams. The log stores all messages, with consecutive offsets, or
 * none. Immutable; each method returns a new append:
 *
 * <pre>{@code
 * log.appendAll(new AtomicAppend()
 *         .add("account-1", "-30").expect("account-1", first.next())
 *         .add("account-2", "+30").expect("account-2", second.next()));
 * }</pre>
 *
 * <p>The messages of one stream are stored next to each other, unless you call {@link #inOrder}. The streams follow in the order of
 * their first messages.
 */
public final class AtomicAppend {

    /** {@code null} without messages. */
    private final Part last;

    private final Map<String, Bookmark> expected;
    private final boolean isInOrder;

    /**
     * The messages of one call. Appends share their earlier parts, so adding takes constant time.
     *
     * @param stream empty for messages without a stream
     */
    private record Part(Part earlier, String stream, List<String> messages) {}

    /** Creates an append without messages and conditions. */
    public AtomicAppend() {
        this(null, Map.of(), false);
    }

    private AtomicAppend(Part last, Map<String, Bookmark> expected, boolean isInOrder) {
        this.last = last;
        this.expected = expected;
        this.isInOrder = isInOrder;
    }

    /** Returns an append of messages that have no stream. */
    static AtomicAppend withoutStream(List<String> messages) {
        return new AtomicAppend().with("", messages);
    }

    /** Stores all messages in the order in which they are added. */
    public AtomicAppend inOrder() {
        return new AtomicAppend(last, expected, true);
    }

    /**
     * Adds a message.
     *
     * @throws IllegalArgumentException if the log does not accept the {@linkplain LogClient#stream name}
     */
    public AtomicAppend add(String stream, String message) {
        return addAll(stream, List.of(message));
    }

    /** Adds several messages of one stream, like {@link #add}. */
    public AtomicAppend addAll(String stream, List<String> more) {
        return with(NameOrPrefix.requireName(stream), more);
    }

    private AtomicAppend with(String stream, List<String> more) {
        return more.isEmpty() ? this : new AtomicAppend(new Part(last, stream, List.copyOf(more)), expected, isInOrder);
    }

    /** The messages of each stream, as the log gets them. */
    private Collection<Map.Entry<String, List<String>>> runs() {
        Deque<Map.Entry<String, List<String>>> parts = new ArrayDeque<>();
        for (Part part = last; part != null; part = part.earlier()) {
            parts.addFirst(Map.entry(part.stream(), part.messages()));
        }
        if (isInOrder) {
            return parts;
        }
        Map<String, List<String>> byStream = new LinkedHashMap<>();
        parts.forEach(part -> byStream.computeIfAbsent(part.getKey(), any -> new ArrayList<>())
                .addAll(part.getValue()));
        return byStream.entrySet();
    }

    /**
     * Sets the condition on a stream: it must have no entry at or after the bookmark. The append need not have a
     * message for that stream. The log accepts up to 64 conditions.
     *
     * @param end {@link FeedPage#next} of a read of the stream; {@link Bookmark#START} if the stream must be empty
     * @throws IllegalArgumentException if the log does not accept the {@linkplain LogClient#stream name}
     */
    public AtomicAppend expect(String stream, Bookmark end) {
        Map<String, Bookmark> all = new LinkedHashMap<>(expected);
        all.put(NameOrPrefix.requireName(stream), Objects.requireNonNull(end, "end"));
        return new AtomicAppend(last, all, isInOrder);
    }

    int messageCount() {
        return Stream.iterate(last, Objects::nonNull, Part::earlier)
                .mapToInt(part -> part.messages().size())
                .sum();
    }

    /**
     * Returns the place from which these conditions and one more come.
     *
     * @throws LogReplacedException if they come from different histories
     */
    Bookmark origin(Bookmark other) {
        return expected.values().stream().reduce(other, Bookmark::furthest);
    }

    /**
     * Returns the members {@code entries} and {@code expect} of a request, in JSON.
     *
     * @throws IllegalArgumentException if there is no message, or if {@link MessageJson} rejects one
     */
    byte[] json(int maxMessageBytes) {
        if (last == null) {
            throw new IllegalArgumentException("An append needs at least one message");
        }
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        String before = "\"entries\":[{";
        for (Map.Entry<String, List<String>> stream : runs()) {
            before += (stream.getKey().isEmpty() ? "" : "\"stream\":\"" + stream.getKey() + "\",") + "\"messages\":[\"";
            for (String message : stream.getValue()) {
                json.writeBytes(before.getBytes(US_ASCII));
                json.writeBytes(MessageJson.of(message, maxMessageBytes));
                before = "\",\"";
            }
            before = "\"]},{";
        }
        json.writeBytes(("\"]}]" + expectMember()).getBytes(US_ASCII));
        return json.toByteArray();
    }

    private String expectMember() {
        if (expected.isEmpty()) {
            return "";
        }
        return expected.entrySet().stream()
                .map(end -> '"' + end.getKey() + "\":"
                        + (end.getValue().offset() < 0 ? "null" : end.getValue().offset()))
                .collect(joining(",", ",\"expect\":{", "}"));
    }
}
