package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.search.EntryFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * One page of a read that goes backwards. A source {@linkplain EntrySource#fill fills} it. Not thread-safe.
 */
public final class NewestFirst {

    private final long lowest;
    private final long highest;
    private final long most;
    private final List<Entry> entries = new ArrayList<>();

    /** All entries from this offset on are examined. */
    private long before;

    private long bytes;
    private long examinedBytes;
    private boolean lacksErased;
    private boolean isTrimmed;
    private LongConsumer whenGrown = size -> {};

    /** The page has at most {@code most} entries of {@code [lowest, before)}. */
    NewestFirst(long lowest, long before, long most) {
        this.lowest = lowest;
        this.highest = before;
        this.before = before;
        this.most = most;
    }

    /** Empties the page. From now on, a listener receives its {@link ReadShare#sizeOf size} after each entry. */
    void restart(LongConsumer listener) {
        entries.clear();
        before = highest;
        bytes = 0;
        examinedBytes = 0;
        lacksErased = false;
        isTrimmed = false;
        whenGrown = listener;
    }

    public long lowest() {
        return lowest;
    }

    public long before() {
        return before;
    }

    public List<Entry> entries() {
        return entries;
    }

    /** Returns whether older entries may follow. */
    public boolean hasMore() {
        return before > lowest;
    }

    /** The number of entries that the page still takes. */
    public int room() {
        boolean isFull = bytes >= ReadRequest.PAGE_BYTES || examinedBytes >= LogPages.MAX_EXAMINED_BYTES;
        return hasMore() && !isFull ? (int) (most - entries.size()) : 0;
    }

    public boolean lacksErased() {
        return lacksErased;
    }

    /** Returns whether older entries of the source were trimmed, or may have been. */
    public boolean isTrimmed() {
        return isTrimmed;
    }

    /** Takes the next older entry of the source, which an index has named. */
    public void add(Records records, long offset, boolean showsErased, EntryFilter filter) {
        if (!take(records, offset, showsErased, filter)) {
            examinedBytes += Math.max(LogPages.LOOKUP_BYTES, records.sizeAt(offset));
        }
    }

    /** @return false if the filter has left the entry out */
    private boolean take(Records records, long offset, boolean showsErased, EntryFilter filter) {
        before = offset;
        if (records.isErasedAt(offset) && !showsErased) {
            lacksErased = true;
        } else if (filter.matches(records, offset)) {
            entries.add(records.entryAt(offset));
            bytes += records.messageSizeAt(offset);
            whenGrown.accept(ReadShare.sizeOf(entries.size(), bytes));
        } else {
            return false;
        }
        return true;
    }

    /** Notes that the source has no older entry. */
    public void end(boolean wasTrimmed) {
        before = Math.min(before, lowest);
        isTrimmed = wasTrimmed;
    }

    /**
     * Passes the entries from an offset on, which the source does not have.
     *
     * @param start of the log, taken after the offset was found: the source may have had trimmed entries
     */
    public void skipTo(long offset, long start) {
        before = Math.min(before, Math.max(offset, start));
    }

    /** Notes that a skipped entry is erased. */
    public void skippedErased() {
        lacksErased = true;
    }

    /**
     * Fills the page from the log itself.
     *
     * @param from the lowest offset to examine; at least {@link #lowest}
     * @param isOurs tests the name of a stream, or {@code null}
     */
    public void scan(
            ShownRecords shown,
            ReadLevel level,
            long from,
            Predicate<String> isOurs,
            boolean showsErased,
            EntryFilter filter) {
        long wanted = from > lowest ? before - from : room(); // a few blocks are read at once
        for (int count = (int) Math.min(wanted, LogPages.PAGE_ENTRIES); room() > 0 && before > from; ) {
            long start = shown.log().start();
            if (before <= start) {
                end(true);
                return;
            }
            Records records;
            try {
                records = shown.page(Math.max(Math.max(from, start), before - count), before, level);
            } catch (TrimmedException e) {
                continue;
            }
            if (records.isEmpty()) {
                throw new EntriesReplacedException(before);
            }
            if (records.end() < before) { // the records are large
                count = Math.max(1, Math.min(count / 2, records.count()));
                continue;
            }
            while (before > records.first() && room() > 0) {
                before--;
                if (isOurs.test(records.streamAt(before))) {
                    take(records, before, showsErased, filter);
                }
            }
            examinedBytes += records.sizeInBytes();
            count = Math.min(2 * count, LogPages.PAGE_ENTRIES);
        }
    }
}
