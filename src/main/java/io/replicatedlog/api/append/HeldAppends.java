package io.replicatedlog.api.append;

import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Holds appends while a primary is being chosen, and tries them again. An append is repeated only if that cannot store it
 * twice: it has a key, or no attempt has stored it. A held append takes no thread.
 *
 * <p>Thread-safe. The monitor guards the list of held appends; the attempts of one append do not overlap.
 */
final class HeldAppends {

    /** The longest wait of an append for a primary. */
    static final long PATIENCE_MS = 8_000;

    /** The member of a {@link ProblemType#READ_ONLY} problem that tells a fail-over from a lasting cause, and its value. */
    static final String CAUSE = "cause";

    static final String FAIL_OVER = "fail-over";

    private static final int LOOK_MS = 10;
    private static final Backoff PAUSES = new Backoff(LOOK_MS, 160);

    /** Refusals that prove that no earlier attempt with the same key has stored the messages. */
    private static final Set<ProblemType> DECISIVE = Set.of(ProblemType.END_MOVED, ProblemType.KEY_REUSED);

    private final Node node;
    private final int maxAppends;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Shutdown shutdown;
    private final HeapBudget heap;

    /** The number of changes of the primary. */
    private final AtomicLong changes = new AtomicLong();

    /** In the order of their failures. */
    private final List<Held> held = new ArrayList<>();

    /** Set while a look is scheduled: always if the list is not empty. */
    private boolean isLooking;

    /** This node, as an append sees it. */
    interface Node {

        /** Stores or forwards the appends, in {@code Appends.storeOrForward}; never fails. */
        CompletionStage<AppendResult> attempt(Submission submission);

        boolean knowsPrimary();

        /** Returns whether there is a primary, or will probably be one in a moment. */
        boolean expectsPrimary();
    }

    /** @param heap for the requests that are kept for another attempt, held or under way */
    HeldAppends(Node node, int maxAppends, HeapBudget heap, Scheduler scheduler, Clock clock, Shutdown shutdown) {
        this.node = node;
        this.maxAppends = maxAppends;
        this.heap = heap;
        this.scheduler = scheduler;
        this.clock = clock;
        this.shutdown = shutdown;
    }

    /**
     * Makes further attempts if a fail-over makes the first one fail. Beyond the limits, the first result is final.
     *
     * @param since an offset that was committed before the first attempt
     * @param isPrimary whether this node stores the appends. It then keeps no messages without a key, which it could not repeat
     * @return never fails
     */
    CompletionStage<AppendResult> repeatAfterFailOver(
            CompletionStage<AppendResult> first, Submission submission, long since, boolean isPrimary) {
        if (isPrimary && !first.toCompletableFuture().isDone() && !submission.hasKeys()) {
            return first;
        }
        HeapBudget.Lease lease = heap.lease("held");
        if (!lease.resize(submission.heapBytes())) {
            return first;
        }
        Held append = new Held(submission, since);
        first.thenAccept(append::answered);
        return append.result.whenComplete((result, failure) -> lease.close());
    }

    /** @return false beyond the limit */
    private synchronized boolean hold(Held append) {
        if (held.size() >= maxAppends && !append.submission.isPatient()) {
            return false;
        }
        if (!isLooking) {
            isLooking = true;
            scheduler.after(LOOK_MS, this::look);
        }
        return held.add(append);
    }

    /** Ends the pauses that an earlier primary has caused. Does not wait. */
    void primaryChanged() {
        changes.incrementAndGet();
        scheduler.after(0, this::release);
    }

    private void look() {
        release();
        synchronized (this) {
            isLooking = !held.isEmpty();
            if (isLooking) {
                scheduler.after(LOOK_MS, this::look);
            }
        }
    }

    private void release() {
        boolean knowsPrimary = node.knowsPrimary();
        boolean expectsPrimary = node.expectsPrimary();
        List<Held> due = new ArrayList<>();
        synchronized (this) {
            held.removeIf(
                    append -> (knowsPrimary && append.isDue() || append.isOver(expectsPrimary)) && due.add(append));
        }
        due.forEach(Held::resume);
    }

    /** One request. */
    private final class Held {
        private final Submission submission;
        private final long since;
        private final CompletableFuture<AppendResult> result = new CompletableFuture<>();

