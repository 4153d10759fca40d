package io.replicatedlog.client.consumer;

import static java.util.logging.Level.INFO;
import static java.util.logging.Level.SEVERE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.Backlog.Batch;
import io.replicatedlog.client.consumer.Surroundings.Failure;
import java.util.Optional;
import java.util.function.Consumer;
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

    /** The pause before an append with output. The conditional append of a rewind needs such a gap. */
    private static final long OUTPUT_PAUSE_MS = 50;

    /** An instance that stands by reads no entries while the owner stores a position every second. */
    private static final long PROBE_DELAY_MS = POSITION_PERIOD_MS + 200;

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

    private final Assignment assignment;
    private final ConsumerOptions options;
    private final String self;
    private final Surroundings world;

    /** The log, and the offset from which the position's stream has no known entry; {@code null} before a read. */
    private Bookmark expected;

    /** The newest position; {@code null} while it is unknown or {@linkplain #obstacle unusable}. */
    private StoredPosition stored;

    private long storedSeenMs;

    /** Set once a feed from offset 0 has begun. It reports no loss of a whole stream, so a read must look for a trim. */
    private boolean mustCheckStart;

    /** The time since which this instance has seen unread entries behind {@link #stored}. */
    private long unreadSinceMs = NEVER;

    /** The time at which this instance first sent {@link #stored}; long ago if that is not known. */
    private long leaseStartMs = LONG_AGO;

    /** The number of appends, and the time at which the last one was first sent. */
    private long serial;

    private long sentMs = LONG_AGO;

    private Backlog backlog;
    private long demand;

    /** Set while the handler runs, also for an attempt that no longer counts. */
    private boolean isHandling;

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

    private long progressPosition;
    private long progressMs;
    private long warnedMs = LONG_AGO;

    /** The time until which a stop waits for the handler; {@link #NEVER} before the stop. */
    private long drainUntilMs = NEVER;

    private boolean isEnded;
    private Throwable endCause;

    /** The time of the current {@link #advance}, and the earliest later time that it has asked for. */
    private long nowMs;

    private long dueMs;

    private record Request(long startedMs) {}

    /** @param self the name of this instance, which no other instance ever has */
    ConsumerRules(Assignment assignment, ConsumerOptions options, String self, Surroundings world) {
        this.assignment = assignment;
        this.options = options;
        this.self = self;
        this.world = world;
        this.demand = options.isOnDemand() ? 0 : Long.MAX_VALUE;
        this.backlog = new Backlog(assignment, options, 0, 0);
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
        if (request == null && readAtMs == NEVER && mustCheckStart) {
            readAtMs = nowMs;
        }
        if (request == null && readAtMs != NEVER) {
            if (isDue(readAtMs)) {
                read();
            }
        } else if (request == null && stored != null && (isOwner() ? mustStore() : mayTakeOver())) {
            append();
        }
        subscribe();
        isDue(backlog.retry().atMs());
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

    private boolean mayTakeOver() {
        if (isStopping() || stored.owner().isEmpty()) {
            return !isStopping();
        }
        if (!backlog.hasUnacknowledged()) {
            return false;
        }
        unreadSinceMs = Math.min(unreadSinceMs, nowMs);
        return isDue(unreadSinceMs + stored.leaseMs());
    }

    private boolean mustStore() {
        boolean hasWork = backlog.hasUnacknowledged();
        return isDrained()
                || backlog.hasOutput() && isDue(storedSeenMs + OUTPUT_PAUSE_MS)
                || backlog.handledEnd() > stored.next() && isDue(sentMs + POSITION_PERIOD_MS)
                || hasWork && isDue(leaseStartMs + options.leaseMs() / 3);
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
                        assignment.streams(), batch.next(), backlog.generation(), owner, options.leaseMs(), serial)
                .toJson();
        Request sent = new Request(nowMs);
        request = sent;
        sentMs = nowMs;
        world.append(
                batch.output(),
                position,
                expected,
                offset -> answer(sent, () -> observe(offset, position)),
                failure -> answer(sent, () -> appendFailed(batch, failure)));
    }

    private void read() {
        Request sent = new Request(nowMs);
        request = sent;
        boolean checksStart = mustCheckStart;
        world.readPosition(
                page -> answer(sent, () -> {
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
        maySubscribe = true;
        readAtMs = NEVER;
        readProblem = null;
        if (!page.entries().isEmpty()) {
            observe(page.entries().get(0).offset(), page.entries().get(0).message());
        } else if (page.next().offset() >= expected.offset()) {
            // The consumer is new, or its position was trimmed or erased. Nothing from the log's start on is stored as
            // handled.
            if (backlog.savedEnd() < page.start()) { // another owner may have handled these entries
                restart(backlog.generation(), backlog.savedEnd());
            }
            if (page.erased() && page.next().offset() > expected.offset()) {
                report(
                        WARNING,
                        "has no position, because that was erased; it continues at offset "
                                + Math.max(backlog.savedEnd(), page.start()) + ", and may repeat entries",
                        null);
            }
            expected = page.next();
            obstacle = null;
            stored = new StoredPosition(assignment.streams(), 0, backlog.generation(), isOwner() ? self : "", 0, 0);
            leaseStartMs = LONG_AGO;
        }
    }

    /** Learns of an entry of the position's stream. */
    private void observe(long offset, String message) {
        if (offset < expected.offset()) {
            return;
        }
        boolean wasOwner = isOwner();
        String formerOwner = stored == null ? "" : stored.owner();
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
        unreadSinceMs = NEVER;
        // Not from the answer: a repeated request gets its old answer even after another instance has taken over.
        leaseStartMs = isOwner() && stored.serial() == serial ? sentMs : LONG_AGO;
        if (stored == null) {
            restart(backlog.generation(), 0);
            return;
        }
        if (isOwner() && stored.generation() == backlog.generation() && stored.next() <= backlog.position()) {
            backlog.saved(stored.next());
        } else {
            if (wasOwner && stored.generation() != backlog.generation()) {
                report(INFO, "was rewound to offset " + stored.next(), null);
            }
            restart(stored.generation(), stored.next());
        }
        if (!stored.owner().equals(formerOwner) && !stored.owner().isEmpty()) {
            report(
                    wasOwner ? WARNING : INFO,
                    isOwner()
                            ? "is active as " + self + ", from offset " + stored.next()
                            : "stands by; " + stored.owner() + (wasOwner ? " has taken over" : " is active"),
                    null);
        }
    }

    /** Returns the position in an entry, or {@code null} if any guess from it could skip entries. */
    private StoredPosition usable(long offset, String message) {
        StoredPosition found = StoredPosition.parse(offset, message).orElse(null);
        if (found != null && found.streams().equals(assignment.streams())) {
            obstacle = null;
            return found;
        }
        obstacle = (found == null
                        ? "has no valid position at offset " + offset
                        : "has a position in " + found.streams() + ", not in " + assignment.streams())
                + "; use another name, or set the position with: replicated-log consumers rewind " + assignment.name()
                + " --streams '" + assignment.streams() + "' --to OFFSET";
        return null;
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
        readAtMs = world.nowMs() + waitMs;
    }

    private void startOver() {
        report(WARNING, "starts over at the position in the new log: the log was restored or replaced", null);
        unsubscribe();
        restart(0, 0);
        expected = null;
        stored = null;
        request = null;
        obstacle = null;
        readProblem = null;
        appendProblem = null;
    }

    // --- subscriptions

    private void restart(long generation, long from) {
        entries = cancel(entries);
        backlog.abandon();
        backlog = new Backlog(assignment, options, generation, from);
        mustCheckStart = false;
        unreportedLoss = null;
    }

    private void subscribe() {
        if (maySubscribe && positions == null) {
            positions = new Subscription(assignment.positionStream(), expected, event -> {
                if (event instanceof FeedEvent.Entry entry) {
                    observe(entry.offset(), entry.message());
                }
            });
        }
        if (maySubscribe && entries == null && stored != null && (isOwner() || isDue(storedSeenMs + PROBE_DELAY_MS))) {
            entries = new Subscription(
                    assignment.streams(), new Bookmark(expected.logId(), backlog.readEnd()), this::receive);
        }
    }

    private void receive(FeedEvent event) {
        if (event instanceof FeedEvent.Trimmed) {
            noteLoss(backlog.readEnd(), event.bookmark().offset());
        } else if (backlog.readEnd() == 0) {
            mustCheckStart = true;
        }
        backlog.add(event);
    }

    private void checkStart(FeedPage page) {
        mustCheckStart = false;
        if (page.start() > 0) {
            noteLoss(0, page.start());
            backlog.add(new FeedEvent.Trimmed(new Bookmark(page.next().logId(), backlog.readEnd())));
        }
    }

    private void noteLoss(long from, long start) {
        unreportedLoss = "may have lost entries" + (from == 0 ? ", unless it is new" : "")
                + ": the log was trimmed to offset " + start + " before it had read that far";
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
        private final Consumer<FeedEvent> receiver;
        private final Runnable cancel;
        private boolean isCancelled;

        Subscription(String streams, Bookmark from, Consumer<FeedEvent> receiver) {
            this.receiver = receiver;
            this.cancel = world.follow(streams, from, this);
        }

        @Override
        public boolean hasRoom() {
            return this != entries || backlog.hasRoom();
        }

        @Override
        public void accept(FeedEvent event) {
            if (!isCancelled) {
                receiver.accept(event);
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
                && !isHandling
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
        isHandling = true;
        demand -= demand == Long.MAX_VALUE ? 0 : 1;
        return backlog.take();
    }

    void returned() {
        isHandling = false;
    }

    void acknowledge(Attempt attempt) {
        backlog.acknowledge(attempt);
    }

    void fail(Attempt attempt, String error, Throwable cause) {
        backlog.fail(attempt, error, world.nowMs()).ifPresent(text -> {
            warnOfEntry(text, cause);
            world.ifErased(attempt.entry(), () -> skipErased(attempt.entry()));
        });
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
        if (isStopping() && !isHandling && !backlog.hasOpen()) {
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
        restart(0, 0);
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
        return Optional.ofNullable(why).map(this::withName);
    }

    private void warnOfLastingState() {
        if (!isOwner() || !backlog.hasUnacknowledged()) {
            progressPosition = -1;
        } else if (backlog.position() != progressPosition) {
            progressPosition = backlog.position();
            progressMs = nowMs;
        }
        String why = lastingState();
        if (why != null && isDue(warnedMs + WARNING_PERIOD_MS)) {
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
