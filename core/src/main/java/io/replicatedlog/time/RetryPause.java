package io.replicatedlog.time;

/**
 * Spaces out costly attempts that keep failing. The pause is a quarter of the time for which the failures have lasted, so
 * a short outage ends soon after its cause, and a long one costs little.
 *
 * <p>A success does not end the series of failures, because a faulty disk often passes a check and then fails again. The
 * series ends once no attempt has failed for as long as the longest pause.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class RetryPause {

    private static final long MIN_PAUSE_MS = 1_000;

    private final Clock clock;
    private final long graceMs;
    private final long maxPauseMs;

    private boolean hasFailed;
    private long sinceMs;
    private long dueMs;

    /** @param graceMs the time after the first failure in which further failures cause no pause; the first never does */
    public RetryPause(Clock clock, long graceMs, long maxPauseMs) {
        this.clock = clock;
        this.graceMs = graceMs;
        this.maxPauseMs = maxPauseMs;
    }

    /** Returns whether the next attempt may start. */
    public synchronized boolean isOver() {
        return !hasFailed || clock.nowMs() >= dueMs;
    }

    /** Returns whether a series of failures is under way. */
    public synchronized boolean isInSeries() {
        return hasFailed && clock.nowMs() - dueMs <= maxPauseMs;
    }

    /** Returns whether an attempt may start, and counts it as failed. For log lines, and for success that may not last. */
    public synchronized boolean tryAttempt() {
        boolean isOver = isOver();
        if (isOver) {
            failed();
        }
        return isOver;
    }

    /** Starts a pause. */
    public synchronized void failed() {
        boolean isFirst = !isInSeries();
        long nowMs = clock.nowMs();
        hasFailed = true;
        sinceMs = isFirst ? nowMs : sinceMs;
        long lateMs = nowMs - sinceMs - graceMs;
        dueMs = isFirst || lateMs < 0 ? nowMs : nowMs + Math.min(maxPauseMs, Math.max(MIN_PAUSE_MS, lateMs / 4));
    }
}
