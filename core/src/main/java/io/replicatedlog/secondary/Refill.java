package io.replicatedlog.secondary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.Log;
import io.replicatedlog.protocol.Batch;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;

/**
 * The refill of a node that may lack entries that it has acknowledged. The node does not count towards majorities until
 * it has the primary's log up to the end that this log had when the refill started, and enough members have confirmed
 * the number of the refill. Only a refill that starts after the {@link VoteLifetime} of its earlier votes can end.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link Replica}.
 */
final class Refill {

    private static final Logger LOG = Logger.getLogger(Refill.class.getName());

    private final Log log;
    private final IdentityStore store;
    private final RandomGenerator random;
    private final VoteLifetime votes;

    /**
     * The end of the primary's log at its first call in this epoch, or at the first after a loss. Once this node has
     * matched up to here, it has recovered everything that it may have lost. Negative before that call.
     */
    private long target = -1;

    /** The incarnation of the storage in which the refill started. A reopened storage may have lost more entries. */
    private long incarnation;

    /** A random positive number after the first start: the confirmation of another refill must not count. */
    private long number;

    /** Set if the refill started while a forgotten vote could count. Its confirmation proves nothing, however late it arrives. */
    private boolean isEarly;

    Refill(Log log, IdentityStore store, RandomGenerator random, VoteLifetime votes) {
        this.votes = votes;
        this.log = log;
        this.store = store;
        this.random = random;
    }

    /**
     * Detects that this node's storage is an old copy: the node has acknowledged more in this epoch than it holds, or
     * has forgotten the epoch. Only other nodes can know this.
     *
     * @return whether entries are lost
     */
    boolean detectLoss(Batch batch) {
        Identity identity = store.load();
        long acknowledged = batch.acknowledged().getOrDefault(identity.node(), 0L);
        boolean isForgotten = acknowledged > 0 && !identity.isOf(batch.currentEpoch());
        boolean isOld = acknowledged > log.durable() || isForgotten;
        if (isOld) {
            lost(acknowledged, batch.currentEpoch());
        }
        return isOld;
    }

    /** Stores that this node lacks entries that it had acknowledged in an epoch. */
    void lost(long acknowledged, Epoch epoch) {
        if (store.load().isComplete()) {
            LOG.warning("This node's storage is an old copy: it holds " + log.durable()
                    + " entries, but had acknowledged " + acknowledged + " in epoch " + epoch.number()
                    + ". This node does not count towards majorities until it is refilled");
            store.update(Identity::incomplete);
        }
        cancel();
    }

    /** Ends the refill: the next batch starts another one. */
    void cancel() {
        target = -1;
    }

    /** Starts a refill up to the end of the primary's log, unless one that can end is running in this incarnation. */
    void start(long primaryEnd, long current) {
        boolean isDueAgain =
                isEarly && !votes.mayEarlierVoteCount() && !store.load().isComplete();
        if (target < 0 || incarnation != current || isDueAgain) {
            isEarly = votes.mayEarlierVoteCount();
            target = primaryEnd;
            incarnation = current;
            number = 1 + random.nextLong(Long.MAX_VALUE - 1);
        }
    }

    /**
     * Returns whether this node has recovered everything that it may have lost.
     *
     * @param end this log matches the primary's up to here, and is durable
     * @param confirmed the number of the refill that enough members have confirmed
     */
    boolean isDone(long end, long confirmed) {
        return target >= 0 && !isEarly && end >= target && confirmed == number;
    }

    long number() {
        return number;
    }
}
