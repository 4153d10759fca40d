package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.syntax.Age;
import java.util.function.Consumer;

/**
 * The entries that a prune or a trim may delete: those whose measured age has reached the one to keep.
 *
 * @param keep not {@code forever}
 * @param nowMs in milliseconds since 1970
 * @param trustsTimestamps whether the operator vouches for this clock and the timestamps, which then decide instead
 */
public record Cutoff(Age keep, long nowMs, boolean trustsTimestamps) {

    public static final String TRUST = "--trust-timestamps";

    /** Entries of this time and later ones stay. */
    long keptMs() {
        return nowMs - keep.ms();
    }

    /**
     * The offset below which entries may go.
     *
     * @param start of the entries
     * @param dated the offset below which their timestamps are old enough
     * @throws ArchiveException if the measurement is younger than the age, so that repeating the command would delete nothing either
     */
    long before(long start, long dated, Ages measured, Consumer<String> notes) throws ArchiveException {
        long old = measured.olderThan(keep.ms());
        if (trustsTimestamps) {
            return dated;
        }
        if (keep.ms() == 0 || dated <= Math.max(start, old)) {
            return Math.max(dated, old);
        }
        String doubt = "The entries from offset " + Math.max(start, old) + " to before " + dated
                + " are older than " + keep.inWords()
                + " by their timestamps, but the nodes have not measured that age."
                + " If those timestamps and this machine's clock are right, add " + TRUST;
        if (old == 0) {
            throw new ArchiveException(doubt);
        }
        notes.accept(doubt);
        return Math.max(start, old);
    }
}
