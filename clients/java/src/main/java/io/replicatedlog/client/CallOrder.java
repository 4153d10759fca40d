package io.replicatedlog.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a call wait for the appends and erasures that were called before it. Those end in their order, so two counts are enough.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link Appender}.
 */
final class CallOrder {

    private record Waiter(long earlierCalls, CompletableFuture<Void> turn) {}

    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private long begun;
    private long ended;

    void begin() {
        begun++;
    }

    void end(int calls) {
        ended += calls;
    }

    /** Returns a future for the end of the calls so far. */
    CompletableFuture<Void> turn() {
        if (ended == begun) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        waiters.add(new Waiter(begun, turn));
        return turn;
    }

    /** Returns the action that starts the calls which are due. The caller runs it outside its monitor. */
    Runnable takeDue() {
        List<CompletableFuture<Void>> due = new ArrayList<>();
        while (!waiters.isEmpty() && waiters.element().earlierCalls() <= ended) {
            due.add(waiters.remove().turn());
        }
        return () -> due.forEach(turn -> turn.complete(null));
    }

    /** Returns the action that fails all waiting calls. */
    Runnable takeAll(LogException failure) {
        List<Waiter> all = List.copyOf(waiters);
        waiters.clear();
        return () -> all.forEach(waiter -> waiter.turn().completeExceptionally(failure));
    }
}
