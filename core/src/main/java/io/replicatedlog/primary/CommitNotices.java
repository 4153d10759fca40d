package io.replicatedlog.primary;

import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.util.function.LongSupplier;

/**
 * Decides when secondaries get a call that only carries the committed offset. On a quiet log that is at once. While
 * an append follows each commit closely, batches carry the offset, and only the last commit of a burst gets a call.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held while notices are sent.
 */
final class CommitNotices {

    /** The time from a commit to the next append from which on a log is quiet, in milliseconds. */
    static final long QUIET_MS = 4;

    private final LongSupplier committed;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Runnable send;

    /** The committed offset that was seen last, and when. */
    private volatile long seen = -1;

    private long seenMs;
    private boolean isTimed;

    /** True from a commit until the next append. */
    private volatile boolean awaitsAppend = true;

    /** Whether the first append since the last commit has found a quiet log. */
    private boolean wasQuiet;

    /** The committed offset for which notices may be sent. */
    private volatile long released = -1;

    /** @param send sends a notice to each secondary that needs one, if {@link #isDue} */
    CommitNotices(LongSupplier committed, Clock clock, Scheduler scheduler, Runnable send) {
        this.committed = committed;
        this.clock = clock;
        this.scheduler = scheduler;
        this.send = send;
    }

    /** Returns whether secondaries that no batch is about to reach should be told of the committed offset now. */
    boolean isDue() {
        return released == committed.getAsLong();
    }

    /** Call it after the appends of each request, before they are sent. */
    void appended() {
        if (awaitsAppend) {
            synchronized (this) {
                wasQuiet = awaitsAppend ? clock.nowMs() - seenMs >= QUIET_MS : wasQuiet;
                awaitsAppend = false;
            }
        }
    }

    /** Call it whenever the committed offset may have moved. */
    void check() {
        if (committed.getAsLong() != seen && isQuietCommit()) {
            send.run();
        }
    }

    private synchronized boolean isQuietCommit() {
        long offset = committed.getAsLong();
        if (offset == seen) {
            return false;
        }
        boolean isQuiet = wasQuiet;
        wasQuiet = false;
        awaitsAppend = true;
        seen = offset;
        seenMs = clock.nowMs();
        if (isQuiet) {
            released = offset;
        } else if (!isTimed) {
            scheduler.after(QUIET_MS, this::timeIsUp);
            isTimed = true;
        }
        return isQuiet;
    }

    private void timeIsUp() {
        if (hasBurstEnded()) {
            send.run();
        }
    }

    private synchronized boolean hasBurstEnded() {
        isTimed = false;
        if (clock.nowMs() - seenMs < QUIET_MS) {
            scheduler.after(QUIET_MS, this::timeIsUp);
            isTimed = true;
            return false;
        }
        released = seen;
        return true;
    }
}
