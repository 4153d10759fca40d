package io.replicatedlog.retention;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.settings.Keep;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.time.Clock;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds how far the log may be trimmed under {@link Keep}: up to its first entry that is too young. A clock may have been
 * wrong, so that entry is not found by halving the log. Each entry is read once instead.
 *
 * <p>Thread-safe: guarded by its own monitor, which is held while the log is read.
 */
public final class MinimumAge {

    /** The limit of one search. The next search continues it. */
    private static final long SEARCH_MS = 2_000;

    private static final int PAGE_ENTRIES = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    private final Optional<Age> keep;
    private final Log log;
    private final PrimaryLog primary;
    private final Clock clock;

    /** The wall clock less the monotonic clock, when this node started. */
    private final long startDifferenceMs;

    /** All entries of the log {@link #searched} below this offset are old enough. */
    private long oldBefore;

    private Optional<UUID> searched = Optional.empty();

    /**
     * @param offset the highest start that is known to be allowed, up to the wanted one
     * @param isFinal false if the search has ended at its limit of time
     */
    record Allowed(long offset, boolean isFinal) {}

    /** @param keep empty to allow every trim */
    public MinimumAge(Optional<Age> keep, Log log, PrimaryLog primary, Clock clock) {
        this.keep = keep;
        this.log = log;
        this.primary = primary;
        this.clock = clock;
        this.startDifferenceMs = clock.wallClockMs() - clock.nowMs();
    }

    Optional<Age> keep() {
        return keep;
    }

    /** @param wanted the new start of the log; not above the committed offset */
    synchronized Allowed allowed(long wanted) {
        if (keep.isEmpty()) {
            return new Allowed(wanted, true);
        }
        if (!searched.equals(primary.logId())) {
            searched = primary.logId();
            oldBefore = 0;
        }
        oldBefore = Math.max(oldBefore, log.start());
        long untilMs = clock.nowMs() + SEARCH_MS;
        boolean isYoung = keep.get().isForever();
        while (oldBefore < wanted && !isYoung) {
            if (clock.nowMs() > untilMs) {
                return new Allowed(oldBefore, false);
            }
            isYoung = !passOldEntries(
                    (int) Math.min(PAGE_ENTRIES, wanted - oldBefore),
                    nowMs() - keep.get().ms());
        }
        return new Allowed(Math.min(wanted, oldBefore), true);
    }

    /** @return false at an entry that is too young */
    private boolean passOldEntries(int most, long latestMs) {
        Records page = log.read(oldBefore, most, PAGE_BYTES);
        while (oldBefore < page.end() && page.headerAt(oldBefore).timestamp() <= latestMs) {
            oldBefore++;
        }
        return !page.isEmpty() && oldBefore == page.end();
    }

    /** A wall clock that jumps ahead while this node runs makes no entry older. */
    private long nowMs() {
        return Math.min(clock.wallClockMs(), clock.nowMs() + startDifferenceMs);
    }
}
