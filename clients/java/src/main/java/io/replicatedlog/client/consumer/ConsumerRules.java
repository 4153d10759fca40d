package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.Alarm.LONG_AGO;
import static io.replicatedlog.client.consumer.Alarm.NEVER;
import static java.util.logging.Level.INFO;
import static java.util.logging.Level.SEVERE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.Attempt.State;
import io.replicatedlog.client.consumer.Backlog.Batch;
import io.replicatedlog.client.consumer.Backlog.Trouble;
import io.replicatedlog.client.consumer.StoredPosition.Remarks;
import io.replicatedlog.client.consumer.StoredPosition.Setbacks;
import io.replicatedlog.client.consumer.Surroundings.Failure;
import io.replicatedlog.client.internal.threads.Backoff;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /** The least time between two positions that only record progress. */
    private static final long MIN_PERIOD_MS = 1_000;

    /** A position that saves this much of the handler's time does not wait for its period. */
    private static final long MUCH_WORK_MS = 1_000;

    /** An entry counts as at least this much work. */
    private static final long ENTRY_WORK_MS = 10;

    /** An idle consumer stores its position this often, and so stays ahead of retention. */
    static final long REFRESH_MS = 3_600_000;

    /** The pause before an append with output. The conditional append of an operator needs such a gap. */
    private static final long OUTPUT_PAUSE_MS = 50;

    /** An instance that stands by reads no entries while the owner stores a position every second. */
    private static final long PROBE_DELAY_MS = MIN_PERIOD_MS + 200;

    /** The time for storing the last position. */
    private static final long RELEASE_MS = 5_000;

    private static final Backoff BACK_OFF = new Backoff(50, 2_000);
    private static final long RECONNECT_MS = 1_000;

    /** The time after which a request without an answer is reported, unless the lease is over earlier. */
    private static final long LATE_MS = 5_000;

    private final Assignment assignment;
    private final ConsumerOptions options;
    private final String self;
    private final Surroundings world;

    private final Alarm alarm = new Alarm();
    private final OwnerSilence silence = new OwnerSilence();
    private final Warnings warnings;
    private final ErrorReports errors;
    private final HandlerCalls calls;

    /** The log, and the offset from which the position's stream has no known entry; {@code null} before a read. */
    private Bookmark expected;

    /** How far this instance had read a log that is gone; {@code null} unless that is still to be reported. */
    private Bookmark former;

    /** The last read of the position, which has the start and the end of the log; {@code null} before the first one. */
    private FeedPage lastRead;

    /** The newest position; {@code null} while it is unknown or {@linkplain #obstacle unusable}. */
    private StoredPosition stored;

    private long storedSeenMs;

    /** The time of {@link #stored} by the primary's clock; unknown for this instance's own positions. */
    private long storedTimestamp;

    /** Set once the instance has seen a position in this log. */
    private boolean hasSeenPosition;

    /** Set once a feed from offset 0 has begun. It reports no loss of a whole stream, so a read must look for a trim. */
    private boolean mustCheckStart;

    /** The time at which this instance first sent {@link #stored}, plus its grace; long ago if that is not known. */
    private long leaseStartMs = LONG_AGO;

    /** The number of appends, and the time at which the last one was first sent. */
    private long serial;

    private long sentMs = LONG_AGO;

    /** The work of the handler since that append. */
    private long unsentWorkMs;

    /** The time that this append has added to the lease. */
    private long graceMs;

    private Backlog backlog;

    /** The owner's own entries while {@link #backlog} is that of a retry; {@code null} if they must be read again. */
    private Backlog interrupted;

    /** The pending read or append; {@code null} for none. The answers to other requests are ignored. */
    private Request request;

    /** The time of the next read; no append is sent before its answer. */
    private long readAtMs = LONG_AGO;

    private int backOffs;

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

    /** The time until which a stop waits for the handler; {@link Alarm#NEVER} before the stop. */
    private long drainUntilMs = NEVER;

    private boolean isEnded;
    private Throwable endCause;

    private record Request(long startedMs) {}

    /** @param self the name of this instance, which no other instance ever has */
    ConsumerRules(Assignment assignment, ConsumerOptions options, String self, Surroundings world) {
        this.assignment = assignment;
        this.options = options;
        this.self = self;
        this.world = world;
        this.warnings = new Warnings(assignment, world);
        this.errors = new ErrorReports(world);
        this.calls = new HandlerCalls(options, world, warnings);
        this.backlog = new Backlog(assignment, options, 0, 0, RetryPlan.NONE);
    }

    /** Does what is due. @return the time of the next call, or {@link Alarm#NEVER} */
    long advance() {
        alarm.beginStep(world.nowMs());
        if (isStopping() && !isEnded) {
            endIfOver();
        }
        if (isEnded) {
            return NEVER;
        }
        calls.endOverruled(alarm).forEach(this::returned);
        startRetry();
        if (request == null && readAtMs == NEVER && mustCheckStart) {
            readAtMs = alarm.nowMs();
        }
        if (request == null && readAtMs != NEVER) {
            if (alarm.isDue(readAtMs)) {
                read(false);
            }
        } else if (request == null && stored != null && (isOwner() ? mustStore() : mayTakeOver())) {
            append();
        }
        subscribe();
        checkNextEntry();
        backlog.setAlarm(alarm);
        warnings.noteProgress(isOwner() && backlog.hasUnacknowledged() ? backlog.position() : -1, alarm.nowMs());
        warnings.ofLastingState(lastingState(), !backlog.outage().isEmpty(), alarm);
        return alarm.dueMs();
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
        return alarm.isDue(storedSeenMs + REFRESH_MS)
                || stored.serial() == 0 && !backlog.isRetry() && backlog.position() >= expected.offset()
                || backlog.isRetry() && backlog.position() >= backlog.plan().until();
    }

    /** Also starts the read that ends each part of the owner's lease. */
    private boolean mayTakeOver() {
        if (isStopping() || calls.areOverruled()) {
            return false;
        }
        if (stored.owner().isEmpty()) {
            return true;
        }
        if (!hasWork()) {
            return false;
        }
        if (silence.isLongEnough(wasIdle())) {
            return true;
        }
        if (silence.isPartOver(stored.leaseMs(), wasIdle(), alarm)) {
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
        return !calls.areOverruled() // silence lets a standby continue
                && (backlog.hasOutput() && alarm.isDue(storedSeenMs + OUTPUT_PAUSE_MS)
                        || backlog.handledEnd() > storedPlace() && isProgressDue()
                        || hasOtherRemarks() && alarm.isDue(sentMs + MIN_PERIOD_MS)
                        || backlog.hasUnacknowledged() && alarm.isDue(leaseStartMs + options.leaseMs() / 3)
                        || lostBelow > 0
                        || !namesSuspect()
                        || isRefreshDue());
    }

    private boolean isProgressDue() {
        boolean isUrgent = unsentWorkMs >= MUCH_WORK_MS || stored.plan().isAsked();
        return isUrgent && alarm.isDue(sentMs + MIN_PERIOD_MS)
                || alarm.isDue(leaseStartMs + Math.min(MIN_PERIOD_MS, options.positionPeriodMs()));
    }

    /**
     * An owner with little work delays its next position. A standby takes the handled entries for unread ones meanwhile, so the lease
     * grows by that delay. A position without progress has no grace: after a start or an operator's change, a person waits for the next one.
     */
    private long graceAfter(Batch batch) {
        boolean hasLittleWork = isOwner()
                && stored.serial() > 0
                && batch.output().isEmpty()
                && unsentWorkMs > 0
                && sentMs + 2 * unsentWorkMs < alarm.nowMs();
        return hasLittleWork ? Math.max(0, options.positionPeriodMs() - MIN_PERIOD_MS) : 0;
    }

    private boolean hasOtherRemarks() {
        Remarks now = remarks(troubles(), 0);
        return !stored.remarks().waiting().equals(now.waiting())
                || !stored.remarks().failing().equals(now.failing());
    }

    private List<Trouble> troubles() {
        return !backlog.hasTroubles() && interrupted == null
                ? List.of()
                : Stream.concat(
                                backlog.troubles(),
                                Stream.ofNullable(interrupted).flatMap(Backlog::troubles))
                        .limit(Remarks.MAX_FAILING)
                        .toList();
    }

    private Remarks remarks(List<Trouble> troubles, int takeOvers) {
        int inARow = backlog.isRetry() ? stored.remarks().inARow() : backlog.failedInARow();
        return new Remarks(
                backlog.outage(),
                troubles.isEmpty()
                        ? List.of()
                        : troubles.stream().map(Trouble::entry).toList(),
                takeOvers,
                options.pauseAfter() < Integer.MAX_VALUE ? inARow : 0);
    }

    /** Returns the stored position in the offsets of the backlog. */
    private long storedPlace() {
        return backlog.isRetry() ? stored.plan().from() : stored.next();
    }

    /** Returns whether the next owner would blame the right entry for the end of this instance, or rightly none. */
    private boolean namesSuspect() {
        int attempts = backlog.attemptsIfFatal();
        return stored.attempts() == attempts && (attempts == 0 || storedPlace() == backlog.position());
    }

    private void append() {
        if (unreportedLoss != null) {
            warnings.report(WARNING, unreportedLoss);
            unreportedLoss = null;
        }
        Batch batch = backlog.batch();
        String owner = isDrained() && batch.isAll() ? "" : self;
        List<Trouble> troubles = troubles();
        errors.send(troubles);
        serial++;
        graceMs = graceAfter(batch);
        String position = new StoredPosition(
                        assignment.streams(),
                        backlog.isRetry() ? stored.next() : batch.next(),
                        backlog.generation(),
                        owner,
                        Math.min(options.leaseMs() + graceMs, ConsumerOptions.MAX_LEASE.toMillis()),
                        serial,
                        owner.isEmpty() ? 0 : attemptsIfFatal(batch),
                        setbacksAfter(batch),
                        remarks(troubles, takeOversAfter(batch)))
                .toJson(options.hasErasures());
        Request sent = new Request(alarm.nowMs());
        request = sent;
        sentMs = alarm.nowMs();
        unsentWorkMs = 0;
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
        if (!options.isParallel()
                || batch.next() != storedPlace()
                || !backlog.outage().isEmpty()) {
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
                backlog.isRetry() ? before.plan().after(batch.next()) : before.plan(),
                Math.max(before.lostBelow(), lostBelow),
                backlog.isRetry()
                        ? before.aside()
                        : before.aside().tailSet(Math.max(stored.next(), batch.next()), true));
    }

    /** @param endsPart true if an answer shows that the log was there for a part of the owner's lease */
    private void read(boolean endsPart) {
        Request sent = new Request(alarm.nowMs());
        request = sent;
        readAtMs = alarm.nowMs();
        boolean checksStart = mustCheckStart;
        world.readPosition(
                page -> answer(sent, () -> {
                    silence.noteRead(endsPart);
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
            Optional.ofNullable(former).ifPresent(gone -> warnings.ofNewLog(gone, expected.logId()));
            former = null;
        }
        lastRead = page;
        maySubscribe = true;
        readAtMs = NEVER;
        readProblem = null;
        if (!page.entries().isEmpty()) {
            FeedEvent.Entry last = page.entries().get(0);
            boolean isFirst = !hasSeenPosition && world.nowMs() < LATE_MS;
            observe(last.offset(), last.timestamp(), last.message());
            // Only here does a wall clock count, so a wrong one causes at most one early take-over.
            if (isFirst && stored != null && world.wallClockMs() >= last.timestamp() + 2 * stored.leaseMs()) {
                silence.noteStalePosition();
            }
        } else if (page.next().offset() >= expected.offset()) {
            observeNone(page);
        }
    }

    /** The consumer is new, or its position was trimmed or erased. Nothing from the log's start on is stored as handled. */
    private void observeNone(FeedPage page) {
        if (stored == null) {
            startAsNew(backlog.generation(), options.isFromEnd() && !page.erased());
        } else if (!backlog.isRetry() && backlog.savedEnd() < page.start()) {
            restart(
                    backlog.generation(),
                    backlog.savedEnd(),
                    RetryPlan.NONE); // another owner may have handled these entries
        }
        if (page.erased() && page.next().offset() > expected.offset()) {
            warnings.report(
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
    private void startAsNew(long generation, boolean isAtEnd) {
        restart(generation, isAtEnd ? lastRead.committed() : lastRead.start(), RetryPlan.NONE);
        if (isAtEnd) {
            warnings.report(
                    WARNING, "has no position, and begins at the end of the log, at offset " + lastRead.committed());
        } else if (lastRead.start() > 0) {
            unreportedLoss =
                    "may have lost entries, unless it is new: it has no position, and the log starts at offset "
                            + lastRead.start();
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
        backOffs = 0;
        appendProblem = null;
        stored = usable(offset, message);
        storedSeenMs = world.nowMs();
        storedTimestamp = timestamp;
        silence.noteNewPosition();
        // Not from the answer: a repeated request gets its old answer even after another instance has taken over.
        leaseStartMs = isOwner() && stored.serial() == serial ? sentMs + graceMs : LONG_AGO;
        if (stored == null) {
            restart(backlog.generation(), 0, RetryPlan.NONE);
        } else if (stored.isDeleted()) {
            observeDeletion();
        } else {
            hasSeenPosition = true;
            continueAtStored(wasOwner);
            reportOwner(wasOwner, formerOwner);
            if (isOwner() && stored.serial() > 0 && mayHaveEndedOwner && hasSuspects()) {
                backlog.suspect(offset, stored.attempts()).ifPresent(text -> warnings.ofEntry(text, null));
            }
        }
    }

    private void continueAtStored(boolean wasOwner) {
        lostBelow = lostBelow > stored.setbacks().lostBelow() ? lostBelow : 0;
        boolean isSameOwner = isOwner() && stored.generation() == backlog.generation();
        if (isSameOwner && (!backlog.isRetry() || isSameRetry()) && storedPlace() <= backlog.position()) {
            backlog.saved(storedPlace());
            passEntriesSetAside();
            return;
        }
        if (wasOwner && stored.generation() != backlog.generation()) {
            warnings.report(INFO, "was rewound to offset " + stored.next());
        }
        if (stored.serial() == 0 || stored.generation() != backlog.generation()) {
            calls.overruleAll();
        }
        if (isSameOwner && interrupted != null && stored.next() <= interrupted.position()) {
            backlog.abandon();
            continueBeside(interrupted);
        } else {
            restartAtStored();
        }
    }

    /** Returns whether the stored plan differs from that of the backlog only by its progress. */
    private boolean isSameRetry() {
        return stored.plan().isAsked() && stored.plan().equals(backlog.plan().after(storedPlace()));
    }

    private void restartAtStored() {
        RetryPlan plan = stored.plan();
        restart(stored.generation(), plan.isAsked() ? plan.from() : stored.next(), plan);
        backlog.continueRow(plan.isAsked() ? 0 : stored.remarks().inARow());
        passEntriesSetAside();
    }

    /** Turns to the retry that the position asks for, or back to the owner's own entries. Those keep what is done with them. */
    private void continueBeside(Backlog own) {
        RetryPlan plan = stored.plan();
        turnTo(plan.isAsked() ? new Backlog(assignment, options, stored.generation(), plan.from(), plan) : own);
        interrupted = plan.isAsked() ? own : null;
        passEntriesSetAside();
    }

    private void passEntriesSetAside() {
        Backlog own = backlog.isRetry() ? interrupted : backlog;
        if (own != null) {
            own.setAside(stored.setbacks().aside()).stream()
                    .filter(running -> !calls.overrule(running))
                    .forEach(own::free);
        }
    }

    private void reportOwner(boolean wasOwner, String formerOwner) {
        if (!stored.owner().equals(formerOwner) && !stored.owner().isEmpty()) {
            warnings.report(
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
            startAsNew(stored.generation(), options.isFromEnd());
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

    private void appendFailed(Batch batch, Failure failure) {
        String why = failure.cause().getMessage();
        if (failure.kind() == Failure.Kind.REFUSED && !batch.output().isEmpty()) {
            backlog.refused(batch, why, world.nowMs()).ifPresent(text -> warnings.ofEntry(text, null));
            return;
        }
        if (failure.kind() != Failure.Kind.MOVED) {
            appendProblem = "cannot store its position: " + why;
        }
        readAgain(failure, backOff());
    }

    private long backOff() {
        int earlier = backOffs++;
        return earlier == 0 ? 0 : BACK_OFF.ms(earlier - 1);
    }

    private void readAgain(Failure failure, long waitMs) {
        if (failure.kind() == Failure.Kind.FORBIDDEN) {
            abort(
                    String.valueOf(failure.cause().getMessage()).contains("belongs to a mirror")
                            ? "its name is taken"
                            : "its token lacks a role; it needs to read its streams, and log-consumer:NAME or log-writer",
                    failure.cause());
        } else if (failure.kind() == Failure.Kind.REPLACED) {
            startOver();
        }
        silence.forget(); // the owner may have met the same failure
        readAtMs = world.nowMs() + waitMs;
    }

    /** Forgets all requests, subscriptions and attempts, because any of them may never end. */
    void recover(String why) {
        if (!isEnded) {
            warnings.report(WARNING, "connects again, and may repeat entries: " + why);
            unsubscribe();
            int inARow = backlog.failedInARow();
            restart(backlog.generation(), backlog.savedEnd(), backlog.plan());
            backlog.continueRow(inARow);
            if (stored != null) {
                passEntriesSetAside();
            }
            request = null;
            readAtMs = LONG_AGO;
        }
    }

    private void startOver() {
        former = expected == null ? former : new Bookmark(expected.logId(), backlog.readEnd());
        unsubscribe();
        world.forgetEntries();
        restart(0, 0, RetryPlan.NONE);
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
                && calls.isEmpty()
                && !backlog.hasOpen()
                && !backlog.hasOutput()
                && backlog.handledEnd() <= stored.next()
                && request == null) {
            if (isOwner() && !mustCheckStart) {
                continueBeside(backlog);
            } else {
                restartAtStored();
            }
        }
    }

    private boolean isRetryDue() {
        return stored != null && stored.plan().isAsked() && !backlog.isRetry();
    }

    /** @param plan counts only if it asks for a retry */
    private void restart(long generation, long from, RetryPlan plan) {
        backlog.abandon();
        turnTo(new Backlog(assignment, options, generation, from, plan));
        interrupted = null;
        unreportedLoss = null;
        lostBelow = 0;
    }

    private void turnTo(Backlog next) {
        entries = cancel(entries);
        calls.markStale();
        warnings.forgetOutage();
        mustCheckStart = false;
        backlog = next;
    }

    private void subscribe() {
        if (maySubscribe && positions == null) {
            positions = new Subscription(assignment.positionStream(), expected);
        }
        if (maySubscribe
                && entries == null
                && stored != null
                && (isOwner() || alarm.isDue(storedSeenMs + PROBE_DELAY_MS))) {
            entries = new Subscription(backlog.streams(), new Bookmark(expected.logId(), backlog.readEnd()));
        }
    }

    private void receive(FeedEvent event, FeedEvent.Entry toHandle, boolean isLost) {
        if (backlog.isRetry() && backlog.readEnd() >= backlog.plan().until()) {
            return;
        }
        if (event instanceof FeedEvent.Trimmed || isLost) {
            noteLoss(event.bookmark().offset());
        } else if (backlog.readEnd() == 0) {
            mustCheckStart = true;
        }
        backlog.add(event, toHandle, world.nowMs());
    }

    private void checkStart(FeedPage page) {
        mustCheckStart = false;
        if (page.start() > 0) {
            noteLoss(page.start());
            backlog.add(
                    new FeedEvent.Trimmed(new Bookmark(page.next().logId(), backlog.readEnd())), null, world.nowMs());
        }
    }

    /** Makes the next position record a loss that the inbox has found, unless the log was replaced meanwhile. */
    void noteLoss(Bookmark below) {
        if (expected != null && expected.logId().equals(below.logId())) {
            lostBelow = Math.max(lostBelow, below.offset());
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
        private final RetryPlan plan = backlog.plan();
        private final Runnable cancel;
        private boolean isCancelled;

        Subscription(String streams, Bookmark from) {
            this.cancel = world.follow(streams, from, this);
        }

        @Override
        public boolean wants(long record) {
            return plan.wants(record);
        }

        @Override
        public boolean hasRoom() {
            return this != entries || backlog.hasRoom(world.nowMs());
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
        calls.request(more);
    }

    long demand() {
        return calls.demand();
    }

    /** Returns whether the handler could receive an entry at the time of the last {@link #advance}. */
    boolean canDeliver() {
        Attempt next = nextEntry();
        return next != null && Freshness.isFresh(next, alarm.nowMs());
    }

    /** Returns the entry that the handler is to receive unless it is erased; {@code null} for none. */
    private Attempt nextEntry() {
        boolean mayBegin = isOwner()
                && alarm.nowMs() < leaseStartMs + options.leaseMs() * 2 / 3
                && !isStopping()
                && calls.hasRoom()
                && !isRetryDue()
                && namesSuspect();
        return mayBegin ? backlog.next(alarm.nowMs()) : null;
    }

    /** An erasure must also reach the copy that this instance has read before. */
    private void checkNextEntry() {
        Attempt next = nextEntry();
        int most = next == null || Freshness.isFresh(next, alarm.nowMs()) ? 0 : backlog.freshness.beginCheck(alarm);
        if (most == 0) {
            return;
        }
        Backlog asking = backlog;
        world.reread(
                asking.streams(),
                new Bookmark(expected.logId(), next.place()),
                asking.countFrom(next, most),
                page -> {
                    asking.freshness.checked(page.committed());
                    asking.checked(next.place(), page, world.nowMs())
                            .forEach(erased -> warnings.report(
                                    INFO, "skips the entry at offset " + erased.offset() + ", which was erased"));
                },
                () -> asking.freshness.checkFailed(world.nowMs()));
    }

    /**
     * Must directly follow {@link #advance}.
     *
     * @return the entry for which the caller calls the handler at once, and then {@link #returned}; or {@code null}
     */
    Attempt deliver() {
        Attempt next = nextEntry();
        if (next == null || !Freshness.isFresh(next, alarm.nowMs())) {
            return null;
        }
        next.begunMs = alarm.nowMs();
        backlog.begin(next);
        calls.begin(next);
        return next;
    }

    /** @return false if the instance has stopped waiting for this call of the handler */
    boolean returned(Attempt attempt) {
        if (attempt.state == State.SKIPPED) {
            backlog.free(attempt);
        }
        return calls.returned(attempt);
    }

    /** Returns the attempts for which the instance waits to return. */
    List<Attempt> handling() {
        return calls.all();
    }

    void acknowledge(Attempt attempt) {
        backlog.acknowledge(attempt);
        if (attempt.state == State.ACKNOWLEDGED) {
            unsentWorkMs += Math.max(ENTRY_WORK_MS, world.nowMs() - attempt.begunMs);
            warnings.ofLoop(attempt);
        }
    }

    /** @param isPlatformStopping true if the process or the handler's executor is stopping, which may have caused the failure */
    void fail(Attempt attempt, String error, Throwable cause, boolean isPlatformStopping) {
        if (isStopping() || isPlatformStopping) {
            backlog.excuse(attempt, world.nowMs());
        } else {
            backlog.fail(attempt, error, HandlerUnavailableException.waitMsIn(cause), world.nowMs())
                    .ifPresent(text -> warnings.ofEntry(text, cause));
        }
    }

    /**
     * The handler cannot work on this entry now, and perhaps on no other one.
     *
     * @param askedMs the wait that the handler has asked for
     */
    void await(Attempt attempt, String why, long askedMs) {
        backlog.await(attempt, why, askedMs, world.nowMs());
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
        if (isStopping() && calls.isEmpty() && !backlog.hasOpen()) {
            drainUntilMs = Math.min(drainUntilMs, alarm.nowMs());
        }
        return alarm.isDue(drainUntilMs);
    }

    private void endIfOver() {
        if (!isDrained()) {
            return;
        }
        boolean mayBecomeOwner = stored != null && sentMs >= storedSeenMs && (request != null || readAtMs != NEVER);
        if (!isOwner() && !mayBecomeOwner) {
            end();
        } else if (alarm.isDue(drainUntilMs + RELEASE_MS)) {
            warnings.report(
                    WARNING, "was closed before it could store its position; the next owner may repeat entries", null);
            end();
        }
    }

    /** Ends at once, without storing the position. */
    void abort(String why, Throwable cause) {
        if (!isEnded) {
            endCause = cause;
            obstacle = "has stopped: " + why + " (" + cause + ")";
            warnings.report(SEVERE, obstacle, cause);
            end();
        }
    }

    private void end() {
        unsubscribe();
        restart(0, 0, RetryPlan.NONE);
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
        return Optional.ofNullable(why).map(warnings::withName);
    }

    /** Returns the offset below which the newest position reports a loss; 0 for none. */
    long lostBelow() {
        return stored == null ? 0 : stored.setbacks().lostBelow();
    }

    /** Returns the number of failed entries in the newest position. */
    long failedEntries() {
        return stored == null ? 0 : stored.setbacks().failed();
    }

    /** Returns why the consumer makes no progress, other than a failed entry; {@code null} if it does. */
    private String lastingState() {
        if (obstacle != null) {
            return obstacle;
        }
        if (request != null && alarm.isDue(request.startedMs() + Math.min(LATE_MS, options.leaseMs() * 2 / 3))) {
            return "waits for the log to " + (readAtMs == NEVER ? "store" : "read") + " its position"
                    + world.whyLate().map(why -> ": " + why).orElse("");
        }
        if (readProblem != null || appendProblem != null) {
            return readProblem != null ? readProblem : appendProblem;
        }
        return backlog.outage().isEmpty() ? warnings.stall(backlog, alarm) : Warnings.WAITS + backlog.outage();
    }
}
