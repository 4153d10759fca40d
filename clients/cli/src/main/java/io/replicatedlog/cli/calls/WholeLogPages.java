package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a range of the whole log, and fetches each page while the caller handles the one before. It does not trust a node
 * to send the offsets that were asked for, or to trim only the start of its log. Not thread-safe.
 */
final class WholeLogPages implements LeafPages {

    private final Feed feed;
    private final Level level;
    private final String logId;
    private final long end;
    private long next;
    private CompletableFuture<FeedPage> fetched;

    /** The entries below were skipped because the node called them trimmed. The start of a log never goes back. */
    private long claimedStart;

    /** @param claimedStart the start of the log if that has determined {@code from}; otherwise 0 */
    WholeLogPages(Feed feed, Level level, String logId, long claimedStart, long from, long end) {
        this.feed = feed;
        this.level = level;
        this.logId = logId;
        this.end = end;
        this.claimedStart = claimedStart;
        fetch(from, PageSizes.FIRST_PAGE_ENTRIES);
    }

    @Override
    public boolean hasNext() {
        return next < end;
    }

    @Override
    public Page next() {
        long from = next;
        FeedPage page;
        try {
            page = LeafPages.join(fetched);
        } catch (RefusedException e) {
            long start = e.start().orElse(from);
            if (!e.type().equals("trimmed") || start <= from) {
                throw e;
            }
            claimedStart = start;
            fetch(start, PageSizes.FIRST_PAGE_ENTRIES);
            return new Page(from, start, start, List.of(), List.of());
        }
        LeafPages.requireLog(page, logId);
        LeafPages.requireStart(page, claimedStart);
        int count = (int) Math.min(page.entries().size(), end - from);
        if (count == 0) {
            throw new CommandFailure("The node no longer shows entry " + from);
        }
        fetch(from + count, PageSizes.limitAfter(page));
        List<Leaf> leaves = new ArrayList<>(count);
        for (FeedEvent.Entry entry : page.entries().subList(0, count)) {
            long expected = from + leaves.size();
            if (entry.offset() != expected) {
                throw new CommandFailure("The node sent entry " + entry.offset() + " in place of " + expected);
            }
            leaves.add(LeafPages.leaf(entry));
        }
        return new Page(from, from, from + count, leaves, page.entries().subList(0, count));
    }

    @Override
    public void confirmStart() {
        if (claimedStart > 0) {
            LeafPages.requireStart(LeafPages.head(feed, level), claimedStart);
        }
    }

    private void fetch(long from, int limit) {
        next = from;
        if (hasNext()) {
            fetched = feed.read(new Bookmark(logId, from), (int) Math.min(limit, end - from), level)
                    .toCompletableFuture();
        }
    }
}
