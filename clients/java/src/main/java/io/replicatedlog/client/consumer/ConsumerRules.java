package io.replicatedlog.client.consumer;

import static java.util.logging.Level.INFO;
import static java.util.logging.Level.SEVERE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.Attempt.State;
import io.replicatedlog.client.consumer.Backlog.Batch;
import io.replicatedlog.client.consumer.StoredPosition.Remarks;
import io.replicatedlog.client.consumer.StoredPosition.Setbacks;
import io.replicatedlog.client.consumer.Surroundings.Failure;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.logging.Level;

/**
 * Decides when one instance of a consumer owns the name, delivers entries and stores its position.
 *
 * <p>The newest entry of the position's stream is the truth. The instance learns of it from a read, from a subscription
 * or from the answer to its own append, and {@link #observe} treats all three alike. Each append expects that no newer
 * entry exists. So a failed append proves nothing, and the instance reads again.
 *
 * <p>Not thread-safe, and never blocks. The caller calls {@link #advance} after every other call, and when it is due.
 */
final class ConsumerRules {

    static final long NEVER = Long.MAX_VALUE;
    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    /** The least time between two positions that only record progress. */
    private static final long POSITION_PERIOD_MS = 1_000;

    /** An idle consumer stores its position this often, and so stays ahead of retention. */
    static final long REFRESH_MS = 3_600_000;

    /** The pause before an append with output. The conditional append of an operator needs such a gap. */
    private static final long OUTPUT_PAUSE_MS = 50;

    /** An instance that stands by reads no entries while the owner stores a position every second. */
    private static final long PROBE_DELAY_MS = POSITION_PERIOD_MS + 200;

    /** A standby measures a lease in this many pauses between reads. So time without a log does not count. */
    private static final int LEASE_PARTS = 6;

    /** The time in which an idle owner can renew a lease that is long over. */
    private static final long HEAD_START_MS = 500;

    /** The time for storing the last position. */
    private static final long RELEASE_MS = 5_000;

    private static final long FIRST_BACK_OFF_MS = 50;
    private static final long LAST_BACK_OFF_MS = 2_000;
    private static final long RECONNECT_MS = 1_000;

    /** The time after which a request without an answer is reported, unless the lease is over earlier. */
    private static final long LATE_MS = 5_000;

    /** The time after which an entry without an acknowledgement is reported. */
    private static final long STALLED_MS = 60_000;

    /** The least time between two warnings about a lasting state. */
    private static final long WARNING_PERIOD_MS = 30_000;

    /** The time that the log has to say that an entry is erased, before that entry is repeated. */
    private static final long ASK_AHEAD_MS = 200;

    /** The least time before the warning about another cause of an outage. */
    private static final long OTHER_CAUSE_MS = 5_000;

    private static final String WAITS = "waits for its handler, and counts no attempt: ";

    private final Assignment assignment;
    private final ConsumerOptions options;
    private final String self;
    private final Surroundings world;

    /** The log, and the offset from which the position's stream has no known entry; {@code null} before a read. */
    private Bookmark expected;

    /** The first offset of the log, as of the last read. */
    private long logStart;

    /** The newest position; {@code null} while it is unknown or {@linkplain #obstacle unusable}. */
    private StoredPosition stored;

    private long storedSeenMs;

    /** The time of {@link #stored} by the primary's clock; unknown for this instance's own positions. */
    private long storedTimestamp;

    /** Set if the instance has found {@link #stored} at its start, long after the end of that lease. */
    private boolean isFoundStale;

    /** Set once the instance has seen a position in this log. */
    private boolean hasSeenPosition;

    /** Set once a feed from offset 0 has begun. It reports no loss of a whole stream, so a read must look for a trim. */
    private boolean mustCheckStart;

    /** The parts of its lease for which the owner has been silent although it has work. */
    private int silentParts;

    /** The start of the next of those parts; {@link #NEVER} while none runs. */
    private long partStartMs = NEVER;

    /** The time at which this instance first sent {@link #stored}; long ago if that is not known. */
    private long leaseStartMs = LONG_AGO;

    /** The number of appends, and the time at which the last one was first sent. */
    private long serial;

    private long sentMs = LONG_AGO;

    private Backlog backlog;
    private long demand;

    /** The attempts for which the handler runs, also if they no longer count. */
    private final Set<Attempt> handling = new LinkedHashSet<>();

