package io.replicatedlog.client;

import io.replicatedlog.client.internal.threads.CallStage;
import io.replicatedlog.client.internal.threads.Completions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Limits the messages that a client has accepted. A message keeps its permit until it has an answer. A
 * caller that awaits {@link #ready} has a permit reserved for its next message.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link Appender}.
 */
final class AppendPermits {

    private static final CompletableFuture<Void> READY = CompletableFuture.completedFuture(null);

    private final int maxMessages;
    private final long maxBytes;
    private final LongPredicate hasTime;
    private final Completions completions;
    private final Deque<CallStage<Void>> waiting = new ArrayDeque<>();
    private int messages;
    private long bytes;

    /** The number of callers whose {@link #ready} has completed, and that have not appended since. */
    private int reserved;

    /**
     * @param maxBytes the limit in bytes; the last accepted message may exceed the limit
     * @param hasTime tells whether an append behind pending messages of a given size can expect its answer before it expires
     */
    AppendPermits(int maxMessages, long maxBytes, LongPredicate hasTime, Completions completions) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
        this.hasTime = hasTime;
        this.completions = completions;
    }

    /** @return false if the client must reject the message */
    boolean tryAcquire(int size) {
        if ((messages >= maxMessages || bytes >= maxBytes) && reserved == 0) {
            return false;
        }
        reserved = Math.max(0, reserved - 1);
        messages++;
        bytes += size;
        return true;
    }

    void release(int count, long size) {
        messages -= count;
        bytes -= size;
    }

    /** Decides the stages of the waiting callers that have a permit now. */
    void admitWaiting() {
        dropStaleReservations();
        while (!waiting.isEmpty() && isAvailable()) {
            reserved++;
            completions.decide(waiting.remove(), null, null);
        }
    }

    /**
     * @return complete if there is a permit for the caller's next message; otherwise completes as soon as there is one
     */
    CompletableFuture<Void> ready() {
        dropStaleReservations();
        if (waiting.isEmpty() && isAvailable()) {
            reserved++;
            return READY;
        }
        CallStage<Void> stage = new CallStage<>(completions);
        waiting.add(stage);
        return stage;
    }

    private boolean isAvailable() {
        return messages + reserved < maxMessages && bytes < maxBytes && hasTime.test(bytes);
    }

    /**
     * Drops all reservations when no message is pending: otherwise callers that never append would keep theirs forever.
     */
    private void dropStaleReservations() {
        reserved = messages == 0 ? 0 : reserved;
    }
}
