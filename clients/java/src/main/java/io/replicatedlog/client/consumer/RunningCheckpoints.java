package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.internal.threads.ApplicationThreads;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Logger;

/** Runs {@link CheckpointRules} on a thread of its own, so that a slow database never holds up the consumer's lease. Thread-safe. */
final class RunningCheckpoints implements CheckpointRules.Reports {

    private static final Logger LOG = Logger.getLogger(LogConsumer.class.getName());

    /** How often an idle instance looks for a restore of its database. */
    private static final long CHECK_PERIOD_MS = 3_000;

    private final String name;
    private final long maxDelayMs;
    private final CheckpointRules rules;
    private final BooleanSupplier isActive;
    private final Consumer<Bookmark> losses;
    private final ScheduledExecutorService thread;

    /** The run that is queued but has not begun, which all callers share; {@code null} for none. */
    private final AtomicReference<CompletableFuture<Void>> queued = new AtomicReference<>();

    private volatile Optional<String> problem = Optional.empty();

    RunningCheckpoints(
            Assignment assignment,
            ConsumerOptions options,
            String self,
            Supplier<LogClient> client,
            BooleanSupplier isActive,
            Consumer<Bookmark> losses,
            CheckpointStore store) {
        this.isActive = isActive;
        this.losses = losses;
        this.name = assignment.name();
        this.maxDelayMs = Math.min(1_000, options.leaseMs() / 6);
        this.rules = new CheckpointRules(
                assignment,
                options.hasErasures(),
                self,
                new RemotePositionLog(client, assignment),
                store,
                () -> System.nanoTime() / 1_000_000,
                this);
        this.thread = Executors.newSingleThreadScheduledExecutor(
                new ApplicationThreads("replicated-log-checkpoints-" + name));
    }

    void start() {
        thread.scheduleWithFixedDelay(this::reconcile, 0, CHECK_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /** Returns a handler that passes an entry on only while this instance holds the database. */
    AsyncEntryHandler guarding(AsyncEntryHandler handler) {
        return entry -> {
            Term term = rules.termOf(entry).orElseGet(() -> awaitTerm(entry));
            return term.skips(entry)
                    ? RunningConsumer.ACKNOWLEDGED
                    : handler.handle(term.claim().admit(entry));
        };
    }

    private Term awaitTerm(Delivery entry) {
        nextRun()
                .completeOnTimeout(null, CHECK_PERIOD_MS, TimeUnit.MILLISECONDS)
                .join();
        return rules.termOf(entry)
                .orElseThrow(() -> new HandlerUnavailableException(
                        problem.orElse("the inbox is comparing its database with the log")));
    }

    /** Completes with the position to append, once its checkpoint is stored, has failed or is late. */
    CompletionStage<String> before(String position, Bookmark expected, boolean isOwner) {
        String marked = rules.beforeAppend(position, expected, isOwner);
        return isOwner
                ? nextRun()
                        .completeOnTimeout(null, maxDelayMs, TimeUnit.MILLISECONDS)
                        .thenApply(any -> marked)
                : CompletableFuture.completedStage(marked);
    }

    void forget() {
        rules.forget();
    }

    private CompletableFuture<Void> nextRun() {
        CompletableFuture<Void> run = new CompletableFuture<>();
        CompletableFuture<Void> shared = queued.compareAndExchange(null, run);
        if (shared != null) {
            return shared.copy();
        }
        try {
            thread.execute(() -> {
                queued.set(null);
                reconcile();
                run.complete(null);
            });
        } catch (RejectedExecutionException e) { // the consumer has ended
            run.complete(null);
        }
        return run.copy();
    }

    private void reconcile() {
        try {
            rules.reconcile(isActive.getAsBoolean());
            rules.erasedWork().search();
            rules.lostEvents().refresh();
            problem = Optional.empty();
        } catch (RuntimeException | Error e) { // the executor would silently cancel the periodic check
            String why = HandlerUnavailableException.reasonIn(e)
                    .orElseGet(() -> "the inbox cannot check its position: " + e);
            if (problem.isEmpty() && !thread.isShutdown()) {
                warn("waits: " + why);
            }
            problem = Optional.of(why);
        }
    }

    @Override
    public void lost(Bookmark below) {
        losses.accept(below);
    }

    @Override
    public void warn(String text) {
        LOG.logp(java.util.logging.Level.WARNING, LOG.getName(), null, "Consumer " + name + " " + text);
    }

    /** @param lostBelow the position's record of a loss; 0 for none */
    Optional<String> failure(long lostBelow) {
        return problem.map(why -> "waits: " + why)
                .or(rules::conflict)
                .or(() -> Optional.of("may lack the effects of entries below offset " + lostBelow
                                + " that were trimmed, or erased or skipped around a restore. The service has logged the cause and its remedy."
                                + " Afterwards run: replicated-log consumers dismiss " + name)
                        .filter(any -> lostBelow > 0))
                .or(rules.lostEvents()::report)
                .map(text -> "Consumer " + name + " " + text);
    }

    void stop() {
        thread.shutdownNow();
    }
}
