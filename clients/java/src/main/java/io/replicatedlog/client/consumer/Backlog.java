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
 * <p>In a retry, the backlog reads {@code failed:NAME}, and all its offsets are those of the records there.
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

    /** The most entries that are delivered alone after one take-over. Each one costs an append. */
    static final int MAX_SUSPECTS = 1_000;

    private static final String FATAL = "the instance ended or fell silent while it handled the entry";

    private final Assignment assignment;
    private final ConsumerOptions options;
    private final long generation;

    /** The end of a retry; 0 for the consumer's own streams. */
    private final long retryUntil;

    /** The records of a retry that the stored position has not passed. */
    private final Deque<Long> records = new ArrayDeque<>();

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

    /** The next {@link #suspects} entries below this offset may have ended the previous owner. */
    private long suspectEnd;

    private int suspects;

    /** The entries that were set aside since the last acknowledged one. */
    private long failedInARow;

    /**
     * What one append can store.
     *
     * @param isAll false if further output is left
     * @param failed the number of records for {@code failed:NAME} in the output
     */
    record Batch(long next, List<Output> output, boolean isAll, int failed) {}

    Backlog(Assignment assignment, ConsumerOptions options, long generation, long from, long retryUntil) {
        this.retryUntil = retryUntil;
        this.assignment = assignment;
        this.options = options;
        this.generation = generation;
        this.readEnd = from;
        this.handledEnd = from;
    }

    long generation() {
        return generation;
    }

    long retryUntil() {
        return retryUntil;
    }

    boolean isRetry() {
        return retryUntil > 0;
    }

    /** Returns the number of records of a retry that a position at this offset passes. */
    long recordsBelow(long next) {
        return records.stream().takeWhile(offset -> offset < next).count();
    }

    long failedInARow() {
        return failedInARow;
    }

    /** Returns the time at which the first unacknowledged entry was appended; long ago if there is none. */
    long unreadTimestamp() {
        return hasUnacknowledged() ? firstUnacknowledged().timestamp() : Long.MIN_VALUE;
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
        return first == null ? readEnd : first.place();
    }

    /** Returns the offset below which all entries are acknowledged, and their output is stored. */
    long savedEnd() {
        return unsaved.isEmpty() ? position() : unsaved.getFirst().place();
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

    /** @param toHandle the entry that the event brings, or that a record names; {@code null} for none */
    void add(FeedEvent event, FeedEvent.Entry toHandle) {
        long end = isRetry() ? retryUntil : Long.MAX_VALUE;
        if (event instanceof FeedEvent.Entry entry && entry.offset() >= readEnd && entry.offset() < end) {
            if (isRetry()) {
                records.add(entry.offset());
            }
            if (toHandle != null && !assignment.skips(toHandle.stream())) {
                // A handler may ignore offsets that are not above all others of their generation.
                waiting.add(
                        new Attempt(toHandle, entry.offset(), isRetry() ? -entry.offset() : generation, Retry.NONE));
                waitingCharacters += toHandle.message().length();
            }
        }
        readEnd = Math.max(readEnd, Math.min(end, event.bookmark().offset()));
        if (event instanceof FeedEvent.Trimmed && !hasUnacknowledged()) {
            handledEnd = readEnd; // stored, so that the next owner does not report the same loss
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
                && open.getFirst().attempt() == 1
                && attemptsIfFatal() == 0;
    }

    /**
     * Counts the end of the previous owner as an attempt. Its position does not say which entry has caused that end, so the
     * next entries are suspects: each is delivered alone, after a position that names it.
     *
     * @param end the previous owner has seen no entry from this offset on
     * @param attempts from the position of that owner; 0 if the position names no entry
     * @return as for {@link #fail}; empty unless the entry is set aside
     */
    Optional<String> suspect(long end, int attempts) {
        if (waiting.isEmpty() || !open.isEmpty() || waiting.getFirst().place() >= end) {
            return Optional.empty();
        }
        suspectEnd = end;
        suspects = MAX_SUSPECTS;
        int failures = Math.min(Math.max(1, attempts), options.attempts() - 1);
        Attempt first = waiting.remove();
        waiting.addFirst(
                first.again(new Retry(failures, Long.MIN_VALUE, "an attempt at " + first + " failed: " + FATAL)));
        return attempts < options.attempts() ? Optional.empty() : fail(take(), FATAL, 0);
    }

    /** Returns the attempts that the first unacknowledged entry has used if it ends this instance; 0 unless it is a suspect. */
    int attemptsIfFatal() {
        Attempt first = firstUnacknowledged();
        // A suspect that ends this instance has ended the previous one, too.
        return first != null && suspects > 0 && first.place() < suspectEnd ? Math.max(2, first.attempt()) : 0;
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
        suspects = Math.max(0, suspects - 1);
        failedInARow = state == State.GIVEN_UP ? failedInARow + 1 : 0;
        deliveredCharacters += attempt.characters;
        while (!open.isEmpty() && open.getFirst().state != State.OPEN) {
            Attempt first = open.remove();
            handledEnd = first.place() + 1;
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
        repeat(attempt, new Retry(attempt.attempt(), nowMs + waitMs, why));
        return why + "; next attempt in " + waitMs / 1_000 + " s";
    }

    /** Takes an attempt back without counting it. */
    void excuse(Attempt attempt, long nowMs) {
        if (attempt.state == State.OPEN) {
            Retry before = attempt.retry();
            repeat(attempt, new Retry(before.failures(), nowMs + FIRST_RETRY_MS, before.why()));
        }
    }

    private void repeat(Attempt attempt, Retry retry) {
        while (open.getLast() != attempt) {
            putBack(open.getLast().retry());
        }
        putBack(retry);
    }

    /** Forgets an entry that waits for its next attempt. @return false if the entry is not the next one to deliver */
    boolean skip(FeedEvent.Entry entry) {
        if (waiting.isEmpty() || !waiting.getFirst().entry().equals(entry)) {
            return false;
        }
        Attempt skipped = waiting.remove();
        waitingCharacters -= skipped.characters;
        if (open.isEmpty()) {
            handledEnd = skipped.place() + 1;
        }
        return true;
    }

    /** Makes the last open entry wait again. */
    private void putBack(Retry retry) {
        Attempt last = open.removeLast();
        last.state = State.VOID;
        deliveredCharacters -= last.characters;
        waiting.addFirst(last.again(retry));
        waitingCharacters += last.message().length();
    }

    /** Returns the highest position that one append can store together with all output below it. */
    Batch batch() {
        List<Output> output = new ArrayList<>();
        long characters = 0;
        int failed = 0;
        for (Attempt attempt : unsaved) {
            if (!attempt.output().isEmpty()) {
                characters += attempt.characters - attempt.message().length();
                boolean fits = output.size() + attempt.output().size() <= MAX_APPEND_MESSAGES
                        && characters <= MAX_APPEND_CHARACTERS
                        && savedEnd() >= separateEnd;
                if (!fits && !output.isEmpty()) {
                    return new Batch(attempt.place(), output, false, failed);
                }
                output.addAll(attempt.output());
                failed += attempt.state == State.GIVEN_UP ? 1 : 0;
            }
        }
        return new Batch(position(), output, true, failed);
    }

    /** Forgets the entries whose output the log has stored. */
    void saved(long next) {
        while (!records.isEmpty() && records.getFirst() < next) {
            records.remove();
        }
        while (!unsaved.isEmpty()
                && (unsaved.getFirst().place() < next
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
        handledEnd = first.place();
        return Optional.of(retryOrGiveUp(first, "the log refuses its output: " + error, nowMs));
    }

    /** Ignores the results of all attempts that are under way. */
    void abandon() {
        open.forEach(attempt -> attempt.state = State.VOID);
    }
}
