package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Transfers leadership (Ongaro, 2014, section 3.10): the primary refuses appends for a moment, lets the other member
 * catch up, and tells it to start an election at once. If the other member does not win in time, the primary accepts
 * appends again. Thread-safe.
 */
final class LeadershipTransfer {

    private static final Logger LOG = Logger.getLogger(LeadershipTransfer.class.getName());

    private static final long STEP_MS = 5;

    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final Supplier<Optional<Member>> primary;
    private final BooleanSupplier isElecting;
    private final long timeoutMs;

    /**
     * @param primary the current primary, if this node knows one
     * @param isElecting whether a candidate is at work, which on slow disks takes longer than the time-out. A transfer waits for it,
     *     unless this process is stopping
     * @param timeoutMs the time-out of a transfer, in milliseconds
     */
    LeadershipTransfer(
            Leadership.Parts parts,
            Leadership.Environment environment,
            Supplier<Optional<Member>> primary,
            BooleanSupplier isElecting,
            long timeoutMs) {
        this.isElecting = isElecting;
        this.parts = parts;
        this.environment = environment;
        this.primary = primary;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Transfers leadership to a healthy follower. Any other member is refused before appends are interrupted.
     *
     * @return whether that member is the primary before the time-out
     */
    CompletionStage<Boolean> transferLeadership(Member to) {
        if (!parts.primaryLog().isEstablished() || !parts.replication().isHealthyFollower(to)) {
            throw new IllegalStateException(
                    "Leadership transfer refused: " + to + " is not a healthy follower of this node");
        }
        return new Transfer(to, () -> isPrimary(to), isElecting, () -> {}).run();
    }

    /**
     * Transfers leadership to the most up-to-date follower because this process stops.
     *
     * @param stepDown runs once that follower has started its election
     * @return whether this node is no longer the primary
     */
    CompletionStage<Boolean> transferLeadershipOnStop(Runnable stepDown) {
        BooleanSupplier isOver = () -> parts.primaryLog().currentEpoch().isEmpty();
        return successor()
                .map(member -> new Transfer(member, isOver, () -> false, stepDown).run())
                .orElseGet(() -> CompletableFuture.completedFuture(true));
    }

    Optional<Member> successor() {
        return parts.replication()
                .furthestFollower()
                .filter(member -> parts.primaryLog().isEstablished());
    }

    /**
     * Waits until a member that has started an election is the primary.
     *
     * @return whether it is the primary before the time-out
     */
    CompletionStage<Boolean> awaitLeadership(Member of) {
        return new Transfer(of, () -> isPrimary(of), isElecting, () -> {}).await();
    }

    private boolean isPrimary(Member member) {
        return primary.get().equals(Optional.of(member));
    }

    /** One transfer. Guarded by its own monitor; the steps run one after the other. */
    private final class Transfer {

        private final Member to;
        private final BooleanSupplier isOver;
        private final BooleanSupplier isExtended;
        private final Runnable electionStarted;
        private final long startedMs;
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();

        /** Set while the other member has been told to start an election. */
        private boolean isTold;

        /**
         * @param isOver the condition that ends the transfer
         * @param isExtended whether it continues beyond its time-out
         */
        Transfer(Member to, BooleanSupplier isOver, BooleanSupplier isExtended, Runnable electionStarted) {
            this.isExtended = isExtended;
            this.to = to;
            this.isOver = isOver;
            this.electionStarted = electionStarted;
            this.startedMs = environment.clock().nowMs();
        }

        /** @return whether the transfer ended within its time-out */
        CompletionStage<Boolean> run() {
            LOG.info("Transferring leadership to " + to);
            parts.readOnlyMode().enter(Cause.TRANSFER, "leadership is being transferred to " + to);
            return await();
        }

        /** Only waits for the end of the transfer, where there is no primary that takes part. */
        CompletionStage<Boolean> await() {
            step();
            return done;
        }

        private synchronized void step() {
            Optional<Epoch> currentEpoch = parts.primaryLog().currentEpoch();
            // Asked first: an election ends only after its winner is known.
            boolean isLate = environment.clock().nowMs() - startedMs >= timeoutMs && !isExtended.getAsBoolean();
            boolean hasEnded = isOver.getAsBoolean();
            if (hasEnded || isLate) {
                try {
                    parts.readOnlyMode().leave(Cause.TRANSFER);
                } finally { // leave() fails in a stopping server without beans; the caller still needs an answer
                    done.complete(hasEnded);
                }
                return;
            }
            if (currentEpoch.isPresent()
                    && !isTold
                    && parts.primaryLog().held(to) >= parts.primaryLog().end()) {
                isTold = true;
                environment.executor().execute(() -> tell(currentEpoch.get()));
            }
            environment.scheduler().after(STEP_MS, this::step);
        }

        private void tell(Epoch over) {
            Failure.staged(() -> parts.peers().apply(to).startElection(over))
                    .whenComplete(checked((nothing, failure) -> {
                        if (failure == null) {
                            electionStarted.run();
                        } else {
                            LOG.log(
                                    FINE,
                                    Failure.unwrap(failure),
                                    () -> to + " has not started an election; trying again");
                            synchronized (this) {
                                isTold = false;
                            }
                        }
                    }));
        }
    }
}
