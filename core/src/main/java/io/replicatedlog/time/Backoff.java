package io.replicatedlog.time;

import java.util.random.RandomGenerator;

/**
 * The delay after consecutive failures: a random time between 0 and a bound that doubles with each failure up to a cap.
 * This "full jitter" keeps callers that failed together from retrying together. See M. Brooker, "Exponential Backoff
 * and Jitter", AWS Architecture Blog, 2015. The JDK has none, and those of libraries draw their own random numbers, which the
 * simulation could not repeat.
 *
 * @param baseMs the bound after the first failure, in milliseconds; at least 1
 * @param capMs the largest bound, in milliseconds; at least {@code baseMs}
 */
public record Backoff(int baseMs, int capMs) {

    public Backoff {
        if (baseMs < 1 || capMs < baseMs) {
            throw new IllegalArgumentException("Invalid backoff: base " + baseMs + " ms, cap " + capMs + " ms");
        }
    }

    /**
     * The delay after this number of consecutive failures, from 0 to {@link #boundMs} inclusive.
     *
     * @param failures at least 1
     */
    public long delayMs(int failures, RandomGenerator random) {
        return random.nextLong(boundMs(failures) + 1);
    }

    /** The largest delay after this number of consecutive failures. */
    public long boundMs(int failures) {
        // 30 doublings of 1 ms are twelve days, above every cap; more would overflow.
        return Math.min(capMs, (long) baseMs << Math.min(failures - 1, 30));
    }
}