        private final long startMs = clock.nowMs();

        private long deadlineMs = Long.MAX_VALUE;
        private int failures;
        private long dueMs;
        private CompletableFuture<Void> pause;

        /** The value of {@link #changes} at the last attempt. */
        private long knownChanges = changes.get();

        /** Set once an attempt may have stored messages. */
        private boolean isInDoubt;

        /** @param since an offset that was committed before the first attempt */
        Held(Submission submission, long since) {
            this.submission = submission;
            this.since = since;
        }

        boolean isDue() {
            return clock.nowMs() >= dueMs || knownChanges != changes.get();
        }

        void resume() {
            long now = changes.get();
            failures = now == knownChanges ? failures : 0;
            knownChanges = now;
            pause.complete(null);
        }

        boolean isOver(boolean expectsPrimary) {
            return clock.nowMs() >= deadlineMs || !expectsPrimary && !submission.isPatient();
        }

        void answered(AppendResult answer) {
            switch (answer) {
                case AppendResult.Accepted _ -> result.complete(answer);
                case AppendResult.Failed _ -> retryOrComplete(answer, List.of(answer));
                case AppendResult.Listed list -> retryOrComplete(answer, list.results());
            }
        }

        private void retryOrComplete(AppendResult answer, List<AppendResult> results) {
            if (results.stream().anyMatch(this::mayPass) && isSafeToRepeat(results) && !shutdown.isStopping()) {
                long patientUntilMs = Math.min(startMs + submission.timeoutMs(), clock.nowMs() + PATIENCE_MS);
                deadlineMs = Math.min(deadlineMs, patientUntilMs);
                dueMs = clock.nowMs() + (failures == 0 ? 0 : PAUSES.boundMs(failures));
                failures++;
                CompletableFuture<Void> next = new CompletableFuture<>();
                pause = next;
                boolean wasInDoubt = isInDoubt;
                isInDoubt |= !results.stream().allMatch(HeldAppends::hasStoredNothing);
                if (!isOver(node.expectsPrimary()) && hold(this)) {
                    shutdown.unlessStopped(next)
                            .thenCompose(now -> node.attempt(isInDoubt ? submission.repeated(since) : submission))
                            .exceptionally(AppendResult::failed)
                            .thenAccept(this::answered);
                    return;
                }
                isInDoubt = wasInDoubt;
            }
            result.complete(isInDoubt ? doubted(answer) : answer);
        }

        private boolean mayPass(AppendResult one) {
            return problem(one)
                    .filter(problem -> switch (problem.type()) {
                        case PRIMARY_UNKNOWN, OUTCOME_UNKNOWN, STOPPING -> true;
                        case READ_ONLY ->
                            submission.isPatient()
                                    || FAIL_OVER.equals(problem.members().getString(CAUSE, ""));
                        default -> false;
                    })
                    .isPresent();
        }

        private boolean isSafeToRepeat(List<AppendResult> results) {
            return submission.hasKeys() || results.stream().allMatch(HeldAppends::hasStoredNothing);
        }
    }

    private static Optional<Problem> problem(AppendResult result) {
        return result instanceof AppendResult.Failed failed ? Optional.of(failed.problem()) : Optional.empty();
    }

    private static boolean hasStoredNothing(AppendResult result) {
        return problem(result)
                .filter(problem -> problem.appended() == Problem.Appended.NO)
                .isPresent();
    }

    /** The refusal of the last attempt says nothing about the earlier ones. */
    private static AppendResult doubted(AppendResult result) {
        return switch (result) {
            case AppendResult.Listed(List<AppendResult> results, String logId) ->
                new AppendResult.Listed(
                        results.stream().map(HeldAppends::doubted).toList(), logId);
            case AppendResult.Failed failed
            when isInconclusive(failed.problem().type()) ->
                new AppendResult.Failed(Problem.of(
                        ProblemType.OUTCOME_UNKNOWN,
                        "The last primary may have stored this append. The next attempt was refused: "
                                + failed.problem().detail()));
            case AppendResult.Failed _, AppendResult.Accepted _ -> result;
        };
    }

    private static boolean isInconclusive(ProblemType type) {
        return !DECISIVE.contains(type) && type != ProblemType.OUTCOME_UNKNOWN;
    }
}