    /** Set while those are attempts of an earlier backlog. No new attempt may run beside one of its own stream. */
    private boolean isHandlingStale;

    /** The time at which an operator has made {@link #handling} void; otherwise {@link #NEVER}. */
    private long overruledMs = NEVER;

    private boolean isHandlerInterrupted;
    private boolean hasWarnedOfLoop;
    private boolean hasWarnedOfOutage;

    /** The pending read or append; {@code null} for none. The answers to other requests are ignored. */
    private Request request;

    /** The time of the next read; no append is sent before its answer. */
    private long readAtMs = LONG_AGO;

    private long backOffMs;

    /** Set by a read, and cleared when a subscription fails. */
    private boolean maySubscribe;

    private Subscription positions;
    private Subscription entries;

    /** The reason why the newest position is unusable; {@code null} for none, as in the next three fields. */
    private String obstacle;

    private String readProblem;
    private String appendProblem;
    private String unreportedLoss;

    /** A loss that the next position records; 0 for none. */
    private long lostBelow;

    private long progressPosition;
    private long progressMs;
    private long warnedMs = LONG_AGO;
    private String warning = "";

    /** The time until which a stop waits for the handler; {@link #NEVER} before the stop. */
    private long drainUntilMs = NEVER;

    private boolean isEnded;
    private Throwable endCause;

    /** The time of the current {@link #advance}, and the earliest later time that it has asked for. */
    private long nowMs;

    private long dueMs;

    private final Queue<Question> questions = new PriorityQueue<>(Comparator.comparingLong(Question::atMs));

    private record Request(long startedMs) {}

    /** A failed entry, and the time at which to ask whether it is erased. */
    private record Question(long atMs, FeedEvent.Entry entry) {}

    /** @param self the name of this instance, which no other instance ever has */
    ConsumerRules(Assignment assignment, ConsumerOptions options, String self, Surroundings world) {
        this.assignment = assignment;
        this.options = options;
        this.self = self;
        this.world = world;
        this.demand = options.isOnDemand() ? 0 : Long.MAX_VALUE;
        this.backlog = new Backlog(assignment, options, 0, 0, 0);
    }

    /** Does what is due. @return the time of the next call, or {@link #NEVER} */
    long advance() {
        nowMs = world.nowMs();
        dueMs = NEVER;
        if (isStopping() && !isEnded) {
            endIfOver();
        }
        if (isEnded) {
            return NEVER;
        }
        endOverruledHandler();
        startRetry();
        if (request == null && readAtMs == NEVER && mustCheckStart) {
            readAtMs = nowMs;
        }
        if (request == null && readAtMs != NEVER) {
            if (isDue(readAtMs)) {
                read(false);
            }
        } else if (request == null && stored != null && (isOwner() ? mustStore() : mayTakeOver())) {
            append();
        }
        subscribe();
        isDue(backlog.retryDueMs(nowMs));
        isDue(backlog.outage().atMs());
        while (!questions.isEmpty() && isDue(questions.peek().atMs())) {
            askIfErased(questions.remove().entry());
        }
        warnOfLastingState();
        return dueMs;
    }

    /** Returns whether a time has come. Otherwise asks for an {@link #advance} at that time. */
    private boolean isDue(long atMs) {
        dueMs = atMs > nowMs ? Math.min(dueMs, atMs) : dueMs;
        return atMs <= nowMs;
    }

    // --- ownership

    boolean isOwner() {
        return !isEnded && stored != null && stored.owner().equals(self);
    }

    private boolean hasWork() {
        return backlog.hasUnacknowledged() || isRefreshDue();
    }

    /** A position of another writer may be behind the log's start, although this instance has missed nothing. */
    private boolean isRefreshDue() {
        return isDue(storedSeenMs + REFRESH_MS)
                || stored.serial() == 0 && !backlog.isRetry() && backlog.position() >= expected.offset()
                || backlog.isRetry() && backlog.position() >= backlog.retryUntil();
    }

    /** Also starts the read that ends each part of the owner's lease. */
    private boolean mayTakeOver() {
        if (isStopping() || isOverruled()) {
            return false;
        }
        if (stored.owner().isEmpty()) {
            return true;
        }
        if (!hasWork()) {
            return false;
        }
        boolean isLongOver = isFoundStale || wasIdle();
        if (silentParts >= (isLongOver ? 1 : LEASE_PARTS)) {
            return true;
        }
        partStartMs = Math.min(partStartMs, nowMs);
        if (isDue(partStartMs + (isLongOver ? HEAD_START_MS : stored.leaseMs() / LEASE_PARTS + 1))) {
            read(true);
        }
        return false;
    }

