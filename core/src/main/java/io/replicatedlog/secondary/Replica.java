package io.replicatedlog.secondary;

import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NodeTimes;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.secondary.EpochGuard.Caller;
import io.replicatedlog.time.Clock;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;

/**
 * The receiving side of replication, on every node and in every role: batches of the primary, votes, the log of a
 * candidate, and reads for other nodes. A call with a higher epoch ends this node's own epoch or election before it
 * changes anything.
 *
 * <p>Batches may arrive in any order and more than once. This node acknowledges only entries that the storage has
 * forced, and none that were appended before the storage was reopened. This node truncates entries of earlier epochs
 * after the start of the present epoch, but never a committed entry, and trims its log like the primary.
 *
 * <p>Thread-safe: the monitor of this object guards every change of the log except for appends of the primary, and every
 * vote. Batches are forced without the monitor. {@link #status}, {@link #position} and reads take no lock.
 */
public final class Replica {

    private static final Logger LOG = Logger.getLogger(Replica.class.getName());

    private final Log log;
    private final IdentityStore store;
    private final CommittedOffset committed;
    private final Runnable requireResponsive;
    private final Listener listener;
    private final RandomGenerator random;
    private final VoteLifetime voteLifetime;
    private final Clock clock;

    /** Decides which callers are accepted, and stores votes and epochs. Changes them under the monitor. */
    private final EpochGuard epochGuard;

    /** Compares this log with the entries of another node. */
    private final LogComparison comparison;

    /** The part of this log that equals the primary's; only that part is acknowledged. Guarded by the monitor. */
    private final MatchedLog matchedLog;

    /** The recovery of entries that this node may have lost. Guarded by the monitor. */
    private final Refill refill;

    private final FsyncTime fsyncTime;
    private final BatchWork work;

    /** The end of the primary's log at its last call; empty before the first call to this process. */
    private volatile OptionalLong primaryEnd = OptionalLong.empty();

    /** The state of the other nodes as reported by the primary; empty before the first call to this process. */
    private volatile Optional<Holdings> holdings = Optional.empty();

    /** The number of the primary's calls that this process has answered. */
    private final AtomicLong calls = new AtomicLong();

    /** The time of the last answered call, on the monotonic clock; empty before the first. */
    private volatile OptionalLong calledAtMs = OptionalLong.empty();

    /** Set once this process has had everything that its primary had committed; never reset. */
    private volatile boolean hasCaughtUp;

    /**
     * Receives the effects of other nodes' calls. Called under the replica's monitor, unless a method says otherwise:
     * must neither wait nor call other nodes.
     */
    public interface Listener {

        /** For a node that is never the primary. */
        Listener NONE = new Listener() {
            @Override
            public void voted(long epoch) {}

            @Override
            public void emptied() {}

            @Override
            public void follows(Batch batch) {}
        };

        /** This node has voted for another one, which ends its own epoch or election, if that is lower. */
        void voted(long epoch);

        /** The log of this node was replaced by an empty one, which ends its own epoch or election. */
        void emptied();

        /** This node is about to enter another turn, which ends its own epoch or election. */
        default void turns() {}

        /** This node follows the primary that has called, which ends its own epoch or election. */
        void follows(Batch batch);

        /** This node has refused a primary that lacks its committed entries. Called without the monitor. */
        default void diverged(Epoch caller, String why) {}

        /** The primary has all committed entries of this node. Called without the monitor. */
        default void agrees() {}

        /** Returns whether this node neither is a primary nor receives heartbeats. Called with the monitor. */
        default boolean lacksPrimary() {
            return false;
        }

        /**
         * Returns whether this node is surely no member or learner, and so gets the calls for one whose address it has taken. It must not
         * replace that member's storage, which may come back without the entries that were committed meanwhile.
         */
        default boolean isStranger() {
            return false;
        }

        /** Committed entries are trimmed next: this is the last moment to read them. */
        default void trims() {}

        /** Readers may see more entries. Called without the monitor. */
        default void moved() {}
    }

