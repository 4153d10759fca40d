package io.replicatedlog.time;

/**
 * Spaces out costly attempts that keep failing. The pause is a quarter of the time for which the failures have lasted, so
 * a short outage ends soon after its cause, and a long one costs little.
 *
 * <p>A success does not end the series of failures, because a faulty disk often passes a check and then fails again. The
 * series ends once no attempt has failed for as long as the longest pause.
 *
 * <p>Not thread-safe; {@link RetryPause} adds a lock and a clock.
 */
public final class RetrySeries {

    private static final long MIN_PAUSE_MS = 1_000;

    private final long graceMs;
    private final long maxPauseMs;

    private boolean hasFailed;
    private long sinceMs;
    private long dueMs;

    /** @param graceMs the time after the first failure in which further failures cause no pause; the first never does */
    public RetrySeries(long graceMs, long maxPauseMs) {
        this.graceMs = graceMs;
        this.maxPauseMs = maxPauseMs;
    }

    boolean isPauseOver(long nowMs) {
        return !hasFailed || nowMs >= dueMs;
    }

    boolean isUnderWay(long nowMs) {
        return hasFailed && nowMs - dueMs <= maxPauseMs;
    }

    /** As {@link RetryPause#tryAttempt}. */
    public boolean tryAttempt(long nowMs) {
        boolean isOver = isPauseOver(nowMs);
        if (isOver) {
            failed(nowMs);
        }
        return isOver;
    }

    void failed(long nowMs) {
        boolean isFirst = !isUnderWay(nowMs);
        hasFailed = true;
        sinceMs = isFirst ? nowMs : sinceMs;
        long lateMs = nowMs - sinceMs - graceMs;
        dueMs = isFirst || lateMs < 0 ? nowMs : nowMs + Math.min(maxPauseMs, Math.max(MIN_PAUSE_MS, lateMs / 4));
    }
}
