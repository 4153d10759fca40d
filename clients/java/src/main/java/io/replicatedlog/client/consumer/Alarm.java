package io.replicatedlog.client.consumer;

/** The time of the present step of {@link ConsumerRules}, and the earliest later time that a rule has asked for. Not thread-safe. */
final class Alarm {

    static final long NEVER = Long.MAX_VALUE;
    static final long LONG_AGO = Long.MIN_VALUE / 2;

    private long nowMs;
    private long dueMs;

    void beginStep(long atMs) {
        nowMs = atMs;
        dueMs = NEVER;
    }

    long nowMs() {
        return nowMs;
    }

    /** Returns whether a time has come. Otherwise asks for a step at that time. */
    boolean isDue(long atMs) {
        dueMs = atMs > nowMs ? Math.min(dueMs, atMs) : dueMs;
        return atMs <= nowMs;
    }

    /** Returns the time of the next step, or {@link #NEVER}. */
    long dueMs() {
        return dueMs;
    }
}
