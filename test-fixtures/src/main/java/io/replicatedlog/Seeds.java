package io.replicatedlog;

import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * Runs a randomised test once for each of many seeds. A failure names its seed; {@code mvn test -Dseed=42} runs only that
 * one again, and {@code -Dseeds=100000} runs as many as you like. A build without the profile "exhaustive" runs only the
 * first {@code seeds.percent} of the seeds. {@code -Dseeds.first} selects other seeds.
 */
public final class Seeds {

    public static final int FIRST = Integer.getInteger("seeds.first", 0);

    private Seeds() {}

    /** One run; all its randomness comes from {@code random}. */
    @FunctionalInterface
    public interface Run {
        void with(Random random) throws Exception;
    }

    /** Runs with the seeds from 0 to {@code count - 1}, unless the system properties say otherwise. */
    public static void each(int count, Run run) {
        each(count, () -> false, run);
    }

    /** @param needsMore whether the next seed must run too, up to ten times the count */
    public static void each(int count, BooleanSupplier needsMore, Run run) {
        if (isReplay()) {
            one(Long.parseLong(System.getProperty("seed")), run);
            return;
        }
        for (long done = 0; done < of(count) || done < 10L * count && needsMore.getAsBoolean(); done++) {
            one(FIRST + done, run);
        }
    }

    /** Returns whether {@code -Dseed} selects one run, which need not cover what all runs cover together. */
    public static boolean isReplay() {
        return !System.getProperty("seed", "").isEmpty();
    }

    /** How many of a test's seeds this build runs. */
    public static int of(int count) {
        return Integer.getInteger("seeds", (int) Math.ceil(count * Integer.getInteger("seeds.percent", 100) / 100.0));
    }

    private static void one(long seed, Run run) {
        try {
            run.with(new Random(seed));
        } catch (Exception | AssertionError e) {
            throw new AssertionError("With seed " + seed + ": " + e.getMessage(), e);
        }
    }
}
