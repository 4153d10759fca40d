package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The entries that an instance has read and still needs. In the order of the log they are {@link #unsaved}, then
 * {@link #open}, then {@link #waiting}. Decides which entry the handler receives next, and which position may be stored.
 *
 * <p>With {@link ConsumerOptions#parallel}, the open entries are a window, and {@link Lanes} has those of them that are unhandled.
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

    /** The waits for a handler that is unavailable. */
    private static final long FIRST_PROBE_MS = 250;

    private static final long LAST_PROBE_MS = 5_000;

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

    /** By their place, the entries from the first unacknowledged one to the last delivered one. */
    private final NavigableMap<Long, Attempt> open = new TreeMap<>();

    /** Empty unless the consumer is parallel. */
    private final Lanes lanes = new Lanes();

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

    private Outage outage = Outage.NONE;

    /**
     * A time in which the handler is unavailable. One entry at a time then probes the handler.
     *
     * @param why empty for no outage
     * @param atMs the earliest time of the next probe
     */
    record Outage(String why, long atMs, int probes) {
        static final Outage NONE = new Outage("", Long.MIN_VALUE, 0);
    }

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
        return open.isEmpty() ? waiting.peekFirst() : firstOpen();
    }

    private Attempt firstOpen() {
        return open.firstEntry().getValue();
    }

    boolean hasUnacknowledged() {
        return firstUnacknowledged() != null;
    }

    /** Returns whether the result of a delivered entry is pending. */
    boolean hasOpen() {
        return options.isParallel() ? lanes.running() > 0 : !open.isEmpty();
    }

    Outage outage() {
        return outage;
    }

    /** Returns the time at which the entry of a failed attempt is repeated; long ago if it is not. */
    long repeatedAtMs(Attempt failed) {
        Attempt next = options.isParallel() ? open.get(failed.place()) : waiting.peekFirst();
        return next == null || next.place() != failed.place()
                ? Long.MIN_VALUE
                : next.retry().atMs();
    }

    /** Returns the time at which the wait of a failed entry ends. */
    long retryDueMs(long nowMs) {
        return options.isParallel() ? lanes.nextDueMs(nowMs) : retry().atMs();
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

    boolean canTake(long nowMs) {
        if (outage != Outage.NONE && (hasOpen() || nowMs < outage.atMs())) {
            return false;
        }
        return options.isParallel() ? canTakeFromLanes(nowMs) : canTakeNext(nowMs);
    }

    private boolean canOpen() {
        return !waiting.isEmpty()
                && open.size() < options.maxUnacknowledged()
                && (open.isEmpty() || attemptsIfFatal() == 0)
                && unsaved.size() < MAX_UNSAVED_ENTRIES
                && deliveredCharacters < MAX_DELIVERED_CHARACTERS;
    }

    /** Widens the window only as far as it must. If output fills the memory, only the entry that holds the position up may begin. */
    private boolean canTakeFromLanes(long nowMs) {
        if (lanes.running() >= options.parallel()) {
            return false;
        }
        while (lanes.next(nowMs) == null && canOpen()) {
            lanes.add(openNext());
        }
        Attempt next = lanes.next(nowMs);
        return next != null
                && (deliveredCharacters < 2 * MAX_DELIVERED_CHARACTERS || next == firstOpen() && unsaved.isEmpty());
    }

    /** An entry that has failed is delivered alone, and after its wait. */
    private boolean canTakeNext(long nowMs) {
        if (!canOpen()) {
            return false;
        }
        Attempt next = waiting.getFirst();
        if (open.isEmpty()) {
            return nowMs >= next.retry().atMs();
        }
        return next.attempt() == 1 && firstOpen().attempt() == 1;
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
        if (attempts < options.attempts()) {
            return Optional.empty();
        }
        suspects =
                options.isParallel() ? 0 : suspects; // the entry is found, and suspects cost a parallel consumer much
        return fail(openNext(), FATAL, 0);
    }

    /** Returns the attempts that the first unacknowledged entry has used if it ends this instance; 0 unless it is a suspect. */
    int attemptsIfFatal() {
        Attempt first = firstUnacknowledged();
        // A suspect that ends this instance has ended the previous one, too.
        return first != null && suspects > 0 && first.place() < suspectEnd ? Math.max(2, first.attempt()) : 0;
    }

    /** Must follow {@link #canTake}. */
    Attempt take(long nowMs) {
        if (!options.isParallel()) {
            return openNext();
        }
        Attempt next = lanes.next(nowMs);
        lanes.begin(next);
        return next;
    }

    private Attempt openNext() {
        Attempt next = waiting.remove();
        waitingCharacters -= next.characters;
        deliveredCharacters += next.characters;
        open.put(next.place(), next);
        return next;
    }

    /** Notes that the handler is done with an attempt. @return false if its result no longer counts */
    private boolean end(Attempt attempt) {
        if (options.isParallel()) {
            lanes.end(attempt);
        }
        return attempt.state == State.OPEN;
    }

    void acknowledge(Attempt attempt) {
        if (end(attempt)) {
            outage = Outage.NONE;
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
        while (!open.isEmpty() && firstOpen().state != State.OPEN) {
            Attempt first = open.pollFirstEntry().getValue();
            handledEnd = first.place() + 1;
            unsaved.add(first);
        }
        saved(0);
    }

    /** @return describes the failure and what follows; empty if the attempt no longer counts */
    Optional<String> fail(Attempt attempt, String error, long nowMs) {
        if (!end(attempt)) {
            return Optional.empty();
        }
        outage = Outage.NONE;
        return Optional.of(retryOrGiveUp(attempt, error, nowMs));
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
        if (end(attempt)) {
            Retry before = attempt.retry();
            repeat(attempt, new Retry(before.failures(), nowMs + FIRST_RETRY_MS, before.why()));
        }
    }

    /**
     * Takes an attempt back without counting it, and waits for the handler. In parallel, the entry waits longer than the others. So
     * another stream gets the next probe, in case the handler is unavailable for only one.
     *
     * @return false if the attempt no longer counts
     */
    boolean await(Attempt attempt, String why, long nowMs) {
        if (!end(attempt)) {
            return false;
        }
        outage = nowMs < outage.atMs() // the attempt began before the outage was known
                ? outage
                : new Outage(why, nowMs + probeWaitMs(outage.probes()), outage.probes() + 1);
        Retry before = attempt.retry();
        long atMs = options.isParallel() ? nowMs + 2 * probeWaitMs(before.outages()) : outage.atMs();
        repeat(attempt, new Retry(before.failures(), atMs, before.why(), before.outages() + 1));
        return true;
    }

    private static long probeWaitMs(int probes) {
        return Math.min(LAST_PROBE_MS, FIRST_PROBE_MS << Math.min(probes, 16));
    }

    /** The later entries that have begun are repeated too; in parallel, only those of the same stream. */
    private void repeat(Attempt attempt, Retry retry) {
        if (!options.isParallel()) {
            while (open.lastKey() > attempt.place()) {
                putBack(open.lastEntry().getValue().retry());
            }
            putBack(retry);
        } else if (attempt.state == State.OPEN) {
            lanes.repeat(reopen(attempt, retry));
        } else { // the log has refused its output
            List<Attempt> ofStream = open.tailMap(attempt.place()).values().stream()
                    .filter(later -> later.stream().equals(attempt.stream()))
                    .toList();
            lanes.replace(
                    attempt.stream(),
                    ofStream.stream()
                            .map(later -> reopen(later, later == attempt ? retry : later.retry()))
                            .toList());
        }
    }

    /** Replaces an open attempt with a new one. */
    private Attempt reopen(Attempt attempt, Retry retry) {
        Attempt again = attempt.again(retry);
        attempt.state = State.VOID;
        deliveredCharacters += again.characters - attempt.characters;
        open.put(again.place(), again);
        return again;
    }

    /** Forgets an entry that waits for its next attempt. @return false if the entry is not the next one to deliver */
    boolean skip(FeedEvent.Entry entry) {
        Optional<Attempt> inLane =
                lanes.first(entry.stream()).filter(first -> first.entry().equals(entry));
        if (inLane.isPresent()) {
            lanes.removeFirst(entry.stream());
            acknowledge(inLane.get());
            return true;
        }
        if (waiting.isEmpty() || !waiting.getFirst().entry().equals(entry)) {
            return false;
        }
        Attempt skipped = waiting.remove();
        outage = Outage.NONE;
        waitingCharacters -= skipped.characters;
        if (open.isEmpty()) {
            handledEnd = skipped.place() + 1;
        }
        return true;
    }

    /** Makes the last open entry wait again. */
    private void putBack(Retry retry) {
        Attempt last = open.pollLastEntry().getValue();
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
        unsaved.forEach(attempt -> open.put(attempt.place(), attempt));
        unsaved.clear();
        handledEnd = first.place();
        return Optional.of(retryOrGiveUp(first, "the log refuses its output: " + error, nowMs));
    }

    /** Ignores the results of all attempts that are under way. */
    void abandon() {
        open.values().forEach(attempt -> attempt.state = State.VOID);
    }
}
