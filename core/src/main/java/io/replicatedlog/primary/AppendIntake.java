package io.replicatedlog.primary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Entry;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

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
        Confirmations confirmations,
        Clock clock,
        int maxWaitMs,
        Runnable moved) {

    /** A refusal may wait this long even with a shorter time-out. Otherwise its client might never get more than 503. */
    private static final long MIN_CONFIRMATION_MS = 500;

    private static final Set<Reason> FINAL_REASONS =
            Set.of(Reason.KEY_REUSED, Reason.KEY_FORGOTTEN, Reason.TOO_MANY_STREAMS);

    /**
     * Begins a request. The caller passes each of its appends to the result, and then calls
     * {@link Appender#replicateAndForce}.
     *
     * @throws RequestRefusedException if the log is read-only
     */
    public Appender begin() {
        return begin(clock.nowMs());
    }

    /** As {@link #begin()}, for a request whose timeouts have counted since this time. */
    public Appender begin(long startMs) {
        readOnlyMode.reason().ifPresent(reason -> {
            throw new RequestRefusedException(Reason.READ_ONLY, "The log is read-only (" + reason + ")");
        });
        return new Appender(startMs);
    }

    /** One append of this node itself. A refusal is thrown at once, and is not confirmed. */
    public Append.Accepted append(Append append, OptionalInt timeoutMs) {
        return append(begin(), append, timeoutMs);
    }

    /** As {@link #append(Append, OptionalInt)}, also while the secondaries have no room: the record of a trim precedes that trim. */
    public Append.Accepted appendToMakeRoom(Append append, OptionalInt timeoutMs) {
        return append(beginToMakeRoom(), append, timeoutMs);
    }

    /** As {@link #append(Append, OptionalInt)}, unless the rules have changed since a mark. A change of the rules may make room. */
    public Append.Accepted append(Append append, RulesMark checked, int timeoutMs) {
        Appender appender = append.kind() == Entry.Kind.RULES ? beginToMakeRoom() : begin();
        Append.Accepted accepted = primary.append(append, appender.deadlineMs(OptionalInt.of(timeoutMs)), checked);
        appender.replicateAndForce();
        return accepted;
    }

    private Appender beginToMakeRoom() {
        return readOnlyMode.isOnlyFor(ReadOnlyMode.Cause.ROOM) ? new Appender(clock.nowMs()) : begin();
    }

    private static Append.Accepted append(Appender appender, Append append, OptionalInt timeoutMs) {
        Append.Accepted accepted = appender.accept(append, timeoutMs);
        appender.replicateAndForce();
        return accepted;
    }

    /**
     * Accepts the independent appends of one request, in order. A final refusal concerns one append only. After any
     * other failure the client repeats that append, so all later ones are skipped: none may overtake it. For the same
     * reason all of them are decided in one epoch, because an append of an earlier epoch may be lost.
     *
     * <p>A final refusal follows from the log, so it waits for {@link Confirmations}. Without a confirmation, the client
     * repeats that append although later ones were accepted. Those stay only in a log that refuses the append again.
     *
     * <p>Not thread-safe.
     */
    public final class Appender {

        /** All time-outs count from this time, on the monotonic clock. */
        private final long startMs;

        private final List<Append.Accepted> accepted = new ArrayList<>();

        /** The epoch in which the appends are decided; empty before the first one. */
        private Optional<Epoch> epoch = Optional.empty();

        /** Shared by the final refusals of this request; {@code null} while there is none. */
        private CompletableFuture<Void> confirmation;

        /** The shortest time-out of those refused appends. */
        private long confirmationMs = Long.MAX_VALUE;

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
         * @throws UnconfirmedRefusalException instead of a final refusal
         */
        public Append.Accepted append(Append append, OptionalInt timeoutMs) {
            try {
                return accept(append, timeoutMs);
            } catch (RuntimeException e) {
                if (!isFinal(e)) {
                    throw e;
                }
                confirmation = confirmation == null ? new CompletableFuture<>() : confirmation;
                confirmationMs = Math.min(confirmationMs, Math.max(MIN_CONFIRMATION_MS, timeoutMs.orElse(maxWaitMs)));
                throw new UnconfirmedRefusalException(e, confirmation);
            }
        }

        private Append.Accepted accept(Append append, OptionalInt timeoutMs) {
            if (isStopped) {
                throw new RequestRefusedException(
                        Reason.SKIPPED,
                        "An earlier append of this request has failed for now; send both again, in the same order");
            }
            try {
                epoch = epoch.or(primary::currentEpoch);
                Append.Accepted one = primary.append(append, deadlineMs(timeoutMs), epoch);
                epoch = Optional.of(one.epoch());
                accepted.add(one);
                return one;
            } catch (RuntimeException | Error e) { // an Error too: the client repeats an append that lacked heap
                isStopped = !isFinal(e);
                throw e;
            }
        }

        private long deadlineMs(OptionalInt timeoutMs) {
            return startMs + Math.min(timeoutMs.orElse(maxWaitMs), maxWaitMs);
        }

        /**
         * Starts the calls to the secondaries and the force of the disk, in parallel. This happens once, so that the appends
         * of a request can share one batch and one force. Their outcomes complete when {@link PrimaryLog#force} and
         * {@link PrimaryLog#acknowledge} have counted enough nodes, or at their deadlines.
         */
        public void replicateAndForce() {
            if (confirmation != null) { // first, so that the calls with the entries also confirm the epoch
                confirm();
            }
            replication.appended();
            groupCommit.appended();
            moved.run(); // a log in memory needs no force
            deadlines.schedule();
        }

        /** The answer waits for the accepted appends anyway. If those outlast the confirmation, it gets a second try. */
        private void confirm() {
            CompletableFuture<Void> shared = confirmation;
            CompletableFuture<Void> outcomes = CompletableFuture.allOf(accepted.stream()
                    .map(one -> one.outcome().toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new));
            Supplier<CompletionStage<Void>> attempt = () -> confirmations.ofEntries(epoch, confirmationMs);
            attempt.get()
                    .exceptionallyCompose(failure -> outcomes.isDone()
                            ? CompletableFuture.failedStage(failure)
                            : outcomes.exceptionally(any -> null).thenCompose(ended -> attempt.get()))
                    .whenComplete((sure, failure) -> {
                        if (failure == null) {
                            shared.complete(null);
                        } else {
                            shared.completeExceptionally(failure);
                        }
                    });
        }

        /** The appends that the log has accepted, in order. */
        public List<Append.Accepted> accepted() {
            return List.copyOf(accepted);
        }

        /** The epoch of the appends; empty before the first one. */
        public Optional<Epoch> epoch() {
            return epoch;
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
