package io.replicatedlog.election;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Chooses the number of a new epoch.
 *
 * <p>Nodes and clients identify an entry by its offset and epoch. After a snapshot rollback or a forced recovery, no voter
 * may remember the last epochs, so Raft's step of 1 would reuse them for other entries. Two things prevent that:
 *
 * <ul>
 *   <li>The number is at least the wall clock in microseconds. With correct clocks, it is above the forgotten epochs.
 *   <li>A random step follows, because a node cannot tell whether its clock is correct. The step also separates two
 *       simultaneous candidates, of which the loser would otherwise fence the winner.
 * </ul>
 */
final class EpochNumbers {

    /** The number of different steps. They span only one second of the clock, so later epochs are still higher. */
    static final long STEPS = 1_000_000;

    /** A time in 2112. It leaves room for billions of elections below 2^53, where JavaScript numbers become inexact. */
    private static final long LATEST_MICROS = 1L << 52;

    private EpochNumbers() {}

    /** @param known the highest epoch that the candidate knows of */
    static long after(long known, long wallClockMs, RandomGenerator random) {
        long micros = TimeUnit.MILLISECONDS.toMicros(wallClockMs);
        long plausibleMicros = micros <= LATEST_MICROS ? micros : 0;
        return Math.max(known + 1, plausibleMicros) + random.nextLong(STEPS);
    }
}
