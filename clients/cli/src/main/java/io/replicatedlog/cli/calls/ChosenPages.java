package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads chosen streams and the erasures, each by itself and with its erased entries, and merges them in the order of the log. Holds two
 * pages of each at most. Any trim counts for all of them, as it does for the whole log.
 */
final class ChosenPages implements LeafPages {

    private final Source source;
    private final String logId;
    private final long end;
    private final List<Reader> readers = new ArrayList<>();
    private long next;
    private long claimedStart;

    ChosenPages(Source source, String logId, long claimedStart, long from, long end) {
        this.source = source;
        this.logId = logId;
        this.end = end;
        this.claimedStart = claimedStart;
        source.streams().patterns().forEach(pattern -> readers.add(new Reader(pattern)));
        if (!source.streams().includes(Erasure.STREAM)) {
            readers.add(new Reader(Erasure.STREAM));
        }
        startAt(from);
    }

    private void startAt(long offset) {
        next = offset;
        for (Reader reader : readers) {
            reader.held.clear();
            reader.fetch(offset, PageSizes.FIRST_PAGE_ENTRIES);
        }
    }

    @Override
    public boolean hasNext() {
        return next < end;
    }

    @Override
    public Page next() {
        long from = next;
        for (Reader reader : readers) {
            long start = reader.heldEnd > from ? from : reader.receive();
            if (start > from) {
                claimedStart = start;
                startAt(start);
                return new Page(from, start, start, List.of(), List.of());
            }
        }
        next = readers.stream().mapToLong(reader -> reader.heldEnd).reduce(end, Math::min);
        List<FeedEvent.Entry> merged = new ArrayList<>();
        for (Reader reader : readers) {
            while (!reader.held.isEmpty() && reader.held.getFirst().offset() < next) {
                merged.add(reader.held.remove());
            }
        }
        merged.sort(Comparator.comparingLong(FeedEvent.Entry::offset));
        return pageOf(from, merged);
    }

    private Page pageOf(long from, List<FeedEvent.Entry> merged) {
        Page page = new Page(from, from, next, new ArrayList<>(), new ArrayList<>());
        long lowest = from;
        for (FeedEvent.Entry entry : merged) {
            if (entry.offset() < lowest) {
                throw new CommandFailure("The node sent entry " + entry.offset() + " out of order, or twice");
            }
            lowest = entry.offset() + 1;
            Leaf leaf = LeafPages.leaf(entry);
            if (source.streams().has(leaf)) {
                page.leaves().add(leaf);
                page.entries().add(entry);
            }
        }
        return page;
    }

    @Override
    public void confirmStart() {
        if (claimedStart > 0) {
            LeafPages.requireStart(source.head(), claimedStart);
        }
    }

    /** The entries of one name or prefix. */
    private final class Reader {
        private final StreamPattern pattern;
        private final Feed feed;
        private final Deque<FeedEvent.Entry> held = new ArrayDeque<>();

        /** All entries below this offset are held, or passed on. {@link #fetched} continues here. */
        private long heldEnd;

        private CompletableFuture<FeedPage> fetched;

        Reader(String pattern) {
            this.pattern = StreamPattern.of(pattern);
            this.feed = source.log().feed(pattern).withErased();
        }

        void fetch(long from, int limit) {
            heldEnd = from;
            if (from < end) {
                fetched = feed.read(new Bookmark(logId, from), (int) Math.min(limit, end - from), source.level())
                        .toCompletableFuture();
            }
        }

        /** @return the start of the log; the page counts only if it is not from below that */
        long receive() {
            FeedPage page;
            try {
                page = LeafPages.join(fetched);
            } catch (RefusedException e) {
                if (!"trimmed".equals(e.type()) || e.start().orElse(heldEnd) <= heldEnd) {
                    throw e;
                }
                return e.start().getAsLong();
            }
            LeafPages.requireLog(page, logId);
            LeafPages.requireStart(page, claimedStart);
            if (page.start() <= heldEnd) {
                if (page.next().offset() <= heldEnd) {
                    throw new CommandFailure("The node no longer shows entry " + heldEnd);
                }
                page.entries().stream()
                        .filter(entry -> pattern.covers(entry.stream()))
                        .forEach(held::add);
                fetch(page.next().offset(), PageSizes.limitAfter(page));
            }
            return page.start();
        }
    }
}
