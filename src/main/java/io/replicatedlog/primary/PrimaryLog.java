package io.replicatedlog.primary;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.AppendRefusedException.Reason;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.Vote;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityStore;
import io.replicatedlog.streams.NamedStreams;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The primary's log: its epoch, and the nodes that hold its entries. {@link #appends}, {@link #reads}, {@link #trims} and
 * {@link #membership} are the things that can be done in an epoch.
 *
 * <p>An epoch starts, is established once enough secondaries follow it, and ends. Only an established epoch accepts
 * appends, and only then does this node surely hold everything that was acknowledged.
 *
 * <p>Thread-safe. Appends, acknowledgements and changes of the epoch exclude each other by this object's monitor, so no
 * waiter or acknowledgement of one epoch counts for another. The monitor is never held while the disk is forced, nor
 * while the records of a batch are read.
 */
public final class PrimaryLog {

    private final Log log;
    private final PendingAppends pending;

    /** Guarded by the monitor. */
    private final PendingReads reads;

    private final IdentityStore identity;
    private final Commitment commitment;
    private final Settings settings;

    private final BatchReader batches;
    private final StreamTails tails;
    private final PrimaryAppends appends;
    private final PrimaryReads linearizable;
    private final PrimaryTrims trims;
    private final PrimaryMembers membership;

    /**
     * {@code null} while this node has no epoch. Changes only under the monitor, and after the log was cleared: a
     * thread that sees the new epoch sees no entries of the old log.
     */
    private volatile PrimaryEpoch current;

    /**
     * Held while an epoch starts or its members change, both of which force the disk. Appends, acknowledgements and
     * status requests never take it.
     */
    private final ReentrantLock changing = new ReentrantLock();

    /** Guarded by the monitor. */
    private final AckRounds rounds = new AckRounds();

    /** Guarded by the monitor. */
    private boolean closed;

    /**
     * Immutable settings.
     *
     * @param url of this primary, sent to the secondaries
     * @param maxWaiting how many appends may wait at one time for each number of nodes
     * @param keys how long idempotency keys are remembered
     * @param maxStreams how many names of streams there may be
     * @param recordVersion the highest version of records that this node agrees to
     */
    public record Settings(URI url, int maxWaiting, IdempotencyWindow.Limits keys, int maxStreams, int recordVersion) {}

    /**
     * Creates a log without an epoch, which accepts no appends until {@link #start}.
     *
     * @param log written by this object alone during an epoch
     * @param identity stores each epoch before it is used
     * @param pending receives acknowledgements from this object alone
     * @param reads used by this object alone
     * @param committed raised by this object alone during an epoch
     * @param streams of committed entries
     * @param clock measures the age of idempotency keys
     * @param background reads idempotency keys from the log, which may take seconds
     */
    public PrimaryLog(
            Log log,
            IdentityStore identity,
            PendingAppends pending,
            PendingReads reads,
            CommittedOffset committed,
            NamedStreams streams,
            Settings settings,
            Clock clock,
            Executor background) {
        this.log = log;
        this.identity = identity;
        this.pending = pending;
        this.reads = reads;
        this.commitment = new Commitment(pending.held(), committed);
        this.settings = settings;
        this.tails = new StreamTails(streams, settings.maxStreams());
        this.batches = new BatchReader(log, identity, settings.url(), pending.held(), commitment, rounds);
        this.appends = new PrimaryAppends(this, log, identity, pending, commitment, tails, settings, clock, background);
        this.linearizable = new PrimaryReads(this, reads, rounds, commitment, clock);
        this.trims = new PrimaryTrims(this, log, commitment, tails, changing);
        this.membership = new PrimaryMembers(this, identity, pending, commitment, rounds, changing);
    }

    public PrimaryAppends appends() {
        return appends;
    }

    public PrimaryReads reads() {
        return linearizable;
    }

    public PrimaryTrims trims() {
        return trims;
    }

    public PrimaryMembers membership() {
        return membership;
    }

    /**
     * Starts an epoch with the present entries of the log, whichever epoch wrote them. They are forced first, because
     * an interrupted copy may have left some that are not durable. An earlier epoch ends first. Appends with an
     * idempotency key are refused until the keys of these entries have been read in the background.
     *
     * <p>Meanwhile the caller keeps other writers away from the log. It has already truncated an incomplete append.
     *
     * @throws io.replicatedlog.log.StorageException if forcing the log or storing the epoch failed; then there is no
     *     epoch
     * @throws IllegalStateException if this node has meanwhile voted in a higher epoch, has voted for another node in
     *     this one, or has already been the primary in it
     */
    public void start(ElectionResult next) {
        changing.lock();
        try {
            stepDown("This primary started another epoch while this append waited");
            long incarnation = log.incarnation();
            log.force();
            identity.update(before -> started(before, next));
            start(next, incarnation);
        } finally {
            changing.unlock();
        }
        appends.readKeys();
    }

    private Identity started(Identity before, ElectionResult next) {
        long epoch = next.currentEpoch().number();
        boolean isUsed = before.currentEpoch()
                .filter(currentEpoch -> currentEpoch.number() >= epoch)
                .isPresent();
        boolean isOthers =
                before.epoch() == epoch && !before.vote().equals(Optional.of(new Vote(epoch, before.node())));
        if (isUsed || isOthers || before.epoch() > epoch) {
            throw new IllegalStateException(
                    "Cannot start epoch " + epoch + ": this node has voted in or followed epoch " + before.epoch());
        }
        Identity started = before.leading(next.currentEpoch(), settings.url(), next.members());
        return before.isOf(next.currentEpoch().logId()) ? started.committed(commitment.offset()) : started;
    }

    private synchronized void start(ElectionResult next, long incarnation) {
        if (!identity.load().isOf(next.currentEpoch())) {
            throw new IllegalStateException(
                    "This node followed another epoch before " + next.currentEpoch() + " started");
        }
        PrimaryEpoch started = new PrimaryEpoch(next, new Member(settings.url()), log.end(), incarnation);
        Members members = next.members();
        appends.start(started);
        rounds.start(started.others(), members.version().counter() > 0);
        pending.start(started.others(), List.copyOf(members.learners().keySet()));
        current = started;
        pending.forced(log.durable());
    }

    /** Returns whether enough secondaries follow the epoch, and it is not established yet. */
    public boolean canBeEstablished() {
        PrimaryEpoch epoch = current;
        return epoch != null
                && !epoch.isEstablished()
                && pending.held().holders(epoch.start()) >= epoch.election().followersNeeded();
    }

    /**
     * Establishes the epoch if enough secondaries have matched the log up to where the epoch started. From now on
     * appends are accepted, and all earlier entries are committed. Before that, this node stores that it surely holds
     * every acknowledged entry.
     *
     * @return whether this call has established the epoch
     * @throws io.replicatedlog.log.StorageException if storing that failed
     */
    public boolean establish() {
        PrimaryEpoch epoch;
        synchronized (this) {
            if (!canBeEstablished()) {
                return false;
            }
            epoch = current;
        }
        Identity now = identity.update(before ->
                before.isOf(epoch.id()) && log.incarnation() == epoch.incarnation() ? before.complete() : before);
        synchronized (this) {
            boolean isNew = epoch == current && !epoch.isEstablished() && now.isOf(epoch.id()) && now.isComplete();
            if (isNew) {
                epoch.establish();
                commitment.established(epoch.start());
            }
            return isNew;
        }
    }

    /** As {@link RecordUpgrade#run}. */
    void upgradeRecords() {
        new RecordUpgrade(this, identity, settings.recordVersion()).run();
    }

    /** Returns whether this node has an established epoch. */
    public boolean isEstablished() {
        PrimaryEpoch epoch = current;
        return epoch != null && epoch.isEstablished();
    }

    /** @throws AppendRefusedException unless this node has an established epoch */
    void requireEstablished() {
        if (!isEstablished()) {
            throw new AppendRefusedException(Reason.READ_ONLY, "The primary is recovering; try again in a moment");
        }
    }

    /** The present epoch; {@code null} if there is none. */
    PrimaryEpoch epoch() {
        return current;
    }

    /** Called under the monitor. */
    boolean isClosed() {
        return closed;
    }

    /**
     * Ends the epoch, if there is one. Before this returns, every waiter receives the outcome "unknown".
     *
     * @param why for clients, a sentence without its full stop
     */
    public void stepDown(String why) {
        stepDownBelow(Long.MAX_VALUE, why).ifPresent(Runnable::run);
    }

    /**
     * Ends this epoch, unless it is over; every waiter receives the outcome "unknown".
     *
     * @return whether this call has ended the epoch
     */
    public boolean stepDown(Epoch one, String why) {
        Runnable answers;
        synchronized (this) {
            if (!isCurrent(one)) {
                return false;
            }
            answers = clear(why);
        }
        answers.run();
        return true;
    }

    /**
     * Ends the epoch if it is lower than this one.
     *
     * @return sends every waiter the outcome "unknown", to be run without a lock; empty if there was no such epoch
     */
    public synchronized Optional<Runnable> stepDownBelow(long epoch, String why) {
        return current == null || current.id().number() >= epoch ? Optional.empty() : Optional.of(clear(why));
    }

    private Runnable clear(String why) {
        current = null;
        commitment.end();
        appends.end();
        return withReads(pending.fail(new AppendInDoubtException(why)), "This node is no longer the primary");
    }

    private boolean isCurrent(Epoch epoch) {
        return current != null && current.id().equals(epoch);
    }

    /** Fails the linearizable reads too, once the result is run. */
    private Runnable withReads(Runnable waiters, String why) {
        Runnable readers = reads.fail(new NotConfirmedException(why));
        return () -> {
            waiters.run();
            readers.run();
        };
    }

    /**
     * Makes all appended entries durable, and counts this node among those that hold them.
     *
     * @throws io.replicatedlog.log.StorageException if that failed
     */
    public void force() {
        log.force();
        synchronized (this) {
            if (current != null) {
                countDurable();
            }
        }
    }

    /** Counts this node among those that hold its durable entries. Called under the monitor. */
    void countDurable() {
        pending.forced(log.durable());
        commitment.advance(); // no effect until the epoch is established
    }

    /**
     * The batch of a replicate call.
     *
     * @return {@code null} if the epoch has ended since the call was planned
     */
    public Batch read(Member secondary, ReplicationProgress.Call call) {
        PrimaryEpoch epoch = current;
        if (epoch == null) {
            return null;
        }
        BatchReader.Entries entries = batches.read(call); // without the monitor, because the disk may be slow
        synchronized (this) {
            return epoch == current ? batches.complete(entries, epoch, secondary) : null;
        }
    }

    /** The traces of the appends whose last entry is in the batch. Traces from before a restart are lost. */
    public synchronized List<SpanContext> traces(Batch batch) {
        return isCurrent(batch.currentEpoch())
                ? current.traced().in(batch.records().first(), batch.records().end())
                : List.of();
    }

    /**
     * Stores the committed offset for the next start. Call it regularly, and before the node stops.
     *
     * @throws io.replicatedlog.log.StorageException if that failed
     */
    public void noteCommitted() {
        PrimaryEpoch epoch = current;
        if (epoch != null) {
            long known = commitment.offset();
            identity.update(before -> before.isOf(epoch.id()) ? before.committed(known) : before);
        }
    }

    /** The offset to try next for a secondary whose log does not match before a call's first entry. */
    public long stepBack(ReplicationProgress.Call call, MismatchException differs) {
        return log.stepBack(Math.min(differs.end(), call.from() - 1), differs.epoch());
    }

    /** As {@link AckRounds#current}. */
    public long round() {
        return rounds.current();
    }

    /**
     * Records the acknowledgement of a secondary that follows the epoch.
     *
     * @param answered the epoch of the call; an answer to another epoch is ignored
     * @param round of the call
     * @return the offset that the secondary had acknowledged before
     */
    public synchronized long acknowledge(Member secondary, Epoch answered, long round, Acknowledgement answer) {
        if (!isCurrent(answered)) {
            return pending.held().of(secondary);
        }
        rounds.answered(secondary, round, answer);
        current.acknowledged(secondary, answer);
        long before = pending.acknowledge(secondary, answer.end(), answer.isComplete());
        commitment.advance();
        reads.advance(rounds);
        return before;
    }

    /**
     * Lowers the acknowledged offset of a secondary whose log differs from this one from {@code end} on.
     *
     * @param answered the epoch of the call; an answer to another epoch is ignored
     */
    public synchronized void differs(Member secondary, Epoch answered, long end) {
        if (isCurrent(answered) && end < pending.held().of(secondary)) {
            pending.acknowledge(secondary, end, pending.held().counts(secondary));
        }
    }

    /** Excludes a secondary that refused to follow this epoch. */
    public synchronized void refused(Member secondary, Epoch by) {
        if (isCurrent(by)) {
            rounds.forget(secondary);
            pending.refused(secondary);
        }
    }

    /** The offset that a secondary has acknowledged in this epoch. */
    public long held(Member secondary) {
        return pending.held().of(secondary);
    }

    /** Returns whether a secondary follows the epoch and counts, according to its last answer. */
    public boolean isFollowedBy(Member secondary) {
        return pending.held().counts(secondary);
    }

    /** The members of the log; empty without an epoch. */
    public Optional<Members> members() {
        return Optional.ofNullable(current).map(PrimaryEpoch::members);
    }

    /**
     * Starts a new, empty log in a higher epoch, which accepts appends at once. Every waiter receives the outcome
     * "unknown". Meanwhile the caller keeps other writers away from the log.
     *
     * @param list its members
     * @throws io.replicatedlog.log.StorageException if that failed; then there is no epoch
     */
    public Epoch reset(UUID logId, Members list) {
        changing.lock();
        try {
            stepDown("The log was replaced by a new one while this append waited");
            long epoch = identity.load().epoch() + 1;
            ElectionResult next = new ElectionResult(new Epoch(logId, epoch), list.inEpoch(epoch), 0, false);
            log.clear();
            commitment.startOver();
            identity.update(before -> started(before, next));
            start(next, log.incarnation());
            establish();
            return next.currentEpoch();
        } finally {
            changing.unlock();
        }
    }

    /**
     * Refuses all further appends. Every waiter receives the outcome "unknown". The acknowledgements stay, because a
     * transfer of leadership may still need them.
     *
     * @return how many appends were waiting
     */
    public int close() {
        int waiting;
        Runnable answers;
        synchronized (this) {
            closed = true;
            waiting = pending.size();
            answers = withReads(
                    pending.failWaiters(new AppendInDoubtException("The node stopped while this append waited")),
                    "The node is stopping");
        }
        answers.run();
        return waiting;
    }

    /** The present epoch; empty while this node is not the primary. */
    public Optional<Epoch> currentEpoch() {
        return Optional.ofNullable(current).map(PrimaryEpoch::id);
    }

    /** The id of the log on this node, also on a secondary; empty before the node has a log. */
    public Optional<UUID> logId() {
        return identity.load().currentEpoch().map(Epoch::logId);
    }

    public long end() {
        return log.end();
    }

    /** Everything below this offset is committed, according to this node. */
    public long committed() {
        return commitment.offset();
    }
}
