package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import java.util.Iterator;

/**
 * Looks for erased entries among those that a catch-up is to handle again. A consumer never receives them, so a restored database
 * would lack their effects without a trace. Not thread-safe.
 */
final class ErasedWork {

    /** Checkpoints wait for the same thread. */
    private static final int PORTION_ENTRIES = 10_000;

    private final PositionLog log;
    private final String streams;
    private final CheckpointRules.Reports reports;
    private final OffsetRanges unsearched = new OffsetRanges();

    ErasedWork(PositionLog log, String streams, CheckpointRules.Reports reports) {
        this.log = log;
        this.streams = streams;
        this.reports = reports;
    }

    void add(OffsetRanges redone) {
        unsearched.addAll(redone);
    }

    /** Searches the next portion, until the first finding. The consumer itself notices trimmed entries. */
    void search() {
        if (unsearched.first() == Long.MAX_VALUE) {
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
                reports.warn("may lack the effects of erased entries, from offset " + entry.offset()
                        + " on: its database was restored, and they cannot be handled again."
                        + " Repair from your own records what must outlast an erasure");
                reports.lost(new Bookmark(entry.logId(), end));
                break;
            }
            if (read == PORTION_ENTRIES) {
                unsearched.remove(0, entry.offset());
                return;
            }
        }
        unsearched.remove(0, Long.MAX_VALUE);
    }
}
