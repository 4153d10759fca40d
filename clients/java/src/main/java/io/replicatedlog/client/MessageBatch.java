package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * The messages of one request. Each message is written to the body of the request when it is added.
 *
 * <p>Messages of one stream, or without a stream, are sent as an array, which the log reads fastest. Otherwise each
 * message is a line with the name of its stream: only lines keep the order of messages whose streams alternate.
 *
 * <p>An {@link AtomicAppend} has a request of its own. It counts as one message, so it is never split.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link Appender} until {@link #toRequest}. No message is added after
 * that call.
 */
final class MessageBatch {

    private static final byte[] START = "{\"messages\":[".getBytes(US_ASCII);

    private static final String PATH = "/api/v1/append";

    private static final int FIRST_BYTES = 512;

    /** The size by which a line with a stream exceeds an element of an array, without the name of the stream. */
    private static final int STREAM_BYTES = "{'stream':'','message':}".length();

    private final AppendOptions options;
    private final long deadlineMs;
    private final List<Stage<Appended>> stages = new ArrayList<>();

    /** The stream of each message; empty for none. */
    private final List<String> streams = new ArrayList<>();

    private boolean hasSeveralStreams;
    private boolean isAtomic;

    /** The size by which the names of the streams may enlarge the body. */
    private int streamBytes;

    private byte[] body = Arrays.copyOf(START, FIRST_BYTES);
    private int length = START.length;
    private long messageBytes;

    /** @param deadlineMs the time at which the request times out */
    MessageBatch(AppendOptions options, long deadlineMs) {
        this.options = options;
        this.deadlineMs = deadlineMs;
    }

    /**
     * Returns whether another message can be added.
     *
     * @param maxBytes the maximum size of the body; a single message may exceed the limit
     */
    boolean accepts(AppendOptions others, int messageBytes, int maxEntries, int maxBytes) {
        return !isAtomic
                && options.canShareRequest(others)
                && stages.size() < maxEntries
                && bodyBytes() + messageBytes <= maxBytes;
    }

    /**
     * @param message a JSON string without its quotes
     * @param stream the name of its stream; empty for none
     */
    void add(byte[] message, String stream, Stage<Appended> stage) {
        reserve(message.length + 3);
        body[length++] = '"';
        System.arraycopy(message, 0, body, length, message.length);
        length += message.length;
        body[length++] = '"';
        body[length++] = ',';
        messageBytes += message.length;
        stages.add(stage);
        streams.add(stream);
        streamBytes += stream.isEmpty() ? 0 : STREAM_BYTES + stream.length();
        hasSeveralStreams |= !stream.equals(streams.get(0));
    }

    /** Fills an empty batch. @param members the result of {@link AtomicAppend#json} */
    void addAtomic(byte[] members, Stage<Appended> stage) {
        isAtomic = true;
        length = 1; // keeps the opening brace
        reserve(members.length + 1);
        System.arraycopy(members, 0, body, length, members.length);
        length += members.length;
        body[length++] = ',';
        messageBytes = members.length;
        stages.add(stage);
        streams.add("");
    }

    /**
     * Completes the body, and returns the request.
     *
     * @param key the idempotency key for messages without a key of the application
     * @param end an offset up to which the log is committed; empty if unknown
     * @param waitMs how long a node may wait for enough acknowledgements before it answers with status 202
     */
    NodeRequest toRequest(String key, OptionalLong end, long waitMs) {
        if (hasSeveralStreams) {
            byte[] lines = lines();
            String query = "?w=" + options.w().value() + "&timeoutMs=" + waitMs;
            return new NodeRequest(
                    PATH + query,
                    key,
                    end,
                    false,
                    OptionalLong.empty(),
                    "",
                    "application/x-ndjson",
                    lines,
                    lines.length);
        }
        String stream = streams.get(0);
        byte[] rest = ((isAtomic ? "" : "]") + (stream.isEmpty() ? "" : streamMembers(stream)) + ",\"w\":"
                        + options.w().json() + ",\"timeoutMs\":" + waitMs + "}")
                .getBytes(US_ASCII);
        length--; // the last comma
        reserve(rest.length);
        System.arraycopy(rest, 0, body, length, rest.length);
        return new NodeRequest(
                PATH,
                options.key() == null ? key : options.key(),
                options.since().isPresent() ? options.since() : end,
                options.since().isPresent(),
                stream.isEmpty() ? options.expectedEnd() : OptionalLong.empty(),
                options.logId(),
                "application/json",
                body,
                length + rest.length);
    }

    private String streamMembers(String stream) {
        String member = ",\"stream\":\"" + stream + '"';
        if (options.expectedEnd().isEmpty()) {
            return member;
        }
        long end = options.expectedEnd().getAsLong();
        return member + ",\"expect\":{\"" + stream + "\":" + (end == AppendOptions.EMPTY ? "null" : end) + '}';
    }

    private byte[] lines() {
        ByteArrayOutputStream lines = new ByteArrayOutputStream(bodyBytes());
        List<byte[]> messages = messages();
        for (int i = 0; i < messages.size(); i++) {
            String stream = streams.get(i);
            boolean isNamed = !stream.isEmpty();
            lines.writeBytes((isNamed ? "{\"stream\":\"" + stream + "\",\"message\":\"" : "\"").getBytes(US_ASCII));
            lines.writeBytes(messages.get(i));
            lines.writeBytes((isNamed ? "\"}\n" : "\"\n").getBytes(US_ASCII));
        }
        return lines.toByteArray();
    }

    /** Returns the messages in JSON, without quotes. */
    private List<byte[]> messages() {
        List<byte[]> messages = new ArrayList<>(stages.size());
        int at = START.length + 1;
        while (messages.size() < stages.size()) {
            int end = at;
            while (body[end] != '"') {
                end += body[end] == '\\' ? 2 : 1;
            }
            messages.add(Arrays.copyOfRange(body, at, end));
            at = end + 3; // skips the quotes and the comma between two messages
        }
        return messages;
    }

    /**
     * Returns whether the client generated the key. Only then does the answer show the current end of the log: the log
     * may have stored a message with a key of the application long ago.
     */
    boolean hasGeneratedKey() {
        return options.key() == null;
    }

    /** Returns whether a majority has stored the messages when the log answers. */
    boolean waitsForMajority() {
        return !options.w().isNumber();
    }

    long deadlineMs() {
        return deadlineMs;
    }

    int messageCount() {
        return stages.size();
    }

    /**
     * Divides the messages between two requests, because the log has refused this one.
     *
     * @return the first half and the second half
     */
    List<MessageBatch> split() {
        MessageBatch first = new MessageBatch(options, deadlineMs);
        MessageBatch second = new MessageBatch(options, deadlineMs);
        List<byte[]> messages = messages();
        for (int i = 0; i < messages.size(); i++) {
            (i < messages.size() / 2 ? first : second).add(messages.get(i), streams.get(i), stages.get(i));
        }
        return List.of(first, second);
    }

    /** Returns whether not all messages have the same stream. */
    boolean hasSeveralStreams() {
        return hasSeveralStreams;
    }

    /** Returns the current size of the body, at most. */
    int bodyBytes() {
        return length + streamBytes;
    }

    /** Returns the size of the messages in JSON, without the rest of the body. */
    long messageBytes() {
        return messageBytes;
    }

    /** @param first the result of the first message; the other messages have the offsets after it, without a gap */
    void succeed(Appended first) {
        long offset = first.offset();
        for (Stage<Appended> stage : stages) {
            stage.setResult(new Appended(offset++, first.w(), first.acks()), null);
        }
    }

    void fail(Throwable failure) {
        stages.forEach(stage -> stage.setResult(null, failure));
    }

    /** Completes the stages, whose results must be set. Runs on {@link Callbacks}. */
    void publish() {
        stages.forEach(Stage::publish);
    }

    private void reserve(int more) {
        if (length + more > body.length) {
            body = Arrays.copyOf(body, Math.max(length + more, 2 * body.length));
        }
    }
}
