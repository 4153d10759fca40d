package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Looks for erased entries among those that a catch-up is to handle again. A consumer never receives them, so a restored database
 * would lack their effects without a trace. One thread searches; any thread may read the report.
 */
final class ErasedWork {

    /** Checkpoints wait for the same thread. */
    private static final int PORTION_ENTRIES = 10_000;

    private final PositionLog log;
    private final String streams;
    private final Consumer<String> warnings;
    private final OffsetRanges unsearched = new OffsetRanges();

    private volatile Optional<String> report = Optional.empty();

    ErasedWork(PositionLog log, String streams, Consumer<String> warnings) {
        this.log = log;
        this.streams = streams;
        this.warnings = warnings;
    }

    void add(OffsetRanges redone) {
        unsearched.addAll(redone);
    }

    /** Searches the next portion, until the first finding. Trimmed entries have a report of their own. */
    void search() {
        if (report.isPresent() || unsearched.first() == Long.MAX_VALUE) {
            return;
        }
        var bounds = log.last();
        unsearched.remove(0, bounds.start());
        long end = Math.min(unsearched.end(), bounds.committed());
        Iterator<FeedEvent.Entry> entries =
                log.read(streams, Math.min(unsearched.first(), end), end).iterator();
        for (int read = 0; entries.hasNext(); read++) {
            FeedEvent.Entry entry = entries.next();
            if (entry.erased() && unsearched.contains(entry.offset())) {
                report = Optional.of("may lack the effects of erased entries, from offset " + entry.offset()
                        + " on: its database was restored, and they cannot be handled again."
                        + " Repair from your own records what must outlast an erasure, then restart the service");
                warnings.accept(report.get());
                return;
            }
            if (read == PORTION_ENTRIES) {
                unsearched.remove(0, entry.offset());
                return;
            }
        }
        unsearched.remove(0, Long.MAX_VALUE);
    }

    Optional<String> report() {
        return report;
    }
}
