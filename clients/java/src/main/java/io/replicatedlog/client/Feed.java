package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.NodeRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The committed entries of one stream, of all streams with a prefix, or of the whole log. Entries come in the order of
 * the log, with the names of their streams. Created by {@link LogClient#feed(String)}.
 *
 * <p>Reads and followers fail with a {@link LogReplacedException} if their {@link Bookmark} is of an unrelated log, or beyond entries that the log has lost.
 *
 * <p><b>Threads.</b> As for {@link LogStream}.
 */
public class Feed {

    /** The most entries that a node puts into a page of a stream. */
    static final int MAX_PAGE_ENTRIES = 10_000;

    private final LogReader reader;
    private final Selection selection;

    Feed(LogReader reader, Selection selection) {
        this.reader = reader;
        this.selection = selection;
    }

    /** For mocks, which override every method that is called. */
    protected Feed() {
        this(null, null);
    }

    /**
     * Returns this feed with its {@linkplain FeedEvent.Entry#erased erased} entries, which a stream or a prefix otherwise leaves out.
     */
    public Feed withErased() {
        return new Feed(reader, selection.showing("erased"));
    }

    /**
     * Returns this feed with the {@linkplain FeedEvent.Entry#erasure erasures} that select its entries, in order with the entries.
     * The message of an erasure is {@code {"streams":"order-17","before":9120}} or {@code {"offset":9120}}.
     * This feed cannot be read backwards.
     */
    public Feed withErasures() {
        return new Feed(reader, selection.showing("erasures"));
    }

    /**
     * Returns the entries of this feed whose JSON has a value at a path, as in {@code where("customer.id", "17")}. A string, a number
     * is compared by its value, and a boolean as its text. The node applies all filters, and leaves erased entries out. A page can then be empty
     * although the feed {@linkplain FeedPage#hasMore has more}.
     */
    public Feed where(String path, String value) {
        return new Feed(
                reader,
                selection.filtered(
                        "where", Objects.requireNonNull(path, "path") + "=" + Objects.requireNonNull(value, "value")));
    }

    /**
     * Returns the entries of this feed whose message has a text, also where JSON has escaped it.
     *
     * @see #where
     */
    public Feed containing(String text) {
        return new Feed(reader, selection.filtered("contains", text));
    }

    /**
     * Returns the entries of this feed that one {@linkplain FeedEvent.Entry#by writer} has appended.
     *
     * @see #where
     */
    public Feed by(String writer) {
        return new Feed(reader, selection.filtered("by", writer));
    }

    /** Returns this feed, in which {@link #where} and {@link #containing} treat capital and small letters alike. */
    public Feed ignoringCase() {
        return new Feed(reader, selection.filtered("case", "ignore"));
    }

    /**
     * Returns this feed with smaller pages, for a small heap. A page that goes forwards ends with the entry whose message reaches
     * this total size.
     *
     * @param bytes from 1 to 16 MiB, which is the default
     */
    public Feed withPageBytes(int bytes) {
        return new Feed(reader, selection.paged("limitBytes", bytes));
    }

    /**
     * Reads a page:
     *
     * <pre>{@code
     * FeedPage page;
     * do {
     *     page = feed.read(from, 1_000, Level.LINEARIZABLE).toCompletableFuture().join();
     *     page.entries().forEach(this::apply);
     *     from = page.next();
     * } while (page.hasMore());
     * }</pre>
     *
     * @param limit the maximum number of entries, from 1 to 10,000
     * @param level {@link Level#LINEARIZABLE}; or {@link Level#COMMITTED}, which any node can answer alone, possibly
     *     without the newest entries. After 10 s without new entries, the client asks another node
     * @return completes exceptionally with a {@link RefusedException} of the type {@code trimmed} if entries after the
     *     bookmark were trimmed, or may have been. A read from {@link Bookmark#START} sets {@link FeedPage#trimmed} instead
     * @throws IllegalArgumentException for {@link Level#LOCAL}
     */
    public CompletionStage<FeedPage> read(Bookmark from, int limit, Level level) {
        return reader.stage(page(from, limit, level));
    }

    /**
     * Reads a page. If the feed has no entry at or after the bookmark, the node waits for one, for a second at most.
     *
     * @see #read(Bookmark, int, Level)
     */
    public CompletionStage<FeedPage> poll(Bookmark from, int limit, Level level) {
        return new Feed(reader, selection.paged("waitMs", 1_000)).read(from, limit, level);
    }

    /**
     * Reads a page that ends at a second bookmark at the latest. The page {@linkplain FeedPage#hasMore has no more} once it
     * has reached that bookmark.
     *
     * @see #read(Bookmark, int, Level)
     */
    public CompletionStage<FeedPage> read(Bookmark from, Bookmark until, int limit, Level level) {
        Bookmark first = from.logId().isEmpty() ? new Bookmark(until.logId(), from.offset()) : from;
        return reader.stage(
                page(first, limit, level).thenApply(page -> page.before(Math.max(from.offset(), until.offset()))));
    }

    /**
     * Reads all pages from a bookmark up to a second one, or up to the present end. This is the quickest way to read many entries,
     * because the next page is under way meanwhile. The iterator waits for each page.
     *
     * @param level as for {@link #read(Bookmark, int, Level)}
     * @return has at least one page. Its {@code next} throws a {@link java.util.concurrent.CompletionException} for a failed read
     */
    public Iterator<FeedPage> readPages(Bookmark from, Bookmark until, Level level) {
        Bookmark first = from.logId().isEmpty() ? new Bookmark(until.logId(), from.offset()) : from;
        return new FeedPages(
                (place, limit) -> reader.stage(fetch(offset(place), place, limit, level, page -> page))
                        .toCompletableFuture(),
                first,
                Math.max(from.offset(), until.offset()));
    }

    /**
     * Reads the newest entries, the newest first.
     *
     * @see #read(Bookmark, int, Level)
     */
    public CompletionStage<NewestPage> readNewest(int limit, Level level) {
        return newest("", Bookmark.START, limit, level);
    }

    /**
     * Reads the entries before a bookmark, the newest first: before {@link NewestPage#next}, or before the {@linkplain #find place of a
     * time}.
     *
     * @see #readNewest
     */
    public CompletionStage<NewestPage> readBefore(Bookmark place, int limit, Level level) {
        return newest("&from=" + Math.max(-1, place.offset() - 1), place, limit, level);
    }

    private CompletionStage<NewestPage> newest(String from, Bookmark place, int limit, Level level) {
        String query = "order=newest" + from + "&limit=" + limit + "&level=" + committed(level);
        return reader.stage(reader.fetch(
                place.placing(NodeRequest.read(selection.path() + query, place.logId())), ReplyJson::newestPage));
    }

    /**
     * Finds the place of a time in the log: before the first entry with this or a later timestamp. To read what happened
     * between two times, pass their bookmarks to {@link #read(Bookmark, Bookmark, int, Level)}.
     *
     * @param level as for {@link #read(Bookmark, int, Level)}
     * @return the committed end if no entry is that new. If all entries are, a bookmark that reads like {@link Bookmark#START}
     */
    public CompletionStage<Bookmark> find(Instant time, Level level) {
        String query = "since=" + time + "&until=" + time + "&limit=1&level=" + committed(level);
        return reader.stage(reader.fetch(NodeRequest.read(selection.path() + query, ""), reply -> {
            FeedPage page = ReplyJson.feedPage(reply, reply.logId(), false);
            return page.next().offset() > page.start()
                    ? page.next()
                    : new Bookmark(reply.logId(), Bookmark.START.offset());
        }));
    }

    /**
     * Reads a page without entries at the end of the log. The page has the id of the log, its start and its committed
     * end. A follower from {@link FeedPage#next} receives only newer entries.
     *
     * @param level as for {@link #read(Bookmark, int, Level)}
     */
    public CompletionStage<FeedPage> readEnd(Level level) {
        return reader.stage(page("end", Bookmark.START, 1, level));
    }

    /**
     * Follows the feed from a bookmark. Each subscriber receives every entry once, in order, until the subscriber
     * cancels or the client is closed. If a connection breaks, the client continues at another node.
     */
    public Flow.Publisher<FeedEvent> follow(Bookmark from) {
        Objects.requireNonNull(from, "from");
        return reader.publisher(() -> new FeedEvents(selection, from, reader::passed));
    }

    /**
     * Follows the feed from a bookmark, and passes one event after another to a handler until the follower or the client is closed.
     *
     * @param handler may block. A handler that throws an exception receives no more events, and {@link Follower#ended}
     *     completes with that exception
     */
    public Follower follow(Bookmark from, Consumer<? super FeedEvent> handler) {
        return reader.follow(new FeedEvents(selection, from, reader::passed), handler);
    }

    /** @see LogStream#readLast */
    CompletionStage<FeedPage> readLast() {
        return reader.stage(page("last", Bookmark.START, 1, Level.LINEARIZABLE));
    }

    /** @see LogStream#readAll */
    CompletionStage<FeedPage> readAll() {
        return reader.stage(all());
    }

    /** Starts again if a trim overtakes the read, so that the result has no gap. */
    private CompletableFuture<FeedPage> all() {
        return page(Bookmark.START, MAX_PAGE_ENTRIES, Level.LINEARIZABLE)
                .thenCompose(first -> rest(first, first, new ArrayList<>(), false)
                        .exceptionallyCompose(failure -> NoAnswer.unwrap(failure) instanceof RefusedException refused
                                        && refused.type().equals("trimmed")
                                ? all()
                                : CompletableFuture.failedFuture(failure)));
    }

    /** Reads up to the committed end of the first page, so that writers cannot keep the read from ending. */
    private CompletableFuture<FeedPage> rest(
            FeedPage first, FeedPage latest, List<FeedEvent.Entry> entries, boolean lackedErased) {
        boolean lacksErased = lackedErased || latest.erased();
        entries.addAll(latest.entries());
        if (latest.next().offset() < first.committed()) {
            return page(latest.next(), MAX_PAGE_ENTRIES, Level.LINEARIZABLE)
                    .thenCompose(next -> rest(first, next, entries, lacksErased));
        }
        return CompletableFuture.completedFuture(ReadDetails.ofPage(lacksErased)
                .attachTo(new FeedPage(
                        List.copyOf(entries), latest.next(), first.trimmed(), first.start(), latest.committed())));
    }

    private CompletableFuture<FeedPage> page(Bookmark from, int limit, Level level) {
        return page(offset(from), from, limit, level);
    }

    private static String offset(Bookmark from) {
        return from.offset() < 0 ? "" : Long.toString(from.offset());
    }

    private CompletableFuture<FeedPage> page(String from, Bookmark place, int limit, Level level) {
        return fetch(from, place, limit, level, unparsed -> {
            FeedPage page = unparsed.parse();
            if (level == Level.COMMITTED) {
                reader.showed(page.committed());
            }
            return page;
        });
    }

    /** @param from the value of the parameter; empty for the first entry that the log still has */
    private <T> CompletableFuture<T> fetch(
            String from, Bookmark place, int limit, Level level, Function<FeedPages.Unparsed, T> parser) {
        String logId = place.logId();
        String query = (from.isEmpty() ? "" : "from=" + from + "&") + "limit=" + limit + "&level=" + committed(level);
        NodeRequest request = NodeRequest.read(selection.path() + selection.paging() + query, logId);
        return reader.fetch(place.placing(request).after(place.lastEntry().toString()), reply -> {
            Position last = place.lastEntry().furthest(Position.ofNode(reply.lastEntry())); // the node may lag behind
            reader.passed(last);
            // A node reports lost entries only for one stream.
            boolean isLossUnreported = from.isEmpty() && !selection.isStream();
            return parser.apply(new FeedPages.Unparsed(
                    reply.after(last.toString()), reply.logId().isEmpty() ? logId : reply.logId(), isLossUnreported));
        });
    }

    private static String committed(Level level) {
        if (level == Level.LOCAL) {
            throw new IllegalArgumentException("A feed has only committed entries: use COMMITTED or LINEARIZABLE");
        }
        return level.parameter();
    }
}