    /** The state of a replica. */
    public record Status(
            Optional<Epoch> currentEpoch,
            Optional<URI> primary,
            long end,
            OptionalLong primaryEnd,
            long committed,
            int buffered) {

        /** The number of entries that this node lacked at the primary's last call; empty before that. */
        public OptionalLong lag() {
            return primaryEnd.isPresent()
                    ? OptionalLong.of(Math.max(0, primaryEnd.getAsLong() - end))
                    : OptionalLong.empty();
        }
    }

    /**
     * The limits of the buffer for entries that arrive out of order.
     *
     * @param entries the maximum number
     * @param bytes their maximum total size
     */
    public record ReorderBounds(int entries, int bytes) {}

    /** @param end of the log once the batch was in it */
    private record Written(Caller caller, long incarnation, long committedBefore, long end) {}

    /**
     * @param log written by this object alone, except during an epoch of this node
     * @param store keeps the vote, and the epoch that this node follows
     * @param committed receives the committed offset from the primary
     * @param requireResponsive throws a {@link StorageException} while the disk does not answer, so that calls do not
     *     pile up
     * @param random draws the numbers of refills
     */
    public Replica(
            Log log,
            IdentityStore store,
            CommittedOffset committed,
            Runnable requireResponsive,
            Listener listener,
            RandomGenerator random,
            ReorderBounds bounds,
            VoteLifetime voteLifetime,
            Clock clock) {
        this.log = log;
        this.store = store;
        this.committed = committed;
        this.requireResponsive = requireResponsive;
        this.listener = listener;
        this.random = random;
        this.clock = clock;
        this.epochGuard = new EpochGuard(store);
        this.matchedLog = new MatchedLog(log, committed, new ReorderBuffer(bounds.entries(), bounds.bytes()));
        this.comparison = new LogComparison(log, committed, epochGuard);
        this.refill = new Refill(log, store, random, voteLifetime);
        this.voteLifetime = voteLifetime;
        this.fsyncTime = new FsyncTime(log, clock);
        this.work = new BatchWork(clock);
    }

    // --- Batches of the primary

    /**
     * Stores a batch from the primary durably. Then counts the call and wakes readers.
     *
     * @return the answer: everything below its end is durable here and identical to the primary's log
     * @throws ReplicationRefusedException if this caller must not write here; the log is unchanged
     * @throws MismatchException if this log differs from the caller's before the batch
     * @throws LogFullException if the disk is full; the log lacks the whole batch
     * @throws StorageException if the entries could not be made durable, or the storage was reopened meanwhile
     */
    public Acknowledgement receive(Batch batch) {
        return write(batch).get();
    }

    /**
     * The first half of {@link #receive}, which does not wait for an fsync of the entries.
     *
     * @return the second half; call it once, on any thread. One fsync covers all batches that were written before it
     */
    public Supplier<Acknowledgement> write(Batch batch) {
        long arrivedMs = clock.nowMs();
        Status before = status();
        Written written;
        try {
            written = work.step(() -> append(batch));
        } catch (ReplicationRefusedException e) {
            if (e.reason() == ReplicationRefusedException.Reason.DIVERGED) {
                listener.diverged(batch.currentEpoch(), e.getMessage());
            }
            throw e;
        }
        return () -> answer(batch, work.step(() -> force(batch, written)), before, arrivedMs);
    }

    private Acknowledgement answer(Batch batch, Acknowledgement acknowledgement, Status before, long arrivedMs) {
        if (acknowledgement.end() >= Math.max(batch.start(), committed.get())) {
            listener.agrees();
        }
        calledAtMs = OptionalLong.of(clock.nowMs());
        calls.incrementAndGet();
        if (acknowledgement.isComplete() && acknowledgement.end() >= Math.max(batch.start(), batch.committed())) {
            hasCaughtUp = true;
        }
        listener.moved();
        LOG.log(
                FINE,
                () -> "Received " + batch.records().count() + " entries from "
                        + batch.records().first() + " on; end is " + acknowledgement.end());
        if (!before.currentEpoch().equals(Optional.of(batch.currentEpoch()))) {
            LOG.info("Following primary " + batch.primary() + " in " + batch.currentEpoch() + ", from offset "
                    + before.end() + " on");
        }
        return acknowledgement.with(new NodeTimes(
                (int) (clock.nowMs() - arrivedMs), (int) fsyncTime.last().ms()));
    }

