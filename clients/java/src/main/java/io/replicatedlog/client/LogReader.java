package io.replicatedlog.client;

import io.replicatedlog.client.UnavailableException.Reason;
import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.http.Transport;
import io.replicatedlog.client.internal.threads.CallStage;
import io.replicatedlog.client.internal.threads.Completions;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts the reads and subscriptions of a client and of its streams, and ends them at the close. Thread-safe. */
final class LogReader {

    private final Nodes nodes;
    private final Supplier<Completions> completions;
    private final long timeoutMs;
    private final Consumer<Position> witness;

    /** Cancels the pending reads and the open subscriptions; one task for each. */
    private final Set<Runnable> cancellations;

    private final Set<Call> pendingReads;

    private final AtomicBoolean isClosed;
    private final ReadPermits permits;
    private final DecisionQueue decisions;

    /** Apart from the others, which need the application's executor to finish. A blocking call may occupy that. */
    private final DecisionQueue blockingDecisions;

    /**
     * @param nodes the nodes for reads. Appends have their own route, which leads to the primary
     * @param completions creates an independent queue of callbacks for each read and each subscriber
     * @param timeoutMs the time limit of a read, and of a subscription without a usable token
     */
    LogReader(Nodes nodes, Supplier<Completions> completions, long timeoutMs) {
        this(nodes, completions, timeoutMs, entry -> {});
    }

    /** @param witness receives the last entry of each page and each event of a feed */
    LogReader(Nodes nodes, Supplier<Completions> completions, long timeoutMs, Consumer<Position> witness) {
        this.witness = witness;
        this.nodes = nodes;
        this.completions = completions;
        this.timeoutMs = timeoutMs;
        this.cancellations = ConcurrentHashMap.newKeySet();
        this.pendingReads = ConcurrentHashMap.newKeySet();
        this.isClosed = new AtomicBoolean();
        this.permits = new ReadPermits(nodes.time());
        this.decisions = new DecisionQueue(nodes.time());
        this.blockingDecisions = new DecisionQueue(nodes.time());
    }

    private LogReader(LogReader other, long timeoutMs) {
        this.witness = other.witness;
        this.nodes = other.nodes;
        this.completions = other.completions;
        this.timeoutMs = timeoutMs;
        this.cancellations = other.cancellations;
        this.pendingReads = other.pendingReads;
        this.isClosed = other.isClosed;
        this.permits = other.permits;
        this.decisions = other.decisions;
        this.blockingDecisions = other.blockingDecisions;
    }

    /** Returns a reader that is closed together with this one. */
    LogReader withTimeout(long limitMs) {
        return new LogReader(this, limitMs);
    }

    long timeoutMs() {
        return timeoutMs;
    }

    /** Returns a stage that completes after a time, or at the close. */
    CompletionStage<Void> pause(long ms) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        cancelOnClose(over, () -> over.complete(null));
        if (!over.isDone()) {
            nodes.time().after(ms, () -> over.complete(null));
        }
        return stage(over);
    }

    /** As {@link DecisionQueue#enter}, but the wait also ends at the close, and fails at the time-out. */
    CompletableFuture<Void> turnToDecide(DecisionQueue queue, Set<String> streams, CompletableFuture<Void> ended) {
        CompletableFuture<Void> turn = queue.enter(streams, ended).copy();
        if (!turn.isDone()) {
            String why = "Timed out behind this client's earlier decisions on the same streams";
            Runnable cancelTimeout = nodes.time()
                    .after(
                            timeoutMs,
                            () -> turn.completeExceptionally(new UnavailableException(Reason.NODES, why, null)));
            turn.whenComplete((any, failure) -> cancelTimeout.run());
            cancelOnClose(turn, () -> turn.complete(null));
        }
        return turn;
    }

    DecisionQueue decisions() {
        return decisions;
    }

    DecisionQueue blockingDecisions() {
        return blockingDecisions;
    }

    /** As {@link io.replicatedlog.client.internal.http.Route#showed}. */
    void showed(long committed) {
        nodes.route().showed(committed, nodes.time().nowMs());
    }

    void passed(Position entry) {
        witness.accept(entry);
    }

    <T> CompletionStage<T> get(String path, Function<Reply, T> parser) {
        return stage(fetch(NodeRequest.read(path), parser));
    }

    /** Sends a read. The result completes on a thread of the client, so it is not for the application. */
    <T> CompletableFuture<T> fetch(NodeRequest request, Function<Reply, T> parser) {
        Call call = new Call(nodes, request, nodes.time().nowMs() + timeoutMs);
        CompletableFuture<Void> permit = permits.acquire();
        CompletableFuture<Reply> reply = call.sendAfter(permit);
        reply.whenComplete((any, failure) -> permits.release(permit));
        pendingReads.add(call);
        reply.whenComplete((any, failure) -> pendingReads.remove(call));
        cancelOnClose(reply, () -> call.abort(Reason.CLOSED, Transport.CLOSED));
        return reply.thenApply(parser).exceptionally(failure -> {
            throw call.exception(failure);
        });
    }

    /** Returns a test of whether the client's time-out has passed, counted from now. */
    BooleanSupplier timeOut() {
        long deadlineMs = nodes.time().nowMs() + timeoutMs;
        return () -> nodes.time().nowMs() >= deadlineMs;
    }

    /** Returns why a pending read has no answer yet, if one of its attempts has failed. */
    Optional<String> failure() {
        return pendingReads.stream()
                .flatMap(call -> call.lastFailures().stream())
                .findAny();
    }

    /** Returns the result of one or several calls of {@link #fetch} as a stage for the application. */
    <T> CompletionStage<T> stage(CompletableFuture<T> fetched) {
        Completions own = completions.get();
        CallStage<T> stage = new CallStage<>(own);
        fetched.whenComplete((value, failure) -> {
            own.decide(stage, value, NoAnswer.unwrap(failure));
            own.publish(() -> {});
        });
        return stage;
    }

    /** @param events creates the starting point of each subscriber */
    Flow.Publisher<FeedEvent> publisher(Supplier<FeedEvents> events) {
        return subscriber -> subscribe(events.get(), Objects.requireNonNull(subscriber, "subscriber"));
    }

    Follower follow(FeedEvents events, Consumer<? super FeedEvent> handler) {
        HandlerSubscriber subscriber = new HandlerSubscriber(handler);
        subscribe(events, subscriber).thenRun(subscriber::onComplete);
        return subscriber;
    }

    private CompletableFuture<Void> subscribe(FeedEvents events, Flow.Subscriber<? super FeedEvent> subscriber) {
        Following following = new Following(
                nodes, events, timeoutMs, subscriber, completions.get().callbacks()::enqueue);
        CompletableFuture<Void> ended = following.start();
        cancelOnClose(ended, following::close);
        return ended;
    }

    /** Ends all reads and subscriptions, also those that start later. */
    void close() {
        isClosed.set(true);
        cancellations.forEach(Runnable::run);
    }

    private void cancelOnClose(CompletableFuture<?> pending, Runnable cancellation) {
        cancellations.add(cancellation);
        pending.whenComplete((any, failure) -> cancellations.remove(cancellation));
        if (isClosed.get()) {
            cancellation.run();
        }
    }
}