    /** Returns whether the owner's lease was over before the first unread entry came. That owner cannot have begun the entry. */
    private boolean wasIdle() {
        return backlog.unreadTimestamp() >= storedTimestamp + stored.leaseMs();
    }

    private boolean mustStore() {
        if (isDrained()) {
            return true;
        }
        return !isOverruled() // silence lets a standby continue
                && (backlog.hasOutput() && isDue(storedSeenMs + OUTPUT_PAUSE_MS)
                        || (backlog.handledEnd() > storedPlace() || hasOtherWait())
                                && isDue(sentMs + POSITION_PERIOD_MS)
                        || backlog.hasUnacknowledged() && isDue(leaseStartMs + options.leaseMs() / 3)
                        || lostBelow > 0
                        || !namesSuspect()
                        || isRefreshDue());
    }

    private boolean hasOtherWait() {
        return !stored.remarks().waiting().equals(new Remarks(backlog.outage().why(), 0).waiting());
    }

    /** Returns the stored position in the offsets of the backlog. */
    private long storedPlace() {
        return backlog.isRetry() ? stored.setbacks().retried() : stored.next();
    }

    /** Returns whether the next owner would blame the right entry for the end of this instance, or rightly none. */
    private boolean namesSuspect() {
        int attempts = backlog.attemptsIfFatal();
        return stored.attempts() == attempts && (attempts == 0 || storedPlace() == backlog.position());
    }

    private void append() {
        if (unreportedLoss != null) {
            report(WARNING, unreportedLoss, null);
            unreportedLoss = null;
        }
        Batch batch = backlog.batch();
        String owner = isDrained() && batch.isAll() ? "" : self;
        serial++;
        String position = new StoredPosition(
                        assignment.streams(),
                        backlog.isRetry() ? stored.next() : batch.next(),
                        backlog.generation(),
                        owner,
                        options.leaseMs(),
                        serial,
                        owner.isEmpty() ? 0 : attemptsIfFatal(batch),
                        setbacksAfter(batch),
                        new Remarks(backlog.outage().why(), takeOversAfter(batch)))
                .toJson();
        Request sent = new Request(nowMs);
        request = sent;
        sentMs = nowMs;
        world.append(
                batch.output(),
                position,
                expected,
                offset -> answer(sent, () -> observe(offset, 0, position)),
                failure -> answer(sent, () -> appendFailed(batch, failure)));
    }

    private int attemptsIfFatal(Batch batch) {
        if (isOwner()) {
            return batch.isAll() ? backlog.attemptsIfFatal() : 0;
        }
        return batch.next() == storedPlace() ? stored.attempts() : 0; // a take-over keeps the count
    }

    private int takeOversAfter(Batch batch) {
        if (!options.isParallel() || batch.next() != storedPlace() || backlog.outage() != Backlog.Outage.NONE) {
            return 0;
        }
        return stored.remarks().takeOvers() + (mayHaveEndedOwner() ? 1 : 0);
    }

    /** Returns whether an entry may have ended the owner of {@link #stored}. An unavailable handler has begun none. */
    private boolean mayHaveEndedOwner() {
        return stored != null
                && !isOwner()
                && !stored.owner().isEmpty()
                && !wasIdle()
                && stored.remarks().waiting().isEmpty();
    }

    /**
     * Suspects are delivered alone, so a parallel owner looks for them only if its predecessor has not moved the position either. An entry
     * that ends each owner soon leads to that.
     */
    private boolean hasSuspects() {
        return options.attempts() < Integer.MAX_VALUE
                && (!options.isParallel() || stored.remarks().takeOvers() > 1 || stored.attempts() > 0);
    }

    private Setbacks setbacksAfter(Batch batch) {
        Setbacks before = stored.setbacks();
        return new Setbacks(
                Math.max(0, before.failed() - backlog.recordsBelow(batch.next())) + batch.failed(),
                backlog.isRetry() ? batch.next() : before.retried(),
                backlog.isRetry() && batch.next() >= backlog.retryUntil() ? 0 : before.retryUntil(),
                Math.max(before.lostBelow(), lostBelow));
    }

