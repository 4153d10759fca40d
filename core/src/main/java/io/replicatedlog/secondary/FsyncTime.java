package io.replicatedlog.secondary;

import io.replicatedlog.log.Log;
import io.replicatedlog.time.Clock;
import java.util.concurrent.atomic.AtomicLong;

/** Measures how long this node's disk takes to make a batch durable. Thread-safe: of concurrent fsyncs, the first one counts as running. */
final class FsyncTime {

    private static final long NONE = Long.MAX_VALUE;

    private final Clock clock;
    private volatile long lastMs;
    private final AtomicLong runningSinceMs = new AtomicLong(NONE);

    FsyncTime(Clock clock) {
        this.clock = clock;
    }

    /**
     * Forces the log. A force that has nothing to write says nothing about the disk.
     *
     * @param writtenEnd of the batch, which does not wait for later ones if an fsync has covered it already
     */
    void force(Log log, boolean hasEntries, long writtenEnd) {
        long durable = log.durable();
        if (hasEntries && durable >= writtenEnd && durable < log.end()) {
            return;
        }
        if (!hasEntries || durable >= log.end()) {
            log.force();
            return;
        }
        long startMs = clock.nowMs();
        runningSinceMs.compareAndSet(NONE, startMs);
        try {
            log.force();
            lastMs = clock.nowMs() - startMs;
        } finally {
            runningSinceMs.compareAndSet(startMs, NONE);
        }
    }

    /** The time of the last fsync, or that of the running one if it is longer already. */
    long ms() {
        long sinceMs = runningSinceMs.get();
        return sinceMs == NONE ? lastMs : Math.max(lastMs, clock.nowMs() - sinceMs);
    }
}
