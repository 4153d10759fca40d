package io.replicatedlog.election;

import static java.util.logging.Level.INFO;

import io.replicatedlog.election.Leadership.Transfer;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One transfer of leadership (Ongaro, 2014, section 3.10): the primary refuses appends for a moment, lets the other member
 * catch up, and tells it to start an election at once. If the other member does not win in time, the primary accepts
 * appends again. A transfer to this node itself only waits for its election.
 */
final class LeadershipTransfer {

    private static final long STEP_MS = 5;

    private final Plan plan;
    private final Step step;
    private final Peers peers;
    private final ElectionRules elections;
    private final long startedMs;

    /** The epoch that is handed over; empty for a transfer to this node. */
    private final Optional<Epoch> over;

    /** All transfers of this node that reject appends. */
    private final Set<LeadershipTransfer> running;

    /** The start of the timeout. It moves while the other member may still catch up. */
    private long waitingSinceMs;

    /** Set while the other member has been told to start an election. */
    private boolean isTold;

    /**
     * @param catchUpMs after this time, a member that still lacks entries is told all the same; 0 if it must catch up within the timeout
     * @param isForStop whether this process stops. Its server accepts no connections, so the successor's request for a vote may never
     *     arrive. This node therefore steps down as soon as the successor has started its election
     */
    record Plan(
            Member to, long catchUpMs, boolean isForSlowness, boolean isForStop, CompletableFuture<Transfer> reply) {}

    LeadershipTransfer(Plan plan, Step step, Peers peers, ElectionRules elections, Set<LeadershipTransfer> running) {
        this.plan = plan;
        this.step = step;
        this.peers = peers;
        this.elections = elections;
        this.running = running;
        this.over = step.node().epoch().map(Snapshot.OwnEpoch::id);
        this.startedMs = step.nowMs();
        this.waitingSinceMs = startedMs;
    }

    void start() {
        if (!plan.to().equals(step.settings().self())) {
            running.add(this);
            step.log(INFO, "Transferring leadership to " + plan.to());
            step.emit(new Effect.RejectAppends(Cause.TRANSFER, "leadership is being transferred to " + plan.to()));
        }
        step.emit(new Effect.Schedule(0, new Event.TransferDue(this))); // its snapshot has the last append
    }

    void advance() {
        Optional<Member> primary =
                step.isPrimary() ? Optional.of(step.settings().self()) : elections.sender();
        boolean isDone = plan.isForStop() ? !step.isPrimary() : primary.equals(Optional.of(plan.to()));
        boolean isExtended = !plan.isForStop() && elections.awaitsElection(); // as on slow disks
        boolean leadsAgain =
                step.isPrimary() && !over.equals(Optional.of(step.epoch().id()));
        if (isDone
                || leadsAgain
                || step.nowMs() - waitingSinceMs >= 2 * step.settings().timeoutMs() && !isExtended) {
            if (running.remove(this) && running.isEmpty()) {
                step.emit(new Effect.EndRejection(Cause.TRANSFER));
            }
            step.reply(plan.reply(), isDone ? Transfer.DONE : Transfer.FAILED);
            return;
        }
        if (step.isPrimary() && !isTold) {
            boolean isPatient = step.nowMs() - startedMs < plan.catchUpMs();
            if (peers.held(plan.to()) >= step.storage().end() || plan.catchUpMs() > 0 && !isPatient) {
                isTold = true;
                step.emit(new Effect.HandOver(
                        this, plan.to(), new Handover(step.epoch().id(), plan.isForSlowness())));
            } else if (isPatient && peers.isHealthyFollower(plan.to())) {
                waitingSinceMs = step.nowMs();
            }
        }
        step.emit(new Effect.Schedule(STEP_MS, new Event.TransferDue(this)));
    }

    /** @param isAccepted whether the other member has started its election; if not, it is told again */
    void told(boolean isAccepted) {
        isTold = isAccepted;
        if (isAccepted && plan.isForStop() && step.isPrimary()) {
            step.emit(new Effect.Resign(
                    step.epoch().id().number(), "The node stopped while this append waited", "it is stopping"));
        }
    }
}
