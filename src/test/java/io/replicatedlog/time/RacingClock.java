package io.replicatedlog.time;

/** A clock that gains a second whenever it is read, so that a search runs out of time. Not thread-safe. */
public final class RacingClock implements Clock {

    private long nowMs;

    @Override
    public long nanoTime() {
        return wallClockMs() * 1_000_000;
    }

    @Override
    public long wallClockMs() {
        nowMs += 1_000;
        return nowMs;
    }
}
