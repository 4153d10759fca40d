package io.replicatedlog.client.internal.threads;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * The stage that a call of the client returns. It completes outside the queue of {@link Callbacks}, so every way to wait for it ends,
 * whatever callbacks and their executor do. Its own callbacks depend on a twin, which completes in that queue.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class CallStage<T> extends Stage<T> {

    private final Completions completions;

    /** {@code null} while the stage has no callback. */
    private Stage<T> twin;

    private boolean isDecided;
    private T value;
    private Throwable failure;

    public CallStage(Completions completions) {
        super(completions.callbacks());
        this.completions = completions;
    }

    /**
     * Fixes the result, and the place of the callbacks in their queue. Runs no code of the application.
     *
     * @param thrown {@code null} for a value
     * @return false if the stage has a result already
     */
    synchronized boolean decide(T result, Throwable thrown) {
        if (isDecided) {
            return false;
        }
        isDecided = true;
        value = result;
        failure = thrown;
        if (twin != null) {
            completions.callbacks().add(() -> runCallbacks(twin));
        }
        return true;
    }

    /** Completes the stage with the decided result. Further calls help to run its dependent actions. */
    void publish() {
        if (failure == null) {
            super.complete(value);
        } else {
            super.completeExceptionally(failure);
        }
    }

    private void runCallbacks(Stage<T> source) {
        if (!isDone()) {
            completions.completeDecided(); // a callback sees its own stage and all earlier ones complete
        }
        if (failure == null) {
            source.complete(value);
        } else {
            source.completeExceptionally(failure);
        }
    }

    @Override
    CompletableFuture<T> sourceOfCallbacks() {
        synchronized (this) {
            if (!isDecided) {
                twin = twin == null ? new Stage<>(completions.callbacks()) : twin;
                return twin;
            }
        }
        if (isDone()) {
            return this;
        }
        Stage<T> late = new Stage<>(completions.callbacks());
        completions.callbacks().enqueue(() -> runCallbacks(late));
        return late;
    }

    // The application may complete the stage itself, for example with orTimeout.

    @Override
    public boolean complete(T result) {
        return completeEarly(result, null);
    }

    @Override
    public boolean completeExceptionally(Throwable thrown) {
        return completeEarly(null, thrown);
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return completeEarly(null, new CancellationException()) || isCancelled();
    }

    private boolean completeEarly(T result, Throwable thrown) {
        boolean isFirst = decide(result, thrown);
        publish();
        completions.callbacks().start();
        return isFirst;
    }
}
