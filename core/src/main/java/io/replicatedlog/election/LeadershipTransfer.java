package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.logging.Logger;

/**
 * One transfer of leadership (Ongaro, 2014, section 3.10): the primary refuses appends for a moment, lets the other member
 * catch up, and tells it to start an election at once. If the other member does not win in time, the primary accepts
 * appends again. Thread-safe: guarded by its own monitor.
 */
final class LeadershipTransfer {

    private static final Logger LOG = Logger.getLogger(LeadershipTransfer.class.getName());

    private static final long STEP_MS = 5;

    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final Plan plan;
    private final long timeoutMs;
    private final long startedMs;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    /** The start of the timeout. It moves while the other member may still catch up. */
    private long waitingSinceMs;

    /** Set while the other member has been told to start an election. */
    private boolean isTold;

    /**
     * @param catchUpMs after this time, a member that still lacks entries is told all the same; 0 if it must catch up within the timeout
     * @param isOver the condition that ends the transfer
     * @param isExtended whether it continues beyond its timeout, as for an election on slow disks
     * @param electionStarted runs once the other member has started its election
     */
    record Plan(
            Member to,
            boolean isForSlowness,
            long catchUpMs,
            BooleanSupplier isOver,
            BooleanSupplier isExtended,
            Runnable electionStarted) {}

    LeadershipTransfer(Leadership.Parts parts, Leadership.Environment environment, long timeoutMs, Plan plan) {
        this.parts = parts;
        this.environment = environment;
        this.plan = plan;
        this.timeoutMs = timeoutMs;
        this.startedMs = environment.clock().nowMs();
        this.waitingSinceMs = startedMs;
    }

    /** @return whether the transfer ended within its timeout */
    CompletionStage<Boolean> run() {
        LOG.info("Transferring leadership to " + plan.to());
        parts.readOnlyMode().enter(Cause.TRANSFER, "leadership is being transferred to " + plan.to());
        return await();
    }

    /** Only waits for the end of the transfer, where there is no primary that takes part. */
    CompletionStage<Boolean> await() {
        step();
        return done;
    }

    private synchronized void step() {
        long nowMs = environment.clock().nowMs();
        Optional<Epoch> currentEpoch = parts.primaryLog().currentEpoch();
        // Asked first: an election ends only after its winner is known.
        boolean isLate =
                nowMs - waitingSinceMs >= timeoutMs && !plan.isExtended().getAsBoolean();
        boolean hasEnded = plan.isOver().getAsBoolean();
        if (hasEnded || isLate) {
            try {
                parts.readOnlyMode().leave(Cause.TRANSFER);
            } finally { // leave() fails in a stopping server without beans; the caller still needs an answer
                done.complete(hasEnded);
            }
            return;
        }
        if (currentEpoch.isPresent() && !isTold) {
            boolean isPatient = nowMs - startedMs < plan.catchUpMs();
            if (parts.primaryLog().held(plan.to()) >= parts.primaryLog().end() || plan.catchUpMs() > 0 && !isPatient) {
                isTold = true;
                environment.executor().execute(() -> tell(new Handover(currentEpoch.get(), plan.isForSlowness())));
            } else if (isPatient && parts.replication().isHealthyFollower(plan.to())) {
                waitingSinceMs = nowMs;
            }
        }
        environment.scheduler().after(STEP_MS, this::step);
    }

    private void tell(Handover handover) {
        Failure.staged(() -> parts.peers().apply(plan.to()).startElection(handover))
                .whenComplete(checked((nothing, failure) -> {
                    if (failure == null) {
                        plan.electionStarted().run();
                    } else {
                        LOG.log(
                                FINE,
                                Failure.unwrap(failure),
                                () -> plan.to() + " has not started an election; trying again");
                        synchronized (this) {
                            isTold = false;
                        }
                    }
                }));
    }
}
