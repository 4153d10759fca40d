package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.syntax.Erasure;
import java.util.function.Consumer;

/** Reads the erasures that a log has, each of them once. Not thread-safe. */
public final class LoggedErasures {

    private static final int PAGE_ENTRIES = 1_000;

    private final Feed feed;
    private final Level level;
    private Bookmark next = Bookmark.START;

    public LoggedErasures(LogClient log, Level level) {
        this.feed = log.feed(Erasure.STREAM);
        this.level = level;
    }

    /** Continues up to the committed end that the first page names. */
    public void readNew(Consumer<Leaf> receiver) {
        long end = Long.MAX_VALUE;
        while (next.offset() < end) {
            FeedPage page = page();
            if (page.next().offset() <= next.offset()) {
                return;
            }
            page.entries().stream()
                    .filter(FeedEvent.Entry::erasure)
                    .map(LeafPages::leaf)
                    .forEach(receiver);
            next = page.next();
            end = Math.min(end, page.committed());
        }
    }

    private FeedPage page() {
        try {
            return LeafPages.join(feed.read(next, PAGE_ENTRIES, level).toCompletableFuture());
        } catch (RefusedException e) {
            if (!e.type().equals("trimmed")) {
                throw e;
            }
            return LeafPages.join(feed.read(Bookmark.START, PAGE_ENTRIES, level).toCompletableFuture());
        }
    }
}
