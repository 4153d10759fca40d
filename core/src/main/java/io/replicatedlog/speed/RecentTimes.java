package io.replicatedlog.speed;

import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The durations of one activity in the last ten seconds. Each second counts once, with the mean of its measurements, so that a
 * burst does not outweigh the other seconds. Not thread-safe.
 */
final class RecentTimes {

    private static final int SECONDS = 10;

    /** A state is lasting if it was measured in so many seconds. One stall covers fewer, until the disk counts as hung. */
    private static final int LEAST_SECONDS = 7;

    /** The window waits so long for the next measurement, which may follow a timeout and a backoff. */
    private static final int GAP_SECONDS = 4;

    /** The second that each slot holds. The slot of a second is its remainder. */
    private final long[] seconds = new long[SECONDS];

    private final long[] sums = new long[SECONDS];
    private final int[] counts = new int[SECONDS];
    private long newest = Long.MIN_VALUE;

    /** Notes a duration that has just ended. It counts for each whole second that it has lasted, and for the present one. */
    void add(long nowMs, long durationMs) {
        add(nowMs, durationMs, durationMs);
    }

    /** Notes a duration that stands for a longer time, up to now. */
    void add(long nowMs, long durationMs, long coveredMs) {
        for (long back = Math.min(coveredMs / 1_000, SECONDS - 1); back >= 0; back--) {
            addTo(Math.floorDiv(nowMs, 1_000) - back, durationMs);
        }
    }

    private void addTo(long second, long durationMs) {
        int slot = Math.floorMod(second, SECONDS);
        if (seconds[slot] != second) {
            seconds[slot] = second;
            sums[slot] = 0;
            counts[slot] = 0;
        }
        newest = Math.max(newest, second);
        sums[slot] += durationMs;
        counts[slot]++;
    }

    /** The median; empty without a measurement. */
    OptionalLong usualMs(long nowMs) {
        long[] means = sortedMeans(nowMs);
        return means.length == 0 ? OptionalLong.empty() : OptionalLong.of(means[means.length / 2]);
    }

    /**
     * The lower quartile; empty unless the measurements cover most of the window. When all nodes slow down at once, this rises later
     * than {@link #usualMs}, and afterwards it falls earlier. So no node seems slower than the others meanwhile.
     */
    OptionalLong lastingMs(long nowMs) {
        long[] means = sortedMeans(nowMs);
        return means.length < LEAST_SECONDS ? OptionalLong.empty() : OptionalLong.of(means[(means.length - 1) / 4]);
    }

    private long[] sortedMeans(long nowMs) {
        long end = Math.max(newest, Math.floorDiv(nowMs, 1_000) - GAP_SECONDS);
        return IntStream.range(0, SECONDS)
                .filter(slot -> counts[slot] > 0 && end - seconds[slot] < SECONDS)
                .mapToLong(slot -> sums[slot] / counts[slot])
                .sorted()
                .toArray();
    }
}
