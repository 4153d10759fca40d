package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The invariants of the batches that one replicator has in flight. */
final class WindowInvariants {

    private static final int MAX_CALLS = 16;

    private final Node primary;
    private final Node secondary;
    private final Run run;

    /** The calls with entries that have not ended. */
    private int inFlight;

    /** The calls with entries since one has failed; negative once a probe was answered since. */
    private int sinceFailure = -1;

    private long answers;
    private long newestDelivered;
    private long newestLoss;

    /** @param number orders the answers as the secondary has given them */
    record Answer(long number, Acknowledgement acknowledgement) {}

    WindowInvariants(Node primary, Node secondary, Run run) {
        this.primary = primary;
        this.secondary = secondary;
        this.run = run;
    }

    /** Call it when the secondary answers. */
    Answer number(Batch batch, Acknowledgement acknowledgement) {
        if (acknowledgement.end() < batch.records().end() && !batch.records().isEmpty()) {
            run.count(Fault.BATCH_EARLY);
        }
        return new Answer(++answers, acknowledgement);
    }

    /** Checks a call that starts now, and later the effect of its answer on the primary. */
    CompletionStage<Acknowledgement> watch(Batch batch, CompletionStage<Answer> call) {
        int entries = batch.records().isEmpty() ? 0 : 1;
        if (entries > 0) {
            checkStart();
        }
        CompletableFuture<Acknowledgement> result = new CompletableFuture<>();
        call.whenComplete((answer, failure) -> {
            inFlight -= entries;
            if (failure == null) {
                sinceFailure = entries == 0 ? -1 : sinceFailure;
                deliver(batch, answer, result);
            } else {
                sinceFailure = entries > 0 ? Math.max(0, sinceFailure) : sinceFailure;
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** The window is bounded, and a probe follows each failure. One call may have been reserved before the failure. */
    private void checkStart() {
        inFlight++;
        sinceFailure += sinceFailure < 0 ? 0 : 1;
        run.invariants.check(() -> {
            assertThat(inFlight).as("the batches in flight to %s", secondary).isLessThanOrEqualTo(MAX_CALLS);
            assertThat(sinceFailure)
                    .as("the batches to %s since a failure, without a probe", secondary)
                    .isLessThanOrEqualTo(1);
        });
    }

    /** An answer that a newer one has overtaken neither takes back an acknowledgement nor undoes the news of a loss. */
    private void deliver(Batch batch, Answer answer, CompletableFuture<Acknowledgement> result) {
        PrimaryLog log = primary.process().primaryLog();
        boolean isComplete = answer.acknowledgement().isComplete();
        boolean isOvertaken = answer.number() < newestDelivered;
        boolean isBeforeLoss = answer.number() < newestLoss && !log.isFollowedBy(secondary.member);
        long held = log.held(secondary.member);
        newestDelivered = Math.max(newestDelivered, answer.number());
        newestLoss = isComplete ? newestLoss : Math.max(newestLoss, answer.number());

        result.complete(answer.acknowledgement());

        if (isOvertaken && isComplete && log.currentEpoch().equals(Optional.of(batch.currentEpoch()))) {
            run.count(Fault.ANSWER_OVERTAKEN);
            run.invariants.check(() -> {
                assertThat(log.held(secondary.member))
                        .as("what %s has acknowledged to %s, after an overtaken answer", secondary, primary)
                        .isGreaterThanOrEqualTo(held);
                assertThat(isBeforeLoss && log.isFollowedBy(secondary.member))
                        .as("%s counts again by an answer from before its loss", secondary)
                        .isFalse();
            });
        }
    }
}
