package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.audit.ChosenStreams;
import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.log.Entry.Kind;
import io.replicatedlog.syntax.Erasure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A range of one log as leaves, page after page. Not thread-safe. */
public interface LeafPages {

    /**
     * @param from the offset that was asked for
     * @param start the first offset of the page; above {@code from}, and without leaves, if the entries before are trimmed
     * @param end the next page is from here
     * @param entries one for each leaf
     */
    record Page(long from, long start, long end, List<Leaf> leaves, List<FeedEvent.Entry> entries) {}

    /** The entries that an auditor reads of one log. */
    record Source(LogClient log, ChosenStreams streams, Level level) {

        /** A page without entries, with the id, the start and the committed end of the log. */
        public FeedPage head() {
            return head(level);
        }

        public FeedPage head(Level other) {
            return LeafPages.head(streams.isWholeLog() ? log.feed() : log.feed(Erasure.STREAM), other);
        }

        /** @param claimedStart the start of the log if that has determined {@code from}; otherwise 0 */
        public LeafPages pages(FeedPage head, long claimedStart, long from, long end) {
            String logId = head.next().logId();
            return streams.isWholeLog()
                    ? new WholeLogPages(log.feed(), level, logId, claimedStart, from, end)
                    : new ChosenPages(this, logId, claimedStart, from, end);
        }
    }

    /** A restored log has sent a page in the place of its ancestor. The caller must first learn where it forks. */
    final class RestoredException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RestoredException() {
            super("The log was restored while it was read; the next attempt continues");
        }
    }

    boolean hasNext();

    Page next();

    /** Asks for the start once more, because no page follows a trim of the last entries in the range. */
    void confirmStart();

    static void requireLog(FeedPage page, String logId) {
        if (!logId.isEmpty() && !logId.equals(page.next().logId())) {
            throw new RestoredException();
        }
    }

    /** The start of a log never goes back. */
    static void requireStart(FeedPage page, long claimedStart) {
        if (page.start() < claimedStart) {
            throw new CommandFailure("The node called the entries below " + claimedStart
                    + " trimmed, but its log now starts at offset " + page.start());
        }
    }

    static FeedPage head(Feed feed, Level level) {
        return join(feed.readEnd(level).toCompletableFuture());
    }

    static Leaf leaf(FeedEvent.Entry entry) {
        Kind kind = entry.erasure() ? Kind.ERASURE : entry.erased() ? Kind.ERASED : Kind.MESSAGE;
        return Leaf.of(entry.offset(), entry.timestamp(), entry.stream(), entry.message(), entry.by(), kind);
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
