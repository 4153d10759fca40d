package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import io.replicatedlog.client.internal.json.MessageJson;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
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
 * <p>The messages of one stream are stored next to each other. The streams follow in the order of their first messages.
 */
public final class AtomicAppend {

    /** By the name of the stream, which is empty for messages without a stream. */
    private final Map<String, List<String>> messages;

    private final Map<String, Bookmark> expected;

    /** Creates an append without messages and conditions. */
    public AtomicAppend() {
        this(Map.of(), Map.of());
    }

    private AtomicAppend(Map<String, List<String>> messages, Map<String, Bookmark> expected) {
        this.messages = messages;
        this.expected = expected;
    }

    /** Returns an append of messages that have no stream. */
    static AtomicAppend withoutStream(List<String> messages) {
        return new AtomicAppend().with("", messages);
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
        return with(Selection.requireName(stream), more);
    }

    private AtomicAppend with(String stream, List<String> more) {
        if (more.isEmpty()) {
            return this;
        }
        List<String> ofStream = new ArrayList<>(messages.getOrDefault(stream, List.of()));
        ofStream.addAll(more);
        Map<String, List<String>> all = new LinkedHashMap<>(messages);
        all.put(stream, List.copyOf(ofStream));
        return new AtomicAppend(all, expected);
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
        all.put(Selection.requireName(stream), Objects.requireNonNull(end, "end"));
        return new AtomicAppend(messages, all);
    }

    int messageCount() {
        return messages.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the ids of the logs that the conditions come from; empty for a condition that names no log. */
    Stream<String> logIds() {
        return expected.values().stream().map(Bookmark::logId);
    }

    /**
     * Returns the members {@code entries} and {@code expect} of a request, in JSON.
     *
     * @throws IllegalArgumentException if there is no message, or if {@link MessageJson} rejects one
     */
    byte[] json(int maxMessageBytes) {
        if (messages.isEmpty()) {
            throw new IllegalArgumentException("An append needs at least one message");
        }
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        String before = "\"entries\":[{";
        for (Map.Entry<String, List<String>> stream : messages.entrySet()) {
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
