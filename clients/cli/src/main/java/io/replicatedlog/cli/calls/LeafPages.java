package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.log.Entry.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads a range of one log as leaves, and fetches each page while the caller handles the one before. It does not trust a node
 * to send the offsets that were asked for, or to trim only the start of its log. Not thread-safe.
 */
public final class LeafPages {

    /**
     * @param from the offset that was asked for
     * @param start the offset of the first leaf; above {@code from}, and without leaves, if the entries before are trimmed
     * @param entries one for each leaf
     */
    public record Page(long from, long start, List<Leaf> leaves, List<FeedEvent.Entry> entries) {}

    private final Feed feed;
    private final Level level;
    private final String logId;
    private final long end;
    private long next;
    private CompletableFuture<FeedPage> fetched;

    /** The entries below were skipped because the node called them trimmed. The start of a log never goes back. */
    private long claimedStart;

    /** @param claimedStart the start of the log if that has determined {@code from}; otherwise 0 */
    public LeafPages(Feed feed, Level level, String logId, long claimedStart, long from, long end) {
        this.feed = feed;
        this.level = level;
        this.logId = logId;
        this.end = end;
        this.claimedStart = claimedStart;
        fetch(from, PageSizes.FIRST_PAGE_ENTRIES);
    }

    /** A page without entries, with the id, the start and the committed end of the log. */
    public static FeedPage head(Feed feed, Level level) {
        return join(feed.readEnd(level).toCompletableFuture());
    }

    public boolean hasNext() {
        return next < end;
    }

    public Page next() {
        long from = next;
        FeedPage page;
        try {
            page = join(fetched);
        } catch (RefusedException e) {
            long start = e.start().orElse(from);
            if (!e.type().equals("trimmed") || start <= from) {
                throw e;
            }
            claimedStart = start;
            fetch(start, PageSizes.FIRST_PAGE_ENTRIES);
            return new Page(from, start, List.of(), List.of());
        }
        requireClaimedStart(page);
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
            leaves.add(leaf(entry));
        }
        return new Page(from, from, leaves, page.entries().subList(0, count));
    }

    static Leaf leaf(FeedEvent.Entry entry) {
        Kind kind = entry.erasure() ? Kind.ERASURE : entry.erased() ? Kind.ERASED : Kind.MESSAGE;
        return Leaf.of(entry.offset(), entry.timestamp(), entry.stream(), entry.message(), entry.by(), kind);
    }

    /** Asks for the start once more, because no page follows a trim of the last entries in the range. */
    public void confirmStart() {
        if (claimedStart > 0) {
            requireClaimedStart(head(feed, level));
        }
    }

    private void requireClaimedStart(FeedPage page) {
        if (page.start() < claimedStart) {
            throw new CommandFailure("The node called the entries below " + claimedStart
                    + " trimmed, but its log now starts at offset " + page.start());
        }
    }

    private void fetch(long from, int limit) {
        next = from;
        if (hasNext()) {
            fetched = feed.read(new Bookmark(logId, from), (int) Math.min(limit, end - from), level)
                    .toCompletableFuture();
        }
    }

    /** Throws the exception of the client itself. */
    static FeedPage join(CompletableFuture<FeedPage> page) {
        try {
            return page.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
