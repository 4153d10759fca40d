package io.replicatedlog.primary;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Progress;
import io.replicatedlog.time.RetryPause;
import io.replicatedlog.time.Scheduler;
import io.replicatedlog.tracing.Tracing;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Logger;

/**
 * Sends the log to one secondary. A task makes the call that {@link ReplicationProgress} asks for, passes the answer to the
 * {@link PrimaryLog}, and then starts the next call. Calls to a distant secondary overlap.
 *
 * <p>Thread-safe: its collaborators are. The monitor guards {@link #retry}, and makes the result of a call reach the progress and the
 * log in one step, so that both see the results in the same order. It is not held while the listener runs.
 */
public final class SecondaryReplicator {

    private static final Logger LOG = Logger.getLogger(SecondaryReplicator.class.getName());

    /** The longest time between two log lines about a catch-up without progress. */
    private static final long MAX_STALLED_LINE_PAUSE_MS = 10 * 60_000;

    private final Member member;
    private final Peer peer;
    private final PrimaryLog log;
    private final ReplicationProgress progress;
    private final BatchDelay batchDelay;
    private final RetryPause stalledLines;
    private final Progress catchUp;
    private final Services services;
    private final Meters meters;

    /** The committed offset in the last call. */
    private final AtomicLong told = new AtomicLong(-1);

    /** Set while a timer waits for the time of the next overlapping call. */
    private final AtomicBoolean isPacing = new AtomicBoolean();

    /** Cancels the next attempt after a failure. Guarded by the monitor. */
    private Runnable retry = () -> {};

    /** Set from a refusal for committed entries that this primary lacks, until the secondary has matched this epoch. */
    private volatile boolean isDiverged;

    /** Changes under the monitor. */
    private volatile boolean isRetired;

    /** Set from any refusal until the next acknowledgement. */
    private volatile boolean isRefusing;

    /** @param round in which the batch was read */
    private record Sent(ReplicationProgress.Call call, Batch batch, long round) {}

    /** An answer that was not ignored, with the state before it. */
    private record Counted(
            ReplicationProgress.Answer answer, boolean isPossible, long heldBefore, int failuresBefore) {}

    /** Metrics of the calls to one secondary. Thread-safe. */
    public interface Meters {

        /** Discards all measurements. */
        Meters NONE = new Meters() {
            @Override
            public void acknowledged(int entries, long nanos) {}

            @Override
            public void failed() {}
        };

        /** Records an acknowledged call with entries. */
        void acknowledged(int entries, long nanos);

        /** Records a failed call that will be repeated. */
        void failed();
    }

    /** Receives the results of calls. Called without a lock. */
    public interface Listener {

        /** The secondary follows the epoch and has answered, possibly without new entries. */
        void acknowledged(Member member);

        /** A call has ended well, and the next one has started if it was due. */
        default void callEnded(SecondaryReplicator replicator) {}

        /** The secondary does not follow the epoch. */
        void notFollowing(Member member);

        /** The epoch has ended: a node has voted in or follows a higher epoch of this log. */
        void fenced(Epoch over, ReplicationRefusedException by);
    }

    /**
     * Services that all replicators of a node share.
     *
     * @param executor runs the tasks
     * @param overlapping waits for the answers to calls that overlap, so that a secondary blocks at most one task
     * @param ids detects one node under two URLs
     * @param traces of the appends in a call
     */
    public record Services(
            Executor executor,
            Executor overlapping,
            Scheduler scheduler,
            Clock clock,
            NodeIds ids,
            Tracing traces,
            Listener listener) {}

    /**
     * @param maxGatherNs how long a call with entries may wait for more of them, in nanoseconds
     * @param manyEntries catching up is logged only if more entries than this are missing
     */
    public SecondaryReplicator(
            Member member,
            Peer peer,
            PrimaryLog log,
            ReplicationProgress progress,
            long maxGatherNs,
            long manyEntries,
            Services services,
            Meters meters) {
        this.member = member;
        this.peer = peer;
        this.log = log;
        this.progress = progress;
        this.batchDelay = new BatchDelay(maxGatherNs);
        this.catchUp = new Progress("entries", manyEntries);
        this.services = services;
        this.stalledLines = new RetryPause(services.clock(), 0, MAX_STALLED_LINE_PAUSE_MS);
        this.meters = meters;
    }

    public Member member() {
        return member;
    }

