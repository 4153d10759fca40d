package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.LogConsumer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A consumer that a framework can stop and start again, while the application keeps one handle. It begins paused. Thread-safe. */
public final class PausableConsumer implements LogConsumer {

    private final Supplier<LogConsumer> instances;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Empty while paused. The monitor guards its changes, and {@link #isStopped}. */
    private volatile Optional<LogConsumer> running = Optional.empty();

    private boolean isStopped;

    /** The calls that were requested while paused, or that the last instance left unused. Guarded by the monitor. */
    private long pausedDemand;

    PausableConsumer(Supplier<LogConsumer> instances) {
        this.instances = instances;
    }

    /** Starts a new instance, unless one is running or the consumer has ended. */
    public synchronized void resume() {
        if (running.isEmpty() && !isStopped && !ended.isDone()) {
            LogConsumer instance = instances.get();
            running = Optional.of(instance);
            if (pausedDemand > 0) {
                instance.request(pausedDemand);
                pausedDemand = 0;
            }
            instance.ended().whenComplete((any, failure) -> {
                if (failure != null) {
                    ended.completeExceptionally(failure);
                } else if (running.equals(Optional.of(instance))) {
                    ended.complete(null);
                }
            });
        }
    }

    /** Closes the running instance. */
    public void pause() {
        detach().ifPresent(instance -> {
            instance.close();
            keep(instance.demand());
        });
    }

    private synchronized void keep(long demand) {
        pausedDemand = pausedDemand + demand < 0 ? Long.MAX_VALUE : pausedDemand + demand;
    }

    private synchronized Optional<LogConsumer> detach() {
        Optional<LogConsumer> instance = running;
        if (!isStopped
                && instance.filter(one -> one.ended().toCompletableFuture().isDone())
                        .isEmpty()) {
            running = Optional.empty();
        }
        return instance;
    }

    @Override
    public boolean isActive() {
        return running.filter(LogConsumer::isActive).isPresent();
    }

    @Override
    public Optional<String> failure() {
        return running.flatMap(LogConsumer::failure);
    }

    @Override
    public synchronized void request(long entries) {
        if (entries < 1) {
            throw new IllegalArgumentException("Invalid request: expected 1 or more entries, not " + entries);
        }
        running.ifPresentOrElse(instance -> instance.request(entries), () -> keep(entries));
    }

    @Override
    public synchronized long demand() {
        return running.map(LogConsumer::demand).orElse(pausedDemand);
    }

    @Override
    public void stop() {
        synchronized (this) {
            isStopped = true;
        }
        running.ifPresentOrElse(LogConsumer::stop, () -> ended.complete(null));
    }

    @Override
    public void close() {
        stop();
        running.ifPresent(LogConsumer::close);
    }

    @Override
    public CompletionStage<Void> ended() {
        // The instance's callback may not have run yet when its close() returns.
        return running.map(LogConsumer::ended)
                .filter(stage -> stage.toCompletableFuture().isDone())
                .orElseGet(ended::copy);
    }
}
