package io.replicatedlog.client;

import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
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
                    options.origin()
                            .at(options.expectedEnd().getAsLong())
                            .withLastEntry(options.origin().lastEntry()));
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
}
