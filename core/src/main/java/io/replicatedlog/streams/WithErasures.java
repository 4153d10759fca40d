package io.replicatedlog.streams;

import io.replicatedlog.log.Entry;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.TooManyReadersException;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A stream or a prefix, together with the erasures that select its entries.
 *
 * @param erasures the stream of all erasures; empty if {@code entries} notices each trim and each new entry of the log
 */
record WithErasures(EntrySource entries, StreamPattern streams, ShownRecords shown, Optional<NamedStream> erasures)
        implements EntrySource {

    @Override
    public Page page(long from, int most, long enoughBytes) {
        Page page = entries.page(from, most, enoughBytes);
        NavigableMap<Long, Entry> merged = new TreeMap<>();
        SelectedErasures selected = new SelectedErasures(streams, shown);
        for (long offset : shown.log().erasures(from, page.next())) {
            if (merged.size() > most) {
                break;
            }
            selected.at(offset).ifPresent(erasure -> merged.put(offset, erasure));
        }
        requireKept(from);
        if (merged.isEmpty()) {
            return page;
        }
        page.entries().forEach(entry -> merged.put(entry.offset(), entry));
        List<Entry> all = new ArrayList<>(merged.values());
        return all.size() <= most
                ? new Page(all, page.next(), page.bytes(), page.lacksErased())
                : new Page(all.subList(0, most), all.get(most - 1).offset() + 1, page.bytes(), page.lacksErased());
    }

    /** A reader from offset 0 has nothing that a trimmed erasure could select. */
    private void requireKept(long from) {
        if (erasures.isEmpty()) {
            LogPages.requireKept(shown.log(), from);
        } else if (from > 0) {
            erasures.get().requireKept(from);
        }
    }

    @Override
    public CompletableFuture<Void> await(long from) {
        CompletableFuture<Void> entry = entries.await(from);
        try {
            erasures.map(stream -> stream.await(from)).ifPresent(erasure -> {
                erasure.thenRun(() -> entry.complete(null));
                entry.whenComplete((any, failure) -> erasure.complete(null));
            });
        } catch (TooManyReadersException e) {
            entry.complete(null);
            throw e;
        }
        return entry;
    }

    @Override
    public void fill(NewestFirst page) {
        entries.fill(page);
    }

    @Override
    public boolean lacksErased(long from) {
        return entries.lacksErased(from);
    }

    @Override
    public long first() {
        return entries.first();
    }

    @Override
    public boolean isOneStream() {
        return entries.isOneStream();
    }

    @Override
    public long end() {
        return entries.end();
    }

    @Override
    public boolean hasGaps() {
        return true;
    }
}
