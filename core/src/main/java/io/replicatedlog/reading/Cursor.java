package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntrySource.Page;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The position of one client that follows a source. It also moves over entries that the source omits: if the client
 * reconnects much later, it does not matter that those were trimmed. Not thread-safe.
 */
public final class Cursor {

    private final LogReads reads;
    private final Log log;
    private final EntrySource source;
    private final long since;
    private final SentEntries sent = new SentEntries();
    private long next;

    /** The entry that the client has named; empty for none. */
    private Optional<LastEntry> named = Optional.empty();

    /** What a client is told. */
    public interface Events {

        void entry(Entry entry);

        /** Entries that the client has received were removed or replaced: it continues at {@code end}. */
        void cut(long end);

        /** The next entries were trimmed: the client continues at {@code start}. */
        void trimmed(long start);

        /** Erased entries from {@code from} on are left out. The entries around them follow. */
        default void erased(long from) {}
    }

    Cursor(LogReads reads, EntrySource source, long from) {
        this.reads = reads;
        this.log = reads.log();
        this.source = source;
        this.since = reads.replaced().now();
        this.next = from;
    }

    /** The first offset that was not examined. Like {@link #advance}, it may wait for the disk. */
    public long next() {
        if (next == ReadRequest.NEWEST) {
            Page newest = source.newest();
            next = newest.entries().isEmpty()
                    ? newest.next()
                    : newest.entries().get(0).offset();
        }
        return next;
    }

    /** Notes the entry that the client has named. */
    public void continueAfter(LastEntry last) {
        named = Optional.of(last);
    }

    /** The last committed entry that the cursor has passed; only for a client that has named one. */
    public Optional<LastEntry> lastEntry() {
        return named.flatMap(
                any -> LastEntry.before(Math.min(next(), reads.committed().get()), log));
    }

    /** Returns whether the log lacks the entry that the client has named. */
    public boolean isOfAnotherHistory() {
        return named.filter(last -> !last.isIn(log)).isPresent();
    }

    public EntrySource source() {
        return source;
    }

    /** Reports the next page of entries, or why the client must continue elsewhere; returns false if it has everything. */
    public boolean advance(Events events) {
        Page page;
        try {
            page = source.page(next(), LogPages.PAGE_ENTRIES, LogPages.PAGE_BYTES);
        } catch (TrimmedException e) {
            next = e.start();
            sent.cut(0);
            events.trimmed(next);
            return true;
        }
        List<Entry> entries = page.entries();
        OptionalLong skipped =
                source.hasGaps() && entries.isEmpty() ? log.epochAt(page.next() - 1) : OptionalLong.empty();
        OptionalLong cut = cut(); // after reading the page: its predecessors were in the log then
        if (cut.isPresent()) {
            next = cut.getAsLong();
            sent.cut(source.hasGaps() ? 0 : next);
            events.cut(next);
            return true;
        }
        if (page.lacksErased()) {
            events.erased(next);
        }
        next = page.next();
        skipped.ifPresent(epoch -> sent.add(next - 1, epoch));
        for (Entry entry : entries) {
            sent.add(entry.offset(), entry.epoch());
            events.entry(entry);
        }
        return !entries.isEmpty() || page.lacksErased();
    }

    /** Where the client must continue, if this log does not continue what it has received. */
    private OptionalLong cut() {
        if (source.hasGaps() && sent.areOfAnotherLog(log)) {
            return OptionalLong.of(log.start());
        }
        long same = source.hasGaps() ? next : sent.stillIn(log, next);
        return same < next ? OptionalLong.of(same) : reads.replaced().endBefore(next, since);
    }

    /** Completes when there may be more events, or the time is over. */
    public CompletableFuture<Void> await(long waitMs) {
        return reads.await(source, next(), waitMs);
    }
}
