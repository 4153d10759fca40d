package io.replicatedlog.secondary;

import io.replicatedlog.time.Clock;
import java.util.function.Supplier;

/**
 * Tells whether a batch is on its way into the log. By that, a primary without acknowledgements tells a thin link or a slow disk, which
 * need patience, from a fault that no waiting will end. Thread-safe: guarded by its own monitor, which is not held during a step.
 */
public final class BatchWork {

    /** A quicker step may be that of an empty batch, which proves nothing. */
    private static final long SLOW_STEP_MS = 50;

    /** The longest gap between two parts of a batch that is still arriving. */
    private static final long GAP_MS = 2_000;

    private final Clock clock;

    private int steps;
    private long stepsSinceMs;
    private long arrivedMs = Clock.LONG_AGO;

    BatchWork(Clock clock) {
        this.clock = clock;
    }

    /** Another part of a large batch has arrived. */
    public synchronized void arriving() {
        arrivedMs = clock.nowMs();
    }

    public synchronized boolean hasArrivedWithin(long ms) {
        return clock.nowMs() - arrivedMs < ms;
    }

    /** Runs a step that may wait for the disk. */
    <T> T step(Supplier<T> step) {
        count(1);
        try {
            return step.get();
        } finally {
            count(-1);
        }
    }

    private synchronized void count(int change) {
        stepsSinceMs = steps == 0 ? clock.nowMs() : stepsSinceMs;
        steps += change;
    }

    public synchronized boolean isUnderWay() {
        return hasArrivedWithin(GAP_MS) || steps > 0 && clock.nowMs() - stepsSinceMs >= SLOW_STEP_MS;
    }
}
