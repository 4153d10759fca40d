package io.replicatedlog.streams;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.summaries.Span;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The committed entries that have a prefix, or match a filter, or both. Examines the parts of the log that its summaries do not rule out.
 * If these turn out to consist mostly of other streams, a page forwards asks the index for the entries of its prefix.
 *
 * @param prefix of the names of streams; empty for all entries, also those without a stream
 * @param showsErasures whether erasures pass the filter; only without a prefix
 */
record ScannedLog(
        Optional<String> prefix, EntryFilter filter, NamedStreams streams, boolean showsErased, boolean showsErasures)
        implements EntrySource {

    /** Scanning this many bytes takes about as long as finding one entry through the index, and reading it. */
    static final int INDEXED_ENTRY_BYTES = 16 << 10;

    /** Opening the index takes about as long as finding this many entries. */
    static final int INDEX_START_ENTRIES = 16;

    @Override
    public Page page(long from, int most, long enoughBytes) {
        LogPages.requireKept(shown().log(), from);
        long end = end();
        Skips skips = skips(new Span(from, end));
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        long next = from;
        boolean lacksErased = false;
        boolean isFull = false;
        boolean mayUseIndex = prefix.isPresent();
        long ours = 0;
        long otherBytes = 0;
        for (long examined = 0; next < end && !isFull && examined < LogPages.MAX_EXAMINED_BYTES; ) {
            if (mayUseIndex && otherBytes > (INDEX_START_ENTRIES + ours) * INDEXED_ENTRY_BYTES) {
                mayUseIndex = false;
                // Each stream costs a look-up, which must not outweigh what the remaining entries save.
                skips.useIndex(prefix.get(), Math.min(most - entries.size(), LogPages.PAGE_ENTRIES));
            }
            Span span = skips.first(next, lacksErased);
            LogPages.requireKept(shown().log(), next);
            next = span.from();
            Records records = shown().page(next, span.until(), ReadLevel.COMMITTED);
            if (records.isEmpty()) {
                break;
            }
            for (; next < records.end() && !isFull; next++) {
                if (prefix.isPresent() && !isOurs(records.streamAt(next))) {
                    otherBytes += records.sizeAt(next);
                    continue;
                }
                ours++;
                if (!showsErased && records.isErasedAt(next)) {
                    lacksErased = true;
                } else if (filter.matches(records, next)
                        || showsErasures && records.kindAt(next) == Entry.Kind.ERASURE) {
                    entries.add(records.entryAt(next));
                    bytes += records.messageSizeAt(next);
                    isFull = entries.size() >= most || bytes >= enoughBytes;
                }
            }
            examined += Math.max(LogPages.LOOKUP_BYTES, records.sizeInBytes());
        }
        return new Page(entries, next, bytes, lacksErased || skips.hasSkippedErased(from, next));
    }

    private Skips skips(Span range) {
        return new Skips(streams, prefix.map(StreamPattern::ofPrefix), filter, showsErasures, range);
    }

    private ShownRecords shown() {
        return streams.shown();
    }

    /** @param name of a stream, or {@code null} */
    private boolean isOurs(String name) {
        return prefix.isEmpty() || name != null && name.startsWith(prefix.get());
    }

    @Override
    public void fill(NewestFirst page) {
        long end = page.before();
        Skips skips = skips(new Span(page.lowest(), end));
        while (page.room() > 0) {
            Span span = skips.last(page.before(), page.lacksErased());
            page.skipTo(span.until(), shown().log().start());
            page.scan(shown(), ReadLevel.COMMITTED, span.from(), this::isOurs, showsErased, filter);
        }
        if (!page.lacksErased() && skips.hasSkippedErased(page.before(), end)) {
            page.skippedErased();
        }
    }

    /** A search leaves erased entries out all the same, and says so. */
    @Override
    public EntrySource withErased() {
        return new ScannedLog(prefix, filter, streams, !filter.isSearch(), showsErasures);
    }

    @Override
    public EntrySource withErasures() {
        return prefix.isPresent()
                ? new WithErasures(this, StreamPattern.ofPrefix(prefix.get()), shown(), Optional.empty())
                : new ScannedLog(prefix, filter, streams, showsErased, true);
    }

    @Override
    public boolean lacksErased(long from) {
        return !showsErased
                && shown().erasuresOf(from).anyMatch(erasure -> prefix.isEmpty() || maySelect(erasure, prefix.get()));
    }

    private boolean maySelect(Erasure erasure, String start) {
        if (!erasure.isOfOneEntry()) {
            return erasure.streams().startsWith(start) || erasure.pattern().matches(start);
        }
        Records one = shown().log().read(erasure.before() - 1, 1, 1);
        return !one.isEmpty() && isOurs(one.streamAt(one.first()));
    }

    @Override
    public long first() {
        return shown().log().start();
    }

    @Override
    public long end() {
        return shown().readers().end(ReadLevel.COMMITTED);
    }

    /** Any committed entry ends the wait. */
    @Override
    public CompletableFuture<Void> await(long from) {
        return shown().readers().await(ReadLevel.COMMITTED, from);
    }

    @Override
    public boolean hasGaps() {
        return true;
    }
}
