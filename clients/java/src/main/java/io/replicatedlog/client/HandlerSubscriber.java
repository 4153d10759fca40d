package io.replicatedlog.client;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Passes the events of a subscription to a handler. Thread-safe. */
final class HandlerSubscriber implements Flow.Subscriber<FeedEvent>, Follower {

    private final Consumer<? super FeedEvent> handler;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Completes when the subscription starts, possibly after {@link #close}. */
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

    HandlerSubscriber(Consumer<? super FeedEvent> handler) {
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription.complete(started);
        started.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(FeedEvent event) {
        try {
            handler.accept(event);
        } catch (Throwable e) { // other languages let a handler throw checked exceptions
            ended.completeExceptionally(e);
            throw e;
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        ended.complete(null);
    }

    @Override
    public void close() {
        subscription.thenAccept(Flow.Subscription::cancel);
    }

    @Override
    public CompletionStage<Void> ended() {
        return ended;
    }

    @Override
    public Optional<String> failure() {
        return subscription.getNow(null) instanceof Following following ? following.failure() : Optional.empty();
    }

    @Override
    public boolean erased() {
        return subscription.getNow(null) instanceof Following following && following.lacksErased();
    }
}