    /** The steps are those of the receiver of AppendEntries (Ongaro and Ousterhout, 2014, figure 2). */
    private Written append(Batch batch) {
        requireResponsive.run();
        Caller caller = Caller.of(batch);
        long committedBefore = committed.get();
        synchronized (this) {
            matchedLog.requireReadable();
            long incarnation = matchedLog.noticeReopening();
            noticeTurn(Optional.of(batch.currentEpoch().logId()), batch.members());
            detectLostEpoch(batch);
            // Refuse a batch of an earlier epoch, of another log, or of a node that is not the primary of its epoch.
            epochGuard.check(caller, log.end());
            if (refill.detectLoss(batch)) {
                matchedLog.setMatched(Math.min(matchedLog.matched(), log.durable()));
            }
            try {
                if (store.load().matched() < batch.currentEpoch().number()) {
                    comparison.requireCommittedBeforeStart(batch);
                }
                restartIfBehind(batch);
                long matched = store.load().isOf(batch.currentEpoch()) ? matchedLog.matched() : 0;
                if (batch.records().first() > log.end() && matched == log.end() && batch.logStart() <= log.end()) {
                    // Buffer records after a gap: this log matches up to its end, and other batches fill the gap.
                    follow(batch);
                    matchedLog.setMatched(matched);
                    matchedLog.buffer(batch.records());
                } else {
                    // Refuse unless the previous entry matches.
                    Records records = comparison.requirePrevious(batch);

                    // Refuse to truncate an entry that may be committed.
                    OptionalLong conflict = comparison.firstConflict(batch, records, matched);
                    conflict.ifPresent(offset -> comparison.requireTruncatable(offset, batch));

                    // Follow this epoch. The store forces it before the log changes.
                    follow(batch);
                    matchedLog.setMatched(Math.max(matched, records.first()));

                    // Truncate what conflicts.
                    conflict.ifPresent(log::truncate);

                    // Append the entries that this log lacks.
                    matchedLog.append(records);
                }
            } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
                matchedLog.requireIncarnation(incarnation); // the log may have become shorter meanwhile
                throw e;
            }
            incarnation = matchedLog.incarnation();
            refill.start(batch.end(), incarnation);
            primaryEnd = OptionalLong.of(batch.end());
            holdings = Optional.of(holdings.map(batch.holdings()::after).orElseGet(batch::holdings));
            // The force stores the committed offset too.
            if (batch.committed() <= Math.min(matchedLog.matched(), log.durable())) {
                committed.raise(wholeAppendsOf(batch));
            }
            return new Written(caller, incarnation, committedBefore, log.end());
        }
    }

    private Acknowledgement force(Batch batch, Written written) {
        Caller caller = written.caller();
        long incarnation = written.incarnation();

        // Force without the monitor, so that votes and other batches do not wait for the disk.
        fsyncTime.force(!batch.records().isEmpty(), written.end());

        synchronized (this) {
            // Acknowledge what is durable and matches, unless the storage was reopened or the epoch ended meanwhile.
            long durable = log.durable();
            matchedLog.requireIncarnation(incarnation); // after durable(): a reopened storage may have lost entries
            epochGuard.check(caller, log.end());
            long end = Math.min(matchedLog.matched(), durable);
            committed.raise(CommittedOffset.within(log, end, wholeAppendsOf(batch)));
            boolean isIdle = batch.records().isEmpty() && committed.get() == written.committedBefore();
            Identity identity = storeProgress(batch, end, incarnation, isIdle);
            matchedLog.trim(batch.logStart(), end, listener::trims);
            return new Acknowledgement(
                    identity.node(),
                    end,
                    identity.isComplete() ? 0 : refill.number(),
                    batch.members().flatMap(any -> identity.members()).map(Members::version));
        }
    }

    /**
     * The committed offset of a batch. After a crash, a new primary may only know that its trimmed entries were committed, and a trim
     * can end inside an append. Readers must not see the first part of that append alone.
     */
    private long wholeAppendsOf(Batch batch) {
        long told = batch.committed();
        boolean maySplit = told == batch.logStart() && told > committed.get() && told <= log.durable();
        return maySplit ? log.appendBoundaryAtOrBefore(told) : told;
    }

    /**
     * Restarts this log at the primary's start if it does not reach or match that. Everything below is committed and no
     * longer needed, so a complete node stays complete: it lacks no acknowledged entry that still counts.
     */
    private void restartIfBehind(Batch batch) {
        if (comparison.isBehindStartOf(batch)) {
            if (log.end() >= batch.logStart()) {
                comparison.requireTruncatable(batch.logStart() - 1, batch);
            }
            follow(batch);
            matchedLog.resetTo(batch.logStart(), batch.previousEpoch());
            matchedLog.setMatched(batch.logStart());
        }
    }

    private void follow(Batch batch) {
        if (!store.load().isOf(batch.currentEpoch().logId())) {
            committed.startOver();
        }
        boolean isNew = epochGuard.follow(Caller.of(batch), log.end());
        if (batch.recordVersion() > store.load().recordVersion()) {
            store.update(identity -> identity.withRecords(batch.recordVersion()));
        }
        listener.follows(batch);
        if (isNew) {
            startOver();
        }
    }

    /**
     * After a snapshot rollback with wrong clocks, the other nodes may continue below an epoch that only this node
     * remembers. It must report that it has diverged: by fencing their primary, it would stop the whole cluster.
     */
    private void detectLostEpoch(Batch batch) {
        Identity own = store.load();
        Epoch sent = batch.currentEpoch();
        if (sent.number() < own.epoch() && own.isOf(sent.logId()) && listener.lacksPrimary()) {
            comparison.requireSameCommitted(batch);
        }
    }

    /**
     * Stores the progress of this node. This happens at once when the node has matched and forced everything up to the
     * start of the epoch, or is refilled without another loss since; otherwise only if the batch brings
     * nothing new, so that readers and later batches do not wait for the disk.
     */
    private Identity storeProgress(Batch batch, long end, long incarnation, boolean isIdle) {
        Identity before = store.load();
        boolean isMatched =
                end >= batch.start() && before.matched() < batch.currentEpoch().number();
        boolean isRefilled = !before.isComplete() && refill.isDone(end, batch.confirmed()) && !listener.isStranger();
        if (!isMatched && !isRefilled && !isIdle) {
            return before;
        }
        long known = CommittedOffset.within(log, end, committed.get());
        Identity stored = store.update(identity -> {
            if (!identity.isOf(batch.currentEpoch()) || log.incarnation() != incarnation) {
                return identity;
            }
            Identity matched = isMatched ? identity.matchedEpoch() : identity;
            return (isRefilled ? matched.complete() : matched).committed(known);
        });
        if (isRefilled && stored.isComplete()) {
            LOG.info("This node has caught up to offset " + end + ", and counts towards majorities");
        }
        return stored;
    }

    /**
     * Accepts single entries, each with its offset, on behalf of the primary that this node follows.
     *
     * @param sender the epoch of the entries; empty for the one that this node already follows
     * @return the end of this node's log
     * @throws ReplicationRefusedException if this caller must not write here; the log is unchanged
     * @throws LogFullException if the disk is full; the entries before were stored
     */
    public Acknowledgement receive(Optional<Epoch> sender, List<Entry> entries) {
        requireResponsive.run();
        synchronized (this) {
            matchedLog.noticeReopening();
            if (sender.isEmpty()) {
                epochGuard.requireNotPrimary(log.end());
            }
            sender.map(Caller::of).ifPresent(caller -> {
                epochGuard.check(caller, log.end());
                if (epochGuard.follow(caller, log.end())) {
                    listener.voted(caller.epoch().number());
                    startOver();
                }
            });
            entries.forEach(matchedLog::append);
        }
        long end = log.force();
        Acknowledgement acknowledgement = new Acknowledgement(store.load().node(), end, 0);
        listener.moved();
        return acknowledgement;
    }

    /** Forgets everything about the primary's log before following another one. */
    private void startOver() {
        forgetComparison();
        primaryEnd = OptionalLong.empty();
    }

    /** Forgets the comparison with the primary's log, after another component has changed this log. */
    private void forgetComparison() {
        matchedLog.startOver();
        refill.cancel();
    }

    // --- Votes

    /**
     * Votes for a candidate. A node with another log does not vote; the candidate recognizes that by the position, and
     * does not count it.
     *
     * @return the position of this node's log
     * @throws ReplicationRefusedException if this node cannot vote for the candidate; its last vote remains valid
     * @throws StorageException if the vote could not be made durable
     */
    public LogPosition vote(VoteRequest request) {
        requireResponsive.run();
        synchronized (this) {
            matchedLog.requireReadable();
            matchedLog.noticeReopening();
            noticeTurn(request.logId(), request.members());
            if (epochGuard.vote(request, log.end())) {
                listener.voted(request.vote().epoch());
            }
            return position();
        }
    }

    /**
     * Votes for this node itself, which becomes a candidate.
     *
     * @param begin ends this node's activities in lower epochs, or returns {@code false} if the vote is no longer wanted
     * @return whether this node has voted; it does not if it has voted in or followed this epoch or a higher one
     * @throws StorageException if the vote could not be made durable
     */
    public synchronized boolean voteForItself(long epoch, BooleanSupplier begin) {
        boolean votes = store.load().epoch() < epoch && begin.getAsBoolean();
        if (votes) {
            fsyncTime.ofIdentity(() -> store.update(before -> before.voted(new Vote(epoch, before.node()))));
        }
        return votes;
    }

    /**
     * Checks by the member lists whether another node may be a candidate. Changes nothing.
     *
     * @param members as the candidate knows them
     * @throws ReplicationRefusedException if the candidate is not a member, or this node knows a newer list
     */
    public void requireCandidate(URI url, Optional<Members> members) {
        EpochGuard.requireCandidate(store.load(), url, members, log.end());
    }

    /** @throws StorageException if a vote could not be stored now, because the disk hangs or rejects it */
    public void requireCanVote() {
        requireResponsive.run();
    }

    /**
     * Stores that this node is incomplete if it lacks entries that it had acknowledged. The witness may restart, and forget them.
     *
     * @param known to another node
     */
    public void learn(Holdings known) {
        if (isOldCopy(known)) {
            requireResponsive.run();
            synchronized (this) {
                matchedLog.requireReadable();
                if (isOldCopy(known)) {
                    refill.lost(known.ends().get(store.load().node()), known.currentEpoch());
                }
            }
        }
    }

    private boolean isOldCopy(Holdings known) {
        return store.load().isComplete() && known.areMissingAt(position());
    }

    public VoteLifetime voteLifetime() {
        return voteLifetime;
    }

    /** The position of this node's log. */
    public LogPosition position() {
        return store.load().position(log, holdings);
    }

    // --- The log of a candidate
    //
    // Before a candidate leads, it makes its log equal to the most up-to-date one among its voters. Each change fails
    // once this node has voted in or follows a higher epoch, because the log may then hold that epoch's entries.

    /**
     * Makes this log equal to another node's for these records: truncates it at the first difference.
     *
     * @param epoch in which this node is a candidate
     * @return the offset to continue at
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized long adopt(long epoch, Records records) {
        prepareTakeOver(epoch);
        long same = comparison.sameUntil(records, Math.min(records.end(), log.end()));
        if (same < records.end()) {
            if (records.version() > store.load().recordVersion()) {
                store.update(identity -> identity.withRecords(records.version()));
            }
            truncateTo(same);
            log.append(records.from(same));
        }
        return records.end();
    }

    /**
     * Empties this log and restarts it at the start of another node's log.
     *
     * @param epoch in which this node is a candidate
     * @param previousEpoch of the other node's trimmed entry before the start
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized void resetTo(long epoch, long start, long previousEpoch) {
        prepareTakeOver(epoch);
        if (start <= log.end()) {
            requireNotCommitted(start - 1);
        }
        matchedLog.resetTo(start, previousEpoch);
    }

    /**
     * Truncates this log to the end of another node's.
     *
     * @param epoch in which this node is a candidate
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized void truncate(long epoch, long end) {
        prepareTakeOver(epoch);
        truncateTo(end);
    }

    /**
     * Truncates an incomplete append at the end. None of its entries is committed: otherwise the most advanced log,
     * which this candidate has, would hold all of them.
     *
     * @param epoch in which this node is a candidate with the most advanced log
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized void truncateIncompleteAppend(long epoch) {
        prepareTakeOver(epoch);
        log.truncate(log.appendBoundaryAtOrBefore(log.end()));
    }

    /** Requires that this node is a candidate in the epoch. Its changed log has to be compared with the next primary's. */
    private void prepareTakeOver(long epoch) {
        Identity identity = store.load();
        Optional<Vote> own = Optional.of(new Vote(epoch, identity.node()));
        if (identity.epoch() > epoch || !identity.vote().equals(own)) {
            throw new IllegalStateException("The election in epoch " + epoch
                    + " was given up: this node has voted in or follows epoch " + identity.epoch());
        }
        matchedLog.setMatched(0);
    }

    private void truncateTo(long end) {
        if (end < log.end()) {
            requireNotCommitted(end);
        }
        log.truncate(end);
    }

    private void requireNotCommitted(long offset) {
        if (offset < committed.get()) {
            throw new IllegalStateException("Everything below offset " + committed.get()
                    + " is committed here, but the other node's log differs at offset " + offset);
        }
    }

    // --- Sites

    /** Enters the turn of a candidate or a primary, because this node's position means nothing in a later turn. */
    public void noticeTurn(Optional<UUID> logId, Optional<Members> theirs) {
        Predicate<Identity> isBehind = own -> logId.filter(own::isOf).isPresent()
                && theirs.filter(list -> list.turn() > own.turn()).isPresent();
        if (isBehind.test(store.load())) {
            turn(isBehind, () -> store.update(own -> own.turned(logId.get(), own.lineage(), theirs.get(), false)));
        }
    }

    /**
     * Ends this node's epoch or election, and then changes its members or its log while nothing else does.
     *
     * @param isWanted whether the change is still due
     * @return false if it is not
     */
    public synchronized boolean turn(Predicate<Identity> isWanted, Runnable change) {
        boolean turns = isWanted.test(store.load());
        if (turns) {
            listener.turns();
            holdings = Optional.empty();
            startOver();
            change.run();
        }
        return turns;
    }

    /**
     * Writes committed records that this node has fetched, and does not force them. Uncommitted entries that differ are truncated.
     *
     * @param isWanted whether this node still fetches them
     * @param previousEpoch of the entry before the records
     * @return false if the records are not wanted, or this log has lost that entry meanwhile
     */
    public synchronized boolean copy(Predicate<Identity> isWanted, long previousEpoch, Records records) {
        if (!isWanted.test(store.load()) || !endsWith(records.first(), previousEpoch)) {
            return false;
        }
        int version = records.version();
        store.update(identity -> identity.copying(records.epochAt(records.end() - 1), version));
        long same = comparison.sameUntil(records, Math.min(records.end(), log.end()));
        if (same < records.end()) {
            truncateTo(same);
            log.append(records.from(same));
        }
        committed.raise(log.appendBoundaryAtOrBefore(records.end()));
        return true;
    }

    /**
     * Continues at the start of a log that a trim has moved beyond this node's committed entries.
     *
     * @param beforeLoss runs if this log lacks the entries before that start, and is emptied
     */
    public synchronized void skipTo(Predicate<Identity> isWanted, long start, long previousEpoch, Runnable beforeLoss) {
        if (isWanted.test(store.load()) && start > committed.get()) {
            // Half an append must not count as committed, because a primary would drop it.
            if (!endsWith(start, previousEpoch) || log.appendBoundaryAtOrBefore(start) < start) {
                beforeLoss.run();
                store.update(identity -> identity.copying(previousEpoch, 1));
                forgetComparison();
                matchedLog.resetTo(start, previousEpoch);
            }
            committed.raise(start);
        }
    }

    private boolean endsWith(long end, long epoch) {
        return end == 0 ? log.start() == 0 : log.epochAt(end - 1).equals(OptionalLong.of(epoch));
    }

    /** Trims this log as another site has. Every entry below the start must be committed here. */
    public synchronized void trim(Predicate<Identity> isWanted, long start) {
        if (isWanted.test(store.load())) {
            matchedLog.trim(start, log.durable(), listener::trims);
        }
    }

    // --- Other changes of the log

    /** Drops the log and starts an empty one in this epoch, unless this node already holds entries of that log. */
    public synchronized void reset(Epoch next) {
        if (log.end() == 0 || !store.load().isOf(next.logId())) {
            reset(identity -> identity.emptied(next));
        }
    }

    /** Drops the log and the identity, so that this node is like a new one. */
    public synchronized void reset() {
        UUID fresh = new UUID(random.nextLong(), random.nextLong());
        reset(identity -> identity.emptied(fresh));
    }

    private void reset(UnaryOperator<Identity> change) {
        listener.emptied();
        log.clear();
        matchedLog.noticeReopening();
        startOver();
        committed.startOver();
        store.update(change);
    }

    /** Runs a change of the log while this object writes nothing to it. */
    public synchronized void exclusively(Runnable change) {
        change.run();
        forgetComparison();
    }

    // --- Reads for other nodes, and the status. These change nothing and take no lock.

    /**
     * Some durable records of this node, at least one if there is one.
     *
     * @param from the first offset, at least 0
     * @param previousEpoch of the caller's entry before; 0 for none
     * @throws MismatchException if this log has a different entry before, or none
     */
    public Records read(long from, long previousEpoch, int maxBytes) {
        try {
            LogPages.requireKept(log, from);
            comparison.requirePrevious(from, previousEpoch);
            return readBelow(from, log.durable(), maxBytes);
        } catch (TrimmedException e) {
            throw new MismatchException(e.start(), e.previousEpoch());
        }
    }

    /**
     * Some entries that this node knows to be committed, at least one if there is one.
     *
     * @param id of the requested log
     * @param from the first offset, at least 0
     * @param previousEpoch of the caller's entry before; 0 for none
     * @throws ReplicationRefusedException if this node holds another log
     * @throws MismatchException if {@code from} is below the start, or this log has a different entry before, or none
     * @throws StorageException if this log is damaged there, or if it is damaged elsewhere and has no such entry
     */
    public Records committed(UUID id, long from, long previousEpoch, int maxBytes) {
        try {
            Records found = readBelow(from, Math.min(committed.get(), log.durable()), maxBytes);
            // Both are checked after reading, because the log may have been replaced meanwhile.
            comparison.requirePrevious(from, previousEpoch);
            epochGuard.requireLog(id, log.end());
            return found;
        } catch (TrimmedException e) {
            throw new MismatchException(e.start(), e.previousEpoch());
        } catch (StorageException e) {
            Records intact = committedAndIntact(id, from, previousEpoch, maxBytes);
            if (intact.isEmpty()) {
                throw e; // a damaged log cannot prove that an entry is uncommitted or differs
            }
            return intact;
        }
    }

    private Records readBelow(long from, long end, int maxBytes) {
        return from < end
                ? log.read(from, (int) Math.min(end - from, Integer.MAX_VALUE), maxBytes)
                : Records.empty(from);
    }

    /**
     * Reads committed entries from the intact parts of a damaged log, so that nodes with different damage can repair
     * each other.
     */
    private Records committedAndIntact(UUID id, long from, long previousEpoch, int maxBytes) {
        requireResponsive.run();
        // The offset in memory is 0 if the log could not be opened.
        long end = Math.max(store.load().committed(), committed.get());
        Records intact = from < end
                ? log.readIntact(from, previousEpoch, (int) Math.min(end - from, Integer.MAX_VALUE), maxBytes)
                : Records.empty(from);
        return store.load().isOf(id) ? intact : Records.empty(from); // checked after reading, as above
    }

    /** The time since the primary's last call, in seconds; empty before the first call to this process. */
    public OptionalLong secondsSinceCall() {
        OptionalLong then = calledAtMs;
        return then.isPresent() ? OptionalLong.of((clock.nowMs() - then.getAsLong()) / 1_000) : OptionalLong.empty();
    }

    /** Returns whether this process has once had everything that its primary had committed. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    public FsyncTime fsyncs() {
        return fsyncTime;
    }

    public BatchWork work() {
        return work;
    }

    /** The number of the primary's calls that this process has answered. */
    public long calls() {
        return calls.get();
    }

    public Status status() {
        Identity identity = store.load();
        return new Status(
                identity.currentEpoch(),
                identity.primary(),
                log.durable(),
                primaryEnd,
                committed.get(),
                matchedLog.buffered());
    }
}
