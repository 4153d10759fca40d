package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A source that reads within one response's {@link ReadShare}. A large page is read in parts, so that it stops growing when the heap for it
 * runs out.
 *
 * @param turns for this source; those of searches are fewer, so that appends keep their share of the processors
 * @param nearTheEnd the turns of a subscriber, which must not wait for searches
 */
public record SharedSource(EntrySource source, ReadShare share, Turns turns, Turns nearTheEnd) implements EntrySource {

    @Override
    public Page page(long from, int most, long enoughBytes) {
        Turns chosen = source.end() - from <= LogPages.PAGE_ENTRIES ? nearTheEnd : turns;
        return share.read(chosen, () -> inParts(from, most, enoughBytes));
    }

    /** Later parts stop at the end that the first one knew, or a page could have a message together with its erasure. */
    private Page inParts(long from, int most, long enoughBytes) {
        long end = source.end();
        Page part = held(source.page(from, most, Math.min(enoughBytes, LogPages.PAGE_BYTES)));
        Page whole = part;
        List<Entry> entries = new ArrayList<>();
        while (source.hasGaps()
                && part.bytes() >= LogPages.PAGE_BYTES
                && whole.bytes() < enoughBytes
                && whole.entries().size() < most
                && whole.next() < end) {
            if (entries.isEmpty()) {
                entries.addAll(part.entries());
            }
            part = source.page(
                    whole.next(), most - entries.size(), Math.min(enoughBytes - whole.bytes(), LogPages.PAGE_BYTES));
            part.entries().stream().filter(entry -> entry.offset() < end).forEach(entries::add);
            whole = held(new Page(
                    entries,
                    Math.min(part.next(), end),
                    whole.bytes() + part.bytes(),
                    whole.lacksErased() || part.lacksErased()));
        }
        return whole;
    }

    private Page held(Page page) {
        share.holdPage(ReadShare.sizeOf(page.entries().size(), page.bytes()));
        return page;
    }

    @Override
    public void fill(NewestFirst page) {
        share.read(turns, () -> {
            page.restart(share::hold);
            try {
                source.fill(page);
            } catch (RuntimeException e) {
                page.restart(share::hold); // no entry may stay in memory while the read waits for room
                throw e;
            }
            return page;
        });
    }

    @Override
    public Page newest() {
        return share.read(nearTheEnd, () -> held(source.newest()));
    }

    /** Keeps no entry, but may read many. */
    @Override
    public long endAfter(long from, long count, long end) {
        if (count == 0 || !source.hasGaps()) {
            return source.endAfter(from, count, end);
        }
        share.keepLast();
        return share.read(turns, () -> source.endAfter(from, count, end));
    }

    @Override
    public boolean lacksErased(long from) {
        return source.lacksErased(from);
    }

    @Override
    public long first() {
        return source.first();
    }

    @Override
    public boolean isOneStream() {
        return source.isOneStream();
    }

    @Override
    public long end() {
        return source.end();
    }

    @Override
    public CompletableFuture<Void> await(long from) {
        return source.await(from);
    }

    @Override
    public boolean hasGaps() {
        return source.hasGaps();
    }
}
