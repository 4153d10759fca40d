package io.replicatedlog.consumers;

import io.replicatedlog.consumers.PositionChanges.Change;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.StreamMovedException;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.time.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Appends an operator's change at the primary. The owner may store a position first. The change is then decided again, in the
 * moment in which that position is committed, and so before the owner can send its next one. Thread-safe.
 *
 * @param executor may wait for the disk
 */
public record ChangeAppends(AppendIntake intake, NamedStreams streams, Scheduler scheduler, Executor executor) {

    /** Both limits together stay below the time-out of a node that forwards the request. */
    private static final long RACE_MS = 2_000;

    private static final int MAJORITY_MS = 3_000;

    /**
     * @param writer the name of the operator; empty for none
     * @return completes once the change is committed
     */
    public CompletionStage<Change> append(ConsumerName name, String writer, UUID logId, Supplier<Change> decision) {
        Change first = decision.get();
        return new Race(this, name, writer, logId, decision, intake.clock().nowMs() + RACE_MS).append(first);
    }

    private record Race(
            ChangeAppends appends,
            ConsumerName name,
            String writer,
            UUID logId,
            Supplier<Change> decision,
            long untilMs) {

        CompletionStage<Change> append(Change change) {
            if (change.position().isEmpty()) {
                return CompletableFuture.completedStage(change);
            }
            try {
                return appends.intake
                        .append(appendOf(change), OptionalInt.of(MAJORITY_MS))
                        .outcome()
                        .thenApply(outcome -> {
                            if (!outcome.satisfied()) {
                                throw InDoubtException.ofConsumer(name.text());
                            }
                            return change;
                        });
            } catch (StreamMovedException e) {
                return afterCommitOf(e.next() - 1).thenComposeAsync(over -> append(decision.get()), appends.executor);
            }
        }

        private Append appendOf(Change change) {
            return Append.ofOperator(
                    change.record()
                            .map(record -> List.of(record, change.message()))
                            .orElse(List.of(change.message())),
                    new AppendStreams(
                            change.record().isPresent()
                                    ? List.of(name.failed(), name.positions())
                                    : List.of(name.positions()),
                            Map.of(name.positions(), change.expected())),
                    writer,
                    logId,
                    appends.intake
                            .primary()
                            .members()
                            .map(all -> all.list().size())
                            .orElse(1));
        }

        private CompletionStage<Void> afterCommitOf(long position) {
            long leftMs = untilMs - appends.intake.clock().nowMs();
            if (leftMs <= 0) {
                throw new RequestRefusedException(
                        Reason.READ_ONLY,
                        "Consumer " + name
                                + " has stored a newer position before each try. Nothing was changed; try again");
            }
            CompletableFuture<Void> committed =
                    appends.streams.named(name.positions()).await(position);
            Runnable cancel = appends.scheduler.after(leftMs, () -> committed.complete(null));
            return committed.whenComplete((over, failure) -> cancel.run());
        }
    }
}
