package io.replicatedlog.client.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObjectBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * One delivery of an entry. The attempt's monitor guards the output until {@link #seal}. The {@link Backlog} owns the
 * rest, and the output afterwards.
 */
final class Attempt implements Delivery {

    /** A longer message is not copied to {@code failed:NAME}: as JSON it could exceed the limit of the log. */
    private static final int MAX_COPIED_CHARACTERS = 100_000;

    private static final int MAX_ERROR_CHARACTERS = 1_000;

    private final FeedEvent.Entry entry;
    private final long generation;
    private final Retry retry;

    private List<Output> output = List.of();
    private boolean isSealed;

    State state = State.OPEN;

    /** The size of the message and of the sealed output. */
    long characters;

    enum State {
        OPEN,
        ACKNOWLEDGED,
        /** The last permitted attempt has failed; the output is the record of that. */
        GIVEN_UP,
        /** The result no longer counts. */
        VOID
    }

    record Output(String stream, String message) {}

    /**
     * The failures of an entry so far.
     *
     * @param atMs the earliest time of the next attempt
     * @param why describes the last failure
     */
    record Retry(int failures, long atMs, String why) {
        static final Retry NONE = new Retry(0, Long.MIN_VALUE, "");
    }

    Attempt(FeedEvent.Entry entry, long generation, Retry retry) {
        this.entry = entry;
        this.generation = generation;
        this.retry = retry;
        this.characters = entry.message().length();
    }

    FeedEvent.Entry entry() {
        return entry;
    }

    Retry retry() {
        return retry;
    }

    List<Output> output() {
        return output;
    }

    synchronized void refuseOutput() {
        isSealed = true;
    }

    /** Accepts no further output, and counts its size. */
    synchronized void seal() {
        refuseOutput();
        characters = entry.message().length();
        for (Output one : output) {
            characters += one.message().length();
        }
    }

    /** Replaces the output with the record of a failure. */
    synchronized void recordFailure(String stream, String error, boolean mayCopyMessage) {
        String shortened = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARACTERS));
        JsonObjectBuilder json = ClientJson.newObject()
                .add("stream", stream())
                .add("offset", offset())
                .add("attempts", attempt())
                .add("error", new String(shortened.getBytes(UTF_8), UTF_8)); // without unpaired surrogates
        if (mayCopyMessage && message().length() <= MAX_COPIED_CHARACTERS) {
            json.add("message", message());
        }
        output = List.of(new Output(stream, json.build().toString()));
        seal();
    }

    @Override
    public synchronized void append(String stream, String message) {
        Assignment.requireStream(stream);
        Objects.requireNonNull(message, "message");
        if (stream.startsWith(Assignment.POSITIONS)) {
            throw new IllegalArgumentException("The stream " + stream + " is reserved for the position of a consumer");
        }
        if (isSealed) {
            throw new IllegalStateException("The entry at offset " + offset() + " is already acknowledged or failed");
        }
        if (output.isEmpty()) {
            output = new ArrayList<>();
        }
        output.add(new Output(stream, message));
    }

    @Override
    public String message() {
        return entry.message();
    }

    @Override
    public String stream() {
        return entry.stream();
    }

    @Override
    public String by() {
        return entry.by();
    }

    @Override
    public long offset() {
        return entry.offset();
    }

    @Override
    public long timestamp() {
        return entry.timestamp();
    }

    @Override
    public String logId() {
        return entry.logId();
    }

    @Override
    public long generation() {
        return generation;
    }

    @Override
    public int attempt() {
        return retry.failures() + 1;
    }

    @Override
    public String toString() {
        return "offset " + offset() + " of " + stream();
    }
}
