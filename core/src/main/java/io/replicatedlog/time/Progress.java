package io.replicatedlog.time;

import java.util.OptionalLong;

/**
 * An estimate of the time until a countable task is complete, from the amount left and its rate of decrease. The amount
 * may also grow, for example when entries are appended meanwhile.
 *
 * <p>Thread-safe: guarded by its own monitor. Times are milliseconds on one monotonic clock.
 */
public final class Progress {

    private static final long WINDOW_MS = 10_000;

    private final String what;
    private final long worthwhile;

    /** The start of the current window; meaningless while {@link #leftThen} is negative. */
    private long sinceMs;

    /** The amount left at the start of the window; negative while it is too small to report. */
    private long leftThen = -1;

    private long left;

    /** The decrease per second in the last window; 0 before the first window ends. */
    private double perSecond;

    /**
     * @param what the unit, in the plural
     * @param worthwhile an amount up to this is not reported
     */
    public Progress(String what, long worthwhile) {
        this.what = what;
        this.worthwhile = worthwhile;
    }

    /**
     * Updates the amount left.
     *
     * @return whether to log the progress now, which is once in ten seconds
     */
    public synchronized boolean update(long nowMs, long leftNow) {
        left = leftNow;
        if (leftNow <= worthwhile) {
            leftThen = -1;
            perSecond = 0;
            return false;
        }
        if (leftThen < 0) {
            sinceMs = nowMs;
            leftThen = leftNow;
            return false;
        }
        if (nowMs - sinceMs < WINDOW_MS) {
            return false;
        }
        perSecond = (leftThen - leftNow) * 1_000.0 / (nowMs - sinceMs);
        sinceMs = nowMs;
        leftThen = leftNow;
        return true;
    }

    /** The estimated time left; empty if it is unknown, or the amount does not decrease. */
    public synchronized OptionalLong remainingSeconds() {
        return perSecond > 0 ? OptionalLong.of((long) Math.ceil(left / perSecond)) : OptionalLong.empty();
    }

    /** The progress as text for log lines and operators. */
    public synchronized String describe() {
        OptionalLong remaining = remainingSeconds();
        return left + " " + what + " left, "
                + (remaining.isPresent() ? "about " + remaining.getAsLong() + " s" : "no progress");
    }
}