    /** @param endsPart true if an answer shows that the log was there for a part of the owner's lease */
    private void read(boolean endsPart) {
        Request sent = new Request(nowMs);
        request = sent;
        readAtMs = nowMs;
        boolean checksStart = mustCheckStart;
        world.readPosition(
                page -> answer(sent, () -> {
                    silentParts += endsPart ? 1 : 0;
                    partStartMs = NEVER;
                    observe(page);
                    if (checksStart && mustCheckStart) {
                        checkStart(page);
                    }
                }),
                failure -> answer(sent, () -> {
                    readProblem = "cannot read its position: " + failure.cause().getMessage();
                    readAgain(failure, backOff());
                }));
    }

    private void answer(Request answered, Runnable effect) {
        if (request == answered) {
            request = null;
            effect.run();
        }
    }

    private void observe(FeedPage page) {
        if (expected != null && !expected.logId().equals(page.next().logId())) {
            startOver();
        }
        if (expected == null) {
            expected = new Bookmark(page.next().logId(), 0);
        }
        logStart = page.start();
        maySubscribe = true;
        readAtMs = NEVER;
        readProblem = null;
        if (!page.entries().isEmpty()) {
            FeedEvent.Entry last = page.entries().get(0);
            boolean isFirst = !hasSeenPosition && world.nowMs() < LATE_MS;
            observe(last.offset(), last.timestamp(), last.message());
            // Only here does a wall clock count, so a wrong one causes at most one early take-over.
            isFoundStale |= isFirst && stored != null && world.wallClockMs() >= last.timestamp() + 2 * stored.leaseMs();
        } else if (page.next().offset() >= expected.offset()) {
            observeNone(page);
        }
    }

    /** The consumer is new, or its position was trimmed or erased. Nothing from the log's start on is stored as handled. */
    private void observeNone(FeedPage page) {
        if (stored == null) {
            startAt(backlog.generation(), page.start());
        } else if (!backlog.isRetry() && backlog.savedEnd() < page.start()) {
            restart(backlog.generation(), backlog.savedEnd(), 0); // another owner may have handled these entries
        }
        if (page.erased() && page.next().offset() > expected.offset()) {
            report(
                    WARNING,
                    "has no position, because that was erased; it continues at offset "
                            + Math.max(backlog.isRetry() ? stored.next() : backlog.savedEnd(), page.start())
                            + ", and may repeat entries",
                    null);
        }
        expected = page.next();
        obstacle = null;
        stored = StoredPosition.initial(
                assignment.streams(),
                backlog.isRetry() ? stored.next() : 0,
                backlog.generation(),
                isOwner() ? self : "",
                stored == null ? Setbacks.NONE : stored.setbacks());
        storedSeenMs = LONG_AGO;
        leaseStartMs = LONG_AGO;
    }

    /** Begins as a new consumer. Trimmed entries are no loss to it. */
    private void startAt(long generation, long start) {
        restart(generation, start, 0);
        if (start > 0) {
            unreportedLoss =
                    "may have lost entries, unless it is new: it has no position, and the log starts at offset "
                            + start;
        }
    }

    /** Learns of an entry of the position's stream. */
    private void observe(long offset, long timestamp, String message) {
        if (offset < expected.offset()) {
            return;
        }
        boolean wasOwner = isOwner();
        String formerOwner = stored == null ? "" : stored.owner();
        boolean mayHaveEndedOwner = mayHaveEndedOwner();
        expected = new Bookmark(expected.logId(), offset + 1);
        request = null; // a pending append is this entry, or comes too late
        if (maySubscribe) { // no read is needed any more
            readAtMs = NEVER;
            readProblem = null;
        }
        backOffMs = 0;
        appendProblem = null;
        stored = usable(offset, message);
        storedSeenMs = world.nowMs();
        storedTimestamp = timestamp;
        isFoundStale = false;
        forgetSilence();
        // Not from the answer: a repeated request gets its old answer even after another instance has taken over.
        leaseStartMs = isOwner() && stored.serial() == serial ? sentMs : LONG_AGO;
        if (stored == null) {
            restart(backlog.generation(), 0, 0);
        } else if (stored.isDeleted()) {
            observeDeletion();
        } else {
            hasSeenPosition = true;
            continueAtStored(wasOwner);
            reportOwner(wasOwner, formerOwner);
            if (isOwner() && stored.serial() > 0 && mayHaveEndedOwner && hasSuspects()) {
                backlog.suspect(offset, stored.attempts()).ifPresent(text -> warnOfEntry(text, null));
            }
        }
    }

