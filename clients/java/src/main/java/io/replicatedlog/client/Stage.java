package io.replicatedlog.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A stage that the client completes in two steps. {@link #setResult} sets the result: threads that block in
 * {@link #join} or {@link #get} continue, without a thread of the application's executor. {@link #publish} then
 * completes the stage on that executor: all dependent actions run there, in the order of the stages.
 */
final class Stage<T> extends CompletableFuture<T> {

    private final Callbacks callbacks;

    /**
     * Completed by {@link #setResult}, for threads that block; {@code null} before the first one. Guarded by the
     * monitor.
     */
    private CompletableFuture<T> resultFuture;

    private boolean hasResult;
    private T value;
    private Throwable failure;

    Stage(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    static <T> Stage<T> failed(Callbacks callbacks, Throwable failure) {
        Stage<T> stage = new Stage<>(callbacks);
        stage.setResult(null, failure);
        callbacks.execute(stage::publish);
        return stage;
    }

    /** @param thrown {@code null} for a value */
    synchronized void setResult(T result, Throwable thrown) {
        value = result;
        failure = thrown;
        hasResult = true;
        if (resultFuture != null) {
            complete(resultFuture);
        }
    }

    /** Completes the stage with its result, which must be set. Runs on {@link Callbacks}. */
    void publish() {
        complete(this);
    }

    private void complete(CompletableFuture<T> future) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }

    /** Returns the future on which the caller may block. */
    private CompletableFuture<T> resultFuture() {
        synchronized (this) {
            if (resultFuture == null) {
                resultFuture = new CompletableFuture<>();
                if (hasResult) {
                    complete(resultFuture);
                }
                super.whenComplete((result, thrown) -> { // completed by a time-out, or by the application
                    if (thrown == null) {
                        resultFuture.complete(result);
                    } else {
                        resultFuture.completeExceptionally(thrown);
                    }
                });
            }
        }
        if (!resultFuture.isDone()) {
            callbacks.beforeWait();
        }
        return resultFuture;
    }

    @Override
    public T join() {
        return super.isDone() ? super.join() : resultFuture().join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        return super.isDone() ? super.get() : resultFuture().get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        return super.isDone() ? super.get(timeout, unit) : resultFuture().get(timeout, unit);
    }

    @Override
    public T getNow(T absent) {
        return isDone() ? join() : absent;
    }

    @Override
    public boolean isDone() {
        synchronized (this) {
            return hasResult || super.isDone();
        }
    }

    @Override
    public boolean isCompletedExceptionally() {
        synchronized (this) {
            return hasResult && failure != null || super.isCompletedExceptionally();
        }
    }

    // All dependent actions run on the executor. Otherwise an action that is added to a complete stage would run at
    // once, on the thread that adds the action, and before earlier actions that still wait.

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new Stage<>(callbacks);
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> next) {
        return thenApplyAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> next) {
        return thenAcceptAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable next) {
        return thenRunAsync(next, callbacks);
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> next) {
        return thenCombineAsync(other, next, callbacks);
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> next) {
        return thenAcceptBothAsync(other, next, callbacks);
    }

    @Override
    public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable next) {
        return runAfterBothAsync(other, next, callbacks);
    }

    @Override
    public <U> CompletableFuture<U> applyToEither(CompletionStage<? extends T> other, Function<? super T, U> next) {
        return applyToEitherAsync(other, next, callbacks);
    }

    @Override
    public CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> next) {
        return acceptEitherAsync(other, next, callbacks);
    }

    @Override
    public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable next) {
        return runAfterEitherAsync(other, next, callbacks);
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        return thenComposeAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> next) {
        return whenCompleteAsync(next, callbacks);
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> next) {
        return handleAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> next) {
        return exceptionallyAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> next) {
        return exceptionallyComposeAsync(next, callbacks);
    }
}
