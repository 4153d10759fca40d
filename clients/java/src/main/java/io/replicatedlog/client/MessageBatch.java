package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The messages that the log stores or refuses together, under one key: a run of plain messages, or one append with a key or a
 * condition. A batch is a request of its own, or a line of a {@link SharedRequest}. Each message is written to the body when it is added.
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

    private static final String PATH = "/api/v1/append";

    private static final int FIRST_BYTES = 256;

    /** The usual size of the members of a line beside its messages. */
    private static final int MEMBERS_BYTES = 200;

    /** The size by which a line with a stream exceeds an element of an array, without the name of the stream. */
    private static final int STREAM_BYTES = "{'stream':'','message':}".length();

    private final AppendOptions options;
    private final long deadlineMs;
    private final List<CallStage<Appended>> stages = new ArrayList<>();

    /** The stream of each message; empty for none. */
    private final List<String> streams = new ArrayList<>();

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
        return isOpenRun()
                && others.isPlain()
                && options.w().equals(others.w())
                && stages.size() < maxEntries
                && bodyBytes() + messageBytes <= maxBytes;
    }

    /**
     * @param message a JSON string without its quotes
     * @param stream the name of its stream; empty for none
     */
    void add(byte[] message, String stream, CallStage<Appended> stage) {
        reserve(message.length + 3);
        body[length++] = '"';
        System.arraycopy(message, 0, body, length, message.length);
        length += message.length;
        body[length++] = '"';
        body[length++] = ',';
        messageBytes += message.length;
        largestMessage = Math.max(largestMessage, message.length);
        entryCount++;
        lineCount += !streams.isEmpty() && stream.equals(streams.get(streams.size() - 1)) ? 0 : 1;
        stages.add(stage);
        streams.add(stream);
        streamBytes += stream.isEmpty() ? 0 : STREAM_BYTES + stream.length();
    }

    /**
     * Fills an empty batch.
     *
     * @param members the result of {@link AtomicAppend#json}
     * @param messages the number of its messages
     */
    void addAtomic(byte[] members, int messages, CallStage<Appended> stage) {
        isAtomic = true;
        entryCount = messages;
        lineCount = 1;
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
            byte[] lines = lines();
            String query = "?w=" + options.w().value() + "&timeoutMs=" + waitMs;
            return new NodeRequest(
                    PATH + query, key, since, false, OptionalLong.empty(), "", NodeRequest.LINES, lines, lines.length);
        }
        byte[] rest = members(waitMs).append('}').toString().getBytes(US_ASCII);
        reserve(rest.length);
        System.arraycopy(rest, 0, body, length - 1, rest.length); // replaces the last comma
        return new NodeRequest(
                PATH,
                key,
                since,
                isRepeated(),
                expectsEndOfLog() ? options.expectedEnd() : OptionalLong.empty(),
                options.logId(),
                "application/json",
                body,
                length - 1 + rest.length);
    }

    /** Writes this sealed batch, whose messages have the same stream, as a line of a shared request. */
    void writeLine(ByteArrayOutputStream request, long waitMs) {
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
        request.write(body, 0, length - 1);
        request.writeBytes(rest.append("}\n").toString().getBytes(US_ASCII));
    }

    private boolean isRepeated() {
        return mayBeStored || options.since().isPresent();
    }

    /** Returns the JSON that follows the last message, without the closing brace. */
    private StringBuilder members(long waitMs) {
        String stream = streams.get(0);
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

    /** Returns whether the batch has plain messages, and no key yet. */
    boolean isOpenRun() {
        return key == null && !isAtomic && options.isPlain();
    }

    boolean isDivisible() {
        return isOpenRun() && stages.size() > 1;
    }

    boolean expectsEndOfLog() {
        return options.expectedEnd().isPresent() && streams.get(0).isEmpty();
    }

    void markMayBeStored() {
        mayBeStored = true;
    }

    long deadlineMs() {
        return deadlineMs;
    }

    /** Returns the number of appends. */
    int messageCount() {
        return stages.size();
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
        MessageBatch first = new MessageBatch(options, deadlineMs);
        MessageBatch second = new MessageBatch(options, deadlineMs);
        List<byte[]> messages = messages();
        for (int i = 0; i < messages.size(); i++) {
            (i < messages.size() / 2 ? first : second).add(messages.get(i), streams.get(i), stages.get(i));
        }
        return List.of(first, second);
    }

    /** Returns the batches that are the lines of this one in a shared request: a line has only one stream. */
    List<MessageBatch> splitByStream() {
        if (lineCount == 1) {
            return List.of(this);
        }
        List<MessageBatch> parts = new ArrayList<>(lineCount);
        List<byte[]> messages = messages();
        for (int i = 0; i < messages.size(); i++) {
            if (i == 0 || !streams.get(i).equals(streams.get(i - 1))) {
                parts.add(new MessageBatch(options, deadlineMs));
            }
            parts.get(parts.size() - 1).add(messages.get(i), streams.get(i), stages.get(i));
        }
        return parts;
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
        return length + streamBytes;
    }

    /** Returns the size of the messages in JSON, without the rest of the body. */
    long messageBytes() {
        return messageBytes;
    }

    /** Returns the number of appends for which a thread blocks. */
    int awaitedCount() {
        int count = 0;
        for (CallStage<Appended> stage : stages) {
            count += stage.isAwaited() ? 1 : 0;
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
        for (int i = 0; i < stages.size(); i++) {
            Appended appended = first == null ? null : new Appended(first.offset() + i, first.w(), first.acks());
            completions.decide(stages.get(i), appended, outcome.failure());
        }
    }

    private void reserve(int more) {
        if (length + more > body.length) {
            body = Arrays.copyOf(body, Math.max(length + more, 2 * body.length));
        }
    }
}