    private void continueAtStored(boolean wasOwner) {
        Setbacks setbacks = stored.setbacks();
        lostBelow = lostBelow > setbacks.lostBelow() ? lostBelow : 0;
        if (isOwner()
                && stored.generation() == backlog.generation()
                && (!backlog.isRetry() || backlog.retryUntil() == setbacks.retryUntil())
                && storedPlace() <= backlog.position()) {
            backlog.saved(storedPlace());
            return;
        }
        if (wasOwner && stored.generation() != backlog.generation()) {
            report(INFO, "was rewound to offset " + stored.next(), null);
        }
        if (stored.serial() == 0 || stored.generation() != backlog.generation()) {
            overruleHandler();
        }
        restartAtStored();
    }

    private void restartAtStored() {
        long retryUntil = stored.setbacks().retryUntil();
        restart(stored.generation(), retryUntil > 0 ? stored.setbacks().retried() : stored.next(), retryUntil);
    }

    private void reportOwner(boolean wasOwner, String formerOwner) {
        if (!stored.owner().equals(formerOwner) && !stored.owner().isEmpty()) {
            report(
                    wasOwner ? WARNING : INFO,
                    isOwner()
                            ? "is active as " + self + ", from offset " + stored.next()
                            : "stands by; " + stored.owner() + (wasOwner ? " has taken over" : " is active"),
                    null);
        }
    }

    /** A running instance must not begin again at the log's start. An instance that starts later is a new consumer. */
    private void observeDeletion() {
        if (hasSeenPosition) {
            abort(
                    "an operator has deleted it",
                    new IllegalStateException("Consumer " + assignment.name() + " was deleted"));
        } else {
            startAt(stored.generation(), logStart);
            stored = StoredPosition.initial(assignment.streams(), 0, stored.generation(), "", stored.setbacks());
        }
    }

    /** Returns the position in an entry, or {@code null} if any guess from it could skip entries. */
    private StoredPosition usable(long offset, String message) {
        String why;
        try {
            StoredPosition found = StoredPosition.require(offset, message);
            if (found.isDeleted() || found.streams().equals(assignment.streams())) {
                obstacle = null;
                return found;
            }
            why = "has a position in " + found.streams() + ", not in " + assignment.streams();
        } catch (IllegalArgumentException e) {
            why = "has no valid position at offset " + offset + " (" + e.getMessage() + ")";
        }
        obstacle = why + "; use another name, or set the position with: replicated-log consumers rewind "
                + assignment.name() + " --streams '" + assignment.streams() + "' --to OFFSET";
        return null;
    }

    private void forgetSilence() {
        silentParts = 0;
        partStartMs = NEVER;
    }

    private void appendFailed(Batch batch, Failure failure) {
        String why = failure.cause().getMessage();
        if (failure.kind() == Failure.Kind.REFUSED && !batch.output().isEmpty()) {
            backlog.refused(batch, why, world.nowMs()).ifPresent(text -> warnOfEntry(text, null));
            return;
        }
        if (failure.kind() != Failure.Kind.MOVED) {
            appendProblem = "cannot store its position: " + why;
        }
        readAgain(failure, backOff());
    }

    private long backOff() {
        long waitMs = backOffMs;
        backOffMs = Math.min(LAST_BACK_OFF_MS, Math.max(FIRST_BACK_OFF_MS, 2 * backOffMs));
        return waitMs;
    }

    private void readAgain(Failure failure, long waitMs) {
        if (failure.kind() == Failure.Kind.FORBIDDEN) {
            abort(
                    "its token lacks a role; it needs to read its streams, and log-consumer:NAME or log-writer",
                    failure.cause());
        } else if (failure.kind() == Failure.Kind.REPLACED) {
            startOver();
        }
        forgetSilence(); // the owner may have met the same failure
        readAtMs = world.nowMs() + waitMs;
    }

    /** Forgets all requests, subscriptions and attempts, because any of them may never end. */
    void recover(String why) {
        if (!isEnded) {
            report(WARNING, "connects again, and may repeat entries: " + why, null);
            unsubscribe();
            restart(backlog.generation(), backlog.savedEnd(), backlog.retryUntil());
            request = null;
            readAtMs = LONG_AGO;
        }
    }

