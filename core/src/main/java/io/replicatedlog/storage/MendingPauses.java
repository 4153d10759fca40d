package io.replicatedlog.storage;

import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.log.segments.RepairSource;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Spaces out the attempts to mend a storage that keeps failing. Reopening reads every segment's index, and a repair copies
 * a whole segment. Not thread-safe.
 */
final class MendingPauses {

    private static final long GRACE_MS = 10_000;
    private static final long MAX_REOPEN_PAUSE_MS = 2 * 60_000;
    private static final long MAX_REPAIR_PAUSE_MS = 10 * 60_000;

    private final Clock clock;
    private final RetryPause reopening;

    /** By segment, so that many damaged segments are repaired without a pause. */
    private final Map<Long, RetryPause> repairs = new HashMap<>();

    /** The last request of the last repair, if it brought no entries; otherwise {@code null}. */
    private Request fruitless;

    private record Request(long from, long previousEpoch, boolean wasAnswered) {}

    MendingPauses(Clock clock) {
        this.clock = clock;
        this.reopening = new RetryPause(clock, GRACE_MS, MAX_REOPEN_PAUSE_MS);
    }

    boolean mayReopen() {
        return reopening.tryAttempt();
    }

    /** During a pause, asks the other nodes again: the repair starts as soon as they have more to offer. */
    boolean mayRepair(long segment, RepairSource source) {
        repairs.values().removeIf(pause -> !pause.isInSeries());
        RetryPause pause =
                repairs.computeIfAbsent(segment, any -> new RetryPause(clock, GRACE_MS, MAX_REPAIR_PAUSE_MS));
        boolean mayStart = pause.tryAttempt() || fruitless != null && hasBetterAnswer(source);
        if (mayStart) {
            fruitless = null;
        }
        return mayStart;
    }

    private boolean hasBetterAnswer(RepairSource source) {
        try {
            return !source.committed(fruitless.from(), fruitless.previousEpoch())
                            .isEmpty()
                    || !fruitless.wasAnswered();
        } catch (TrimmedException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Wraps the source of a repair, to learn what the repair lacks. */
    RepairSource watching(RepairSource source) {
        return (from, previousEpoch) -> {
            try {
                Records some = source.committed(from, previousEpoch);
                fruitless = some.isEmpty() ? new Request(from, previousEpoch, true) : null;
                return some;
            } catch (IOException e) {
                fruitless = new Request(from, previousEpoch, false);
                throw e;
            }
        };
    }
}
