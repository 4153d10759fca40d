package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.threads.CallStage;
import io.replicatedlog.client.internal.threads.Completions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The messages that the log stores or refuses together, under one key: a run of plain messages, or one append with a key or a
 * condition. A batch is a request of its own, or a line of a {@link SharedRequest}. Its messages are encoded already, so sending
 * only copies them into a body of the exact size.
 *
 * <p>Messages of one stream, or without a stream, are sent as an array, which the log reads fastest. Otherwise each
 * message is a line with the name of its stream: only lines keep the order of messages whose streams alternate.
 *
 * <p>An {@link AtomicAppend} is a batch of its own. It counts as one message, so it is never split.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link Appender}, except while a {@link Call} sends the batch.
 */
final class MessageBatch {

    private static final byte[] START = "{\"messages\":[".getBytes(US_ASCII);

    private static final byte[] ATOMIC_START = {'{'};

    private static final String PATH = "/api/v1/append";

    /** The size of the quotes around a message, and of the comma or line break after it. */
    private static final int FRAME_BYTES = 3;

    /** The usual size of the members of a line beside its messages. */
    private static final int MEMBERS_BYTES = 200;

    /** The size by which a line with a stream exceeds an element of an array, without the name of the stream. */
    private static final int STREAM_BYTES = "{'stream':'','message':}".length();

    private final AppendOptions options;
    private long deadlineMs;

    /** In the order of the appends. Never changes after {@link #seal}, so a {@link Call} may read it without a lock. */
    private final List<Message> messages = new ArrayList<>();

    /** The number of sequences of messages that have the same stream. */
    private int lineCount;

    private boolean isAtomic;
    private int entryCount;
    private int largestMessage;

    /** {@code null} until the batch is {@linkplain #seal sealed}. */
    private String key;

    /** An offset that the log had reached before the key was first sent; empty if unknown. */
    private OptionalLong since = OptionalLong.empty();

    /** Set once a shared request may have stored the messages. */
    private volatile boolean mayBeStored;

    /** The size by which the names of the streams may enlarge the body. */
    private int streamBytes;

    /** The sum of the sizes of {@link Message#json}. */
    private int messageBytes;

