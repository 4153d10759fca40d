package io.replicatedlog.api.ingest;

import io.replicatedlog.api.append.AppendResult;
import io.replicatedlog.api.append.AppendResult.AppendAnswer;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.time.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Makes the appends of one request, one after the other. Not thread-safe: the steps do not overlap. */
final class Delivery {

    private final int parts;
    private final IntFunction<CompletionStage<AppendResult>> append;
    private final Scheduler scheduler;
    private final Shutdown shutdown;
    private final CompletableFuture<AppendResult> result = new CompletableFuture<>();

    private int done;
    private int events;
    private AppendAnswer first;

    /**
     * @param parts at least one
     * @param append makes the append with this number
     */
    Delivery(int parts, IntFunction<CompletionStage<AppendResult>> append, Scheduler scheduler, Shutdown shutdown) {
        this.parts = parts;
        this.append = append;
        this.scheduler = scheduler;
        this.shutdown = shutdown;
    }

    /** @return one result for all appends */
    CompletionStage<AppendResult> start() {
        sendWhen(CompletableFuture.completedFuture(null));
        return result;
    }

    /** Not on a thread that answers clients. A stop counts as the answer to the append. */
    private void sendNext() {
        CompletableFuture<Void> pause = new CompletableFuture<>();
        sendWhen(shutdown.unlessStopped(pause));
        scheduler.after(0, () -> pause.complete(null));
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
        switch (one) {
            case AppendResult.Failed failed -> failed(failed);
            case AppendResult.Accepted accepted when accepted.answer().satisfied() == null -> stored(accepted);
            case AppendResult.Accepted _, AppendResult.Listed _ -> endInDoubt("too few nodes have stored them in time");
        }
    }

    private void failed(AppendResult.Failed failed) {
        Problem problem = failed.problem();
        if ((done > 0 || problem.appended() == Problem.Appended.UNKNOWN) && problem.type() != ProblemType.KEY_REUSED) {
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
        if (++done < parts) {
            sendNext();
            return;
        }
        AppendAnswer all = new AppendAnswer(first.offset(), first.timestamp(), events, last.w(), last.acks(), null);
        result.complete(new AppendResult.Accepted(all, accepted.logId()));
    }
}
