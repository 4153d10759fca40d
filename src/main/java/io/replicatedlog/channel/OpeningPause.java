package io.replicatedlog.channel;

import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;

/**
 * Spaces out the openings of channels to one secondary, because a proxy may spoil every channel. One fault of a channel
 * that has worked causes no pause.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link ChannelPeer}.
 */
final class OpeningPause {

    /** A channel that ends earlier has cost more than it has saved. */
    static final long SHORT_LIFE_MS = 5_000;

    static final int MAX_PAUSE_MS = 5 * 60_000;

    private static final Backoff AFTER_TIMEOUTS = new Backoff(1_000, MAX_PAUSE_MS);

    private final Clock clock;

    /** Follows channels that were of no use. */
    private RetryPause useless;

    /** A time-out delays appends, so each one doubles a pause, until a channel outlives the longest pause. */
    private int timeouts;

    private long notBeforeMs = Long.MIN_VALUE;

    OpeningPause(Clock clock) {
        this.clock = clock;
        this.useless = new RetryPause(clock, 0, MAX_PAUSE_MS);
    }

    boolean isOver() {
        return useless.isOver() && clock.nowMs() >= notBeforeMs;
    }

    /** @param lifeMs the time for which the channel has carried batches; 0 if it never did */
    void ended(long lifeMs, boolean isTimeOut) {
        if (lifeMs < SHORT_LIFE_MS) {
            useless.failed();
        } else {
            useless = new RetryPause(clock, 0, MAX_PAUSE_MS);
        }
        if (lifeMs >= MAX_PAUSE_MS) {
            timeouts = 0;
        }
        if (isTimeOut) {
            notBeforeMs = clock.nowMs() + (timeouts == 0 ? 0 : AFTER_TIMEOUTS.boundMs(timeouts));
            timeouts++;
        }
    }
}
