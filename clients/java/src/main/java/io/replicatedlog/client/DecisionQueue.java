package io.replicatedlog.client;

import io.replicatedlog.client.internal.threads.Time;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets a client's decisions on a stream run one after the other, in the order of their calls. Of those that ran at once, all but one would
 * meet a conflict. A decision queues for all its streams in one step, so no two can wait for each other.
 *
 * <p>The conditions of an append keep a decision correct, so a turn may lapse. Then a slow function, or one that waits for another
 * decision, holds up the others only briefly. Waiting for the log does not count, because conflicts would make a slow log slower.
 *
 * <p>Thread-safe: guarded by its own monitor, under which no decision starts.
 */
final class DecisionQueue {

    static final long TURN_MS = 1_000;

    private final Time time;

    /** By stream: completes when its last queued decision and all before it have ended. */
    private final Map<String, CompletableFuture<?>> last = new HashMap<>();

    DecisionQueue(Time time) {
        this.time = time;
    }

    /**
     * @param ended the caller completes it normally at the end of the decision, even if that comes before its turn
     * @return completes at its turn
     */
    CompletableFuture<Void> enter(Set<String> streams, CompletableFuture<Void> ended) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<Void> turn;
        synchronized (this) {
            turn = CompletableFuture.allOf(streams.stream()
                    .map(stream -> last.put(stream, over))
                    .filter(earlier -> earlier != null)
                    .toArray(CompletableFuture<?>[]::new));
        }
        over.thenRun(() -> forget(streams, over));
        turn.runAfterBoth(
                ended, () -> time.after(0, () -> over.complete(null))); // a long row could overflow this stack
        return turn;
    }

    /** Calls the function of a decision, and ends its turn if that takes too long. */
    <T> T call(Supplier<T> function, CompletableFuture<Void> ended) {
        Runnable cancelLapse = time.after(TURN_MS, () -> ended.complete(null));
        try {
            return function.get();
        } finally {
            cancelLapse.run();
        }
    }

    private synchronized void forget(Set<String> streams, CompletableFuture<?> over) {
        streams.forEach(stream -> last.remove(stream, over));
    }
}