    /**
     * One append.
     *
     * @param json a JSON string without its quotes; the members of a JSON object if the batch is atomic
     * @param stream empty for none
     */
    private record Message(byte[] json, String stream, CallStage<Appended> stage) {}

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
        return isOpenRun()
                && others.isPlain()
                && options.w().equals(others.w())
                && messages.size() < maxEntries
                && bodyBytes() + messageBytes <= maxBytes;
    }

    /**
     * @param message a JSON string without its quotes
     * @param stream the name of its stream; empty for none
     */
    void add(byte[] message, String stream, CallStage<Appended> stage) {
        add(new Message(message, stream, stage));
    }

    private void add(Message message) {
        String stream = message.stream();
        boolean continuesLine = !messages.isEmpty() && stream.equals(messages.getLast().stream());
        messages.add(message);
        messageBytes += message.json().length;
        streamBytes += stream.isEmpty() ? 0 : STREAM_BYTES + stream.length();
        largestMessage = Math.max(largestMessage, message.json().length);
        entryCount++;
        lineCount += continuesLine ? 0 : 1;
    }

    /**
     * Fills an empty batch.
     *
     * @param members the result of {@link AtomicAppend#json}
     * @param entries the number of its messages
     */
    void addAtomic(byte[] members, int entries, CallStage<Appended> stage) {
        isAtomic = true;
        messages.add(new Message(members, "", stage));
        messageBytes = members.length;
        entryCount = entries;
        lineCount = 1;
    }

    /**
     * Gives the batch its key, which it keeps in all requests. No message is added afterwards.
     *
     * @param keys generates a key for messages without a key of the application
     * @param end an offset that the log has reached; empty if unknown
     */
    void seal(Supplier<String> keys, OptionalLong end) {
        if (key == null) {
            key = hasGeneratedKey() ? keys.get() : options.key();
            since = options.since().isPresent() ? options.since() : end;
        }
    }

    /**
     * Returns the request for this sealed batch alone.
     *
     * @param waitMs how long a node may wait for enough acknowledgements before it answers with status 202
     */
    NodeRequest toRequest(long waitMs) {
        if (lineCount > 1) {
            String query = "?w=" + options.w().value() + "&timeoutMs=" + waitMs;
            return new NodeRequest(
                    PATH + query, key, since, false, OptionalLong.empty(), "", NodeRequest.LINES, lines());
        }
        NodeRequest request = new NodeRequest(
                PATH,
                key,
                since,
                isRepeated(),
                expectsEndOfLog() ? options.expectedEnd() : OptionalLong.empty(),
                options.logId(),
                "application/json",
                object(members(waitMs).append('}')));
        return origin().placing(request).after(origin().lastEntry().asCondition());
    }

    /** Returns this sealed batch, whose messages have the same stream, as a line of a shared request. */
    byte[] toLine(long waitMs) {
        StringBuilder rest = members(waitMs)
                .append(",\"key\":\"")
                .append(key.replace("\\", "\\\\"))
                .append('"');
        if (isRepeated() && since.isPresent()) {
            rest.append(",\"since\":").append(since.getAsLong());
        }
        if (expectsEndOfLog()) {
            rest.append(",\"expectEnd\":").append(options.expectedEnd().getAsLong());
        }
        if (!options.logId().isEmpty()) {
            rest.append(",\"logId\":\"").append(options.logId()).append('"');
        }
        return object(rest.append("}\n"));
    }

    private boolean isRepeated() {
        return mayBeStored || options.since().isPresent();
    }

    /** Returns the JSON that follows the last message, without the closing brace. */
    private StringBuilder members(long waitMs) {
        String stream = messages.get(0).stream();
        return new StringBuilder(MEMBERS_BYTES)
                .append(isAtomic ? "" : "]")
                .append(stream.isEmpty() ? "" : streamMembers(stream))
                .append(",\"w\":")
                .append(options.w().json())
                .append(",\"timeoutMs\":")
                .append(waitMs);
    }

    private String streamMembers(String stream) {
        String member = ",\"stream\":\"" + stream + '"';
        if (options.expectedEnd().isEmpty()) {
            return member;
        }
        long end = options.expectedEnd().getAsLong();
        return member + ",\"expect\":{\"" + stream + "\":" + (end == AppendOptions.EMPTY ? "null" : end) + '}';
    }

    /**
     * Returns the batch as one JSON object, such as <code>{"messages":["a","b"],"w":2}</code>.
     *
     * @param rest the text after the last message
     */
    private byte[] object(StringBuilder rest) {
        byte[] end = rest.toString().getBytes(US_ASCII);
        if (isAtomic) {
            return ByteBuffer.allocate(ATOMIC_START.length + messageBytes + end.length)
                    .put(ATOMIC_START)
                    .put(messages.get(0).json())
                    .put(end)
                    .array();
        }
        ByteBuffer body = ByteBuffer.allocate(START.length + framedBytes() - 1 + end.length)
                .put(START);
        for (Message message : messages) {
            body.put((byte) '"').put(message.json()).put((byte) '"').put((byte) ',');
        }
        return body.put(body.position() - 1, end).array(); // replaces the last comma
    }

    /** Returns a line for each message: <code>{"stream":"s","message":"a"}</code>, or {@code "a"} without a stream. */
    private byte[] lines() {
        ByteBuffer body = ByteBuffer.allocate(framedBytes() + streamBytes);
        for (Message message : messages) {
            boolean isNamed = !message.stream().isEmpty();
            body.put((isNamed ? "{\"stream\":\"" + message.stream() + "\",\"message\":\"" : "\"").getBytes(US_ASCII))
                    .put(message.json())
                    .put((isNamed ? "\"}\n" : "\"\n").getBytes(US_ASCII));
        }
        return body.array();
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

    /** Returns whether the batch has plain messages, and no key yet. */
    boolean isOpenRun() {
        return key == null && !isAtomic && options.isPlain();
    }

    boolean isDivisible() {
        return isOpenRun() && messages.size() > 1;
    }

    boolean expectsEndOfLog() {
        return options.expectedEnd().isPresent() && messages.get(0).stream().isEmpty();
    }

    void markMayBeStored() {
        mayBeStored = true;
    }

    Bookmark origin() {
        return options.origin();
    }

    OptionalLong since() {
        return since;
    }

    void postponeDeadline(long untilMs) {
        deadlineMs = Math.max(deadlineMs, untilMs);
    }

    long deadlineMs() {
        return deadlineMs;
    }

    /** Returns the number of appends. */
    int messageCount() {
        return messages.size();
    }

    /** Returns the number of entries that the log would store. */
    int entryCount() {
        return entryCount;
    }

    /** Returns the size of the largest message in JSON; 0 for an atomic append. */
    int largestMessage() {
        return largestMessage;
    }

    /**
     * Divides the messages between two batches. The log must not have them.
     *
     * @return the first half and the second half
     */
    List<MessageBatch> split() {
        int half = messages.size() / 2;
        return List.of(part(0, half), part(half, messages.size()));
    }

    /** Returns the batches that are the lines of this one in a shared request: a line has only one stream. */
    List<MessageBatch> splitByStream() {
        if (lineCount == 1) {
            return List.of(this);
        }
        List<MessageBatch> parts = new ArrayList<>(lineCount);
        int from = 0;
        for (int to = 1; to <= messages.size(); to++) {
            if (to == messages.size() || !messages.get(to).stream().equals(messages.get(from).stream())) {
                parts.add(part(from, to));
                from = to;
            }
        }
        return parts;
    }

    private MessageBatch part(int from, int to) {
        MessageBatch part = new MessageBatch(options, deadlineMs);
        messages.subList(from, to).forEach(part::add);
        return part;
    }

    /** Returns the number of lines in a shared request; more than 1 if not all messages have the same stream. */
    int lineCount() {
        return lineCount;
    }

    /** Returns the approximate size of these lines. */
    int lineBytes() {
        return bodyBytes() + lineCount * MEMBERS_BYTES;
    }

    /** Returns the current size of the body, at most. */
    int bodyBytes() {
        return isAtomic ? ATOMIC_START.length + messageBytes + 1 : START.length + framedBytes() + streamBytes;
    }

    private int framedBytes() {
        return messageBytes + FRAME_BYTES * messages.size();
    }

    /** Returns the size of the messages in JSON, without the rest of the body. */
    long messageBytes() {
        return messageBytes;
    }

    /** Returns the number of appends for which a thread blocks. */
    int awaitedCount() {
        int count = 0;
        for (Message message : messages) {
            count += message.stage().isAwaited() ? 1 : 0;
        }
        return count;
    }

    /** Returns what the failure of a request or a line means for this batch, which an earlier request may have stored. */
    LogException explain(LogException failure) {
        if (failure instanceof OutcomeUnknownException) {
            return new OutcomeUnknownException(failure.getMessage(), since, failure.getCause());
        }
        return mayBeStored ? OutcomeUnknownException.despite(failure, since) : failure;
    }

    /** Gives each message its result. The messages have consecutive offsets. */
    void decide(AppendOutcome outcome, Completions completions) {
        Appended first = outcome.first();
        for (int i = 0; i < messages.size(); i++) {
            Appended appended = first == null ? null : new Appended(first.offset() + i, first.w(), first.acks());
            completions.decide(messages.get(i).stage(), appended, outcome.failure());
        }
    }
}
