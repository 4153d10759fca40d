package io.replicatedlog.secondary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.storage.Divergence;
import java.net.URI;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides which callers this node accepts, by the epoch that it follows, its vote and the members. Every change is
 * forced before it takes effect.
 *
 * <p>The rules are those of Raft (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014,
 * section 5): a node refuses a lower epoch and follows a higher one, and each epoch has one primary. In addition, the
 * log id must match.
 *
 * <p>Stateless. Not thread-safe: guarded by the monitor of the {@link Replica}.
 */
final class EpochGuard {

    private final IdentityStore store;

    EpochGuard(IdentityStore store) {
        this.store = store;
    }

    /**
     * A node that writes here.
     *
     * @param epoch of the node, which is its primary
     * @param node its node id; empty if not given
     * @param url empty if not given
     * @param members as known by the node; empty if not given
     * @param startsEmpty whether the epoch is known to have started without entries
     * @param lineage of its log; empty if not given
     */
    record Caller(
            Epoch epoch,
            Optional<UUID> node,
            Optional<URI> url,
            Optional<Members> members,
            boolean startsEmpty,
            Optional<Lineage> lineage) {

        static Caller of(Batch batch) {
            return new Caller(
                    batch.currentEpoch(),
                    Optional.of(batch.node()),
                    Optional.of(batch.primary()),
                    batch.members(),
                    batch.start() == 0,
                    Optional.of(batch.lineage()));
        }

        /** A caller that has sent only its epoch. */
        static Caller of(Epoch epoch) {
            return new Caller(epoch, Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty());
        }
    }

    /**
     * Refuses a caller that must not write here.
     *
     * @param end of this node's log
     */
    void check(Caller caller, long end) {
        check(store.load(), caller, end);
    }

    private void check(Identity identity, Caller caller, long end) {
        Epoch epoch = caller.epoch();
        if (holdsAnother(identity, epoch.logId(), end)) {
            throw foreign("the caller sends log " + epoch.logId(), end);
        }
        if (caller.members().filter(theirs -> theirs.turn() < identity.turn()).isPresent()) {
            throw refused(Reason.MEMBERS_CHANGED, "The log has changed its site since the caller was elected", end);
        }
        if (epoch.number() < identity.epoch()) {
            throw refused(
                    Reason.FENCED,
                    "Epoch " + epoch.number() + " is over: this node has voted in or follows epoch " + identity.epoch()
                            + identity.currentEpoch()
                                    .map(followed -> ", and follows " + followed)
                                    .orElse(""),
                    end);
        }
        if (caller.node().equals(Optional.of(identity.node()))) {
            throw copied(identity, caller.url(), end);
        }
        if (identity.isOf(epoch.logId())) {
            caller.url().ifPresent(url -> requireMember(identity, url, caller.members(), end));
        }
        if (caller.node().isEmpty()) {
            requireNotPrimary(identity, end);
        }
        caller.node()
                .filter(node -> identity.hasVotedForAnother(epoch.number(), node))
                .ifPresent(node -> {
                    throw refused(
                            Reason.FENCED,
                            "Epoch " + epoch.number() + " of log " + epoch.logId() + " belongs to node "
                                    + identity.vote().orElseThrow().candidate()
                                    + at(identity.primary()) + ", and " + node + at(caller.url()) + " claims it too",
                            end);
                });
    }

    private static String at(Optional<URI> url) {
        return url.map(known -> " at " + known).orElse("");
    }

    /** Checks the newer of the two member lists. If none is known, any caller is accepted. */
    private static void requireMember(Identity identity, URI url, Optional<Members> theirs, long end) {
        identity.newest(theirs)
                .filter(members -> !members.contains(new Member(url)))
                .ifPresent(members -> {
                    throw refused(
                            identity,
                            Reason.NOT_A_MEMBER,
                            url + " is not among the members of "
                                    + identity.currentEpoch()
                                            .map(Epoch::toString)
                                            .orElse("the log")
                                    + ": " + members.list()
                                    + ". Add the caller, stop it, or correct its replicatedlog.advertised-url",
                            end);
                });
    }

    /**
     * Refuses a candidate that is not a member, or that knows an older list of the members: a majority of the older
     * list need not overlap a majority of the newer one.
     *
     * @param identity of the node whose vote is requested
     */
    static void requireCandidate(Identity identity, URI url, Optional<Members> theirs, long end) {
        requireMember(identity, url, theirs, end);
        Optional<Members> own = identity.members();
        if (own.isPresent()
                && theirs.filter(list -> list.turn() > identity.turn()).isPresent()) {
            throw refused(identity, Reason.FOREIGN_LOG, "This node has not followed the last change of sites yet", end);
        }
        if (own.isPresent()
                && theirs.filter(list -> !own.get().isNewerThan(list)).isEmpty()) {
            throw refused(
                    identity,
                    Reason.MEMBERS_CHANGED,
                    "This node knows a newer list of the members: " + own.get().list(),
                    end);
        }
    }

