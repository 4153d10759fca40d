package io.replicatedlog.primary;

import static java.util.logging.Level.FINE;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.util.OptionalLong;
import java.util.logging.Logger;

/**
 * Ends the wait of each append at its deadline. One scheduled check serves all waiting appends, which hold no thread.
 *
 * <p>Thread-safe.
 */
public final class AppendDeadlines {

    private static final Logger LOG = Logger.getLogger(AppendDeadlines.class.getName());

    /** A scheduled check that is this late, in milliseconds, counts as lost. */
    private static final long LOST_MS = 1_000;

    private final PendingAppends pending;
    private final Scheduler scheduler;
    private final Clock clock;

    /** The time of the next deadline check; {@code Long.MAX_VALUE} for none. Guarded by the monitor. */
    private long nextCheckMs = Long.MAX_VALUE;

    /** Cancels the next deadline check. Guarded by the monitor. */
    private Runnable nextCheck = () -> {};

    public AppendDeadlines(PendingAppends pending, Scheduler scheduler, Clock clock) {
        this.pending = pending;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /**
     * Schedules a check for the earliest deadline, unless an earlier check is scheduled. A stored append never fails
     * here: if the scheduler refuses, the next append schedules the check.
     */
    public synchronized void schedule() {
        long nowMs = clock.nowMs();
        if (nowMs - LOST_MS > nextCheckMs) {
            noneIsScheduled();
        }
        OptionalLong earliest = pending.nextDeadlineMs();
        if (earliest.isEmpty() || earliest.getAsLong() >= nextCheckMs) {
            return;
        }
        nextCheck.run();
        nextCheckMs = earliest.getAsLong();
        try {
            nextCheck = scheduler.after(Math.max(0, nextCheckMs - nowMs), this::expire);
        } catch (RuntimeException | Error e) { // also an Error: the system may be out of threads
            BrokenClasses.check(e);
            noneIsScheduled();
            LOG.log(FINE, "Cannot schedule the deadline check; the next append schedules it", e);
        }
    }

    private void noneIsScheduled() {
        nextCheckMs = Long.MAX_VALUE;
        nextCheck = () -> {};
    }

    private void expire() {
        synchronized (this) {
            noneIsScheduled();
        }
        pending.expire(clock.nowMs());
        schedule();
    }
}
