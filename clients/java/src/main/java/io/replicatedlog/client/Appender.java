package io.replicatedlog.client;

import io.replicatedlog.client.UnavailableException.Reason;
import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.json.MessageJson;
import io.replicatedlog.client.internal.threads.CallStage;
import io.replicatedlog.client.internal.threads.Completions;
import io.replicatedlog.client.internal.threads.FullHeap;
import io.replicatedlog.client.internal.threads.Stage;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends messages in the order of the appends, one request at a time. Messages that are appended while a request is
 * pending share the next one. So a single message is sent at once, and requests grow with the load.
 *
 * <p>Threads that an answer wakes usually append again at once. If there are several, the next request waits a moment for them.
 * Otherwise they would form two groups that take turns, and need twice the requests.
 *
 * <p>Thread-safe: guarded by its own monitor. The monitor is free while the appender sends requests, completes stages
 * or waits.
 */
final class Appender {

    private static final String CLOSED = "The client is closed";

    private static final String ENDED = "An earlier append failed, and the client accepts no appends after a failure";

    /** The longest time for which {@link #ready} waits for callbacks. */
    private static final long CALLBACK_PATIENCE_MS = 100;

    /** The longest time for which a request waits for the threads that the last answer has woken. */
    private static final long GATHER_MS = 1;

    private final Nodes nodes;
    private final Supplier<String> keys;
    private final Limits limits;
    private final Completions completions;
    private final Pace pace;
    private final BatchQueue unsent;
    private final AppendPermits permits;
    private final FullHeap heap = new FullHeap();
    private final CallOrder order = new CallOrder();

    /** The number of appends for which the next request still waits. */
    private int expected;

    /** The number of requests that have ended. */
    private long rounds;

    /** The pending request; {@code null} for none. */
    private Pending pending;

    /** An offset up to which the log is committed; empty before the first answer. */
    private OptionalLong committedEnd = OptionalLong.empty();

    /**
     * An end that the log has reached; empty before the first answer. A fail-over may remove entries before this end.
     */
    private OptionalLong end = OptionalLong.empty();

    /** The reason why appends are rejected; {@code null} while they are accepted. */
    private Reason closed;

    /** The reason why no further request may be sent; {@code null} while there is none. */
    private String abortedBecause;

    /** Completes once the appender is closed, no request is pending, and the callbacks of the last answer have run. */
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();

    /**
     * The limits of an appender.
     *
     * @param requestMessages the maximum number of messages in a request
     * @param requestBytes the maximum size of a request; a single message may exceed the limit
     * @param messages the maximum number of accepted messages without an answer
     * @param bytes the maximum size of these messages in JSON; the last message may exceed the limit
     * @param timeoutMs the maximum time between an append and its answer, in milliseconds
     * @param endsAfterFailure true if the first failure closes the appender
     */
    record Limits(
            int requestMessages,
            int requestBytes,
            int messages,
            long bytes,
            long timeoutMs,
            boolean endsAfterFailure) {}

    /** @param shared {@code null} for a request with one batch */
    private record Pending(List<MessageBatch> batches, SharedRequest shared, Call call, long startedMs) {}

    /** @param keys generates a new {@code Idempotency-Key} for each batch */
    Appender(Nodes nodes, Supplier<String> keys, Limits limits, Completions completions) {
        this.nodes = nodes;
        this.keys = keys;
        this.limits = limits;
        this.completions = completions;
        this.pace = new Pace(limits.requestBytes(), limits.timeoutMs(), nodes.answerTimeoutMs());
        this.unsent = new BatchQueue(limits, pace);
        this.permits = new AppendPermits(
                limits.messages(), limits.bytes(), bytes -> pace.hasTimeFor(unsent.size(), bytes), completions);
    }

    /**
     * @param message the result of {@link MessageJson}
     * @param stream the name of the message's stream; empty for none
     */
    CompletableFuture<Appended> append(byte[] message, String stream, AppendOptions options) {
        return append(message, stream, options, 0);
    }

    /**
     * @param members the result of {@link AtomicAppend#json}
     * @param messages the number of its messages
     */
    CompletableFuture<Appended> appendAtomic(byte[] members, int messages, AppendOptions options) {
        return append(members, "", options, messages);
    }

