package io.replicatedlog.time;

/** A {@link RetrySeries} on a clock. Thread-safe: guarded by its own monitor. */
public final class RetryPause {

    private final Clock clock;
    private final RetrySeries series;

    /** @param graceMs the time after the first failure in which further failures cause no pause; the first never does */
    public RetryPause(Clock clock, long graceMs, long maxPauseMs) {
        this.clock = clock;
        this.series = new RetrySeries(graceMs, maxPauseMs);
    }

    /** Returns whether the next attempt may start. */
    public synchronized boolean isOver() {
        return series.isPauseOver(clock.nowMs());
    }

    /** Returns whether a series of failures is under way. */
    public synchronized boolean isInSeries() {
        return series.isUnderWay(clock.nowMs());
    }

    /** Returns whether an attempt may start, and counts it as failed. For log lines, and for success that may not last. */
    public synchronized boolean tryAttempt() {
        return series.tryAttempt(clock.nowMs());
    }

    /** Starts a pause. */
    public synchronized void failed() {
        series.failed(clock.nowMs());
    }
}
