package io.replicatedlog.streams;

/**
 * The limits of the index of streams. Tests use small ones.
 *
 * @param runOffsets the most offsets in one value of the store
 * @param bufferedValues the number of changed values at which they are saved. Twenty times as many stay on the heap while
 *     the store cannot be written
 * @param maxLagEntries the most entries for which a request waits
 * @param sweepEntries the fewest trimmed entries that are worth a pass over the whole index
 * @param sweepDelayMs the time for which trimmed entries stay known, so that a follower of a quiet stream learns that it
 *     has missed nothing
 */
public record IndexLimits(
        int runOffsets, int bufferedValues, long maxLagEntries, long sweepEntries, long sweepDelayMs) {

    public static final IndexLimits DEFAULT = new IndexLimits(128, 10_000, 500_000, 10_000, 15_000);

    int maxUnsavedValues() {
        return 20 * bufferedValues;
    }
}
