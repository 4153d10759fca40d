package io.replicatedlog.secondary;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.LogPosition;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.Vote;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityStore;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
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

    private final Log log;
    private final IdentityStore store;
    private final CommittedOffset committed;
    private final Runnable requireResponsive;
    private final Listener listener;
    private final RandomGenerator random;
    private final EpochGuard epochGuard;
    private final MatchedLog matchedLog;
    private final Follower follower;
    private final CandidateLog candidateLog;
    private final PeerReads peerReads;

    /**
     * Receives the effects of other nodes' calls. Called under the replica's monitor: must neither wait nor call other
     * nodes.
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

        /** This node follows the primary that has called, which ends its own epoch or election. */
        void follows(Batch batch);

        /** Committed entries are trimmed next: this is the last moment to read them. */
        default void trims() {}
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
            ReorderBounds bounds) {
        this.log = log;
        this.store = store;
        this.committed = committed;
        this.requireResponsive = requireResponsive;
        this.listener = listener;
        this.random = random;
        this.epochGuard = new EpochGuard(store);
        this.matchedLog = new MatchedLog(log, committed, new ReorderBuffer(bounds.entries(), bounds.bytes()));
        LogComparison comparison = new LogComparison(log, committed, epochGuard);
        Refill refill = new Refill(log, store, random);
        this.follower = new Follower(
                this, log, store, committed, requireResponsive, listener, epochGuard, comparison, matchedLog, refill);
        this.candidateLog = new CandidateLog(log, store, committed, comparison, matchedLog);
        this.peerReads = new PeerReads(log, store, committed, requireResponsive, comparison, epochGuard);
    }

    /** Stores the batches of the primary. */
    Follower follower() {
        return follower;
    }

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
            if (epochGuard.vote(request, log.end())) {
                listener.voted(request.vote().epoch());
            }
            return position();
        }
    }

    /**
     * Votes for this node itself, which becomes a candidate.
     *
     * @param next chooses the epoch, given the highest that this node has voted in or followed; ends this node's
     *     activities in lower ones
     * @return the epoch
     * @throws StorageException if the vote could not be made durable
     */
    public synchronized long voteForItself(LongUnaryOperator next) {
        long epoch = next.applyAsLong(store.load().epoch());
        store.update(before -> before.voted(new Vote(epoch, before.node())));
        return epoch;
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

    /** The position of this node's log. */
    public LogPosition position() {
        return store.load().position(log, follower.holdings());
    }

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
        follower.startOver();
        committed.startOver();
        store.update(change);
    }

    /**
     * Makes this log equal to another node's for these records: truncates it at the first difference.
     *
     * @param epoch in which this node is a candidate
     * @return the offset to continue at
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized long adopt(long epoch, Records records) {
        return candidateLog.adopt(epoch, records);
    }

    /**
     * Empties this log and restarts it at the start of another node's log.
     *
     * @param epoch in which this node is a candidate
     * @param previousEpoch of the other node's trimmed entry before the start
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized void resetTo(long epoch, long start, long previousEpoch) {
        candidateLog.resetTo(epoch, start, previousEpoch);
    }

    /**
     * Truncates this log to the end of another node's.
     *
     * @param epoch in which this node is a candidate
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized void truncate(long epoch, long end) {
        candidateLog.truncate(epoch, end);
    }

    /**
     * Truncates an incomplete append at the end. None of its entries is committed: otherwise the most advanced log,
     * which this candidate has, would hold all of them.
     *
     * @param epoch in which this node is a candidate with the most advanced log
     * @throws IllegalStateException if this node is no longer a candidate in that epoch
     */
    public synchronized void truncateIncompleteAppend(long epoch) {
        candidateLog.truncateIncompleteAppend(epoch);
    }

    /** Runs a change of the log while this object writes nothing to it. */
    public synchronized void exclusively(Runnable change) {
        change.run();
        follower.forgetComparison();
    }

    /**
     * Some durable records of this node, at least one if there is one.
     *
     * @param from the first offset, at least 0
     * @param previousEpoch of the caller's entry before; 0 for none
     * @throws MismatchException if this log has a different entry before, or none
     */
    public Records read(long from, long previousEpoch, int maxBytes) {
        return peerReads.durable(from, previousEpoch, maxBytes);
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
        return peerReads.committed(id, from, previousEpoch, maxBytes);
    }

    public Status status() {
        Identity identity = store.load();
        return new Status(
                identity.currentEpoch(),
                identity.primary(),
                log.durable(),
                follower.primaryEnd(),
                committed.get(),
                matchedLog.buffered());
    }
}
