package io.replicatedlog.retention;

import static java.util.logging.Level.FINE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.settings.Keep;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.logging.Logger;

/**
 * Trims the primary's log to its configured size and age: removes the oldest entries while the log is too large or they have reached
 * their {@linkplain MeasuredAges measured age}. Only committed entries are trimmed, none that a backup holds, and none below the
 * {@link MinimumAge}.
 *
 * <p>Not thread-safe: run regularly, by one thread at a time, on primaries and secondaries.
 */
public final class Retention {

    private static final Logger LOG = Logger.getLogger(Retention.class.getName());

    private static final int PAGE_ENTRIES = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    /** The limit of one run, so that the first trim of a long log does not block other work for long. */
    private static final int MAX_PAGES = 1_000;

    private final Log log;
    private final PrimaryLog primary;
    private final Limits limits;
    private final MeasuredAges ages;
    private final MinimumAge age;

    /** True once the warning is logged that the minimum age keeps more than the size allows. */
    private boolean isExcessReported;

    /** The class of the last run's failure; empty after a success. */
    private Optional<Class<?>> failure = Optional.empty();

    /**
     * The retention limits; each may be empty.
     *
     * @param bytes of all records
     * @param ms since the append of an entry
     */
    public record Limits(OptionalLong bytes, OptionalLong ms) {

        public boolean isNone() {
            return bytes.isEmpty() && ms.isEmpty();
        }
    }

    public Retention(Log log, PrimaryLog primary, Limits limits, MinimumAge age, MeasuredAges ages) {
        this.age = age;
        this.log = log;
        this.primary = primary;
        this.limits = limits;
        this.ages = ages;
    }

    /**
     * Trims entries beyond the limits if this node is the primary. A failure is logged once, and the next run tries
     * again.
     */
    public void run() {
        if (!primary.isEstablished()) {
            return;
        }
        try {
            long excess = limits.bytes().isPresent()
                    ? endOfExcess(log.sizeInBytes() - limits.bytes().getAsLong())
                    : 0;
            long expired = limits.ms().isPresent() ? ages.olderThan(limits.ms().getAsLong()) : 0;
            long old = age.allowed(Math.max(excess, Math.min(expired, primary.committed())));
            if (old < excess && !isExcessReported) {
                isExcessReported = true;
                LOG.warning("The log exceeds replicatedlog.retention-bytes, because "
                        + Keep.describe(age.keep().orElseThrow()) + " keeps its entries");
            }
            log.holds().trim(old, allowed -> {
                primary.trim(allowed);
                LOG.fine(() -> "Retention trimmed the log; it now starts at offset " + allowed);
            });
            failure = Optional.empty();
        } catch (ReplicatedLogException e) {
            report(e);
        }
    }

    private void report(ReplicatedLogException e) {
        boolean isEpochOver = e instanceof RequestRefusedException refused && refused.reason() == Reason.READ_ONLY;
        if (isEpochOver || e instanceof TrimmedException) {
            LOG.log(FINE, "Retention skipped: the epoch has ended, or another trim came first", e);
            return;
        }
        boolean isNew = !failure.equals(Optional.of(e.getClass()));
        failure = Optional.of(e.getClass());
        LOG.log(isNew ? WARNING : FINE, "Retention cannot trim the log; retrying: " + e.getMessage());
    }

    /** The end of the oldest entries that together have at most this number of bytes, so at least the limit is kept. */
    private long endOfExcess(long bytes) {
        long excess = bytes;
        long committed = primary.committed();
        long offset = log.start();
        for (int page = 0; page < MAX_PAGES && excess > 0 && offset < committed; page++) {
            Records records = log.read(offset, (int) Math.min(PAGE_ENTRIES, committed - offset), PAGE_BYTES);
            for (; offset < records.end(); offset++) {
                int size = records.encodedAt(offset).length;
                if (size > excess) {
                    return offset;
                }
                excess -= size;
            }
        }
        return offset;
    }
}
