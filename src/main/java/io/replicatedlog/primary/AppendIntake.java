package io.replicatedlog.primary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The way of a request into the primary's log. Thread-safe.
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
     * Begins a request. The caller passes each of its appends to the result, and then calls
     * {@link Appender#replicateAndForce}.
     *
     * @throws RequestRefusedException if the log is read-only
     */
    public Appender begin() {
        readOnlyMode.reason().ifPresent(reason -> {
            throw new RequestRefusedException(Reason.READ_ONLY, "The log is read-only (" + reason + ")");
        });
        return new Appender(clock.nowMs());
    }

    /** A whole request with one append. */
    public Append.Accepted append(Append append, OptionalInt timeoutMs) {
        Appender appender = begin();
        Append.Accepted accepted = appender.append(append, timeoutMs);
        appender.replicateAndForce();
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

        private final List<Append.Accepted> accepted = new ArrayList<>();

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
                Append.Accepted one = primary.append(append, deadlineMs, epoch());
                accepted.add(one);
                return one;
            } catch (RuntimeException | Error e) { // an Error too: the client repeats an append that lacked heap
                isStopped = !isFinal(e);
                throw e;
            }
        }

        /**
         * Starts the calls to the secondaries and the force of the disk, in parallel. This happens once, so that the appends
         * of a request can share one batch and one force. Their outcomes complete when {@link PrimaryLog#force} and
         * {@link PrimaryLog#acknowledge} have counted enough nodes, or at their deadlines.
         */
        public void replicateAndForce() {
            replication.appended();
            groupCommit.appended();
            moved.run(); // a log in memory needs no force
            deadlines.schedule();
        }

        /** The appends that the log has accepted, in order. */
        public List<Append.Accepted> accepted() {
            return List.copyOf(accepted);
        }

        /** The epoch of the accepted appends; empty before the first one. */
        public Optional<Epoch> epoch() {
            return accepted.isEmpty()
                    ? Optional.empty()
                    : Optional.of(accepted.get(0).epoch());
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