    /** Fails an append that any log would refuse, without a request. */
    CompletableFuture<Appended> refuse(RefusedException refused) {
        synchronized (this) {
            if (closed == null && limits.endsAfterFailure()) {
                closed = Reason.EARLIER_APPEND;
            }
        }
        return Stage.failed(completions.callbacks(), refused);
    }

    /** @param atomicMessages 0 for a single message */
    private CompletableFuture<Appended> append(byte[] json, String stream, AppendOptions options, int atomicMessages) {
        if (heap.wasFull()) {
            repeatPending();
        }
        CallStage<Appended> stage = new CallStage<>(completions);
        long deadlineMs = nodes.time().nowMs() + limits.timeoutMs();
        Optional<Pending> next;
        synchronized (this) {
            if (closed != null || !permits.tryAcquire(json.length)) {
                return Stage.failed(completions.callbacks(), reject());
            }
            if (atomicMessages > 0) {
                unsent.newBatch(options, deadlineMs).addAtomic(json, atomicMessages, stage);
            } else {
                unsent.batchFor(options, json.length, deadlineMs).add(json, stream, stage);
            }
            order.begin();
            expected = Math.max(0, expected - 1);
            next = prepareNext();
        }
        next.ifPresent(this::send);
        return stage;
    }

    /**
     * Returns the reason for a rejected append, which closes the appender if {@link Limits#endsAfterFailure} is set.
     */
    private UnavailableException reject() {
        if (closed != null) {
            return new UnavailableException(closed, closed == Reason.CLOSED ? CLOSED : ENDED, null);
        }
        if (limits.endsAfterFailure()) {
            closed = Reason.EARLIER_APPEND;
        }
        return new UnavailableException(Reason.FULL, "Too many pending appends; await ready() first", null);
    }

    /** Waits for a permit, and before that for callbacks that are too far behind the log: their answers would fill the memory. */
    CompletableFuture<Void> ready() {
        if (completions.callbacks().waiting() < limits.messages()) {
            return permit();
        }
        Stage<Void> now = new Stage<>(completions.callbacks());
        now.complete(null);
        CompletableFuture<Void> ready = now.thenCompose(turn -> permit());
        // The caller may occupy the only thread on which the callbacks can run.
        nodes.time().after(CALLBACK_PATIENCE_MS, () -> {
            if (!ready.isDone()) {
                permit().thenRun(() -> ready.complete(null));
            }
        });
        return ready;
    }

    private synchronized CompletableFuture<Void> permit() {
        return permits.ready();
    }

    /** Completes once the appends and erasures so far have their outcomes, on a thread of the client. */
    synchronized CompletableFuture<Void> turn() {
        return order.turn();
    }

    /** Sends an erasure after the earlier appends, which it must erase, and keeps the later ones back, which it must not. */
    <T> CompletableFuture<T> inOrder(Supplier<CompletableFuture<T>> erasure) {
        CompletableFuture<Void> turn;
        synchronized (this) {
            turn = order.turn();
            order.begin();
            unsent.hold();
        }
        return turn.thenCompose(
                        any -> erasure.get().whenComplete((erased, failure) -> stopBehind(NoAnswer.unwrap(failure))))
                .whenComplete((any, failure) -> proceed(() -> {
                    order.end(1);
                    unsent.release(nodes.time().nowMs() + limits.timeoutMs());
                }));
    }

    /** An erasure without an answer may still arrive, and would erase the appends that wait behind it. */
    private void stopBehind(Throwable failure) {
        if (failure != null && !(failure instanceof RefusedException)) {
            UnavailableException stop = new UnavailableException(
                    Reason.EARLIER_APPEND, "Not sent, because an earlier erasure failed: " + failure, failure);
            Runnable waiting;
            synchronized (this) {
                closed = limits.endsAfterFailure() ? Reason.EARLIER_APPEND : closed;
                failUnsent(stop);
                waiting = order.takeAll(stop);
            }
            waiting.run();
        }
    }

    /** Returns why the pending request is late; empty if the request is not late. */
    Optional<String> failure() {
        return currentCall().flatMap(Call::failure);
    }

    /** Rejects new messages. @return completes once the last answer has arrived and its callbacks have run */
    CompletableFuture<Void> close() {
        proceed(() -> closed = Reason.CLOSED);
        return terminated;
    }

    /** Fails all appends without an answer, and sends no further request. */
    void abort(String why) {
        proceed(() -> abortedBecause = why);
        currentCall().ifPresent(call -> call.abort(Reason.CLOSED, why));
    }

