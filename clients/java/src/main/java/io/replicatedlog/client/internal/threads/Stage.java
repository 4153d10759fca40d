package io.replicatedlog.client.internal.threads;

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
 * A stage whose dependent actions are callbacks: they run in the queue of {@link Callbacks}. A callback that blocks in {@link #join} or
 * {@link #get} lets the queue continue, because the result may come from a later callback. Thread-safe.
 */
public sealed class Stage<T> extends CompletableFuture<T> permits CallStage {

    private final Callbacks callbacks;

    private volatile boolean isAwaited;

    public Stage(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    public static <T> Stage<T> failed(Callbacks callbacks, Throwable failure) {
        Stage<T> stage = new Stage<>(callbacks);
        stage.completeExceptionally(failure);
        return stage;
    }

    /** Returns the future with the result of this stage on which its callbacks depend. */
    CompletableFuture<T> sourceOfCallbacks() {
        return this;
    }

    /** Returns whether a thread has blocked to wait for this stage. */
    public final boolean isAwaited() {
        return isAwaited;
    }

    private void beforeWait() {
        if (!isDone()) {
            isAwaited = true;
            callbacks.beforeWait();
        }
    }

    @Override
    public T join() {
        beforeWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        beforeWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        beforeWait();
        return super.get(timeout, unit);
    }

    // All dependent actions run on the executor. Otherwise an action that is added to a complete stage would run at
    // once, on the thread that adds the action, and before earlier actions that still wait.

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new Stage<>(callbacks);
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> next) {
        return sourceOfCallbacks().thenApplyAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> next) {
        return sourceOfCallbacks().thenAcceptAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable next) {
        return sourceOfCallbacks().thenRunAsync(next, callbacks);
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> next) {
        return sourceOfCallbacks().thenCombineAsync(other, next, callbacks);
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> next) {
        return sourceOfCallbacks().thenAcceptBothAsync(other, next, callbacks);
    }

    @Override
    public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable next) {
        return sourceOfCallbacks().runAfterBothAsync(other, next, callbacks);
    }

    @Override
    public <U> CompletableFuture<U> applyToEither(CompletionStage<? extends T> other, Function<? super T, U> next) {
        return sourceOfCallbacks().applyToEitherAsync(other, next, callbacks);
    }

    @Override
    public CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> next) {
        return sourceOfCallbacks().acceptEitherAsync(other, next, callbacks);
    }

    @Override
    public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable next) {
        return sourceOfCallbacks().runAfterEitherAsync(other, next, callbacks);
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        return sourceOfCallbacks().thenComposeAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> next) {
        return sourceOfCallbacks().whenCompleteAsync(next, callbacks);
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> next) {
        return sourceOfCallbacks().handleAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> next) {
        return sourceOfCallbacks().exceptionallyAsync(next, callbacks);
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> next) {
        return sourceOfCallbacks().exceptionallyComposeAsync(next, callbacks);
    }
}
