package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/** The pages of {@link Feed#readPages}. A node writes the next page while the caller parses and handles this one. Not thread-safe. */
final class FeedPages implements Iterator<FeedPage> {

    private static final int FIRST_ENTRIES = 100;

    /** The size at which the pages of long messages aim. */
    private static final long PAGE_CHARS = 4L << 20;

    private final BiFunction<Bookmark, Integer, CompletableFuture<Unparsed>> read;
    private final long until;
    private int limit = FIRST_ENTRIES;

    /** The committed end that the first page names, so that writers cannot keep the read from ending; -1 before that page. */
    private long end = -1;

    /** {@code null} after the last page. */
    private CompletableFuture<Unparsed> next;

    /** A page as the node has sent it. */
    record Unparsed(Reply reply, String logId, boolean isLossUnreported) {

        FeedPage parse() {
            return ReplyJson.feedPage(reply, logId, isLossUnreported);
        }
    }

    /** @param read asks for a page with a limit of entries */
    FeedPages(BiFunction<Bookmark, Integer, CompletableFuture<Unparsed>> read, Bookmark from, long until) {
        this.read = read;
        this.until = until;
        this.next = read.apply(from, limit);
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public FeedPage next() {
        if (next == null) {
            throw new NoSuchElementException();
        }
        Unparsed page = next.join();
        try {
            JsonObject ends = ReplyJson.pageEnd(page.reply());
            end = end < 0 ? Math.max(0, Math.min(until, ClientJson.number(ends, "committed"))) : end;
            long from = ClientJson.number(ends, "next");
            limit = (int) Math.min(
                    Feed.MAX_PAGE_ENTRIES,
                    1 + limit * PAGE_CHARS / page.reply().body().length());
            next = from < end
                    ? read.apply(
                            new Bookmark(page.logId(), from)
                                    .withLastEntry(Position.ofNode(page.reply().lastEntry())),
                            limit)
                    : null;
            return page.parse().before(until);
        } catch (RuntimeException e) { // a provider of JSON has several kinds
            throw new CompletionException(
                    new UnavailableException(UnavailableException.Reason.NODES, "Invalid answer: " + e, e));
        }
    }
}
