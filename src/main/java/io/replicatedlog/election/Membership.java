package io.replicatedlog.election;

import io.replicatedlog.election.MemberChanges.Standing;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.LogPosition;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;

/**
 * Adds and removes members on the primary, for an operator. A new node starts as a learner, and becomes a member
 * automatically once it holds the log.
 *
 * <p>Thread-safe; stateless: the state is in the {@link io.replicatedlog.primary.PrimaryLog}.
 */
public final class Membership {

    private static final Logger LOG = Logger.getLogger(Membership.class.getName());

    private static final long STEP_MS = 10;

    private final Member self;
    private final Leadership.Parts parts;
    private final Supplier<PreVoteRequest> introduction;
    private final Runnable changed;
    private final Leadership.Environment environment;
    private final long timeoutMs;

    /**
     * The result of a change.
     *
     * @param isDone whether a majority of the members has stored the change; if not, a failure of the primary may undo
     *     it
     */
    public record Outcome(Member node, Standing standing, boolean isDone) {}

    /**
     * @param introduction the pre-vote request that shows whether a node can be added
     * @param changed run after each change, before its answer
     * @param timeoutMs the time-out of a change, including the wait for an earlier one, in milliseconds
     */
    Membership(
            Member self,
            Leadership.Parts parts,
            Supplier<PreVoteRequest> introduction,
            Runnable changed,
            Leadership.Environment environment,
            long timeoutMs) {
        this.self = self;
        this.parts = parts;
        this.introduction = introduction;
        this.changed = changed;
        this.environment = environment;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Makes a node a learner. Does nothing if it is a learner or a member.
     *
     * @return fails with a {@link RequestRefusedException}, without a change, if the node cannot be added; with
     *     an {@link InDoubtException} if this node steps down during the change
     */
    public CompletionStage<Outcome> add(Member node) {
        Members before = present();
        if (before.contains(node) || before.isLearner(node)) {
            return done(node);
        }
        if (before.receivers(self).size() + 1 >= Members.MOST) {
            throw RequestRefusedException.membersUnchanged(
                    "A log has at most " + Members.MOST + " members and learners");
        }
        CompletableFuture<Optional<UUID>> introduced = new CompletableFuture<>();
        environment
                .executor()
                .execute(() -> Failure.staged(() -> parts.peers().apply(node).requestPreVote(introduction.get()))
                        .whenComplete((position, failure) -> {
                            try {
                                introduced.complete(id(node, position, failure));
                            } catch (RuntimeException e) {
                                introduced.completeExceptionally(e);
                            }
                        }));
        return introduced.thenCompose(id -> change(
                node,
                members -> members.contains(node) || members.isLearner(node) ? members : members.learning(node, id)));
    }

    /** The id of a node that can be added; empty if the node did not report it. */
    private Optional<UUID> id(Member node, LogPosition position, Throwable failure) {
        if (failure == null) {
            Optional<Member> alias = present().withId(position.node());
            boolean isSelf = position.node().equals(parts.identity().load().node());
            if (alias.isPresent() || isSelf) {
                throw RequestRefusedException.membersUnchanged(
                        node + " and " + alias.orElse(self) + " are the same node, " + position.node()
                                + ", or one has a copy of the other's data directory");
            }
            return Optional.of(position.node());
        }
        Throwable cause = Failure.unwrap(failure);
        boolean followsThisPrimary = cause instanceof ReplicationRefusedException led
                && led.reason() == Reason.LED
                && led.currentEpoch().equals(parts.primaryLog().currentEpoch());
        if (followsThisPrimary) {
            throw RequestRefusedException.membersUnchanged(node + " already follows this primary: it is one of "
                    + present().list() + " under another URL, or was removed a moment ago");
        }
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
        return change(
                node, members -> members.contains(node) || members.isLearner(node) ? members.left(node) : members);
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
                changed.run();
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
