package io.replicatedlog.reading;

import io.replicatedlog.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lets a few reads work at a time, in short slices. The owners of waiting reads take turns, so a client's many reads delay another client's
 * by one slice only.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held while a read works or waits.
 */
public final class Turns {

    static final long SLICE_MS = 3;

    /** The turn of the calling thread. Every source reads through {@link ShownRecords}, which needs no parameter for it that way. */
    private static final ThreadLocal<Turn> CURRENT = new ThreadLocal<>();

    private final Clock clock;

    /** By owner, the next one first. */
    private final Map<String, Deque<CompletableFuture<Void>>> waiting = new LinkedHashMap<>();

    private int free;

    private final class Turn {
        private final String owner;
        private final BooleanSupplier mayPause;
        private long sinceMs = clock.nowMs();

        private Turn(String owner, BooleanSupplier mayPause) {
            this.owner = owner;
            this.mayPause = mayPause;
        }

        private void passIfOver() {
            if (clock.nowMs() - sinceMs >= SLICE_MS) {
                if (mayPause.getAsBoolean()) {
                    CompletableFuture<Void> next = enter(owner);
                    leave(owner);
                    next.join();
                }
                sinceMs = clock.nowMs();
            }
        }
    }

    public Turns(int atOnce, Clock clock) {
        this.free = atOnce;
        this.clock = clock;
    }

    /**
     * Waits for a turn, and works on the calling thread.
     *
     * @param mayPause asked at the end of each slice, and may throw to end the work
     */
    public <T> T take(String owner, BooleanSupplier mayPause, Supplier<T> work) {
        enter(owner).join();
        CURRENT.set(new Turn(owner, mayPause));
        try {
            return work.get();
        } finally {
            CURRENT.remove();
            leave(owner);
        }
    }

    /** The number of an owner's reads that wait for a turn. */
    synchronized int waiting(String owner) {
        return waiting.containsKey(owner) ? waiting.get(owner).size() : 0;
    }

    /** Lets others work first, if the calling thread has a turn and its slice is over. The caller must hold no lock. */
    public static void pass() {
        Turn turn = CURRENT.get();
        if (turn != null) {
            turn.passIfOver();
        }
    }

    private synchronized CompletableFuture<Void> enter(String owner) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        if (free > 0) {
            free--;
            turn.complete(null);
        } else {
            waiting.computeIfAbsent(owner, any -> new ArrayDeque<>()).add(turn);
        }
        return turn;
    }

    /** The owner that has just had a turn goes behind all others. */
    private synchronized void leave(String owner) {
        moveBack(owner);
        if (waiting.isEmpty()) {
            free++;
            return;
        }
        String next = waiting.keySet().iterator().next();
        waiting.get(next).remove().complete(null);
        moveBack(next);
    }

    private void moveBack(String owner) {
        Deque<CompletableFuture<Void>> reads = waiting.remove(owner);
        if (reads != null && !reads.isEmpty()) {
            waiting.put(owner, reads);
        }
    }
}
