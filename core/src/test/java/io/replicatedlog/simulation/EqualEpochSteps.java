package io.replicatedlog.simulation;

import java.util.random.RandomGenerator;

/**
 * Random numbers, except that the step of a new epoch is always 0. Real candidates choose the same epoch about once in a million
 * elections, which no simulation would reach. The rules for votes must still hold then.
 */
record EqualEpochSteps(RandomGenerator random) implements RandomGenerator {

    /** The bound that {@code EpochNumbers} draws with. If they differ, the mutant that votes for two candidates survives. */
    private static final long STEPS = 1_000_000;

    @Override
    public long nextLong() {
        return random.nextLong();
    }

    @Override
    public long nextLong(long bound) {
        return bound == STEPS ? 0 : random.nextLong(bound);
    }
}