    /** Starts a call if one is due. Call it whenever something may have changed. */
    public void wake() {
        progress.want(log.round());
        // Without an epoch there is nothing to send; the next epoch wakes the replicators.
        if (log.currentEpoch().isPresent() && !isRetired) {
            progress.reserveCall(nowMs(), log.end()).ifPresentOrElse(this::start, this::wakeForNextCall);
        }
    }

    private void wakeForNextCall() {
        OptionalLong dueMs = progress.nextCallMs(log.end());
        if (dueMs.isPresent() && isPacing.compareAndSet(false, true)) {
            try {
                services.scheduler().after(Math.max(1, dueMs.getAsLong() - nowMs()), () -> {
                    isPacing.set(false);
                    wake();
                });
            } catch (RuntimeException | Error e) {
                BrokenClasses.check(e);
                isPacing.set(false);
                LOG.log(FINE, "Cannot schedule the next call; the next append or answer starts it", e);
            }
        }
    }

    /** As {@link #wake}, after the appends of a request. */
    void appended() {
        batchDelay.appended();
        wake();
    }

    /**
     * Sends the committed offset in a batch without entries, if the secondary lacks it and no other call is running or
     * due. A later batch does not wait for this call. Its answer is not needed, and an idle probe makes up for its loss.
     */
    void notifyOfCommit() {
        long committed = log.committed();
        Optional<ReplicationProgress.Call> call =
                told.get() != committed && log.isEstablished() ? progress.idleAt(log.end()) : Optional.empty();
        if (call.isPresent() && told.getAndSet(committed) != committed) {
            try {
                services.executor().execute(() -> sendNotice(call.get()));
            } catch (RuntimeException | Error e) { // also an Error: the system may be out of threads
                BrokenClasses.check(e);
                LOG.log(FINE, e, () -> "Cannot send the committed offset to " + member);
            }
        }
    }

    private void sendNotice(ReplicationProgress.Call call) {
        Failure.staged(() -> {
                    Batch batch = log.read(member, call);
                    return batch == null
                            ? CompletableFuture.completedFuture(null)
                            : Tracing.untraced(() -> peer.replicate(batch));
                })
                .exceptionally(failure -> {
                    LOG.log(FINE, failure, () -> "Cannot send the committed offset to " + member);
                    return null;
                });
    }

    private void start(ReplicationProgress.Call call) {
        try {
            services.executor().execute(() -> run(call));
        } catch (RuntimeException | Error e) { // also an Error: the system may be out of threads
            BrokenClasses.check(e);
            String why = "this node cannot start a thread for the call: " + e.getMessage();
            failed(call, Optional.empty(), new NotAcknowledgedException(why, false));
        }
    }

    /** Starts again after a change of the log or the epoch. */
    public void reset() {
        isDiverged = false;
        isRefusing = false;
        progress.reset();
    }

    /** As {@link ReplicationProgress#isSilent}, unless the secondary refuses this primary. */
    boolean isSilent(long graceMs) {
        return !isRefusing && progress.isSilent(nowMs(), graceMs);
    }

    long bulkMs() {
        return progress.bulkMs(nowMs());
    }

    boolean isDiverged() {
        return isDiverged;
    }

    /** Updates the health from heartbeats, and aborts a call that exceeds its time limit. */
    public void health(Health before, Health now) {
        boolean stops = now == Health.UNHEALTHY;
        if (stops != (before == Health.UNHEALTHY)) {
            long held = log.held(member); // 0 until it has responded in this epoch
            LOG.info(() -> "Replication to " + member + (stops ? " paused: no heartbeat" : " resumed")
                    + (held == 0 ? "" : "; " + (log.end() - held) + " entries behind at offset " + held));
        }
        progress.health(now);
        if (progress.isOverdue(nowMs())) {
            LOG.warning("Replication to " + member + ": aborting a call that hangs");
            peer.abort();
        }
        wake();
    }

    /** Cancels the next attempt. A later {@link #wake} still starts a call. */
    public synchronized void stop() {
        retry.run();
    }

    /** Ends this replicator for good. If its secondary is added again, the answers to two replicators must not mix. */
    synchronized void retire() {
        isRetired = true;
        stop();
    }

    public ReplicationProgress.Status status() {
        return progress.status(log.end());
    }

    /** The estimated time until the secondary has caught up, in seconds; empty if short or unknown. */
    public OptionalLong remainingSeconds() {
        return status().state() == ReplicationProgress.State.SENDING
                ? catchUp.remainingSeconds()
                : OptionalLong.empty();
    }

