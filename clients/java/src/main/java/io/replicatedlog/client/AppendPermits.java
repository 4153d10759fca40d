package io.replicatedlog.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the messages that a client has accepted. A message keeps its permit until the callbacks of its answer start. A
 * caller that awaits {@link #ready} has a permit reserved for its next message.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link Appender}.
 */
final class AppendPermits {

    private static final CompletableFuture<Void> READY = CompletableFuture.completedFuture(null);

    private final int maxMessages;
    private final long maxBytes;
    private final Callbacks callbacks;
    private final Deque<Stage<Void>> waiting = new ArrayDeque<>();
    private int messages;
    private long bytes;

    /** The number of callers whose {@link #ready} has completed, and that have not appended since. */
    private int reserved;

    /** @param maxBytes the limit in bytes; the last accepted message may exceed the limit */
    AppendPermits(int maxMessages, long maxBytes, Callbacks callbacks) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
        this.callbacks = callbacks;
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

    /** @return the stages of the callers that have a permit now; to be completed outside the monitor */
    List<Stage<Void>> release(int count, long size) {
        messages -= count;
        bytes -= size;
        dropStaleReservations();
        List<Stage<Void>> next = new ArrayList<>();
        while (!waiting.isEmpty() && isAvailable()) {
            reserved++;
            next.add(waiting.remove());
        }
        return next;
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
        Stage<Void> stage = new Stage<>(callbacks);
        waiting.add(stage);
        return stage;
    }

    private boolean isAvailable() {
        return messages + reserved < maxMessages && bytes < maxBytes;
    }

    /**
     * Drops all reservations when no message is pending: otherwise callers that never append would keep theirs forever.
     */
    private void dropStaleReservations() {
        reserved = messages == 0 ? 0 : reserved;
    }
}
