package io.replicatedlog.election;

import static java.util.stream.Collectors.toSet;

import io.replicatedlog.election.MemberChanges.Standing;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * The members as this node knows them, and their changes. The newest list counts: the stored one, or one that another
 * node sent with a refusal. On the primary, an operator adds and removes members here. A new node starts as a learner,
 * and becomes a member automatically once it holds the log.
 *
 * <p>Thread-safe: its own monitor guards every change of a field. {@link #members} takes no lock. The state of an
 * operator's change is in the {@link io.replicatedlog.primary.PrimaryLog}, which is called without the monitor.
 */
public final class Membership {

    private static final Logger LOG = Logger.getLogger(Membership.class.getName());

    private static final long STEP_MS = 10;

    private final Member self;
    private final Optional<Members> configured;
    private final Sites sites;
    private final Leadership.Parts parts;
    private final Leadership.Environment environment;

    /** Of a change, including the wait for an earlier one. */
    private final long timeoutMs;

    private final Function<Member, CompletionStage<Ping>> introduction;

    /** A list that another node has reported, and that was newer than the stored one; empty if there is none. */
    private volatile Optional<Members> reported = Optional.empty();

    /** The stored list up to which {@link #changes} is complete; {@code null} before the members are known. */
    private Members recorded;

    private volatile MemberChanges changes = MemberChanges.NONE;

    /** Set once the difference between stored and configured members has been logged. */
    private boolean hasWarned;

    /**
     * The result of a change.
     *
     * @param isDone whether a majority of the members has stored the change; if not, a failure of the primary may undo
     *     it
     */
    public record Outcome(Member node, Standing standing, boolean isDone) {}

    /** @param introduction the ping by which the primary asks a new node for its id */
    Membership(
            ElectionSettings settings,
            Leadership.Parts parts,
            Leadership.Environment environment,
            Function<Member, CompletionStage<Ping>> introduction) {
        this.introduction = introduction;
        this.self = settings.self();
        this.configured = settings.configured();
        this.sites = settings.sites();
        this.parts = parts;
        this.environment = environment;
        this.timeoutMs = 2 * settings.timeoutMs();
    }

    // --- on every node: the known members

    /** The newest known list; without one, the configured members. */
    Optional<Members> members() {
        Identity own = parts.identity().load();
        // A node enters another turn only together with its position, which it must not take along.
        return own.newest(reported.filter(list -> own.members().isEmpty() || list.turn() == own.turn()))
                .or(() -> configured);
    }

    /** The other members and the learners. */
    List<Member> receivers() {
        return members().map(known -> known.receivers(self)).orElse(List.of());
    }

    /** Returns whether this node is among the members of an existing log. */
    boolean isMember() {
        return members()
                .filter(known -> known.isNewerThan(Members.NONE) && known.contains(self))
                .isPresent();
    }

    /** Returns whether the members are at another site, or this one is fenced. */
    boolean isStandby() {
        return sites.isStandby(parts.identity().load());
    }

    /** The reason why this node is not a member or learner; empty if it is one, or if that is unknown. */
    public Optional<String> exclusion() {
        if (isStandby()) {
            return members().map(known -> known.isFenced() ? "this site is fenced" : "this site is a standby");
        }
        return members()
                .filter(members -> members.isNewerThan(Members.NONE))
                .filter(members -> !members.isMemberOrLearner(self))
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
        Identity own = parts.identity().load();
        boolean isAlone = configured.map(Members::list).equals(Optional.of(List.of(self)));
        if (isAlone && !isStandby() && own.isSoleMember() && exclusion().isPresent()) {
            Members before = own.members().orElseThrow();
            parts.identity().update(known -> known.changed(before.movedTo(self, known.node())));
            LOG.info("The only member has moved from " + before.list().get(0) + " to " + self);
        }
    }

    void logExclusion() {
        exclusion().filter(_ -> !isStandby()).ifPresent(why -> LOG.warning("Read-only: " + why));
    }

    /** The changes of the members until now. */
    MemberChanges changes() {
        return changes;
    }

    /** Notes the id that a member has reported together with its own URL. */
    void named(Member member, NodeReport report) {
        parts.ids()
                .named(
                        member,
                        report.node(),
                        () -> parts.primaryLog().currentEpoch().isPresent());
    }

    /** Records the stored list. Called whenever it may have changed. */
    void recordChanges() {
        Optional<Members> stored = parts.identity().load().members();
        boolean hasChanged = false;
        if (stored.isPresent() && !isStandby()) {
            for (MemberChanges.Change change : addChanges(stored.get())) {
                if (change.node().equals(self)) {
                    hasChanged = true;
                    LOG.info("Membership of this node: " + change.standing() + "; members: "
                            + stored.get().list());
                }
            }
        }
        if (hasChanged) {
            parts.readOnlyMode().enter(Cause.RECOVERY, exclusion().orElse("this node is a secondary"));
        }
    }

    /** @return the changes since the last call; empty for the first list */
    private synchronized List<MemberChanges.Change> addChanges(Members now) {
        List<MemberChanges.Change> found = recorded == null || recorded.turn() != now.turn()
                ? List.of()
                : MemberChanges.between(recorded, now, environment.clock().wallClockMs());
        recorded = now;
        if (!found.isEmpty()) {
            changes = changes.with(found);
        }
        return found;
    }

    /**
     * Learns the members from the refusal of another node.
     *
     * @return whether the list is newer, and of the log that this node holds
     */
    synchronized boolean learns(ReplicationRefusedException refused) {
        Identity own = parts.identity().load();
        boolean isOfOwnLog = own.currentEpoch().isEmpty()
                || refused.currentEpoch()
                        .filter(currentEpoch -> currentEpoch
                                .logId()
                                .equals(own.currentEpoch().get().logId()))
                        .isPresent();
        boolean isNewer = isOfOwnLog
                && refused.members()
                        .filter(theirs -> own.members().isEmpty() || theirs.turn() == own.turn())
                        .isPresent()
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
        Optional<Members> stored = parts.identity().load().members();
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

    // --- on the primary: changes by an operator

    /**
     * Makes a node a learner. Does nothing if it is a learner or a member.
     *
     * @return fails with a {@link RequestRefusedException}, without a change, if the node cannot be added; with
     *     an {@link InDoubtException} if this node steps down during the change
     */
    public CompletionStage<Outcome> add(Member node) {
        Members before = present();
        if (before.isMemberOrLearner(node)) {
            return done(node);
        }
        if (before.receivers(self).size() + 1 >= Members.MOST) {
            throw RequestRefusedException.membersUnchanged(
                    "A log has at most " + Members.MOST + " members and learners");
        }
        CompletionStage<Optional<UUID>> introduced = introduction
                .apply(node)
                .thenComposeAsync(ping -> parts.peers().apply(node).ping(ping), environment.executor())
                .handle((report, failure) -> id(node, report, failure));
        return introduced.thenCompose(
                id -> change(node, members -> members.isMemberOrLearner(node) ? members : members.learning(node, id)));
    }

    /** The id of a node that can be added; empty if the node did not report it. */
    private Optional<UUID> id(Member node, NodeReport report, Throwable failure) {
        if (failure == null) {
            Optional<Member> alias = present()
                    .withId(report.node())
                    .or(() -> Optional.of(new Member(report.url())).filter(present()::contains))
                    .or(() -> Optional.of(self)
                            .filter(any ->
                                    report.node().equals(parts.identity().load().node())));
            if (alias.isPresent()) {
                throw RequestRefusedException.membersUnchanged(node + " and " + alias.get() + " are the same node, "
                        + report.node() + ", or one has a copy of the other's data directory");
            }
            return Optional.of(report.node());
        }
        Throwable cause = Failure.unwrap(failure);
        boolean knowsThisLog = cause instanceof ReplicationRefusedException refused
                && refused.reason() != Reason.FOREIGN_LOG
                && refused.currentEpoch()
                        .filter(currentEpoch -> parts.identity().load().isOf(currentEpoch.logId()))
                        .isPresent();
        if (!knowsThisLog) {
            throw RequestRefusedException.membersUnchanged(node + " cannot be added: "
                    + (cause instanceof ReplicationRefusedException
                            ? cause.getMessage() + ". Move its data directory away first"
                            : Failure.describe(cause) + ". Start the node first, with the cluster's secret"));
        }
        return Optional.empty();
    }

    /**
     * Removes a member or learner. Does nothing if the node is neither.
     *
     * @return fails with a {@link RequestRefusedException}, without a change, if the node cannot be removed;
     *     with an {@link InDoubtException} if this node steps down during the change
     */
    public CompletionStage<Outcome> remove(Member node) {
        Members before = present();
        if (before.list().equals(List.of(node))) {
            throw RequestRefusedException.membersUnchanged(node + " is the last member; a log needs at least one");
        }
        if (node.equals(self)) {
            throw RequestRefusedException.membersUnchanged(
                    "The primary cannot remove itself; transfer leadership first");
        }
        return change(node, members -> members.isMemberOrLearner(node) ? members.left(node) : members);
    }

    private Members present() {
        return parts.primaryLog()
                .members()
                .orElseThrow(() -> RequestRefusedException.membersUnchanged("This node is not the primary"));
    }

    /**
     * Waits for an earlier change, and until the epoch is established: the last primary may have forwarded this request
     * when it transferred its leadership.
     */
    private CompletionStage<Outcome> change(Member node, UnaryOperator<Members> change) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        environment
                .executor()
                .execute(() -> change(node, change, environment.clock().nowMs() + timeoutMs, outcome));
        return outcome;
    }

    private void change(
            Member node, UnaryOperator<Members> change, long deadlineMs, CompletableFuture<Outcome> outcome) {
        try {
            Members before = present();
            Members next = parts.replication().change(change);
            if (!next.equals(before)) {
                LOG.info("Members changed: " + node + " ("
                        + MemberChanges.standing(next, node) + "); members " + next.list() + ", learners "
                        + next.learners().keySet());
                recordChanges();
            }
            awaitInstalled(node, next.version().epoch(), deadlineMs, outcome);
        } catch (RequestRefusedException e) {
            if (environment.clock().nowMs() >= deadlineMs
                    || parts.primaryLog().currentEpoch().isEmpty()) {
                outcome.completeExceptionally(e);
            } else {
                environment.scheduler().after(STEP_MS, () -> change(node, change, deadlineMs, outcome));
            }
        } catch (RuntimeException e) {
            outcome.completeExceptionally(e);
        }
    }

    /** @param epoch of the change; another epoch may have another list of members */
    private void awaitInstalled(Member node, long epoch, long deadlineMs, CompletableFuture<Outcome> outcome) {
        boolean isInstalled = parts.primaryLog().areMembersInstalled();
        Optional<Members> members =
                parts.primaryLog().members().filter(now -> now.version().epoch() == epoch);
        if (members.isEmpty()) {
            outcome.completeExceptionally(InDoubtException.ofMembers());
        } else if (isInstalled || environment.clock().nowMs() >= deadlineMs) {
            outcome.complete(new Outcome(node, MemberChanges.standing(members.get(), node), isInstalled));
        } else {
            environment.scheduler().after(STEP_MS, () -> awaitInstalled(node, epoch, deadlineMs, outcome));
        }
    }

    private CompletionStage<Outcome> done(Member node) {
        return CompletableFuture.completedFuture(new Outcome(
                node,
                MemberChanges.standing(present(), node),
                parts.primaryLog().areMembersInstalled()));
    }
}
