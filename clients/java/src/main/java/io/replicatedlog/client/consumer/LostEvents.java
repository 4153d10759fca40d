package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.CheckpointStore.Claim;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Finds the handled events with an id that the log has lost, and reports them until they return or an operator dismisses them. The
 * database keeps the list. One thread calls the methods that block, and any thread may call {@link #report}.
 */
final class LostEvents {

    private static final int PORTION_ENTRIES = 10_000;
    private static final long REFRESH_MS = 1_000;

    private final CheckpointStore store;
    private final LongSupplier clockMs;
    private final CheckpointRules.Reports reports;

    private volatile Optional<String> report = Optional.empty();

    /** Only a claim adds to the list, so an empty one is read again after the next claim. */
    private boolean isOutdated;

    private long readMs;

    LostEvents(CheckpointStore store, LongSupplier clockMs, CheckpointRules.Reports reports) {
        this.store = store;
        this.clockMs = clockMs;
        this.reports = reports;
    }

    /** Runs before the claim's first event, so all entries from the first lost one on belong to the lost history. */
    void find(PositionHistory history, Claim claim) {
        EntryMark shared = history.newestShared();
        List<EntryMark> handled = store.entriesWithId(shared, PORTION_ENTRIES);
        while (handled.size() == PORTION_ENTRIES && !history.hasLost(handled.getLast())) {
            handled =
                    store.entriesWithId(new EntryMark(handled.getLast().offset(), shared.timestamp()), PORTION_ENTRIES);
        }
        first(handled, history::hasLost)
                .ifPresent(lost -> claim.noteLost(new EntryMark(lost.offset() - 1, shared.timestamp())));
    }

    private static Optional<EntryMark> first(List<EntryMark> entries, Predicate<EntryMark> isLost) {
        int firstLost = entries.size();
        for (int kept = 0; kept < firstLost; ) {
            int middle = (kept + firstLost) / 2;
            if (isLost.test(entries.get(middle))) {
                firstLost = middle;
            } else {
                kept = middle + 1;
            }
        }
        return entries.stream().skip(firstLost).findFirst();
    }

    void claimed() {
        isOutdated = true;
    }

    void refresh() {
        if (isOutdated || report.isPresent() && clockMs.getAsLong() - readMs >= REFRESH_MS) {
            Optional<String> present = store.lostEvents();
            if (isOutdated && !present.equals(report)) {
                present.ifPresent(reports::warn);
            }
            report = present;
            isOutdated = false;
            readMs = clockMs.getAsLong();
        }
    }

    Optional<String> report() {
        return report;
    }
}
