package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;
import io.replicatedlog.client.consumer.StoredPosition.Failing;
import io.replicatedlog.client.internal.threads.Backoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The entries that an instance has read and still needs: first the {@link #unsaved} ones, then those of its {@link Window}. Decides
 * what follows from the result of an attempt, and which position may be stored.
 *
 * <p>In a retry, the backlog reads {@code failed:NAME}, and all its offsets are those of the records there.
 *
 * <p>Not thread-safe: a part of {@link ConsumerRules}.
 */
final class Backlog {

    /** Reading pauses at either limit, and continues at half of both. */
    private static final int MAX_WAITING_ENTRIES = 4_096;

    private static final long MAX_WAITING_CHARACTERS = 4 << 20;

    /** The output of several entries shares an append up to these limits, which are within the defaults of the log. */
    private static final int MAX_APPEND_MESSAGES = 2_000;

    private static final long MAX_APPEND_CHARACTERS = 512 << 10;

    private static final Backoff RETRIES = new Backoff(1_000, 60_000);

    /** The most entries that are delivered alone after one take-over. Each one costs an append. */
    static final int MAX_SUSPECTS = 1_000;

    private static final String FATAL = "the instance ended or fell silent while it handled the entry";

    final Freshness freshness = new Freshness();

    private final Assignment assignment;
    private final ConsumerOptions options;
    private final long generation;

    /** Asks for nothing unless this is the backlog of a retry. */
    private final RetryPlan plan;

    private final Window window;

    /** The records of a retry that the stored position has not passed. */
    private final Deque<Long> records = new ArrayDeque<>();

    /** The acknowledged prefix, from its first entry with output that the log has not stored. */
    private final Deque<Attempt> unsaved = new ArrayDeque<>();

    /** By their place, the unacknowledged entries that have failed, or that the handler was unavailable for. */
    private final NavigableMap<Long, Trouble> troubles = new TreeMap<>();

    /** The entries that an operator has set aside. */
    private Set<Long> aside = Set.of();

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
    private int failedInARow;

    /** A failing entry, and its last error. */
    record Trouble(Failing entry, String error) {}

    /**
     * What one append can store.
     *
     * @param isAll false if further output is left
     * @param failed the number of records for {@code failed:NAME} in the output
     */
    record Batch(long next, List<Output> output, boolean isAll, int failed) {}

    Backlog(Assignment assignment, ConsumerOptions options, long generation, long from, RetryPlan plan) {
        this.assignment = assignment;
        this.options = options;
        this.generation = generation;
        this.plan = plan;
        this.window = Window.of(options);
        this.readEnd = from;
        this.handledEnd = from;
    }

    long generation() {
        return generation;
    }

    RetryPlan plan() {
        return plan;
    }

    boolean isRetry() {
        return plan.isAsked();
    }

    /** Returns the streams that this backlog reads. */
    String streams() {
        return isRetry() ? assignment.failedStream() : assignment.streams();
    }

    /** Returns the number of records of a retry that a position at this offset passes. */
    long recordsBelow(long next) {
        return records.stream().takeWhile(offset -> offset < next).count();
    }

    int failedInARow() {
        return failedInARow;
    }

    /** Continues the count of the previous owner. */
    void continueRow(int entries) {
        failedInARow = entries;
    }

    /** Returns the time at which the first unacknowledged entry was appended; long ago if there is none. */
    long unreadTimestamp() {
        return hasUnacknowledged() ? window.first().timestamp() : Long.MIN_VALUE;
    }

    long readEnd() {
        return readEnd;
    }

    long handledEnd() {
        return handledEnd;
    }

    /** Returns the offset below which all entries are acknowledged. */
    long position() {
        return hasUnacknowledged() ? window.first().place() : readEnd;
    }

    /** Returns the offset below which all entries are acknowledged, and their output is stored. */
    long savedEnd() {
        return unsaved.isEmpty() ? position() : unsaved.getFirst().place();
    }

    boolean hasUnacknowledged() {
        return window.first() != null;
    }

    /** Returns whether the result of a delivered entry is pending. */
    boolean hasOpen() {
        return window.hasRunning();
    }

    /** Returns why the handler is unavailable; empty if it is not. */
    String outage() {
        return window.outage.why();
    }

    boolean hasOutput() {
        return !unsaved.isEmpty();
    }

    /** Returns the failures of the first unacknowledged entry. */
    Retry retry() {
        return hasUnacknowledged() ? window.first().retry() : Retry.NONE;
    }

    /** Returns the failing entries, the oldest first. An entry that only shares the present outage is none. */
    Stream<Trouble> troubles() {
        return troubles.values().stream()
                .filter(one -> one.entry().attempts() > 0 || !one.error().equals(outage()));
    }

    boolean hasTroubles() {
        return !troubles.isEmpty();
    }

    // --- reading

    boolean hasRoom(long nowMs) {
        int share = isFull ? 2 : 1;
        isFull = window.waiting.size() >= MAX_WAITING_ENTRIES / share
                || window.waitingCharacters >= MAX_WAITING_CHARACTERS / share;
        freshness.noteFeed(isFull, nowMs);
        return !isFull;
    }

    /** @param toHandle the entry that the event brings, or that a record names; {@code null} for none */
    void add(FeedEvent event, FeedEvent.Entry toHandle, long nowMs) {
        boolean isPassed = event instanceof FeedEvent.Trimmed;
        if (event instanceof FeedEvent.Entry entry
                && entry.offset() >= readEnd
                && (!isRetry() || plan.wants(entry.offset()))) {
            if (isRetry()) {
                records.add(entry.offset());
            }
            isPassed = aside.contains(entry.offset());
            if (toHandle != null && !assignment.skips(toHandle.stream()) && !isPassed) {
                // A handler may ignore offsets that are not above all others of their generation.
                Attempt attempt =
                        new Attempt(toHandle, entry.offset(), isRetry() ? -entry.offset() : generation, Retry.NONE);
                attempt.seenMs = freshness.seenMs(entry.offset(), nowMs);
                window.add(attempt);
            }
        }
        readEnd = Math.max(
                readEnd,
                Math.min(
                        isRetry() ? plan.until() : Long.MAX_VALUE,
                        event.bookmark().offset()));
        if (isPassed && !hasUnacknowledged()) {
            handledEnd = readEnd; // stored, so that the next owner does not report the same loss
        }
    }

    /** Returns how many entries the backlog has from an entry on, up to a limit. */
    int countFrom(Attempt first, int most) {
        return (int) window.from(first.place()).limit(most).count();
    }

    /**
     * Applies a page that was read again from a place on.
     *
     * @return the entries that are skipped, because they are erased
     */
    List<Attempt> checked(long from, Surroundings.Reread page, long nowMs) {
        List<Attempt> found = window.from(from)
                .takeWhile(attempt -> attempt.place() < page.end())
                .filter(attempt -> attempt.state == State.OPEN && !window.isRunning(attempt))
                .toList();
        found.forEach(attempt -> attempt.seenMs = nowMs);
        List<Attempt> erased = found.stream()
                .filter(attempt -> page.isErased().test(attempt.place()))
                .toList();
        erased.forEach(this::skip);
        return erased;
    }

    /**
     * Passes the entries that an operator has set aside. The log has their records already. An acknowledged entry keeps its output.
     *
     * @return those for which the handler runs; the caller must {@link #free} each one
     */
    List<Attempt> setAside(NavigableSet<Long> offsets) {
        boolean isNew = !aside.containsAll(offsets);
        aside = offsets;
        if (!isNew) {
            return List.of();
        }
        List<Attempt> found = Stream.concat(unsaved.stream(), window.from(offsets.first()))
                .filter(attempt -> offsets.contains(attempt.place()))
                .filter(attempt -> attempt.state == State.OPEN || attempt.state == State.GIVEN_UP)
                .toList();
        List<Attempt> running = found.stream().filter(window::isRunning).toList();
        found.forEach(this::skip);
        return running;
    }

    /** Lets the stream of a skipped attempt continue. */
    void free(Attempt attempt) {
        window.end(attempt);
    }

    private void skip(Attempt attempt) {
        troubles.remove(attempt.place());
        if (attempt.retry().outages() > 0) {
            window.outage.end(); // the next entry tells whether it lasts
        }
        if (attempt.state == State.OPEN && window.removeWaiting(attempt)) {
            handledEnd = position() > attempt.place() ? Math.max(handledEnd, attempt.place() + 1) : handledEnd;
            return;
        }
        window.withdraw(attempt);
        window.resize(attempt, attempt::dropOutput);
        attempt.state = State.SKIPPED;
        advanceWindow();
    }

    // --- attempts

    /** Returns the entry that may begin; {@code null} for none. */
    Attempt next(long nowMs) {
        return window.next(nowMs, new Window.Room(attemptsIfFatal() > 0, unsaved.size()));
    }

    /** @param next the result of {@link #next} */
    void begin(Attempt next) {
        next.isProbe = window.outage.isOn();
        window.begin(next);
        freshness.noteDelivery();
    }

    void setAlarm(Alarm alarm) {
        window.setAlarm(alarm);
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
        if (window.waiting.isEmpty() || !window.open.isEmpty() || position() >= end) {
            return Optional.empty();
        }
        suspectEnd = end;
        suspects = MAX_SUSPECTS;
        int failures = Math.min(Math.max(1, attempts), options.attempts() - 1);
        Attempt first = window.waiting.remove();
        window.waiting.addFirst(
                first.again(new Retry(failures, Long.MIN_VALUE, "an attempt at " + first + " failed: " + FATAL)));
        if (attempts < options.attempts()) {
            if (attempts > 0) {
                noteTrouble(first, attempts, FATAL);
            }
            return Optional.empty();
        }
        suspects =
                options.isParallel() ? 0 : suspects; // the entry is found, and suspects cost a parallel consumer much
        return Optional.of(retryOrGiveUp(window.openNext(), FATAL, 0, 0));
    }

    /** Returns the attempts that the first unacknowledged entry has used if it ends this instance; 0 unless it is a suspect. */
    int attemptsIfFatal() {
        // A suspect that ends this instance has ended the previous one, too.
        return suspects > 0 && hasUnacknowledged() && position() < suspectEnd
                ? Math.max(2, window.first().attempt())
                : 0;
    }

    /** Notes that the handler is done with an attempt. @return false if its result no longer counts */
    private boolean end(Attempt attempt) {
        window.end(attempt);
        return attempt.state == State.OPEN;
    }

    void acknowledge(Attempt attempt) {
        if (end(attempt)) {
            window.outage.noteSuccess();
            window.resize(attempt, attempt::seal);
            settle(attempt, State.ACKNOWLEDGED);
        }
    }

    private void settle(Attempt attempt, State state) {
        attempt.state = state;
        if (!troubles.isEmpty()) {
            troubles.remove(attempt.place());
        }
        suspects = Math.max(0, suspects - 1);
        failedInARow = state == State.GIVEN_UP ? failedInARow + 1 : 0;
        advanceWindow();
    }

    private void advanceWindow() {
        while (!window.open.isEmpty() && window.first().state != State.OPEN) {
            Attempt first = window.open.pollFirstEntry().getValue();
            handledEnd = first.place() + 1;
            unsaved.add(first);
        }
        saved(0);
    }

    /**
     * @param askedMs the wait that the handler has asked for
     * @return describes the failure and what follows; empty if the attempt no longer counts, or is part of an outage
     */
    Optional<String> fail(Attempt attempt, String error, long askedMs, long nowMs) {
        if (!end(attempt)) {
            return Optional.empty();
        }
        if (!isRetry() && failedInARow >= options.pauseAfter()) {
            String why = failedInARow + " entries in a row were set aside, and the next one fails too";
            postpone(attempt, why, askedMs, nowMs);
            noteTrouble(attempt, attempt.retry().failures(), error);
            return Optional.empty();
        }
        window.outage.end();
        return Optional.of(retryOrGiveUp(attempt, error, askedMs, nowMs));
    }

    /** A retried entry that fails again must not stop the consumer. */
    private int attempts() {
        return isRetry() && options.attempts() == Integer.MAX_VALUE ? 1 : options.attempts();
    }

    private String retryOrGiveUp(Attempt attempt, String error, long askedMs, long nowMs) {
        String why = "attempt " + attempt.attempt() + " at " + attempt + " failed: " + error;
        boolean isKept = options.hasErasures() && attempt.erasure(); // or the copies would stay
        if (attempt.attempt() >= attempts() && attempt.state != State.GIVEN_UP && !isKept) {
            // A further attempt follows only if the log has refused the first record, possibly for its size.
            window.resize(
                    attempt,
                    () -> attempt.recordFailure(assignment.failedStream(), error, attempt.attempt() == attempts()));
            window.pauseUntil(nowMs + askedMs);
            settle(attempt, State.GIVEN_UP);
            return why + "; the entry goes to " + assignment.failedStream();
        }
        long waitMs = Math.max(askedMs, RETRIES.ms(attempt.attempt() - 1));
        noteTrouble(attempt, attempt.attempt(), error);
        window.repeat(attempt, new Retry(attempt.attempt(), nowMs + waitMs, why));
        return why + "; next attempt in " + waitMs / 1_000 + " s";
    }

    private void noteTrouble(Attempt attempt, int failures, String error) {
        troubles.put(
                attempt.place(),
                new Trouble(new Failing(attempt.offset(), failures, isRetry() ? attempt.place() : 0), error));
    }

    /** Takes an attempt back without counting it. */
    void excuse(Attempt attempt, long nowMs) {
        if (end(attempt)) {
            Retry before = attempt.retry();
            window.repeat(attempt, new Retry(before.failures(), nowMs + RETRIES.firstMs(), before.why()));
        }
    }

    /** Takes an attempt back without counting it, and waits for the handler. */
    void await(Attempt attempt, String why, long askedMs, long nowMs) {
        if (end(attempt)) {
            postpone(attempt, why, askedMs, nowMs);
            if (attempt.retry().failures() == 0) {
                noteTrouble(attempt, 0, why);
            }
        }
    }

    private void postpone(Attempt attempt, String why, long askedMs, long nowMs) {
        window.outage.noteRefusal(attempt, why, askedMs, nowMs);
        Retry before = attempt.retry();
        window.repeat(
                attempt,
                new Retry(
                        before.failures(),
                        Math.max(nowMs + askedMs, window.repeatAtMs(attempt, nowMs)),
                        before.why(),
                        before.outages() + 1,
                        before.outages() == 0 ? window.outage.successes() : before.successes()));
    }

    /** Ignores the results of all attempts that are under way. */
    void abandon() {
        window.abandon();
    }

    // --- output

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
            window.deliveredCharacters -= unsaved.remove().characters;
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
        unsaved.forEach(attempt -> window.open.put(attempt.place(), attempt));
        unsaved.clear();
        handledEnd = first.place();
        if (aside.contains(first.place())) {
            skip(first);
            return Optional.empty();
        }
        return Optional.of(retryOrGiveUp(first, "the log refuses its output: " + error, 0, nowMs));
    }
}