    private void startOver() {
        report(WARNING, "starts over at the position in the new log: the log was restored or replaced", null);
        unsubscribe();
        restart(0, 0, 0);
        hasSeenPosition = false;
        expected = null;
        stored = null;
        request = null;
        obstacle = null;
        readProblem = null;
        appendProblem = null;
    }

    // --- subscriptions

    /** Turns to the failed entries once the position has all that the handler has done. */
    private void startRetry() {
        if (isRetryDue()
                && handling.isEmpty()
                && !backlog.hasOpen()
                && !backlog.hasOutput()
                && backlog.handledEnd() <= stored.next()
                && request == null) {
            restartAtStored();
        }
    }

    private boolean isRetryDue() {
        return stored != null && stored.setbacks().retryUntil() > 0 && !backlog.isRetry();
    }

    private void restart(long generation, long from, long retryUntil) {
        entries = cancel(entries);
        backlog.abandon();
        isHandlingStale = !handling.isEmpty();
        hasWarnedOfOutage = false;
        questions.clear();
        backlog = new Backlog(assignment, options, generation, from, retryUntil);
        mustCheckStart = false;
        unreportedLoss = null;
        lostBelow = 0;
    }

    private void subscribe() {
        if (maySubscribe && positions == null) {
            positions = new Subscription(assignment.positionStream(), expected);
        }
        if (maySubscribe && entries == null && stored != null && (isOwner() || isDue(storedSeenMs + PROBE_DELAY_MS))) {
            entries = new Subscription(
                    backlog.isRetry() ? assignment.failedStream() : assignment.streams(),
                    new Bookmark(expected.logId(), backlog.readEnd()));
        }
    }

    private void receive(FeedEvent event, FeedEvent.Entry toHandle, boolean isLost) {
        if (backlog.isRetry() && backlog.readEnd() >= backlog.retryUntil()) {
            return;
        }
        if (event instanceof FeedEvent.Trimmed || isLost) {
            noteLoss(event.bookmark().offset());
        } else if (backlog.readEnd() == 0) {
            mustCheckStart = true;
        }
        backlog.add(event, toHandle);
    }

    private void checkStart(FeedPage page) {
        mustCheckStart = false;
        if (page.start() > 0) {
            noteLoss(page.start());
            backlog.add(new FeedEvent.Trimmed(new Bookmark(page.next().logId(), backlog.readEnd())), null);
        }
    }

    private void noteLoss(long below) {
        lostBelow = Math.max(lostBelow, below);
        unreportedLoss =
                "may have lost entries below offset " + below + ": the log was trimmed before they were handled";
    }

    private void unsubscribe() {
        maySubscribe = false;
        positions = cancel(positions);
        entries = cancel(entries);
    }

    private static Subscription cancel(Subscription subscription) {
        if (subscription != null) {
            subscription.isCancelled = true;
            subscription.cancel.run();
        }
        return null;
    }

    private final class Subscription implements Surroundings.Reader {
        private final Runnable cancel;
        private boolean isCancelled;

        Subscription(String streams, Bookmark from) {
            this.cancel = world.follow(streams, from, this);
        }

        @Override
        public boolean hasRoom() {
            return this != entries || backlog.hasRoom();
        }

        @Override
        public void accept(FeedEvent event, FeedEvent.Entry toHandle, boolean isLost) {
            if (this == entries) {
                receive(event, toHandle, isLost);
            } else if (this == positions && event instanceof FeedEvent.Entry entry) {
                observe(entry.offset(), entry.timestamp(), entry.message());
            }
        }

        @Override
        public void failed(Failure failure) {
            if (!isCancelled) {
                unsubscribe();
                readProblem = "cannot follow the log: " + failure.cause().getMessage();
                readAgain(failure, RECONNECT_MS);
            }
        }
    }

    // --- the handler

    void request(long more) {
        demand = demand + more < 0 ? Long.MAX_VALUE : demand + more;
    }

    /** Returns whether the handler could receive an entry at the time of the last {@link #advance}. */
    boolean canDeliver() {
        return isOwner()
                && nowMs < leaseStartMs + options.leaseMs() * 2 / 3
                && !isStopping()
                && handling.size() < options.parallel()
                && !isHandlingStale
                && !isRetryDue()
                && namesSuspect()
                && demand > 0
                && backlog.canTake(nowMs);
    }

