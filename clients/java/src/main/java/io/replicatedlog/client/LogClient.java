package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.consumer.AsyncEntryHandler;
import io.replicatedlog.client.consumer.ConsumerInstances;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.EntryHandler;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.TestableUrls;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A client of the replicated log: appends messages, and reads and follows the log. The log stores each message once and
 * in the order of the appends, even if nodes fail meanwhile.
 *
 * <p><b>Threads.</b> Thread-safe. Only {@link #events}, {@link #close} and {@link Feed#readPages} block, and a pending request occupies no thread. Callbacks,
 * which are the dependent actions of the returned stages, run on the {@linkplain LogClientBuilder#executor executor} of
 * the client, one after another, in the order of the log. A callback may block, and may wait for other stages of the
 * client.
 *
 * <p>The stage that a method returns never waits for a callback or for the executor, so any way to wait for it ends. Futures
 * that the application builds on such a stage, for example with {@code allOf}, complete on a thread of the client. The result
 * of a callback does need the executor: another callback can wait for that result only with its {@code join} or {@code get}, and
 * only if the executor has a further thread.
 *
 * <p><b>Failures.</b> Stages complete exceptionally with a {@link LogException}.
 *
 * <p>Create one client per application, and share it:
 *
 * <pre>{@code
 * try (LogClient log = LogClient.of("http://localhost:8080", "http://localhost:8081", "http://localhost:8082")) {
 *     long offset = log.append("hello").toCompletableFuture().join().offset();
 * }
 * }</pre>
 */
public class LogClient implements AutoCloseable {

    private static final String ENTRIES = "/api/v1/entries";
    private static final String CLUSTER = "/api/v1/cluster";

    private static final AppendOptions OPTIONS = new AppendOptions();

    private final LogWriter writer;
    private final LogReader reader;
    private final ConsumerInstances consumers;
    private final Map<String, Long> rejectedEvents = new ConcurrentHashMap<>();
    private final Runnable stopThreads;
    private final Function<Class<?>, EventMapper> mappers;

    /** Creates a client that starts no consumers. */
    LogClient(LogWriter writer, LogReader reader, Runnable stopThreads) {
        this(writer, reader, new ConsumerInstances(null, null, false), stopThreads, DefaultMappers.FOR_CLASS::get);
    }

    /** @param stopThreads stops the threads of the client */
    LogClient(
            LogWriter writer,
            LogReader reader,
            ConsumerInstances consumers,
            Runnable stopThreads,
            Function<Class<?>, EventMapper> mappers) {
        this.mappers = mappers;
        this.consumers = consumers;
        this.writer = writer;
        this.reader = reader;
        this.stopThreads = stopThreads;
    }

    /** For proxies and mocks, which override every method that is called. */
    protected LogClient() {
        this(null, null, null);
    }

    /**
     * Creates a client with default settings.
     *
     * @param nodes the URLs of the nodes, such as {@code http://localhost:8080}. One URL is enough; with all of them
     *     the client also works while nodes are down. A user name and a password in a URL are ignored
     */
    public static LogClient of(String... nodes) {
        return builder(nodes).build();
    }

    /**
     * Returns a builder for a client with other settings:
     *
     * <pre>{@code
     * LogClient log = LogClient.builder("https://n1:8443", "https://n2:8443", "https://n3:8443")
     *         .token(() -> tokens.current())
     *         .timeout(Duration.ofSeconds(30))
     *         .build();
     * }</pre>
     */
    public static LogClientBuilder builder(String... nodes) {
        return new LogClientBuilder(nodes);
    }

    /**
     * Creates a client with the variables of the program {@code replicated-log}: the nodes in {@code REPLICATEDLOG_URL}, by default
     * {@code http://localhost:8080}, and {@linkplain LogClientBuilder#credentialsFromEnvironment its credentials}.
     * Once the extension for JUnit has started a log, the client uses that log, also if the client is older.
     */
    public static LogClient fromEnvironment() {
        String urls = LogClientBuilder.variable("REPLICATEDLOG_URL").orElse("http://localhost:8080");
        return new LogClientBuilder(new TestableUrls(TestableUrls.ofTest().orElse(urls)))
                .credentialsFromEnvironment()
                .build();
    }

    /**
     * Returns the blocking, typed calls of this client. Sends no request.
     *
     * @param type a sealed interface, whose records or classes are the events; or a single such class
     * @throws IllegalArgumentException if the classes cannot be listed, or two of them have one {@linkplain EventType type}
     * @throws IllegalStateException if the client has no {@linkplain LogClientBuilder#mapper mapper}, and finds none
     */
    public <E> Events<E> events(Class<E> type) {
        return new Events<>(this, writer, reader, new EventClasses<>(type, () -> mappers.apply(type)), any -> false);
    }

    /**
     * Appends a message. The stage completes once a majority of the nodes has stored the message:
     *
     * <pre>{@code
     * log.append("order 17 was paid").thenAccept(appended -> confirm(17, appended.offset()));
     * }</pre>
     *
     * @return see {@link #append(String, WriteConcern)}
     * @throws IllegalArgumentException if the message is too large, or contains an unpaired surrogate
     */
    public CompletionStage<Appended> append(String message) {
        return append(message, OPTIONS);
    }

    /**
     * Appends a message. The stage completes once the given number of nodes has stored the message.
     *
     * <p>The client sends one append request at a time. A write concern that has to wait for a node therefore delays
     * all later appends.
     *
     * <pre>{@code
     * log.append("order 17 was paid", WriteConcern.ALL);
     * }</pre>
     *
     * @return completes once enough nodes have stored the message. Completes exceptionally with
     *     {@link RefusedException} if the log refuses the message, and with {@link OutcomeUnknownException} or
     *     {@link UnavailableException} if the time-out expires. After a time-out, the appends that wait behind this one
     *     fail as well, with {@link UnavailableException}, so that no message overtakes another one
     * @throws IllegalArgumentException if the message is too large, or contains an unpaired surrogate
     */
    public CompletionStage<Appended> append(String message, WriteConcern w) {
        return append(message, OPTIONS.w(w));
    }

    /**
     * Appends a message with an idempotency key of the application, or with a condition:
     *
     * <pre>{@code
     * log.append("order 17 was paid", new AppendOptions().key("payment-17")); // once, even if the application repeats it
     * log.append("I lead", new AppendOptions().expectedEnd(42)); // only if the log still ends there
     * }</pre>
     *
     * @return see {@link #append(String, WriteConcern)}
     * @throws IllegalArgumentException if the message is too large, or contains an unpaired surrogate; or if the options
     *     expect an {@linkplain AppendOptions#expectedEmpty empty stream}
     */
    public CompletionStage<Appended> append(String message, AppendOptions options) {
        return writer.append(message, "", forWholeLog(options));
    }

    /**
     * Appends several messages under one key and one condition. The log stores all of them, with consecutive offsets,
     * or none.
     *
     * @return see {@link #append(String, WriteConcern)}; the offset is that of the first message
     * @throws IllegalArgumentException if there is no message, or as for {@link #append(String, AppendOptions)}
     */
    public CompletionStage<Appended> appendAll(List<String> messages, AppendOptions options) {
        return appendAll(AtomicAppend.withoutStream(messages), options);
    }

    /**
     * Appends to several streams. The log stores all messages if all conditions hold, and otherwise none.
     *
     * @return see {@link #append(String, WriteConcern)}; the offset is that of the first message. If a condition does
     *     not hold, completes exceptionally with a {@link RefusedException} that names the
     *     {@linkplain RefusedException#stream stream}
     * @throws IllegalArgumentException if there is no message, or one is too large or contains an unpaired surrogate
     */
    public CompletionStage<Appended> appendAll(AtomicAppend append) {
        return appendAll(append, OPTIONS);
    }

    /**
     * Appends to several streams, like {@link #appendAll(AtomicAppend)}, with options. A condition in the options
     * concerns the whole log.
     */
    public CompletionStage<Appended> appendAll(AtomicAppend append, AppendOptions options) {
        return writer.append(append, forWholeLog(options));
    }

    /**
     * Reads up to 64 streams, and appends what a function decides from their entries. If another writer was faster, reads the new
     * entries, and calls the function again, until the client's time-out:
     *
     * <pre>{@code
     * log.decide(List.of("stock-1", "stock-2"), new DecideOptions(), streams -> streams.values().stream().allMatch(Stock::hasOne)
     *         ? new AtomicAppend().add("stock-1", "-1").add("stock-2", "-1")
     *         : new AtomicAppend());
     * }</pre>
     *
     * @param decision gets the entries of each stream, and runs on the client's executor, outside of the caller's transaction. It is not called once the
     *     returned stage is cancelled or has timed out. {@link Events#decide} runs on the caller's thread
     * @return empty if the function's append has no message. Completes exceptionally with a {@link RefusedException} of the type
     *     {@code trimmed} or {@code erased} if a stream has lost entries, and with the function's exception
     * @throws IllegalArgumentException if there is no stream, or the options name another one
     */
    public CompletionStage<Optional<Appended>> decide(
            List<String> streams,
            DecideOptions options,
            Function<Map<String, List<FeedEvent.Entry>>, AtomicAppend> decision) {
        return new Decision(writer, reader, streams, options, decision).start();
    }

    private static AppendOptions forWholeLog(AppendOptions options) {
        if (options.expectedEnd().equals(OptionalLong.of(AppendOptions.EMPTY))) {
            throw new IllegalArgumentException("The message has no stream that could be empty; use stream(name)");
        }
        return options;
    }

    /**
     * Returns a named stream of this log, to append to and to read. Sends no request:
     *
     * <pre>{@code
     * log.stream("order-17").append("paid");
     * }</pre>
     *
     * @param name 1 to 200 of the characters {@code A-Z a-z 0-9 - _ . ~ :}
     * @throws IllegalArgumentException if the name has other characters or another length
     */
    public LogStream stream(String name) {
        return new LogStream(writer, reader, name);
    }

    /**
     * Lists streams in the order of their names, as one of the nodes knows them.
     *
     * @param prefix the beginning of the names; empty for all streams
     * @param after the last name of the previous page; empty for the first page
     * @param limit the maximum number of streams, from 1 to 10,000
     * @return empty at the end of the list
     */
    public CompletionStage<List<StreamInfo>> streams(String prefix, String after, int limit) {
        return reader.get(
                "/api/v1/streams?prefix=" + URLEncoder.encode(prefix, UTF_8) + "&after="
                        + URLEncoder.encode(after, UTF_8) + "&limit=" + limit,
                ReplyJson::streams);
    }

    /**
     * Erases the messages that one stream has so far. This cannot be undone, and needs the role
     * {@code log-eraser} or {@code log-admin}. The erasure keeps its place among this client's appends.
     *
     * <pre>{@code
     * log.erase("customer-17", "request 4711");
     * }</pre>
     *
     * @param reason stays in the log for ever; empty for none
     * @return completes once the erasure is committed. Completes exceptionally with a {@link RefusedException} of the type
     *     {@code nothing-to-erase} if no message is selected. After an {@link OutcomeUnknownException}, call the method again:
     *     that refusal then means that the messages are erased
     * @throws IllegalArgumentException if the name has a {@code *}; see {@link #erasePrefix(String, String)}
     */
    public CompletionStage<Erased> erase(String stream, String reason) {
        return erase(oneStream(stream), reason);
    }

    /**
     * Erases the messages from before a time, like {@link #erase(String, String)}.
     *
     * @param until not in the future
     */
    public CompletionStage<Erased> erase(String stream, Instant until, String reason) {
        return erase(oneStream(stream).add("until", until.toString()), reason);
    }

    /**
     * Erases all streams whose names start with a prefix, such as {@code mail-}; otherwise like {@link #erase(String, String)}.
     *
     * @throws IllegalArgumentException if the prefix is empty, or has a {@code *}
     */
    public CompletionStage<Erased> erasePrefix(String prefix, String reason) {
        return erase(streamsWith(prefix), reason);
    }

    /** Erases the messages from before a time, like {@link #erasePrefix(String, String)}. */
    public CompletionStage<Erased> erasePrefix(String prefix, Instant until, String reason) {
        return erase(streamsWith(prefix).add("until", until.toString()), reason);
    }

    /** A name that comes from a user must not select more than one stream. */
    private static JsonObjectBuilder oneStream(String stream) {
        if (stream.contains("*")) {
            throw new IllegalArgumentException(
                    "erase takes the name of one stream, not \"" + stream + "\"; for a prefix, call erasePrefix");
        }
        return ClientJson.newObject().add("streams", stream);
    }

    private static JsonObjectBuilder streamsWith(String prefix) {
        if (prefix.isEmpty() || prefix.contains("*")) {
            throw new IllegalArgumentException("erasePrefix takes the beginning of names, not empty and without a *,"
                    + " such as \"mail-\"; not \"" + prefix + '"');
        }
        return ClientJson.newObject().add("streams", prefix + '*');
    }

    /**
     * Erases the messages before a bookmark, like {@link #erase(String, String)}, also those that the log has trimmed. A call that
     * comes late or twice erases no newer entry, and none of another log.
     */
    public CompletionStage<Erased> eraseBefore(String stream, Bookmark end, String reason) {
        JsonObjectBuilder selection =
                oneStream(stream).add("before", end.offset()).add("trimmed", true);
        return erase(end.logId().isEmpty() ? selection : selection.add("logId", end.logId()), reason, end.lastEntry());
    }

    /** Erases the message of one committed entry, like {@link #erase(String, String)}. */
    public CompletionStage<Erased> eraseEntry(long offset, String reason) {
        return erase(ClientJson.newObject().add("offset", offset), reason);
    }

    private CompletionStage<Erased> erase(JsonObjectBuilder selection, String reason) {
        return erase(selection, reason, Position.START);
    }

    private CompletionStage<Erased> erase(JsonObjectBuilder selection, String reason, Position last) {
        byte[] body = selection.add("reason", reason).build().toString().getBytes(UTF_8);
        return reader.stage(writer.inOrder(() ->
                reader.fetch(NodeRequest.change("/api/v1/erase", body).after(last.asCondition()), ReplyJson::erased)));
    }

    /** Returns the feed of all committed entries, with or without a stream. Sends no request. */
    public Feed feed() {
        return new Feed(reader, Selection.WHOLE_LOG);
    }

    /**
     * Returns the feed of one stream, or of all streams with a prefix. Sends no request:
     *
     * <pre>{@code
     * log.feed("order-*").follow(Bookmark.START, event -> {
     *     if (event instanceof FeedEvent.Entry entry) {
     *         apply(entry.stream(), entry.message());
     *     }
     * });
     * }</pre>
     *
     * @param streams the {@linkplain #stream name} of a stream, or the beginning of names followed by {@code *}
     * @throws IllegalArgumentException if it is neither
     */
    public Feed feed(String streams) {
        return new Feed(reader, Selection.of(streams));
    }

    /**
     * Starts a consumer, which passes every entry of some streams to a handler, in order and at least once. The
     * consumer stores its position in the log, and continues there after a restart or on another machine:
     *
     * <pre>{@code
     * LogConsumer billing = log.consume("billing", "order-*", entry -> bill(entry.message()));
     * }</pre>
     *
     * <p>Of all instances with the same name, one is active. If the handler throws, it receives the entry again after
     * 1 s, 2 s and so on up to 1 min. The handler runs on the {@linkplain LogClientBuilder#executor executor}.
     *
     * @param name 1 to 191 of the characters {@code A-Z a-z 0-9 - _ . ~ :}
     * @param streams as for {@link #feed(String)}. A prefix selects the streams {@code consumer:NAME} and
     *     {@code failed:NAME} only if it starts with {@code consumer:} or {@code failed:}
     * @throws IllegalArgumentException if the name or the streams are invalid
     * @throws IllegalStateException if the client is closed
     */
    public LogConsumer consume(String name, String streams, EntryHandler handler) {
        return consume(name, streams, new ConsumerOptions(), handler);
    }

    /** Starts a consumer with options, like {@link #consume(String, String, EntryHandler)}. */
    public LogConsumer consume(String name, String streams, ConsumerOptions options, EntryHandler handler) {
        return consumers.start(name, streams, options, handler);
    }

    /** Starts a consumer whose handler acknowledges entries later; otherwise like {@link #consume(String, String, EntryHandler)}. */
    public LogConsumer consumeAsync(String name, String streams, ConsumerOptions options, AsyncEntryHandler handler) {
        return consumers.startAsync(name, streams, options, handler);
    }

    /** Returns the routes that list and change consumers. Most applications use {@link io.replicatedlog.client.consumer.Consumers}. */
    public ConsumerRoutes consumerRoutes() {
        return new ConsumerRoutes(writer, reader);
    }

    /**
     * Returns how many entries each running consumer of this client has set aside, by its name, for a health check. Entries that
     * an operator has retried or dismissed do not count. Sends no request.
     */
    public Map<String, Long> failedEntries() {
        return consumers.failedEntries();
    }

    /** Returns how many duplicates the inbox of each running consumer has dropped, if any, by the consumer's name. Sends no request. */
    public Map<String, Long> droppedDuplicates() {
        return consumers.duplicates();
    }

    /** Returns how many calls of an outbox with this client's {@link #events} have failed, by the simple name of its class of events. Sends no request. */
    public Map<String, Long> rejectedEvents() {
        return Map.copyOf(rejectedEvents);
    }

    void countRejected(Class<?> type) {
        rejectedEvents.merge(type.getSimpleName(), 1L, Long::sum);
    }

    /** Returns the {@linkplain LogConsumer#failure failure} of each consumer that has one, also if it has ended the consumer. Sends no request. */
    public Map<String, String> consumerFailures() {
        return consumers.failures();
    }

    /** Closes all consumers, and starts no further one. Call it before the handlers' database closes. Appends and reads keep working. */
    public void closeConsumers() {
        consumers.close();
    }

    /**
     * Completes when the client accepts another append. The client accepts a
     * {@linkplain LogClientBuilder#maxUnderWay limited number} of messages, and of bytes, that are not answered yet; an
     * append beyond the limit fails with {@link UnavailableException}. A caller that does not wait for the answers
     * waits for this stage before each append:
     *
     * <pre>{@code
     * for (String line : lines) {
     *     log.ready().toCompletableFuture().join();
     *     log.append(line).whenComplete(this::count);
     * }
     * }</pre>
     *
     * <p>The stage also waits while the pending appends would need more than a quarter of the
     * {@linkplain LogClientBuilder#timeout time-out} at the current speed of the log, and for up to 100 ms while the limit's number of callbacks wait.
     *
     * @return already complete if the client is below its limits; otherwise completes as soon as it is
     */
    public CompletionStage<Void> ready() {
        return writer.ready();
    }

    /**
     * Returns the reason why appends currently fail, for a health check. Uses only the state of the client, and sends
     * no request:
     *
     * <pre>{@code
     * log.failure().ifPresent(why -> logger.warning("The log accepts no appends: " + why));
     * }</pre>
     *
     * @return the latest failure of a node, if the current append request has been pending for longer than the
     *     {@linkplain LogClientBuilder#answerTimeout time-out of one node}; empty otherwise, also if no append is
     *     pending
     */
    public Optional<String> failure() {
        return writer.failure();
    }

    /**
     * Returns the end of the log, which is the offset of the next entry. Every token may ask for
     * {@link Level#COMMITTED}. The other levels need the role {@code log-reader}; a reader of some streams has {@link Feed#readEnd}:
     *
     * <pre>{@code
     * log.end(Level.LINEARIZABLE).thenAccept(end -> log.append("I lead", new AppendOptions().expectedEnd(end)));
     * }</pre>
     */
    public CompletionStage<Long> end(Level level) {
        if (level == Level.COMMITTED) {
            return reader.get(CLUSTER, reply -> ClientJson.number(reply.body(), "committed"));
        }
        return reader.get(
                ENTRIES + "?from=end&limit=1&level=" + level.parameter(),
                reply -> ClientJson.number(reply.body(), "end"));
    }

    /**
     * Returns the state of the cluster as one of the nodes knows it, in the format of {@code GET /api/v1/cluster}:
     *
     * <pre>{@code
     * log.cluster().thenAccept(cluster -> logger.info("The primary is " + cluster.getString("primary", "unknown")));
     * }</pre>
     */
    public CompletionStage<JsonObject> cluster() {
        return reader.get(CLUSTER, reply -> ClientJson.object(reply.body()));
    }

    /**
     * Closes the client. First {@linkplain LogConsumer#close closes} its consumers. Then accepts no more appends, and waits for pending appends and their callbacks, at most for the
     * {@linkplain LogClientBuilder#closeTimeout time-out}. Then fails the remaining appends, and ends all reads and
     * subscriptions.
     *
     * <p>Must not be called by a callback of this client: the callback would wait for itself.
     */
    @Override
    public void close() {
        CompletionStage<Void> consumersEnded = consumers.close();
        writer.close();
        reader.close();
        consumersEnded.thenRun(stopThreads);
    }
}
