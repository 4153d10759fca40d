package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Makes sure of what the primary says about the log. A primary that is cut off does not know that it has a successor, and
 * any primary has entries that may still be lost. So an answer that rests on its log waits until a majority has confirmed
 * the epoch since the request arrived, and until those entries are committed. A successful append needs none of this: the
 * acknowledgements of its own entries confirm it.
 *
 * <p>All confirmations of one moment share a round of calls; see {@link PendingReads}. Thread-safe.
 */
public final class Confirmations {

    private final PrimaryLog log;
    private final Replication replication;
    private final AppendDeadlines deadlines;
    private final Settings settings;
    private final Scheduler scheduler;
    private final Clock clock;

    /**
     * Immutable settings.
     *
     * @param timeoutMs the longest wait for a confirmation
     * @param isFixed whether only this node can ever be the primary
     * @param quorum the number of nodes that appends need; empty for a majority
     */
    public record Settings(long timeoutMs, boolean isFixed, OptionalInt quorum) {}

    public Confirmations(
            PrimaryLog log,
            Replication replication,
            AppendDeadlines deadlines,
            Settings settings,
            Scheduler scheduler,
            Clock clock) {
        this.log = log;
        this.replication = replication;
        this.deadlines = deadlines;
        this.settings = settings;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /**
     * The offset that a linearizable read must include.
     *
     * @return fails with a {@link NotConfirmedException} unless a majority confirms in time that this node is the primary
     */
    public CompletionStage<ReadIndex> readIndex() {
        CompletionStage<ReadIndex> index = log.readIndex(settings.timeoutMs());
        replication.wake();
        Runnable deadline = scheduler.after(settings.timeoutMs(), this::expire);
        index.whenComplete((found, failure) -> deadline.run());
        return index;
    }

    private void expire() {
        log.expireReads();
        replication.wake();
    }

    /**
     * Confirms that this node has no successor.
     *
     * @return fails with a {@link RequestRefusedException} if that is not sure in time
     */
    public CompletionStage<Void> ofEpoch() {
        return orRefused(() -> confirmEpoch(log.currentEpoch()), "");
    }

    /**
     * As {@link #ofEpoch}, and waits until the present entries are committed.
     *
     * @param epoch in which the caller has looked at the log, or will do so
     * @param limitMs counts if it is shorter than the time-out of the settings
     */
    public CompletionStage<Void> ofEntries(Optional<Epoch> epoch, long limitMs) {
        return orRefused(
                () -> within(limitMs, confirmEntries(epoch).thenCombine(confirmEpoch(epoch), (one, other) -> null)),
                "");
    }

    private CompletionStage<Void> within(long limitMs, CompletionStage<Void> confirmation) {
        if (limitMs >= settings.timeoutMs()) {
            return confirmation;
        }
        CompletableFuture<Void> limited = confirmation.toCompletableFuture().copy();
        Runnable deadline = scheduler.after(
                limitMs,
                () -> limited.completeExceptionally(
                        new NotConfirmedException("No majority has answered within timeoutMs")));
        return limited.whenComplete((sure, failure) -> deadline.run());
    }

    /**
     * Confirms the epoch in which a command has had an effect, or may have had one.
     *
     * @return fails with this doubt, instead of a refusal
     */
    public CompletionStage<Void> after(Optional<Epoch> epoch, InDoubtException doubt) {
        return Failure.staged(() -> confirmEpoch(epoch)).exceptionally(failure -> {
            throw doubt;
        });
    }

    /**
     * Runs an operator's command. A {@link RequestRefusedException} is passed on only after {@link #ofEpoch}.
     *
     * @return without a confirmation, the failure also has the text of the refusal
     */
    public <T> CompletionStage<T> withConfirmedRefusal(Supplier<CompletionStage<T>> command) {
        Optional<Epoch> epoch = log.currentEpoch();
        return Failure.staged(command)
                .exceptionallyCompose(failure -> Failure.unwrap(failure) instanceof RequestRefusedException refused
                                && refused.reason() != Reason.READ_ONLY
                        ? orRefused(() -> confirmEpoch(epoch), ". As far as this node knows: " + refused.getMessage())
                                .thenCompose(sure -> CompletableFuture.failedStage(refused))
                        : CompletableFuture.failedStage(failure));
    }

    private CompletionStage<Void> confirmEpoch(Optional<Epoch> epoch) {
        CompletionStage<Optional<Epoch>> confirmed = decidesAlone() && log.isEstablished()
                ? CompletableFuture.completedStage(log.currentEpoch())
                : readIndex().thenApply(index -> Optional.of(index.currentEpoch()));
        return confirmed.thenAccept(present -> {
            if (!present.equals(epoch)) {
                throw new NotConfirmedException("The epoch has ended");
            }
        });
    }

    private CompletionStage<Void> confirmEntries(Optional<Epoch> epoch) {
        CompletionStage<Void> safe = log.awaitEntries(epoch, !decidesAlone(), clock.nowMs() + settings.timeoutMs());
        deadlines.schedule();
        return safe;
    }

    /**
     * Returns whether the log cannot fail over, and may take appends without a majority. Of two members, the other one needs
     * this node's vote, and then takes over its entries. After a change of the members, that holds only once both have
     * stored the new list.
     */
    private boolean decidesAlone() {
        return settings.isFixed()
                || log.members()
                        .filter(members -> Quorum.of(members.list().size(), settings.quorum())
                                .equals(new Quorum(2, 1)))
                        .filter(members -> members.version().counter() == 0 || log.areMembersInstalled())
                        .isPresent();
    }

    private static CompletionStage<Void> orRefused(Supplier<CompletionStage<Void>> confirmation, String more) {
        return Failure.staged(confirmation).exceptionally(failure -> {
            throw new RequestRefusedException(
                    Reason.READ_ONLY,
                    "This node cannot confirm that its log is current. " + Failure.describe(failure)
                            + ". Nothing was changed; try again in a moment, or at another node" + more);
        });
    }
}