    private void run(ReplicationProgress.Call call) {
        orFail(call, Optional.empty(), () -> {
            if (call.maxEntries() > 0) {
                batchDelay.await(log.end() - call.from());
            }
            long round = log.round(); // read before the batch, so the call surely belongs to this round or a later one
            Batch batch = log.read(member, call);
            if (batch == null) {
                abandon(call);
                return;
            }
            told.set(batch.committed());
            progress.sent(nowMs(), batch.records());
            Sent sent = new Sent(call, batch, round);
            wake();
            if (!progress.overlaps(call) || !handOver(sent)) {
                send(sent);
            }
        });
    }

    /** Fails the call if a step throws. Also for an Error: otherwise this call would never end, and replication would stop for ever. */
    private void orFail(ReplicationProgress.Call call, Optional<Batch> batch, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            BrokenClasses.check(e);
            failed(call, batch, e);
        }
    }

    /** @return false if no thread is free */
    private boolean handOver(Sent sent) {
        try {
            services.overlapping().execute(() -> orFail(sent.call(), Optional.empty(), () -> send(sent)));
            return true;
        } catch (RuntimeException | Error e) { // also an Error: the system may be out of threads
            BrokenClasses.check(e);
            return false;
        }
    }

    private void send(Sent sent) {
        Batch batch = sent.batch();
        int count = batch.records().count();
        long startNs = services.clock().nanoTime();
        // A real peer blocks this thread until the secondary has answered. A simulated one answers later.
        Failure.staged(() -> services.traces()
                        .inReplicationSpan(
                                log.traces(batch), batch.records().first(), count, () -> peer.replicate(batch)))
                .whenComplete(checked((answer, failure) -> orFail(sent.call(), Optional.of(batch), () -> {
                    long tookNs = services.clock().nanoTime() - startNs;
                    if (failure == null) {
                        if (count > 0) {
                            meters.acknowledged(count, tookNs);
                        }
                        answered(sent, answer, tookNs);
                    } else {
                        failed(sent.call(), Optional.of(batch), Failure.unwrap(failure));
                    }
                })));
    }

    private void abandon(ReplicationProgress.Call call) {
        synchronized (this) {
            progress.abandoned(call);
        }
        wake();
    }

    private void answered(Sent sent, Acknowledgement answer, long tookNs) {
        Optional<Member> alias = services.ids().claim(member, answer.node());
        if (alias.isPresent()) {
            log.refused(member, sent.batch().currentEpoch());
            services.listener().notFollowing(member);
            peer.abort(); // the next connection looks the name up again
            throw new NotAcknowledgedException(
                    member + " and " + alias.get() + " are the same node, " + answer.node()
                            + ", which counts once; unless a stopped node's address was reused, remove one of the two URLs from the configuration",
                    false);
        }
        Batch batch = sent.batch();
        if (!log.currentEpoch().equals(Optional.of(batch.currentEpoch()))) {
            abandon(sent.call());
            return;
        }
        Optional<Counted> counted = count(sent, answer, tookNs);
        if (counted.isPresent()) {
            if (counted.get().isPossible()) {
                tellListener(counted.get());
            }
            report(batch, answer.end(), counted.get());
            if (counted.get().answer() == ReplicationProgress.Answer.NOT_COUNTED) {
                tryAgain();
                return;
            }
        }
        wake();
        services.listener().callEnded(this);
    }

    /** The listener writes to the disk. If that fails, so does the call, and the backoff grows. */
    private void tellListener(Counted counted) {
        try {
            services.listener().acknowledged(member);
        } catch (RuntimeException | Error e) {
            progress.resumeFailures(counted.failuresBefore());
            throw e;
        }
    }

    /** Passes an answer to the waiting clients, and then ends its call. Returns empty if the answer is ignored. */
    private synchronized Optional<Counted> count(Sent sent, Acknowledgement answer, long tookNs) {
        if (isRetired || progress.ignores(nowMs(), sent.call(), answer)) {
            return Optional.empty();
        }
        long end = log.end();
        long heldBefore = 0;
        int failuresBefore = progress.status(end).failures();
        boolean isPossible = ReplicationProgress.isPossible(answer.end(), end);
        if (isPossible) {
            isRefusing = false;
            isDiverged = isDiverged && answer.end() < sent.batch().start();
            heldBefore = log.acknowledge(member, sent.batch().currentEpoch(), sent.round(), answer);
        }
        ReplicationProgress.Answer meaning = progress.acknowledged(nowMs(), sent.call(), answer, tookNs, end);
        return Optional.of(new Counted(meaning, isPossible, heldBefore, failuresBefore));
    }

    private void report(Batch batch, long heldEnd, Counted counted) {
        long heldBefore = counted.heldBefore();
        int failuresBefore = counted.failuresBefore();
        if (catchUp.update(nowMs(), log.end() - heldEnd)
                && (catchUp.remainingSeconds().isPresent() || stalledLines.tryAttempt())) {
            LOG.info("Replication to " + member + " is catching up: " + catchUp.describe());
        }
        if (heldEnd < heldBefore) {
            LOG.warning("Secondary " + member + " lost data: it holds " + heldEnd + " entries, but had acknowledged "
                    + heldBefore + "; the primary sends the rest again");
        }
        if (counted.answer() == ReplicationProgress.Answer.CAUGHT_UP) {
            LOG.info(() -> "Replication to " + member + " has caught up at offset " + heldEnd
                    + (failuresBefore > 0 ? ", after " + failuresBefore + " failed calls in a row" : ""));
        } else {
            LOG.log(
                    FINE,
                    () -> member + " acknowledged " + heldEnd + " after "
                            + batch.records().count() + " entries");
        }
    }

    /** @param sent empty if the call failed before it was sent */
    private void failed(ReplicationProgress.Call call, Optional<Batch> sent, Throwable failure) {
        boolean waits = countFailure(call, sent, failure);
        if (sent.isPresent() && failure instanceof ReplicationRefusedException refused) {
            refused(sent.get(), refused);
        }
        if (waits) {
            tryAgain();
        } else {
            wake();
        }
    }

    /** Ends a failed call, and returns whether the next one has to wait. The calls of one window count as one failure. */
    private synchronized boolean countFailure(ReplicationProgress.Call call, Optional<Batch> sent, Throwable failure) {
        if (sent.isPresent() && failure instanceof ReplicationRefusedException refused) {
            isDiverged = refused.reason() == ReplicationRefusedException.Reason.DIVERGED;
            isRefusing = true;
            log.refused(member, sent.get().currentEpoch());
        }
        if (isRetired || progress.ignores(call)) {
            return false;
        }
        if (sent.isPresent() && failure instanceof MismatchException differs) {
            LOG.fine(() -> member + "'s log differs before offset " + call.from());
            log.differs(member, sent.get().currentEpoch(), differs.end());
            progress.steppedBack(nowMs(), call, log.stepBack(call, differs));
            return progress.notBeforeMs() > nowMs();
        }
        boolean tooMuch =
                Failure.isTimeout(failure) || failure instanceof NotAcknowledgedException answer && answer.isTooLarge();
        progress.failed(nowMs(), call, Failure.describe(failure), tooMuch && call.maxEntries() > 0);
        LOG.log(FINE, failure, () -> "Replicate call to " + member + " failed");
        return true;
    }

    /** Ends the epoch first if the secondary knows a higher one of the same log. A removed node may have stood in vain. */
    private void refused(Batch batch, ReplicationRefusedException refused) {
        Epoch current = batch.currentEpoch();
        boolean isOver = refused.reason() == ReplicationRefusedException.Reason.FENCED
                && refused.epoch() >= current.number()
                && log.members().filter(list -> list.isMemberOrLearner(member)).isPresent()
                && refused.currentEpoch()
                        .map(followed -> followed.logId().equals(current.logId()))
                        .orElse(true);
        if (isOver && log.stepDown(current, "Another primary has started epoch " + refused.epoch() + " of this log")) {
            services.listener().fenced(current, refused);
        } else {
            services.listener().notFollowing(member);
        }
    }

    /** Logs a failed call and schedules the next one. Only the first consecutive failure is a warning. */
    private void tryAgain() {
        meters.failed();
        ReplicationProgress.Status status = status();
        long nowMs = nowMs();
        long delayMs = Math.max(nowMs, progress.notBeforeMs()) - nowMs;
        LOG.log(
                status.failures() == 1 ? WARNING : FINE,
                () -> "Replication to " + member + ": attempt " + status.failures() + " failed, next in " + delayMs
                        + " ms (" + status.lastError() + ")");
        synchronized (this) {
            try {
                retry = services.scheduler().after(delayMs, this::wake);
            } catch (RuntimeException | Error e) {
                BrokenClasses.check(e);
                LOG.log(FINE, "Cannot schedule the next attempt; the next append or heartbeat starts it", e);
            }
        }
    }

    private long nowMs() {
        return services.clock().nowMs();
    }
}
