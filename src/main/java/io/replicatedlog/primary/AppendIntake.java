package io.replicatedlog.primary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/**
 * The way of a request into the primary's log; {@link #take} has the steps. Thread-safe.
 *
 * @param maxWaitMs the longest wait of an append for its write concern
 * @param moved run when readers may see more entries
 */
public record AppendIntake(
        PrimaryLog primary,
        ReadOnlyMode readOnlyMode,
        GroupCommit groupCommit,
        Replication replication,
        AppendDeadlines deadlines,
        Clock clock,
        int maxWaitMs,
        Runnable moved) {

    private static final Set<Reason> FINAL_REASONS =
            Set.of(Reason.KEY_REUSED, Reason.KEY_FORGOTTEN, Reason.TOO_MANY_STREAMS);

    /**
     * Runs the appends of one request. Their outcomes complete later, when {@link PrimaryLog#force} and
     * {@link PrimaryLog#acknowledge} have counted enough nodes.
     *
     * @throws RequestRefusedException if the log is read-only; nothing was stored
     */
    public <T> T take(Function<Appender, T> appends) {
        // Check that the log is writable.
        readOnlyMode.reason().ifPresent(reason -> {
            throw new RequestRefusedException(Reason.READ_ONLY, "The log is read-only (" + reason + ")");
        });

        // The caller passes each append to the Appender. PrimaryLog checks and writes it, and registers the waiter.
        T accepted = appends.apply(new Appender(clock.nowMs()));

        // Send to the secondaries and force the disk, in parallel. This happens once, so that the appends of a request
        // can share one batch and one force.
        replication.appended();
        groupCommit.appended();
        moved.run(); // a log in memory needs no force

        // End the waits at their deadlines.
        deadlines.schedule();
        return accepted;
    }

    /**
     * Accepts the independent appends of one request, in order. A final refusal concerns one append only. After any
     * other failure the client repeats that append, so all later ones are skipped: none may overtake it. For the same
     * reason all of them are accepted in one epoch, because an append of an earlier epoch may be lost.
     *
     * <p>Not thread-safe.
     */
    public final class Appender {

        /** All time-outs count from this time, on the monotonic clock. */
        private final long startMs;

        /** The epoch of the accepted appends; empty before the first one. */
        private Optional<Epoch> epoch = Optional.empty();

        /** Set once an append has failed that the client will repeat. */
        private boolean isStopped;

        private Appender(long startMs) {
            this.startMs = startMs;
        }

        /**
         * Accepts the next append. {@link PrimaryLog#append(Append, long, Optional)} lists the refusals.
         *
         * @param timeoutMs the longest wait in milliseconds, limited by the node's own maximum; empty for that maximum
         * @throws RequestRefusedException also if an earlier append must be repeated first
         */
        public Append.Accepted append(Append append, OptionalInt timeoutMs) {
            if (isStopped) {
                throw new RequestRefusedException(
                        Reason.SKIPPED,
                        "An earlier append of this request has failed for now; send both again, in the same order");
            }
            long deadlineMs = startMs + Math.min(timeoutMs.orElse(maxWaitMs), maxWaitMs);
            try {
                Append.Accepted accepted = primary.append(append, deadlineMs, epoch);
                epoch = Optional.of(accepted.epoch());
                return accepted;
            } catch (RuntimeException | Error e) { // an Error too: the client repeats an append that lacked heap
                isStopped = !isFinal(e);
                throw e;
            }
        }
    }

    /** Returns whether a client gives an append up after this failure, and does not repeat it. */
    private static boolean isFinal(Throwable failure) {
        return failure instanceof RequestRefusedException refused
                ? FINAL_REASONS.contains(refused.reason())
                : failure instanceof EndMovedException
                        || failure instanceof StreamMovedException
                        || failure instanceof OtherLogException;
    }
}
