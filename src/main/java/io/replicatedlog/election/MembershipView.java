package io.replicatedlog.election;

import static java.util.stream.Collectors.toSet;

import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.LogPosition;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * The members as this node knows them, and its own membership. The newest list counts: the stored one, or one that
 * another node sent with a refusal. Thread-safe: guarded by its own monitor.
 */
final class MembershipView {

    private static final Logger LOG = Logger.getLogger(MembershipView.class.getName());

    private final Member self;
    private final Optional<Members> configured;
    private final IdentityStore identity;
    private final ReadOnlyMode readOnlyMode;
    private final Clock clock;
    private final MemberChanges changes = new MemberChanges();

    /** A newer list than the stored one, reported by another node; empty if there is none. */
    private Optional<Members> reported = Optional.empty();

    /** Set once the difference between stored and configured members has been logged. */
    private boolean hasWarned;

    /** @param configured the configured members; empty if there are none */
    MembershipView(
            Member self, Optional<Members> configured, IdentityStore identity, ReadOnlyMode readOnlyMode, Clock clock) {
        this.self = self;
        this.configured = configured;
        this.identity = identity;
        this.readOnlyMode = readOnlyMode;
        this.clock = clock;
    }

    /** The newest known list; without one, the configured members. */
    synchronized Optional<Members> members() {
        return identity.load().newest(reported).or(() -> configured);
    }

    /** The reason why this node is not a member or learner; empty if it is one, or if that is unknown. */
    Optional<String> exclusion() {
        return members()
                .filter(members -> members.isNewerThan(Members.NONE))
                .filter(members -> !members.contains(self) && !members.isLearner(self))
                .map(members -> "this node, " + self + ", is not among the members of the log: " + members.list()
                        + ". Add it, stop it, or correct its replicatedlog.advertised-url, by which the others know it."
                        + " Reads return the entries that it has");
    }

    /**
     * Stores this node's URL as that of the only member, if it has changed. A node that is configured with other nodes
     * keeps the list: it may have been given a copy of the member's directory.
     *
     * @throws io.replicatedlog.log.StorageException if the list cannot be stored
     */
    void followOwnAddress() {
        Identity own = identity.load();
        boolean isAlone = configured.map(Members::list).equals(Optional.of(List.of(self)));
        if (isAlone && own.isSoleMember() && exclusion().isPresent()) {
            Members before = own.members().orElseThrow();
            identity.update(known -> known.changed(before.movedTo(self, known.node())));
            LOG.info("The only member has moved from " + before.list().get(0) + " to " + self);
        }
    }

    void logExclusion() {
        exclusion().ifPresent(why -> LOG.warning("Read-only: " + why));
    }

    /** The changes of the members. */
    MemberChanges changes() {
        return changes;
    }

    /** The request for a pre-vote for this node, whose log has this position. */
    PreVoteRequest preVoteRequest(LogPosition own) {
        return new PreVoteRequest(
                own.node(), self.url(), own.currentEpoch().map(Epoch::logId), own.matched(), own.end(), members());
    }

    /**
     * Shows to clients and operators that this node is a secondary.
     *
     * @param why replaced if this node is neither a member nor a learner
     */
    void showSecondary(String why) {
        readOnlyMode.enter(Cause.RECOVERY, exclusion().orElse(why));
    }

    /** Records the stored list. Called whenever it may have changed. */
    void recordChanges() {
        Optional<Members> stored = identity.load().members();
        boolean hasChanged = false;
        if (stored.isPresent()) {
            for (MemberChanges.Change change : changes.add(stored.get(), clock.wallClockMs())) {
                if (change.node().equals(self)) {
                    hasChanged = true;
                    LOG.info("Membership of this node: " + change.standing() + "; members: "
                            + stored.get().list());
                }
            }
        }
        if (hasChanged) {
            showSecondary("this node is a secondary");
        }
    }

    /**
     * Learns the members from the refusal of another node.
     *
     * @return whether the list is newer, and of the log that this node holds
     */
    synchronized boolean learns(ReplicationRefusedException refused) {
        Identity own = identity.load();
        boolean isOfOwnLog = own.currentEpoch().isEmpty()
                || refused.currentEpoch()
                        .filter(currentEpoch -> currentEpoch
                                .logId()
                                .equals(own.currentEpoch().get().logId()))
                        .isPresent();
        boolean isNewer = isOfOwnLog
                && refused.members().isPresent()
                && members()
                        .filter(known -> !refused.members().get().isNewerThan(known))
                        .isEmpty();
        if (isNewer) {
            reported = refused.members();
            logExclusion();
        }
        return isNewer;
    }

    /** Warns once if the configured members differ from the stored ones, which count. */
    synchronized void compareWithConfiguration() {
        Optional<Members> stored = identity.load().members();
        if (stored.isPresent()
                && configured.isPresent()
                && !nodes(stored.get()).equals(nodes(configured.get()))
                && !hasWarned) {
            hasWarned = true;
            LOG.warning("The members of the log are " + stored.get().list() + "; this node is configured with "
                    + configured.get().list()
                    + ", which applies only to a new log. Configure the same nodes everywhere,"
                    + " or change the members: POST /api/v1/cluster/nodes with the URL of a node, or DELETE"
                    + " /api/v1/cluster/nodes?url=…");
        }
    }

    /** Members and learners: a learner will become a member. */
    private static Set<Member> nodes(Members members) {
        return Stream.concat(members.list().stream(), members.learners().keySet().stream())
                .collect(toSet());
    }
}
