package io.replicatedlog.client;

import io.replicatedlog.client.UnavailableException.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends messages in the order of the appends, one request at a time. Messages that are appended while a request is
 * pending share the next one. So a single message is sent at once, and requests grow with the load.
 *
 * <p>Thread-safe: guarded by its own monitor. The monitor is free while the appender sends requests, completes stages
 * or waits.
 */
final class Appender {

    private static final String CLOSED = "The client is closed";

    private static final String ENDED = "An earlier append failed, and the client accepts no appends after a failure";

    /** The HTTP status for a request that exceeds the size limit of the log. */
    private static final int TOO_LARGE = 413;

    /** The type of the refusal of a request that would create a stream beyond the limit of the log. */
    private static final String TOO_MANY_STREAMS = "too-many-streams";

    private final Nodes nodes;
    private final Supplier<String> keys;
    private final Limits limits;

    /** Runs the dependent actions of the stages. */
    private final Callbacks callbacks;

    /** Completes the stages of one request after another, while the next request is pending. */
    private final Serial completions = new Serial();

    private final AppendPermits permits;

    /** The batches that are not sent yet, in order. Only the last batch grows. Empty while no request is pending. */
    private final Deque<MessageBatch> unsent = new ArrayDeque<>();

    /**
     * The size limit of the next requests. Below the configured limit after the log, or a proxy in front of the log,
     * has refused a request for its size.
     */
    private int requestBytes;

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

    /** Set once no further request may be sent. */
    private boolean isAborted;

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

    private record Pending(MessageBatch batch, Call call) {}

    /**
     * @param keys generates a new {@code Idempotency-Key} for each request
     * @param callbacks runs the dependent actions of the stages, in the order of the stages
     */
    Appender(Nodes nodes, Supplier<String> keys, Limits limits, Callbacks callbacks) {
        this.nodes = nodes;
        this.keys = keys;
        this.limits = limits;
        this.requestBytes = limits.requestBytes();
        this.callbacks = callbacks;
        this.permits = new AppendPermits(limits.messages(), limits.bytes(), callbacks);
    }

    /**
     * @param message the result of {@link MessageJson}
     * @param stream the name of the message's stream; empty for none
     */
    CompletableFuture<Appended> append(byte[] message, String stream, AppendOptions options) {
        return append(message, stream, options, false);
    }

    /** @param members the result of {@link AtomicAppend#json} */
    CompletableFuture<Appended> appendAtomic(byte[] members, AppendOptions options) {
        return append(members, "", options, true);
    }

    /** Fails an append that any log would refuse, without a request. */
    CompletableFuture<Appended> refuse(RefusedException refused) {
        synchronized (this) {
            if (closed == null && limits.endsAfterFailure()) {
                closed = Reason.EARLIER_APPEND;
            }
        }
        return Stage.failed(callbacks, refused);
    }