    /**
     * Must directly follow {@link #advance}.
     *
     * @return the entry for which the caller calls the handler at once, and then {@link #returned}; or {@code null}
     */
    Attempt deliver() {
        if (!canDeliver()) {
            return null;
        }
        demand -= demand == Long.MAX_VALUE ? 0 : 1;
        Attempt next = backlog.take(nowMs);
        handling.add(next);
        return next;
    }

    /** @return false if the instance has stopped waiting for this call of the handler */
    boolean returned(Attempt attempt) {
        if (!handling.remove(attempt)) {
            return false;
        }
        if (handling.isEmpty()) {
            isHandlingStale = false;
            overruledMs = NEVER;
            isHandlerInterrupted = false;
        }
        return true;
    }

    /** Returns the attempts for which the instance waits to return. */
    List<Attempt> handling() {
        return List.copyOf(handling);
    }

    private void overruleHandler() {
        overruledMs = handling.isEmpty() ? NEVER : Math.min(overruledMs, world.nowMs());
    }

    private boolean isOverruled() {
        return overruledMs != NEVER;
    }

    /**
     * A rewind must also free a consumer whose handler hangs. The instance interrupts the handler, and is silent, so that a
     * standby takes over. Without a standby, the instance finally continues beside that handler.
     */
    private void endOverruledHandler() {
        if (isOverruled() && !isHandlerInterrupted && isDue(overruledMs + options.leaseMs() / 3)) {
            isHandlerInterrupted = true;
            report(
                    WARNING,
                    "interrupts its handler at " + handling().get(0) + ", because an operator has moved the position",
                    null);
            world.interruptHandler();
        }
        if (isOverruled() && isDue(overruledMs + 2 * options.leaseMs())) {
            report(WARNING, "no longer waits for its handler at " + handling().get(0), null);
            handling().forEach(this::returned);
        }
    }

    void acknowledge(Attempt attempt) {
        backlog.acknowledge(attempt);
        for (int i = 0;
                !hasWarnedOfLoop
                        && attempt.state == State.ACKNOWLEDGED
                        && i < attempt.output().size();
                i++) {
            String stream = attempt.output().get(i).stream();
            hasWarnedOfLoop = assignment.reads(stream);
            if (hasWarnedOfLoop) {
                report(
                        WARNING,
                        "appends to " + stream + ", which it reads; its handler must ignore those entries, or it loops",
                        null);
            }
        }
    }

    /** @param isPlatformStopping true if the process or the handler's executor is stopping, which may have caused the failure */
    void fail(Attempt attempt, String error, Throwable cause, boolean isPlatformStopping) {
        if (isStopping() || isPlatformStopping) {
            backlog.excuse(attempt, world.nowMs());
            return;
        }
        backlog.fail(attempt, error, world.nowMs()).ifPresent(text -> {
            warnOfEntry(text, cause);
            watchForErasure(attempt);
        });
    }

    /** The handler cannot work on any entry now. */
    void await(Attempt attempt, String why) {
        if (backlog.await(attempt, why, world.nowMs())) {
            watchForErasure(attempt);
        }
    }

    /** Asks the log now, and again just before the next attempt. */
    private void watchForErasure(Attempt failed) {
        askIfErased(failed.entry());
        long atMs = backlog.repeatedAtMs(failed);
        if (atMs > world.nowMs() + 2 * ASK_AHEAD_MS) {
            questions.add(new Question(atMs - ASK_AHEAD_MS, failed.entry()));
        }
    }

    private void askIfErased(FeedEvent.Entry entry) {
        world.ifErased(entry, () -> skipErased(entry));
    }

    /** An erasure must also end the attempts with the copy that this instance has read before. */
    private void skipErased(FeedEvent.Entry entry) {
        if (backlog.skip(entry)) {
            report(INFO, "skips the entry at offset " + entry.offset() + ", which was erased", null);
        }
    }

    private void warnOfEntry(String text, Throwable cause) {
        world.report(WARNING, "Consumer " + assignment.name() + ": " + text, cause);
    }

    // --- the end

    void stop() {
        drainUntilMs = Math.min(drainUntilMs, world.nowMs() + options.closeTimeoutMs());
    }

    private boolean isStopping() {
        return drainUntilMs != NEVER;
    }

