package io.replicatedlog.primary;

import io.replicatedlog.protocol.Member;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.UnaryOperator;

/**
 * Changes the members of the primary's epoch.
 *
 * <p>Thread-safe: guarded by the monitor of the {@link PrimaryLog}.
 */
public final class PrimaryMembers {

    private final PrimaryLog primary;
    private final IdentityStore identity;
    private final PendingAppends pending;
    private final Commitment commitment;
    private final AckRounds rounds;
    private final Lock changing;

    PrimaryMembers(
            PrimaryLog primary,
            IdentityStore identity,
            PendingAppends pending,
            Commitment commitment,
            AckRounds rounds,
            Lock changing) {
        this.primary = primary;
        this.identity = identity;
        this.pending = pending;
        this.commitment = commitment;
        this.rounds = rounds;
        this.changing = changing;
    }

    /**
     * Changes the members by one node, if {@link MembershipRule} allows it now. The new list is stored before it
     * counts.
     *
     * @param change returns the next list for the present one; the same list if there is nothing to change
     * @return the list that counts now
     * @throws MembersUnchangedException if the list cannot be changed now; it has not changed
     * @throws MembersInDoubtException if the epoch ended while the list was stored
     * @throws io.replicatedlog.log.StorageException if the list could not be stored; whether it counts is known later
     */
    public Members change(UnaryOperator<Members> change) {
        changing.lock();
        try {
            PrimaryEpoch epoch;
            Members next;
            synchronized (primary) {
                epoch = primary.epoch();
                MembershipRule.require(epoch, pending.held(), commitment.offset());
                next = change.apply(epoch.members());
            }
            if (next.equals(epoch.members())) {
                return next;
            }
            Identity now = identity.update(known -> known.isOf(epoch.id()) ? known.changed(next) : known);
            synchronized (primary) {
                if (!now.members().equals(Optional.of(next))) {
                    throw new MembersUnchangedException("This node is no longer the primary");
                }
                if (epoch != primary.epoch()) {
                    throw new MembersInDoubtException();
                }
                epoch.change(next);
                rounds.change(epoch.others());
                pending.change(epoch.others(), List.copyOf(next.learners().keySet()));
                commitment.advance();
            }
            return next;
        } finally {
            changing.unlock();
        }
    }

    /** Returns whether a majority of the members has stored the present list, which completes the last change. */
    public boolean isInstalled() {
        synchronized (primary) {
            return primary.epoch() != null && primary.epoch().isInstalled();
        }
    }

    /** Returns whether a receiver has stored the present list. */
    boolean isTold(Member receiver) {
        synchronized (primary) {
            return primary.epoch() != null && primary.epoch().hasStoredMembers(receiver);
        }
    }

    /** The learners that surely hold everything that is committed, and so can become members. */
    public List<Member> caughtUpLearners() {
        PrimaryEpoch epoch = primary.epoch();
        if (epoch == null || !epoch.isEstablished()) {
            return List.of();
        }
        return epoch.members().learners().keySet().stream()
                .filter(learner ->
                        pending.held().counts(learner) && pending.held().of(learner) >= commitment.offset())
                .toList();
    }
}