    private synchronized Optional<Call> currentCall() {
        return Optional.ofNullable(pending).map(Pending::call);
    }

    /** Changes the state under the monitor. Then sends the next request if it is due, and completes the decided stages. */
    private void proceed(Runnable change) {
        Optional<Pending> next;
        Runnable afterwards;
        Runnable turns;
        synchronized (this) {
            change.run();
            if (abortedBecause != null && pending == null) {
                failUnsent(notSent());
            }
            expected = closed == null ? expected : 0;
            next = prepareNext();
            permits.admitWaiting();
            afterwards = afterCompletions();
            turns = abortedBecause == null ? order.takeDue() : order.takeAll(notSent());
        }
        try {
            next.ifPresent(this::send);
        } finally {
            turns.run();
            completions.publish(afterwards);
        }
    }

    private UnavailableException notSent() {
        return new UnavailableException(Reason.CLOSED, "Not sent: " + abortedBecause, null);
    }

    /** Returns what is left to do once the stages that are decided now are complete. */
    private Runnable afterCompletions() {
        if (expected > 0) {
            long round = rounds;
            return () -> {
                if (isGathering(round)) {
                    nodes.time().after(GATHER_MS, () -> stopGathering(round));
                }
            };
        }
        boolean isLast = closed != null && pending == null && !unsent.isHolding();
        return isLast ? () -> completions.callbacks().enqueue(() -> terminated.complete(null)) : () -> {};
    }

    private synchronized boolean isGathering(long round) {
        return expected > 0 && rounds == round;
    }

    private void stopGathering(long round) {
        Optional<Pending> next;
        synchronized (this) {
            expected = rounds == round ? 0 : expected;
            next = prepareNext();
        }
        next.ifPresent(this::send);
    }

    /** Makes the next batches the pending request, if one is due. The caller holds the monitor, and sends the request afterwards. */
    private Optional<Pending> prepareNext() {
        if (pending != null || expected > 0 || unsent.size() == 0) {
            return Optional.empty();
        }
        long nowMs = nodes.time().nowMs();
        List<MessageBatch> batches = unsent.take(nowMs);
        batches.forEach(batch -> batch.seal(keys, batch.waitsForMajority() ? committedEnd : end));
        // Shorter than the time-out of a node, which answers in time that acknowledgements are missing. So the
        // client can distinguish a waiting node from a silent one.
        long waitMs = nodes.answerTimeoutMs() * 3 / 4;
        MessageBatch first = batches.get(0);
        SharedRequest shared = batches.size() == 1 ? null : new SharedRequest(batches, waitMs);
        Call call = shared == null
                ? new Call(nodes, first, waitMs, first.deadlineMs())
                : new Call(nodes, shared, first.deadlineMs());
        pending = new Pending(batches, shared, call, nowMs);
        return Optional.of(pending);
    }

    private void send(Pending request) {
        CompletableFuture<Reply> reply;
        try {
            reply = request.call().send();
        } catch (RuntimeException | Error e) { // for example out of memory
            reply = CompletableFuture.failedFuture(e);
        }
        Runnable cancelWatch = watch(request);
        reply.thenApply(answer -> request.shared() == null
                        ? List.of(new AppendOutcome(ReplyJson.appended(ClientJson.object(answer.body())), null))
                        : request.shared().outcomes())
                .whenComplete((outcomes, failure) -> proceed(() -> finish(
                        request,
                        failure == null
                                ? outcomes
                                : failed(request, request.call().exception(failure)))))
                .whenComplete((any, failure) -> {
                    if (!isPending(request)) {
                        cancelWatch.run();
                    }
                });
    }

    /** A thread that lacks memory can drop the end of a request. All later appends would then wait for ever. */
    private Runnable watch(Pending request) {
        long leftMs = request.batches().get(0).deadlineMs() - nodes.time().nowMs();
        return nodes.time()
                .after(
                        Math.max(0, leftMs) + nodes.answerTimeoutMs(),
                        () -> proceed(() -> {
                            if (isPending(request)) {
                                finish(
                                        request,
                                        failed(
                                                request,
                                                request.call()
                                                        .exception(
                                                                new IllegalStateException("The client has lost it"))));
                            }
                        }));
    }

