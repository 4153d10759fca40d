package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * One delivery of an entry. The attempt's monitor guards the output until {@link #seal}. The {@link Backlog} owns the
 * rest, and the output afterwards.
 */
final class Attempt implements Delivery {

    private final FeedEvent.Entry entry;
    private final long place;
    private final long generation;
    private final Retry retry;

    private List<Output> output = List.of();
    private boolean isSealed;

    State state = State.OPEN;

    /** The size of the message and of the sealed output. */
    long characters;

    /** The last time at which the log had the entry unerased. */
    long seenMs = Alarm.LONG_AGO;

    /** The time at which the handler has received the entry. */
    long begunMs;

    /** Set if the attempt began during an outage. */
    boolean isProbe;

    /** Set before the handler receives an erasure. */
    volatile Supplier<ErasedEntries> erased;

    enum State {
        OPEN,
        ACKNOWLEDGED,
        /** The last permitted attempt has failed; the output is the record of that. */
        GIVEN_UP,
        /** The entry is erased, or an operator has set it aside. */
        SKIPPED,
        /** The result no longer counts. */
        VOID
    }

    record Output(String stream, String message) {}

    /**
     * The failures of an entry so far.
     *
     * @param atMs the earliest time of the next attempt
     * @param why describes the last failure
     * @param outages how often the handler was unavailable since that failure
     * @param successes of the consumer, at the first of those outages
     */
    record Retry(int failures, long atMs, String why, int outages, long successes) {
        static final Retry NONE = new Retry(0, Long.MIN_VALUE, "");

        Retry(int failures, long atMs, String why) {
            this(failures, atMs, why, 0, 0);
        }
    }

    /** @param place the offset of the entry; in a retry, that of its record in {@code failed:NAME} */
    Attempt(FeedEvent.Entry entry, long place, long generation, Retry retry) {
        this.entry = entry;
        this.place = place;
        this.generation = generation;
        this.retry = retry;
        this.characters = entry.message().length();
    }

    @Override
    public ErasedEntries erased() {
        return erased == null ? Delivery.super.erased() : erased.get();
    }

    FeedEvent.Entry entry() {
        return entry;
    }

    long place() {
        return place;
    }

    /** Returns a new attempt at the same entry. */
    Attempt again(Retry next) {
        Attempt again = new Attempt(entry, place, generation, next);
        again.seenMs = seenMs;
        return again;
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

    synchronized void dropOutput() {
        output = List.of();
        seal();
    }

    /** Replaces the output with the record of a failure. */
    synchronized void recordFailure(String stream, String error, boolean mayCopyMessage) {
        output = List.of(
                new Output(stream, FailedRecord.of(entry, mayCopyMessage).toJson(attempt(), error)));
        seal();
    }

    @Override
    public synchronized void append(String stream, String message) {
        NameOrPrefix.requireName(stream);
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
    public boolean erasure() {
        return entry.erasure();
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
        return entry.originLogId();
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
