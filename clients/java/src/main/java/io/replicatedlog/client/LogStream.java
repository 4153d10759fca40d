package io.replicatedlog.client;

import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A named stream: the messages of the log that carry the same name, such as all events of one order. A stream exists as
 * soon as it has a message. Created by {@link LogClient#stream}.
 *
 * <p>The entries of a stream have their offsets in the whole log, so these offsets have gaps. Readers receive only
 * committed entries.
 *
 * <p><b>Threads.</b> Thread-safe. Costs nothing to create. Uses the threads and connections of its client, and the
 * stages complete as those of the client do.
 *
 * <pre>{@code
 * LogStream order = log.stream("order-17");
 * order.append("paid");
 * }</pre>
 */
public class LogStream {

    private static final AppendOptions OPTIONS = new AppendOptions();

    private final LogWriter writer;
    private final LogReader reader;
    private final String name;

    /** @throws IllegalArgumentException if the log does not accept the name */
    LogStream(LogWriter writer, LogReader reader, String name) {
        this.writer = writer;
        this.reader = reader;
        this.name = NameOrPrefix.requireName(name);
    }

    /** For mocks, which override every method that is called. */
    protected LogStream() {
        this.writer = null;
        this.reader = null;
        this.name = "";
    }

    /**
     * Appends a message to this stream. The log stores all messages of a client in the order of the appends, whichever
     * streams they belong to.
     *
     * @return see {@link LogClient#append(String, WriteConcern)}
     * @throws IllegalArgumentException if the message is too large, or contains an unpaired surrogate
     */
    public CompletionStage<Appended> append(String message) {
        return append(message, OPTIONS);
    }

    /**
     * Appends a message with options. A condition concerns this stream, not the whole log:
     *
     * <pre>{@code
     * order.append("created", new AppendOptions().expectedEmpty()); // only as the first message
     * order.append("shipped", new AppendOptions().expectedEnd(all.next())); // only if there is nothing new
     * }</pre>
     *
     * @return see {@link LogClient#append(String, WriteConcern)}. If the condition does not hold, completes
     *     exceptionally with a {@link RefusedException} of the type {@code end-moved}
     * @throws IllegalArgumentException if the message is too large, or contains an unpaired surrogate
     */
    public CompletionStage<Appended> append(String message, AppendOptions options) {
        return writer.append(message, name, options);
    }

    /**
     * Appends several messages to this stream, under one key and one condition. The log stores all of them, with
     * consecutive offsets, or none.
     *
     * @return see {@link #append(String, AppendOptions)}; the offset is that of the first message
     * @throws IllegalArgumentException if there is no message, or one is too large or contains an unpaired surrogate
     */
    public CompletionStage<Appended> appendAll(List<String> messages, AppendOptions options) {
        AtomicAppend append = new AtomicAppend().addAll(name, messages);
        if (options.expectedEnd().isPresent()) {
            append = append.expect(
                    name,
                    new Bookmark(options.logId(), options.expectedEnd().getAsLong())
                            .withLastEntry(options.lastEntry()));
        }
        return writer.append(append, options.withoutCondition());
    }

    /**
     * Reads this stream, and appends the messages that a function returns, unless another writer was faster. Then it decides again:
     *
     * <pre>{@code
     * order.decide(entries -> isPaid(entries) && !isShipped(entries) ? List.of("shipped") : List.of());
     * }</pre>
     *
     * @see LogClient#decide
     */
    public CompletionStage<Optional<Appended>> decide(Function<List<FeedEvent.Entry>, List<String>> decision) {
        return decide(new DecideOptions(), decision);
    }

    /** Decides like {@link #decide(Function)}, with options. */
    public CompletionStage<Optional<Appended>> decide(
            DecideOptions options, Function<List<FeedEvent.Entry>, List<String>> decision) {
        return new Decision(
                        writer,
                        reader,
                        List.of(name),
                        options,
                        all -> new AtomicAppend().addAll(name, decision.apply(all.get(name))))
                .start();
    }

    /**
     * Reads all entries of this stream into memory, with every entry that was committed when the read started. Needs a
     * primary, like an append.
     *
     * <pre>{@code
     * FeedPage all = order.readAll().toCompletableFuture().join();
     * if (!all.trimmed() && isPaid(all.entries())) {
     *     order.append("shipped", new AppendOptions().expectedEnd(all.next()));
     * }
     * }</pre>
     *
     * @return {@link FeedPage#trimmed} says that the first entries are missing, or may be. A stream that has lost all
     *     its entries is like one that never existed. {@link FeedPage#erased} says that erased entries are left out
     */
    public CompletionStage<FeedPage> readAll() {
        return new Feed(reader, Selection.of(name)).readAll();
    }

    /**
     * Reads the newest entry of this stream, with the {@linkplain FeedPage#next expected end} for an append that
     * depends on this entry. Needs a primary, like an append.
     *
     * @return a page with one entry; with none if the stream is empty, or its newest entry is {@linkplain FeedPage#erased erased}
     */
    public CompletionStage<FeedPage> readLast() {
        return new Feed(reader, Selection.of(name)).readLast();
    }

    /**
     * Reads a page of this stream, with every entry that was committed when the read started. Needs a primary, like an
     * append.
     *
     * @return see {@link #read(long, int, Level)}
     * @deprecated use {@link LogClient#feed(String)}, whose bookmarks name their log
     */
    @Deprecated(since = "0.6.0")
    public CompletionStage<Page> read(long from, int limit) {
        return read(from, limit, Level.LINEARIZABLE);
    }

    /**
     * Reads a page of this stream. A page can have fewer entries than the limit; a page without entries is the end of
     * the stream. {@link Page#next} is the offset at which the next page starts, and the
     * {@linkplain AppendOptions#expectedEnd(long) expected end} for an append that depends on what was read.
     *
     * @param from the lowest offset; the stream need not have an entry there
     * @param limit the maximum number of entries, at least 1
     * @param level {@link Level#LINEARIZABLE}; or {@link Level#COMMITTED}, which any node can answer alone, possibly
     *     without the newest entries
     * @return completes exceptionally with a {@link RefusedException} if entries from {@code from} on were trimmed;
     *     {@link RefusedException#start} is then the first offset of the log
     * @deprecated use {@link LogClient#feed(String)}, whose bookmarks name their log
     */
    @Deprecated(since = "0.6.0")
    public CompletionStage<Page> read(long from, int limit, Level level) {
        return reader.get(
                path() + "?from=" + from + "&limit=" + limit + "&level=" + level.parameter(), ReplyJson::page);
    }

    /**
     * Reads the newest entry of this stream. Needs a primary, like an append.
     *
     * @return empty if the stream has no entries, or its newest entry is erased
     * @deprecated use {@link #readLast}
     */
    @Deprecated(since = "0.6.0")
    public CompletionStage<Optional<LogEvent.Entry>> last() {
        return reader.get(
                path() + "?from=last&level=" + Level.LINEARIZABLE.parameter(),
                reply -> ReplyJson.page(reply).entries().stream().findFirst());
    }

    /**
     * Follows this stream after a position, and passes one event after another to a handler. The handler receives each
     * entry of the stream once, in order, until the follower or the client is closed:
     *
     * <pre>{@code
     * Follower follower = order.follow(Position.START, event -> {
     *     if (event instanceof LogEvent.Entry entry) {
     *         save(entry.message(), entry.position().toString()); // in one transaction
     *     }
     * });
     * }</pre>
     *
     * <p>{@link LogEvent.Trimmed} says that the stream may have had entries that the handler has not received. There is
     * no {@link LogEvent.Cut}: if the log was replaced, {@link Follower#ended} completes with a
     * {@link LogReplacedException}.
     *
     * @param after the position of the last entry of this stream that the application has read, or
     *     {@link Position#START}
     * @param handler see {@link LogClient#follow(long, Level, Consumer)}
     * @deprecated use {@link LogClient#feed(String)}, whose bookmarks name their log
     */
    @Deprecated(since = "0.6.0")
    public Follower follow(Position after, Consumer<? super LogEvent> handler) {
        return reader.follow(events(Objects.requireNonNull(after, "after")), handler);
    }

    /**
     * Follows this stream after a position. Each subscriber receives the events of {@link #follow(Position, Consumer)}.
     *
     * @deprecated use {@link LogClient#feed(String)}, whose bookmarks name their log
     */
    @Deprecated(since = "0.6.0")
    public Flow.Publisher<LogEvent> follow(Position after) {
        Objects.requireNonNull(after, "after");
        return reader.publisher(() -> events(after));
    }

    private LogEvents events(Position after) {
        return new LogEvents(path(), new DeliveredStreamEntries(after), Level.COMMITTED);
    }

    private String path() {
        return "/api/v1/streams/" + name;
    }
}