    /** Returns whether a stop no longer waits for the handler. */
    private boolean isDrained() {
        if (isStopping() && handling.isEmpty() && !backlog.hasOpen()) {
            drainUntilMs = Math.min(drainUntilMs, nowMs);
        }
        return isDue(drainUntilMs);
    }

    private void endIfOver() {
        if (!isDrained()) {
            return;
        }
        boolean mayBecomeOwner = stored != null && sentMs >= storedSeenMs && (request != null || readAtMs != NEVER);
        if (!isOwner() && !mayBecomeOwner) {
            end();
        } else if (isDue(drainUntilMs + RELEASE_MS)) {
            report(WARNING, "was closed before it could store its position; the next owner may repeat entries", null);
            end();
        }
    }

    /** Ends at once, without storing the position. */
    void abort(String why, Throwable cause) {
        if (!isEnded) {
            endCause = cause;
            obstacle = "has stopped: " + why + " (" + cause + ")";
            report(SEVERE, obstacle, cause);
            end();
        }
    }

    private void end() {
        unsubscribe();
        restart(0, 0, 0);
        request = null;
        readProblem = null;
        appendProblem = null;
        isEnded = true;
    }

    boolean isEnded() {
        return isEnded;
    }

    /** Returns the failure that has ended the consumer. */
    Optional<Throwable> endCause() {
        return Optional.ofNullable(endCause);
    }

    // --- reports

    /** @see LogConsumer#failure */
    Optional<String> failure() {
        String why = lastingState();
        if (why == null && backlog.retry().failures() > 0) {
            return Optional.of(
                    "Consumer " + assignment.name() + ": " + backlog.retry().why());
        }
        long failed = Math.min(backlog.failedInARow(), failedEntries()); // 0 once an operator has dismissed them
        if (why == null && failed > 0) {
            why = "has set its last " + (failed == 1 ? "entry" : failed + " entries") + " aside in "
                    + assignment.failedStream();
        }
        return Optional.ofNullable(why).map(this::withName);
    }

    /** Returns the number of failed entries in the newest position. */
    long failedEntries() {
        return stored == null ? 0 : stored.setbacks().failed();
    }

    private void warnOfLastingState() {
        if (!isOwner() || !backlog.hasUnacknowledged()) {
            progressPosition = -1;
        } else if (backlog.position() != progressPosition) {
            progressPosition = backlog.position();
            progressMs = nowMs;
        }
        if (hasWarnedOfOutage && backlog.outage() == Backlog.Outage.NONE) {
            hasWarnedOfOutage = false;
            report(WARNING, "continues after the wait for its handler", null);
        }
        String why = lastingState();
        boolean hasOtherCause = why != null && why.startsWith(WAITS) && !why.equals(warning);
        if (why != null && isDue(warnedMs + (hasOtherCause ? OTHER_CAUSE_MS : WARNING_PERIOD_MS))) {
            warning = why;
            hasWarnedOfOutage |= why.startsWith(WAITS);
            warnedMs = nowMs;
            isDue(warnedMs + WARNING_PERIOD_MS);
            report(WARNING, why, null);
        }
    }

    /** Returns why the consumer makes no progress, other than a failed entry; {@code null} if it does. */
    private String lastingState() {
        if (obstacle != null) {
            return obstacle;
        }
        if (request != null && isDue(request.startedMs() + Math.min(LATE_MS, options.leaseMs() * 2 / 3))) {
            return "waits for the log to " + (readAtMs == NEVER ? "store" : "read") + " its position"
                    + world.whyLate().map(why -> ": " + why).orElse("");
        }
        if (readProblem != null || appendProblem != null) {
            return readProblem != null ? readProblem : appendProblem;
        }
        if (backlog.outage() != Backlog.Outage.NONE) {
            return WAITS + backlog.outage().why();
        }
        if (isOwner()
                && progressPosition >= 0
                && isDue(Math.max(progressMs, backlog.retry().atMs()) + STALLED_MS)) {
            return "has waited more than " + STALLED_MS / 1_000 + " s for its handler to "
                    + (backlog.hasOpen() ? "acknowledge" : "accept") + " offset " + progressPosition;
        }
        return null;
    }

    private void report(Level level, String text, Throwable cause) {
        world.report(level, withName(text), cause);
    }

    private String withName(String text) {
        return "Consumer " + assignment.name() + " " + text;
    }
}
