package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The entries that an instance has read and still needs. In the order of the log they are {@link #unsaved}, then
 * {@link #open}, then {@link #waiting}. Decides which entry the handler receives next, and which position may be stored.
 *
 * <p>Not thread-safe: a part of {@link ConsumerRules}.
 */
final class Backlog {

    /** Reading pauses at either limit, and continues at half of both. */
    private static final int MAX_WAITING_ENTRIES = 4_096;

    private static final long MAX_WAITING_CHARACTERS = 4 << 20;

    /** Delivery pauses at either limit. */
    private static final int MAX_UNSAVED_ENTRIES = 10_000;

    private static final long MAX_DELIVERED_CHARACTERS = 8 << 20;

    /** The output of several entries shares an append up to these limits, which are within the defaults of the log. */
    private static final int MAX_APPEND_MESSAGES = 2_000;

    private static final long MAX_APPEND_CHARACTERS = 512 << 10;

    private static final long FIRST_RETRY_MS = 1_000;
    private static final long LAST_RETRY_MS = 60_000;

    private final Assignment assignment;
    private final ConsumerOptions options;
    private final long generation;

    /** The acknowledged prefix, from its first entry with output that the log has not stored. */
    private final Deque<Attempt> unsaved = new ArrayDeque<>();

    /** The delivered entries, from the first unacknowledged one. */
    private final Deque<Attempt> open = new ArrayDeque<>();

    private final Deque<Attempt> waiting = new ArrayDeque<>();

    private long waitingCharacters;
    private long deliveredCharacters;
    private boolean isFull;

    /** The feed continues here. */
    private long readEnd;

    /** The offset after the last entry of the acknowledged prefix, or after the last trimmed one. */
    private long handledEnd;

    /** The output of each entry below this offset gets an append of its own, to find the one that the log refuses. */
    private long separateEnd;

    /**
     * What one append can store.
     *
     * @param isAll false if further output is left
     */
    record Batch(long next, List<Output> output, boolean isAll) {}

    Backlog(Assignment assignment, ConsumerOptions options, long generation, long from) {
        this.assignment = assignment;
        this.options = options;
        this.generation = generation;
        this.readEnd = from;
        this.handledEnd = from;
    }

    long generation() {
        return generation;
    }

    long readEnd() {
        return readEnd;
    }

    long handledEnd() {
        return handledEnd;
    }

    /** Returns the offset below which all entries are acknowledged. */
    long position() {
        Attempt first = firstUnacknowledged();
        return first == null ? readEnd : first.offset();
    }

    /** Returns the offset below which all entries are acknowledged, and their output is stored. */
    long savedEnd() {
        return unsaved.isEmpty() ? position() : unsaved.getFirst().offset();
    }

    private Attempt firstUnacknowledged() {
        return open.isEmpty() ? waiting.peekFirst() : open.getFirst();
    }

    boolean hasUnacknowledged() {
        return firstUnacknowledged() != null;
    }

    boolean hasOpen() {
        return !open.isEmpty();
    }

    boolean hasOutput() {
        return !unsaved.isEmpty();
    }

    /** Returns the failures of the first unacknowledged entry. */
    Retry retry() {
        Attempt first = firstUnacknowledged();
        return first == null ? Retry.NONE : first.retry();
    }

    boolean hasRoom() {
        int share = isFull ? 2 : 1;
        isFull = waiting.size() >= MAX_WAITING_ENTRIES / share || waitingCharacters >= MAX_WAITING_CHARACTERS / share;
        return !isFull;
    }

    void add(FeedEvent event) {
        if (event instanceof FeedEvent.Entry entry) {
            if (entry.offset() >= readEnd && !assignment.skips(entry.stream())) {
                waiting.add(new Attempt(entry, generation, Retry.NONE));
                waitingCharacters += entry.message().length();
            }
            readEnd = Math.max(readEnd, entry.offset() + 1);
        } else {
            readEnd = Math.max(readEnd, event.bookmark().offset());
            if (event instanceof FeedEvent.Trimmed && !hasUnacknowledged()) {
                handledEnd = readEnd; // stored, so that the next owner does not report the same loss
            }
        }
    }

    /** An entry that has failed is delivered alone, and after its wait. */
    boolean canTake(long nowMs) {
        Attempt next = waiting.peekFirst();
        if (next == null || unsaved.size() >= MAX_UNSAVED_ENTRIES || deliveredCharacters >= MAX_DELIVERED_CHARACTERS) {
            return false;
        }
        if (open.isEmpty()) {
            return nowMs >= next.retry().atMs();
        }
        return open.size() < options.maxUnacknowledged()
                && next.attempt() == 1
                && open.getFirst().attempt() == 1;
    }

    Attempt take() {
        Attempt next = waiting.remove();
        waitingCharacters -= next.characters;
        deliveredCharacters += next.characters;
        open.add(next);
        return next;
    }

    void acknowledge(Attempt attempt) {
        if (attempt.state == State.OPEN) {
            deliveredCharacters -= attempt.characters;
            attempt.seal();
            settle(attempt, State.ACKNOWLEDGED);
        }
    }

    private void settle(Attempt attempt, State state) {
        attempt.state = state;
        deliveredCharacters += attempt.characters;
        while (!open.isEmpty() && open.getFirst().state != State.OPEN) {
            Attempt first = open.remove();
            handledEnd = first.offset() + 1;
            unsaved.add(first);
        }
        saved(0);
    }

    /** @return describes the failure and what follows; empty if the attempt no longer counts */
    Optional<String> fail(Attempt attempt, String error, long nowMs) {
        return attempt.state == State.OPEN ? Optional.of(retryOrGiveUp(attempt, error, nowMs)) : Optional.empty();
    }

    private String retryOrGiveUp(Attempt attempt, String error, long nowMs) {
        String why = "attempt " + attempt.attempt() + " at " + attempt + " failed: " + error;
        if (attempt.attempt() >= options.attempts() && attempt.state != State.GIVEN_UP) {
            deliveredCharacters -= attempt.characters;
            // A further attempt follows only if the log has refused the first record, possibly for its size.
            attempt.recordFailure(assignment.failedStream(), error, attempt.attempt() == options.attempts());
            settle(attempt, State.GIVEN_UP);
            return why + "; the entry goes to " + assignment.failedStream();
        }
        long waitMs = Math.min(LAST_RETRY_MS, FIRST_RETRY_MS << Math.min(attempt.attempt() - 1, 16));
        while (open.getLast() != attempt) {
            putBack(open.getLast().retry());
        }
        putBack(new Retry(attempt.attempt(), nowMs + waitMs, why));
        return why + "; next attempt in " + waitMs / 1_000 + " s";
    }

    /** Forgets an entry that waits for its next attempt. @return false if the entry is not the next one to deliver */
    boolean skip(FeedEvent.Entry entry) {
        if (waiting.isEmpty() || !waiting.getFirst().entry().equals(entry)) {
            return false;
        }
        waitingCharacters -= waiting.remove().characters;
        if (open.isEmpty()) {
            handledEnd = entry.offset() + 1;
        }
        return true;
    }

    /** Makes the last open entry wait again. */
    private void putBack(Retry retry) {
        Attempt last = open.removeLast();
        last.state = State.VOID;
        deliveredCharacters -= last.characters;
        waiting.addFirst(new Attempt(last.entry(), generation, retry));
        waitingCharacters += last.message().length();
    }

    /** Returns the highest position that one append can store together with all output below it. */
    Batch batch() {
        List<Output> output = new ArrayList<>();
        long characters = 0;
        for (Attempt attempt : unsaved) {
            if (!attempt.output().isEmpty()) {
                characters += attempt.characters - attempt.message().length();
                boolean fits = output.size() + attempt.output().size() <= MAX_APPEND_MESSAGES
                        && characters <= MAX_APPEND_CHARACTERS
                        && savedEnd() >= separateEnd;
                if (!fits && !output.isEmpty()) {
                    return new Batch(attempt.offset(), output, false);
                }
                output.addAll(attempt.output());
            }
        }
        return new Batch(position(), output, true);
    }

    /** Forgets the entries whose output the log has stored. */
    void saved(long next) {
        while (!unsaved.isEmpty()
                && (unsaved.getFirst().offset() < next
                        || unsaved.getFirst().output().isEmpty())) {
            deliveredCharacters -= unsaved.remove().characters;
        }
    }

    /**
     * Records that the log has refused the output of a batch. If that is the output of one entry, the entry has failed.
     *
     * @return as for {@link #fail}
     */
    Optional<String> refused(Batch batch, String error, long nowMs) {
        Attempt first = unsaved.getFirst();
        if (batch.output().size() > first.output().size()) {
            separateEnd = batch.next();
            return Optional.empty();
        }
        while (!unsaved.isEmpty()) {
            open.addFirst(unsaved.removeLast());
        }
        handledEnd = first.offset();
        return Optional.of(retryOrGiveUp(first, "the log refuses its output: " + error, nowMs));
    }

    /** Ignores the results of all attempts that are under way. */
    void abandon() {
        open.forEach(attempt -> attempt.state = State.VOID);
    }
}