    private CompletableFuture<Appended> append(byte[] message, String stream, AppendOptions options, boolean isAtomic) {
        Stage<Appended> stage = new Stage<>(callbacks);
        Optional<Pending> next;
        synchronized (this) {
            if (closed != null || !permits.tryAcquire(message.length)) {
                return Stage.failed(callbacks, reject());
            }
            MessageBatch last = unsent.peekLast();
            boolean isShared = !isAtomic
                    && last != null
                    && last.accepts(options, message.length, limits.requestMessages(), requestBytes);
            MessageBatch batch =
                    isShared ? last : new MessageBatch(options, nodes.time().nowMs() + limits.timeoutMs());
            if (isAtomic) {
                batch.addAtomic(message, stage);
            } else {
                batch.add(message, stream, stage);
            }
            if (!isShared) {
                unsent.add(batch);
            }
            next = pending == null ? prepareNext() : Optional.empty();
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

    /** @see AppendPermits#ready */
    synchronized CompletableFuture<Void> ready() {
        return permits.ready();
    }

    /** Returns why the pending request is late; empty if the request is not late. */
    Optional<String> failure() {
        return currentCall().flatMap(Call::failure);
    }

    /** Rejects new messages. @return completes once the last answer has arrived and its callbacks have run */
    CompletableFuture<Void> close() {
        boolean isIdle;
        synchronized (this) {
            closed = Reason.CLOSED;
            isIdle = pending == null;
        }
        if (isIdle) {
            completions.execute(() -> callbacks.enqueue(() -> terminated.complete(null)));
        }
        return terminated;
    }

    /** Fails all appends without an answer, and sends no further request. */
    void abort(String why) {
        List<MessageBatch> failed;
        synchronized (this) {
            isAborted = true;
            failed = List.copyOf(unsent);
            unsent.clear();
        }
        currentCall().ifPresent(call -> call.abort(Reason.CLOSED, why));
        completions.execute(() -> {
            failed.forEach(batch -> batch.fail(new UnavailableException(Reason.CLOSED, "Not sent: " + why, null)));
            publish(failed);
        });
    }

    private synchronized Optional<Call> currentCall() {
        return Optional.ofNullable(pending).map(Pending::call);
    }

    /** Makes the next batch the pending request. The caller holds the monitor, and sends the request afterwards. */
    private Optional<Pending> prepareNext() {
        MessageBatch batch = unsent.poll();
        if (batch == null) {
            pending = null;
        } else {
            // Shorter than the time-out of a node, which answers in time that acknowledgements are missing. So the
            // client can distinguish a waiting node from a silent one.
            long waitMs = nodes.answerTimeoutMs() * 3 / 4;
            NodeRequest request = batch.toRequest(keys.get(), batch.waitsForMajority() ? committedEnd : end, waitMs);
            pending = new Pending(batch, new Call(nodes, request, batch.deadlineMs()));
        }
        return Optional.ofNullable(pending);
    }

    private void send(Pending next) {
        CompletableFuture<Reply> reply;
        try {
            reply = next.call().send();
        } catch (RuntimeException | Error e) { // for example out of memory
            finish(next.batch(), null, next.call().exception(e));
            return;
        }
        reply.thenApply(ReplyJson::appended)
                .whenComplete((first, failure) -> finish(
                        next.batch(),
                        first,
                        failure == null ? null : next.call().exception(failure)));
    }

    /**
     * Splits a batch that the log has refused for its size, or for some of its streams.
     *
     * @return the request for the first half; empty if the log would refuse each message alone, too, or the appender is
     *     aborted
     */
    private synchronized Optional<Pending> split(MessageBatch batch, RefusedException refused) {
        boolean isTooLarge = refused.status() == TOO_LARGE && batch.messageCount() > 1;
        boolean hasOtherStreams = refused.type().equals(TOO_MANY_STREAMS) && batch.hasSeveralStreams();
        if (!isTooLarge && !hasOtherStreams || isAborted) {
            return Optional.empty();
        }
        List<MessageBatch> parts = batch.split();
        if (isTooLarge) {
            int larger = Math.max(parts.get(0).bodyBytes(), parts.get(1).bodyBytes());
            requestBytes = Math.min(requestBytes, larger);
        }
        unsent.addFirst(parts.get(1));
        unsent.addFirst(parts.get(0));
        return prepareNext();
    }

    /**
     * Handles the end of the pending request: sends the next request first, and then completes the stages of this one.
     */
    private void finish(MessageBatch batch, Appended first, LogException failure) {
        Optional<Pending> half = failure instanceof RefusedException refused ? split(batch, refused) : Optional.empty();
        if (half.isPresent()) {
            send(half.get());
            return;
        }
        List<MessageBatch> finished = new ArrayList<>(List.of(batch));
        Optional<Pending> next;
        Runnable completion;
        synchronized (this) {
            if (failure != null && limits.endsAfterFailure()) {
                closed = Reason.EARLIER_APPEND;
            }
            if (failure != null && (limits.endsAfterFailure() || !(failure instanceof RefusedException))) {
                finished.addAll(unsent);
                unsent.clear();
            }
            if (failure == null && batch.hasGeneratedKey()) {
                end = OptionalLong.of(first.offset() + batch.messageCount());
                committedEnd = batch.waitsForMajority() ? end : committedEnd;
            }
            next = prepareNext();
            boolean isLast = closed != null && next.isEmpty();
            completion = completions.enqueue(() -> {
                setResults(finished, first, failure);
                publish(finished);
                if (isLast) {
                    callbacks.enqueue(() -> terminated.complete(null));
                }
            });
        }
        try {
            next.ifPresent(this::send);
        } finally {
            completion.run();
        }
    }

    /**
     * @param finished the batch of the finished request, and the batches that the client does not send after its
     *     failure
     */
    private static void setResults(List<MessageBatch> finished, Appended first, LogException failure) {
        if (failure == null) {
            finished.get(0).succeed(first);
            return;
        }
        finished.get(0).fail(failure);
        finished.stream()
                .skip(1)
                .forEach(batch -> batch.fail(new UnavailableException(
                        Reason.EARLIER_APPEND, "Not sent, because an earlier append failed: " + failure, failure)));
    }

    private void publish(List<MessageBatch> finished) {
        finished.forEach(batch -> callbacks.enqueue(() -> {
            releasePermits(batch);
            batch.publish();
        }));
    }

    private void releasePermits(MessageBatch batch) {
        List<Stage<Void>> ready;
        synchronized (this) {
            ready = permits.release(batch.messageCount(), batch.messageBytes());
        }
        ready.forEach(stage -> {
            stage.setResult(null, null);
            callbacks.enqueue(stage::publish);
        });
    }
}
