package io.replicatedlog.api.ingest;

import io.replicatedlog.api.append.AppendAnswer;
import io.replicatedlog.api.append.AppendResult;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.Scheduler;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/**
 * Makes the appends of one request, one after the other. Some senders never repeat a request, so an append is repeated here
 * while a new primary is elected; its key keeps it from being stored twice. Not thread-safe: the steps do not overlap.
 */
final class Delivery {

    /** The time for which one append waits for a primary. */
    static final long PATIENCE_MS = 8_000;

    private static final long PAUSE_MS = 100;

    private static final Set<ProblemType> OF_A_FAIL_OVER =
            Set.of(ProblemType.READ_ONLY, ProblemType.PRIMARY_UNKNOWN, ProblemType.OUTCOME_UNKNOWN);

    private final int parts;
    private final IntFunction<CompletionStage<AppendResult>> append;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Shutdown shutdown;
    private final CompletableFuture<AppendResult> result = new CompletableFuture<>();

    private int done;
    private int events;
    private AppendAnswer first;

    /** The time of the first failure of the present append; the highest number before it. */
    private long failedMs = Long.MAX_VALUE;

    /** True if an attempt whose answer was lost may have stored events. */
    private boolean isInDoubt;

    /**
     * @param parts at least one
     * @param append makes the append with this number
     */
    Delivery(
            int parts,
            IntFunction<CompletionStage<AppendResult>> append,
            Scheduler scheduler,
            Clock clock,
            Shutdown shutdown) {
        this.parts = parts;
        this.append = append;
        this.scheduler = scheduler;
        this.clock = clock;
        this.shutdown = shutdown;
    }

    /** @return one result for all appends */
    CompletionStage<AppendResult> start() {
        sendWhen(CompletableFuture.completedFuture(null));
        return result;
    }

    /** A stop ends the pause, and counts as the answer to the append. */
    private void sendAfter(long pauseMs) {
        CompletableFuture<Void> pause = new CompletableFuture<>();
        sendWhen(shutdown.unlessStopped(pause));
        scheduler.after(pauseMs, () -> pause.complete(null));
    }

    private void sendWhen(CompletionStage<Void> due) {
        due.thenCompose(now -> append.apply(done))
                .exceptionally(AppendResult::failed)
                .thenAccept(this::answered)
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
    }

    private void answered(AppendResult one) {
        if (one instanceof AppendResult.Failed failed) {
            failed(failed);
        } else if (one instanceof AppendResult.Accepted accepted
                && accepted.answer().satisfied() == null) {
            stored(accepted);
        } else {
            endInDoubt("too few nodes have stored them in time");
        }
    }

    private void failed(AppendResult.Failed failed) {
        Problem problem = failed.problem();
        isInDoubt |= problem.appended() == Problem.Appended.UNKNOWN;
        failedMs = Math.min(failedMs, clock.nowMs());
        boolean mayPass = OF_A_FAIL_OVER.contains(problem.type())
                || problem.type() == ProblemType.STOPPING && !shutdown.isStopping();
        if (mayPass && clock.nowMs() - failedMs < PATIENCE_MS) {
            sendAfter(PAUSE_MS);
        } else if ((done > 0 || isInDoubt) && problem.type() != ProblemType.KEY_REUSED) {
            endInDoubt(problem.detail());
        } else {
            result.complete(failed);
        }
    }

    private void endInDoubt(String why) {
        result.complete(new AppendResult.Failed(
                Problem.of(ProblemType.OUTCOME_UNKNOWN, events + " events are stored, and more may be: " + why)));
    }

    private void stored(AppendResult.Accepted accepted) {
        AppendAnswer last = accepted.answer();
        first = done == 0 ? last : first;
        events += last.count();
        failedMs = Long.MAX_VALUE;
        if (++done < parts) {
            sendAfter(0); // not on a thread that answers clients
            return;
        }
        AppendAnswer all = new AppendAnswer(first.offset(), first.timestamp(), events, last.w(), last.acks(), null);
        result.complete(new AppendResult.Accepted(all, accepted.logId()));
    }
}
