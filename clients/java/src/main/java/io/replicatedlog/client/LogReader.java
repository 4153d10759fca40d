package io.replicatedlog.client;

import io.replicatedlog.client.UnavailableException.Reason;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts the reads and subscriptions of a client and of its streams, and ends them at the close. Thread-safe. */
final class LogReader {

    private final Nodes nodes;
    private final Supplier<Callbacks> callbacks;
    private final long timeoutMs;

    /** Cancels the pending reads and the open subscriptions; one task for each. */
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    /**
     * @param nodes the nodes for reads. Appends have their own route, which leads to the primary
     * @param callbacks creates an independent queue of callbacks for each read and each subscriber
     * @param timeoutMs the time limit of a read, and of a subscription without a usable token
     */
    LogReader(Nodes nodes, Supplier<Callbacks> callbacks, long timeoutMs) {
        this.nodes = nodes;
        this.callbacks = callbacks;
        this.timeoutMs = timeoutMs;
    }

    <T> CompletionStage<T> get(String path, Function<Reply, T> parser) {
        Call call = new Call(nodes, NodeRequest.read(path), nodes.time().nowMs() + timeoutMs);
        Callbacks dependents = callbacks.get();
        Stage<T> stage = new Stage<>(dependents);
        CompletableFuture<Reply> reply = call.send();
        reply.thenApply(parser).whenComplete((value, failure) -> {
            stage.setResult(value, failure == null ? null : call.exception(failure));
            dependents.enqueue(stage::publish);
        });
        cancelOnClose(reply, () -> call.abort(Reason.CLOSED, LogClient.CLOSED));
        return stage;
    }

    /** @param delivered creates the starting point of each subscriber */
    Flow.Publisher<LogEvent> publisher(String path, Supplier<Delivered> delivered, Level level) {
        return subscriber -> subscribe(path, delivered.get(), level, Objects.requireNonNull(subscriber, "subscriber"));
    }

    /** @param path where the nodes send the entries */
    Follower follow(String path, Delivered delivered, Level level, Consumer<? super LogEvent> handler) {
        HandlerSubscriber subscriber = new HandlerSubscriber(handler);
        subscribe(path, delivered, level, subscriber).thenRun(subscriber::onComplete);
        return subscriber;
    }

    private CompletableFuture<Void> subscribe(
            String path, Delivered delivered, Level level, Flow.Subscriber<? super LogEvent> subscriber) {
        Following following =
                new Following(nodes, path, delivered, level, timeoutMs, subscriber, callbacks.get()::enqueue);
        CompletableFuture<Void> ended = following.start();
        cancelOnClose(ended, following::close);
        return ended;
    }

    /** Ends all reads and subscriptions, also those that start later. */
    void close() {
        isClosed = true;
        cancellations.forEach(Runnable::run);
    }

    private void cancelOnClose(CompletableFuture<?> pending, Runnable cancellation) {
        cancellations.add(cancellation);
        pending.whenComplete((any, failure) -> cancellations.remove(cancellation));
        if (isClosed) {
            cancellation.run();
        }
    }
}
