package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Calls the real {@link CheckpointRules} of one instance as {@link RunningCheckpoints} does, in virtual time. */
final class SimulatedCheckpoints {

    private static final long CHECK_PERIOD_MS = 3_000;

    private final SimulatedInstance instance;
    private final CheckpointRules rules;
    private final InboxInvariants invariants;

    /** Each completes with whether the next run has succeeded in time. */
    private final List<CompletableFuture<Boolean>> queued = new ArrayList<>();

    private boolean isRunning;

    SimulatedCheckpoints(
            SimulatedInstance instance, PositionLog log, CheckpointStore store, InboxInvariants invariants) {
        this.instance = instance;
        this.invariants = invariants;
        this.rules = new CheckpointRules(
                SimulatedLog.BILLING, false, instance.name, log, store, instance::nowMs, instance.reports::add);
    }

    Optional<String> conflict() {
        return rules.conflict();
    }

    void start() {
        instance.beforeAppend = this::before;
        instance.onForget = rules::forget;
        checkPeriodically();
    }

    private void checkPeriodically() {
        if (!instance.rules.isEnded()) {
            afterNextRun(CHECK_PERIOD_MS, any -> instance.after(CHECK_PERIOD_MS, this::checkPeriodically));
        }
    }

    private void before(String position, Bookmark expected, Consumer<String> send) {
        String marked = rules.beforeAppend(position, expected, instance.rules.isOwner());
        if (instance.rules.isOwner()) {
            afterNextRun(instance.options.leaseMs() / 6, isInTime -> {
                invariants.mayCatchUp |= !isInTime && !marked.equals(position);
                send.accept(marked);
            });
        } else {
            send.accept(marked);
        }
    }

    void awaitTerm(Delivery entry, Consumer<Optional<Term>> then) {
        if (rules.termOf(entry).isPresent()) {
            then.accept(rules.termOf(entry));
        } else {
            afterNextRun(CHECK_PERIOD_MS, any -> then.accept(rules.termOf(entry)));
        }
    }

    private void afterNextRun(long timeoutMs, Consumer<Boolean> then) {
        CompletableFuture<Boolean> run = new CompletableFuture<>();
        run.thenAccept(isInTime -> instance.after(0, () -> then.accept(isInTime)));
        queued.add(run);
        instance.after(1, this::runQueued);
        instance.after(timeoutMs, () -> run.complete(false));
    }

    private void runQueued() {
        while (!isRunning && !queued.isEmpty()) {
            List<CompletableFuture<Boolean>> waiting = List.copyOf(queued);
            queued.clear();
            isRunning = true;
            boolean isDone = reconcile();
            isRunning = false;
            waiting.forEach(run -> run.complete(isDone));
        }
    }

    private boolean reconcile() {
        int losses = invariants.losses;
        try {
            rules.reconcile(instance.rules.isOwner());
            return true;
        } catch (HandlerUnavailableException e) {
            String[] remedy = e.getMessage().split(SimulatedDatabase.FORGET);
            if (remedy.length > 1 && losses == invariants.losses) {
                invariants.followRemedy(Long.parseLong(remedy[1]));
            }
            return false;
        }
    }
}