    /** Any thread may have dropped a step of the pending request. Its keys make it safe to send it again. */
    private void repeatPending() {
        Optional<Call> doubtful = currentCall();
        proceed(() -> {
            if (pending != null && doubtful.equals(Optional.of(pending.call()))) {
                pending.batches().forEach(MessageBatch::markMayBeStored);
                unsent.putBack(pending.batches());
                pending = null;
            }
            expected = 0;
        });
        doubtful.ifPresent(call -> call.abort(Reason.NODES, "The heap was full"));
    }

    private synchronized boolean isPending(Pending request) {
        return pending == request;
    }

    /** Returns the outcomes of a request that has failed as a whole; none if the client can send its lines in other requests. */
    private List<AppendOutcome> failed(Pending request, LogException failure) {
        if (request.shared() != null && refusal(failure).isPresent()) {
            if (failure instanceof OutcomeUnknownException) {
                request.batches().forEach(MessageBatch::markMayBeStored);
            }
            unsent.refusedTogether(
                    request.batches(),
                    refusal(failure).orElseThrow(),
                    nodes.time().nowMs());
            return List.of();
        }
        return Collections.nCopies(request.batches().size(), new AppendOutcome(null, failure));
    }

    /** Returns the refusal of the last attempt, if that has caused the failure. */
    private static Optional<RefusedException> refusal(LogException failure) {
        Throwable last = failure instanceof OutcomeUnknownException ? failure.getCause() : failure;
        return last instanceof RefusedException refused ? Optional.of(refused) : Optional.empty();
    }

    /** Ends the pending request. @param outcomes of its first batches; the client sends the other ones again */
    private void finish(Pending request, List<AppendOutcome> outcomes) {
        if (pending != request) {
            return; // an answer after the watch has given up
        }
        List<MessageBatch> batches = request.batches();
        pending = null;
        rounds++;
        unsent.putBack(batches.subList(outcomes.size(), batches.size()));
        LogException stop = null;
        int woken = 0;
        long bytes = 0;
        for (int i = 0; i < outcomes.size(); i++) {
            MessageBatch batch = batches.get(i);
            Appended first = outcomes.get(i).first();
            LogException failure = first == null ? batch.explain(outcomes.get(i).failure()) : null;
            if (i == batches.size() - 1
                    && failure instanceof RefusedException refused
                    && unsent.putBackHalves(batch, refused)) {
                break;
            }
            if (failure == null) {
                stored(batch, first);
            } else if (stop == null && stopsLaterAppends(failure)) {
                stop = failure;
            }
            woken += batch.awaitedCount();
            bytes += batch.messageBytes();
            decide(batch, new AppendOutcome(first, failure));
        }
        expected = woken > 1 ? woken : 0;
        if (stop == null) {
            pace.answered(outcomes.size(), bytes, nodes.time().nowMs() - request.startedMs());
        } else if (abortedBecause == null) {
            closed = limits.endsAfterFailure() ? Reason.EARLIER_APPEND : closed;
            failUnsent(new UnavailableException(
                    Reason.EARLIER_APPEND, "Not sent, because an earlier append failed: " + stop, stop));
        }
    }

    /** No message may overtake one that can still be stored. An append whose condition has failed is stored already, or never. */
    private boolean stopsLaterAppends(LogException failure) {
        return limits.endsAfterFailure()
                || !(failure instanceof RefusedException)
                        && refusal(failure)
                                .filter(refused -> refused.type().equals("end-moved"))
                                .isEmpty();
    }

    private void stored(MessageBatch batch, Appended first) {
        unsent.stored(batch);
        long reached = first.offset() + batch.entryCount();
        end = advance(end, reached, batch.hasGeneratedKey());
        committedEnd =
                batch.waitsForMajority() ? advance(committedEnd, reached, batch.hasGeneratedKey()) : committedEnd;
    }

    /** @param isRecent false if the log may have reached the offset long ago */
    private static OptionalLong advance(OptionalLong known, long reached, boolean isRecent) {
        return isRecent || known.isPresent() && known.getAsLong() < reached ? OptionalLong.of(reached) : known;
    }

    private void failUnsent(UnavailableException failure) {
        unsent.removeAll().forEach(batch -> decide(batch, new AppendOutcome(null, batch.explain(failure))));
    }

    private void decide(MessageBatch batch, AppendOutcome outcome) {
        permits.release(batch.messageCount(), batch.messageBytes());
        order.end(batch.messageCount());
        batch.decide(outcome, completions);
    }
}
