package io.replicatedlog.heartbeat;

import io.replicatedlog.protocol.Timing;
import java.util.stream.IntStream;

/**
 * The durations of one activity in the last ten seconds. Each second counts once, with the mean of its measurements, so that a
 * burst does not outweigh the other seconds. Not thread-safe.
 */
public final class RecentTimes {

    private static final int SECONDS = 10;

    /** A state is lasting if it was measured in so many seconds. One stall covers fewer, until the disk counts as hung. */
    private static final int LEAST_SECONDS = 7;

    /** The window waits so long for the next measurement, which may follow a timeout. */
    private static final int GAP_SECONDS = 4;

    /** The second that each slot holds. The slot of a second is its remainder. */
    private final long[] seconds = new long[SECONDS];

    private final long[] sums = new long[SECONDS];
    private final int[] counts = new int[SECONDS];
    private long newest = Long.MIN_VALUE;

    /** Notes a duration that has just ended. It counts for each whole second that it has lasted, and for the present one. */
    public void add(long nowMs, long durationMs) {
        for (long back = Math.min(durationMs / 1_000, SECONDS - 1); back >= 0; back--) {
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

    public Timing timing(long nowMs) {
        long[] means = sortedMeans(nowMs);
        return new Timing(
                means.length == 0 ? Timing.UNKNOWN : means[means.length / 2],
                means.length < LEAST_SECONDS ? Timing.UNKNOWN : means[(means.length - 1) / 4]);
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
