package io.replicatedlog.streams;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntriesReplacedException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.summaries.Span;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The committed entries that carry one name, and match a filter.
 *
 * @param extendIndex extends the index on another thread. A commit runs it through {@link WaitingReaders#moved}; the index
 *     then calls {@link WaitingReaders#reached} for each stream with a new entry
 */
record NamedStream(
        String name,
        NamedStreams streams,
        Log log,
        ShownRecords shown,
        StreamIndex index,
        Runnable extendIndex,
        boolean showsErased,
        EntryFilter filter)
        implements EntrySource {

    /** Up to this many entries of a stream share a read, if each is at most this many offsets behind the one before. */
    private static final int NEAR = 32;

    @Override
    public Page page(long from, int most, long enoughBytes) {
        long end = index.catchUp();
        long start = log.start();
        requireKept(from);
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        boolean lacksErased = false;
        long next = Math.max(from, start);
        long[] offsets;
        Records read = null;
        long examined = 0;
        Skips skips = skips(new Span(next, end));
        do {
            offsets = between(next, end, filter.isEmpty() ? most - entries.size() : LogPages.PAGE_ENTRIES);
            if (log.start() > start) {
                requireKept(from); // entries that were trimmed meanwhile may be missing
            }
            for (int i = 0; i < offsets.length; i++) {
                long offset = offsets[i];
                if (offset < next) {
                    continue;
                }
                if (read == null || offset >= read.end()) {
                    next = skips.first(offset, lacksErased).from();
                    if (next > offset) {
                        LogPages.requireKept(log, offset);
                        continue;
                    }
                    read = shown.some(offset, span(offsets, i), ReadLevel.COMMITTED);
                }
                if (read.isEmpty()) {
                    return new Page(entries, offset, bytes, lacksErased); // the log was replaced
                }
                next = offset + 1;
                if (read.kindAt(offset) == Entry.Kind.ERASED && !showsErased) {
                    next = lacksErased ? next : Math.max(next, erasedBefore(end));
                    lacksErased = true;
                    continue;
                }
                if (filter.matches(read, offset)) {
                    entries.add(read.entryAt(offset));
                    bytes += read.messageSizeAt(offset);
                } else {
                    examined += Math.max(LogPages.LOOKUP_BYTES, read.sizeAt(offset));
                }
                if (bytes >= enoughBytes || entries.size() == most || examined >= LogPages.MAX_EXAMINED_BYTES) {
                    return new Page(entries, next, bytes, lacksErased || skips.hasSkippedErased(from, next));
                }
            }
        } while ((lacksErased || !filter.isEmpty()) && offsets.length > 0);
        return new Page(entries, Math.max(from, end), bytes, lacksErased || skips.hasSkippedErased(from, end));
    }

    private Skips skips(Span range) {
        return new Skips(streams, Optional.of(StreamPattern.ofName(name)), filter, false, range);
    }

    /** The number of records from one entry of the stream on that are worth a single read. */
    private static int span(long[] offsets, int first) {
        int last = first;
        while (last + 1 < offsets.length && last - first < NEAR && isNear(offsets[last], offsets[last + 1])) {
            last++;
        }
        return (int) (offsets[last] - offsets[first] + 1);
    }

    static boolean isNear(long offset, long next) {
        return next - offset <= NEAR;
    }

    @Override
    public void fill(NewestFirst page) {
        long end = index.catchUp();
        long erasedBefore = showsErased ? 0 : erasedBefore(end);
        long highest = page.before();
        Skips skips = skips(new Span(page.lowest(), highest));
        while (page.room() > 0) {
            long lowest = Math.max(page.lowest(), log.start());
            long[] offsets = index.ask(end, runs -> runs.newestBetween(name, lowest, page.before()));
            if (offsets.length == 0) {
                page.end(index.lacks(name, page.lowest()));
            }
            for (int i = offsets.length - 1; i >= 0 && page.room() > 0; i--) {
                page.skipTo(
                        skips.last(Math.min(page.before(), offsets[i] + 1), page.lacksErased())
                                .until(),
                        log.start());
                if (offsets[i] >= page.before()) {
                    continue;
                }
                if (!add(offsets[i], page)) {
                    break;
                }
                if (offsets[i] < erasedBefore) { // as are all older ones
                    page.end(index.lacks(name, page.lowest()));
                }
            }
        }
        if (!page.lacksErased() && skips.hasSkippedErased(page.before(), highest)) {
            page.skippedErased();
        }
    }

    /** @return false if the entry was trimmed meanwhile */
    private boolean add(long offset, NewestFirst page) {
        try {
            Records one = shown.one(offset, ReadLevel.COMMITTED);
            if (one.isEmpty()) {
                throw new EntriesReplacedException(offset);
            }
            page.add(one, offset, showsErased, filter);
            return true;
        } catch (TrimmedException e) {
            return false;
        }
    }

    /** A search leaves erased entries out all the same, and says so. */
    @Override
    public EntrySource withErased() {
        return new NamedStream(name, streams, log, shown, index, extendIndex, !filter.isSearch(), filter);
    }

    @Override
    public EntrySource withErasures() {
        return new WithErasures(
                this,
                StreamPattern.ofName(name),
                shown,
                Optional.of(new NamedStream(
                        Erasure.STREAM, streams, log, shown, index, extendIndex, false, EntryFilter.NONE)));
    }

    @Override
    public boolean lacksErased(long from) {
        long end = index.catchUp();
        long erasedBefore = erasedBefore(end);
        return !showsErased
                && (erasedBefore > from && between(from, erasedBefore, 1).length > 0
                        || shown.erasuresOf(from)
                                .anyMatch(erasure -> erasure.isOfOneEntry()
                                        && between(erasure.before() - 1, erasure.before(), 1).length > 0));
    }

    /** The end of this stream's erased beginning, which a read jumps over. */
    private long erasedBefore(long end) {
        return index.ask(end, runs -> runs.erasedBefore(name));
    }

    private long[] between(long from, long until, int most) {
        return index.ask(until, runs -> runs.between(name, from, until, most));
    }

    /** Checks that no entry of this stream from an offset on was trimmed. */
    void requireKept(long from) {
        if (index.lacks(name, from)) {
            long start = log.start();
            throw new TrimmedException(from, start, log.epochBefore(start));
        }
    }

    /** From 0, a reader learns whether the stream has lost its first entries. */
    @Override
    public long first() {
        return 0;
    }

    @Override
    public boolean isOneStream() {
        return true;
    }

    @Override
    public Page newest() {
        long end = index.catchUp();
        long last = index.ask(end, runs -> runs.last(name));
        if (last < log.start()) {
            return new Page(List.of(), end, 0);
        }
        try {
            Records one = shown.one(last, ReadLevel.COMMITTED);
            if (!one.isEmpty() && one.kindAt(last) == Entry.Kind.ERASED && !showsErased) {
                return new Page(List.of(), Math.max(end, last + 1), 0, true);
            }
            List<Entry> entries =
                    one.isEmpty() ? List.of() : List.of(one.iterator().next());
            long bytes = one.isEmpty() ? 0 : one.messageSizeAt(last);
            return new Page(entries, Math.max(end, last + 1), bytes); // the index may have grown since
        } catch (TrimmedException e) {
            return newest(); // trimmed since the check above
        }
    }

    @Override
    public long end() {
        return shown.readers().end(ReadLevel.COMMITTED);
    }

    @Override
    public long endAfter(long from, long count, long end) {
        if (count == 0) {
            return from;
        }
        long known = Math.max(from, Math.min(end, index.catchUp()));
        if (count > known - from) {
            return known;
        }
        if (!filter.isEmpty()) {
            return EntrySource.super.endAfter(from, count, known);
        }
        long next = from;
        for (long left = count; left > 0; ) {
            long[] offsets = between(next, known, (int) Math.min(left, LogPages.PAGE_ENTRIES));
            if (offsets.length == 0) {
                return known;
            }
            left -= offsets.length;
            next = offsets[offsets.length - 1] + 1;
        }
        return next;
    }

    @Override
    public CompletableFuture<Void> await(long from) {
        CompletableFuture<Void> future = shown.readers().await(name, from, extendIndex);
        if (index.announced() > from) { // an entry may have arrived before this reader was registered
            future.complete(null);
        } else {
            extendIndex.run();
        }
        return future;
    }

    @Override
    public boolean hasGaps() {
        return true;
    }
}