    private ReplicationRefusedException copied(Identity identity, Optional<URI> url, long end) {
        return refused(
                Reason.LED,
                "The caller" + at(url) + " has this node's own id, " + identity.node()
                        + ": one of the two nodes runs on a copy of the other's data directory. Stop that"
                        + " node, and empty its directory",
                end);
    }

    /** Refuses a caller without a node id while this node is the primary. */
    void requireNotPrimary(long end) {
        requireNotPrimary(store.load(), end);
    }

    private void requireNotPrimary(Identity identity, long end) {
        if (identity.leads()) {
            throw refused(
                    Reason.LED,
                    "This node is the primary of " + identity.currentEpoch().orElseThrow(),
                    end);
        }
    }

    private static boolean holdsAnother(Identity identity, UUID log, long end) {
        return end > 0 && !identity.isOf(log);
    }

    /**
     * Follows this caller from now on. Before that it repeats the checks of {@link #check}, because this node may have
     * voted meanwhile.
     *
     * @return whether this node followed another epoch before
     */
    boolean follow(Caller caller, long end) {
        Identity followed = store.load();
        boolean isNew = !followed.isOf(caller.epoch());
        boolean hasMoved = caller.url().isPresent() && !caller.url().equals(followed.primary());
        boolean hasNewMembers = caller.members().isPresent()
                && !followed.newest(caller.members()).equals(followed.members());
        if (isNew || hasMoved || hasNewMembers) {
            store.update(identity -> {
                check(identity, caller, end);
                Identity next = identity.following(caller.epoch(), caller.node(), caller.url(), caller.members());
                next = caller.lineage().map(next::descending).orElse(next);
                // In the same write: after a crash in between, this node would wait for restored entries that do not
                // exist.
                return caller.startsEmpty() && end == 0 ? next.matchedEpoch() : next;
            });
        }
        return isNew;
    }

    /**
     * Votes for a candidate, unless it has another log than this node. Unlike in Raft, the candidate's log may be older
     * than this one: before it becomes the primary, it copies the best log of its voters.
     *
     * @param end of this node's log
     * @return whether this node has voted for it
     * @throws ReplicationRefusedException if this node has voted in or follows a higher epoch, or this epoch belongs to
     *     another node
     */
    boolean vote(VoteRequest request, long end) {
        Vote wanted = request.vote();
        if (request.logId().filter(log -> holdsAnother(store.load(), log, end)).isPresent()) {
            return false;
        }
        store.update(identity -> {
            if (wanted.candidate().equals(identity.node())) {
                throw copied(identity, Optional.of(request.url()), end);
            }
            requireCandidate(identity, request.url(), request.members(), end);
            boolean isTaken =
                    wanted.epoch() == identity.epoch() && !identity.vote().equals(Optional.of(wanted));
            if (wanted.epoch() < identity.epoch() || isTaken) {
                throw refused(
                        Reason.FENCED,
                        "No vote for " + request.url() + " in epoch " + wanted.epoch()
                                + ": this node has voted in or follows epoch " + identity.epoch(),
                        end);
            }
            return identity.voted(wanted);
        });
        return true;
    }

    /** The refusal of a batch because this node's entry at the offset must not be truncated. */
    ReplicationRefusedException diverged(long offset, long end) {
        return refused(
                Reason.DIVERGED,
                "Diverged: this node's entry at offset " + offset
                        + " differs from the primary's and must not be truncated. The primary lacks committed entries of this node, as after a revert of disks. "
                        + Divergence.REMEDY,
                end);
    }

    /** @throws ReplicationRefusedException if this node holds or follows another log */
    void requireLog(UUID log, long end) {
        if (!store.load().isOf(log)) {
            throw foreign("the caller asks for log " + log, end);
        }
    }

    private ReplicationRefusedException foreign(String what, long end) {
        String held = store.load()
                .currentEpoch()
                .map(followed -> "of log " + followed.logId())
                .orElse("of an unknown log");
        return refused(
                Reason.FOREIGN_LOG,
                "This node holds " + end + " entries " + held + ", and " + what
                        + "; nothing was dropped. Connect this node to its own cluster, or empty it",
                end);
    }

    private ReplicationRefusedException refused(Reason reason, String message, long end) {
        return refused(store.load(), reason, message, end);
    }

    private static ReplicationRefusedException refused(Identity identity, Reason reason, String message, long end) {
        return ReplicationRefusedException.of(reason, message, identity, end);
    }
}
