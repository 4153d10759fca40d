package io.replicatedlog.primary;

import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.runtime.Clock;
import java.util.concurrent.CompletionStage;

/**
 * Confirms the offsets of linearizable reads with a majority: the ReadIndex of Raft.
 *
 * <p>Thread-safe: guarded by the monitor of the {@link PrimaryLog}.
 */
public final class PrimaryReads {

    private final PrimaryLog primary;
    private final PendingReads reads;
    private final AckRounds rounds;
    private final Commitment commitment;
    private final Clock clock;

    PrimaryReads(PrimaryLog primary, PendingReads reads, AckRounds rounds, Commitment commitment, Clock clock) {
        this.primary = primary;
        this.reads = reads;
        this.rounds = rounds;
        this.commitment = commitment;
        this.clock = clock;
    }

    /**
     * Finds the offset that a linearizable read must include: the present committed offset, once a majority has
     * answered calls that are sent from now on.
     *
     * @param timeoutMs the longest wait in milliseconds; must be the same for all reads
     * @return fails with a {@link NotConfirmedException} if the epoch ends, or if {@link #expireReads} finds that the
     *     time is up
     * @throws NotConfirmedException if no epoch is established, or this log is closed
     * @throws io.replicatedlog.reading.TooManyReadersException if the limit of waiting reads is reached
     */
    public CompletionStage<ReadIndex> readIndex(long timeoutMs) {
        synchronized (primary) {
            if (primary.isClosed() || !primary.isEstablished()) {
                throw new NotConfirmedException("This node is not the primary");
            }
            CompletionStage<ReadIndex> index = reads.await(
                    new ReadIndex(primary.epoch().id(), commitment.offset()), rounds, clock.nowMs() + timeoutMs);
            reads.advance(rounds);
            return index;
        }
    }

    /** Ends the wait of every linearizable read whose time is up. */
    public void expireReads() {
        synchronized (primary) {
            reads.expire(clock.nowMs());
            reads.advance(rounds);
        }
    }

    /** Returns whether linearizable reads are waiting. */
    boolean hasReads() {
        synchronized (primary) {
            return !reads.isEmpty();
        }
    }
}
