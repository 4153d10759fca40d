package io.replicatedlog.summaries;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Decides how long the {@link Summarizer} works in a period. Summaries only make searches quicker, so they yield to clients. Not thread-safe. */
public final class SummaryPace {

    /** The share of one processor. */
    private static final int PERCENT_IF_BUSY = 3;

    private static final int PERCENT_IF_IDLE = 70;

    /** A busy node could summarize only a small part of so many new entries in a period, and leaves them all for idle time. */
    static final int BULK_ENTRIES = 50_000;

    private final long periodMs;
    private final LongSupplier logEnd;
    private final BooleanSupplier isIdle;

    private long lastEnd = Long.MAX_VALUE;

    public SummaryPace(long periodMs, LongSupplier logEnd, BooleanSupplier isIdle) {
        this.periodMs = periodMs;
        this.logEnd = logEnd;
        this.isIdle = isIdle;
    }

    /** Call it once in each period that has work. */
    public long workMs() {
        long end = logEnd.getAsLong();
        boolean isBulk = end - lastEnd > BULK_ENTRIES;
        lastEnd = end;
        if (isIdle.getAsBoolean()) {
            return share(PERCENT_IF_IDLE);
        }
        return isBulk ? 0 : share(PERCENT_IF_BUSY);
    }

    private long share(int percent) {
        return Math.max(1, periodMs * percent / 100);
    }
}
