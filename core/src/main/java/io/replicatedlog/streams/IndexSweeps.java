package io.replicatedlog.streams;

import io.replicatedlog.log.Log;
import io.replicatedlog.time.Clock;
import java.util.OptionalLong;

/**
 * Decides when the index forgets trimmed entries. A sweep reads the whole index, so it waits until a fifth of the index is
 * trimmed. Not thread-safe.
 */
final class IndexSweeps {

    private static final int KEPT_PER_TRIMMED = 4;

    private final Log log;
    private final StreamIndex index;
    private final SortedStore store;
    private final IndexLimits limits;
    private final Clock clock;

    /** The start of the log when a sweep became worthwhile. */
    private OptionalLong planned = OptionalLong.empty();

    private long dueMs;

    IndexSweeps(Log log, StreamIndex index, SortedStore store, IndexLimits limits, Clock clock) {
        this.log = log;
        this.index = index;
        this.store = store;
        this.limits = limits;
        this.clock = clock;
    }

    /** Sweeps if that is due; may take minutes. Call it regularly. */
    void run() {
        long start = log.start();
        long enough = Math.max(limits.sweepEntries(), (log.end() - start) / KEPT_PER_TRIMMED);
        boolean isWorthwhile = index.state()
                .filter(state -> state.streams() > 0 && start - state.sweptTo() >= enough)
                .isPresent();
        if (!isWorthwhile) {
            planned = OptionalLong.empty();
        } else if (planned.isEmpty()) {
            planned = OptionalLong.of(start);
            dueMs = clock.nowMs() + limits.sweepDelayMs();
        } else if (clock.nowMs() >= dueMs) {
            long below = planned.getAsLong();
            planned = OptionalLong.empty();
            index.sweep(below);
            store.compact();
        }
    }
}
