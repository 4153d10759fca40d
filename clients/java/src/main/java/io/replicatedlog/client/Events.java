package io.replicatedlog.client;

import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.internal.http.ProblemDocument;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Typed events, with calls that block. Created by {@link LogClient#events}:
 *
 * <pre>{@code
 * Events<OrderEvent> orders = log.events(OrderEvent.class);
 * orders.append("order-17", new Paid(1200)); // {"type":"paid","cents":1200}
 * orders.decide("order-17", past -> isDue(past) ? List.of(new Shipped()) : List.of());
 * orders.consume("billing", "order-*", entry -> bill(entry.data()));
 * }</pre>
 *
 * <p><b>Failures.</b> A call throws the plain {@link LogException}. At its deadline or an interrupt, that is an {@link OutcomeUnknownException}
 * if a change is under way, and otherwise an {@link UnavailableException}. The interrupt stays set. A message that is no event of
 * these classes causes an {@link UnreadableEventException}.
 *
 * <p><b>Threads.</b> Immutable. The appends of many threads share requests. No append is part of a database's transaction.
 */
public class Events<E> {
    private static final AppendOptions OPTIONS = new AppendOptions();
    private static final int PAGE_ENTRIES = 1_000;

    private final LogClient log;
    private final LogWriter writer;
    private final LogReader reader;
    private final EventClasses<E> classes;
    private final Predicate<String> isIgnored;
    private final boolean acceptsGaps;

    Events(LogClient log, LogWriter writer, LogReader reader, EventClasses<E> classes, Predicate<String> isIgnored) {
        this(log, writer, reader, classes, isIgnored, false);
    }

    private Events(
            LogClient log,
            LogWriter writer,
            LogReader reader,
            EventClasses<E> classes,
            Predicate<String> isIgnored,
            boolean acceptsGaps) {
        this.acceptsGaps = acceptsGaps;
        this.log = log;
        this.writer = writer;
        this.reader = reader;
        this.classes = classes;
        this.isIgnored = isIgnored;
    }

    /** For mocks, which override every method that is called. */
    protected Events() {
        this(null, null, null, null, null);
    }

    /** Returns these events with a shorter deadline for each call. Default: the {@linkplain LogClientBuilder#timeout time-out} of the client. */
    public Events<E> timeout(Duration limit) {
        if (limit.toMillis() < 1) {
            throw new IllegalArgumentException("Invalid time-out " + limit + ": expected 1 ms or more");
        }
        return new Events<>(log, writer, reader.withTimeout(limit.toMillis()), classes, isIgnored, acceptsGaps);
    }

    /** Returns these events, which skip the given types for which they have no class. {@code "*"} skips all, and logs each once. */
    public Events<E> ignoring(String... types) {
        List<String> named = List.of(types);
        return new Events<>(
                log,
                writer,
                reader,
                classes,
                isIgnored.or(named::contains).or(type -> {
                    boolean isSkipped = named.contains("*");
                    if (isSkipped) {
                        classes.reportSkipped(type);
                    }
                    return isSkipped;
                }),
                acceptsGaps);
    }

    /**
     * Returns these events, whose {@code read}, {@code readNewest} and {@code follow} leave out the erased and trimmed events of one
     * stream, as they do for a prefix. Otherwise those calls throw a {@link RefusedException} of the type {@code erased} or {@code trimmed}
     * when they reach the gap. A decision has its own {@link DecideOptions}.
     */
    public Events<E> acceptingGaps() {
        return new Events<>(log, writer, reader, classes, isIgnored, true);
    }

    /** Appends an event, and returns once a majority of the nodes has stored it. */
    public Appended append(String stream, E event) {
        return append(stream, event, OPTIONS);
    }

    /** Appends an event with a key, a condition on its stream, or another write concern. */
    public Appended append(String stream, E event, AppendOptions options) {
        return deadline().change(() -> log.stream(stream).append(toMessage(event), options));
    }

    /** Appends all events, or none. The result has the offset of the first one. */
    public Appended appendAll(String stream, List<? extends E> events) {
        return appendAll(Map.of(stream, events));
    }

    /** Appends all events of several streams, or none. */
    public Appended appendAll(Map<String, ? extends List<? extends E>> events) {
        return deadline().change(() -> log.appendAll(atomic(events)));
    }

    /**
     * Reads a stream, and appends the events that a function returns. If another writer was faster, it decides again, as
     * {@link LogClient#decide} does. The function runs on the caller's thread, and so in the caller's transaction. The append does not.
     *
     * @return empty if the function has returned no event
     */
    public Optional<Appended> decide(String stream, Function<List<E>, List<? extends E>> decision) {
        return decide(stream, new DecideOptions(), decision);
    }

    /** Decides like {@link #decide(String, Function)}, with options. */
    public Optional<Appended> decide(
            String stream, DecideOptions options, Function<List<E>, List<? extends E>> decision) {
        return decideAll(List.of(stream), options, past -> Map.of(stream, decision.apply(past.get(stream))));
    }

    /** Decides like {@link #decide(String, Function)} from up to 64 streams. The function returns the new events of each stream. */
    public Optional<Appended> decideAll(
            List<String> streams,
            DecideOptions options,
            Function<Map<String, List<E>>, Map<String, ? extends List<? extends E>>> decision) {
        return new Decision(writer, reader, streams, options, entries -> {
                    Map<String, List<E>> past = new LinkedHashMap<>();
                    entries.forEach((stream, all) ->
                            past.put(stream, typed(all).map(StoredEvent::data).toList()));
                    return atomic(decision.apply(past));
                })
                .run(deadline());
    }

    /**
     * Returns all events of one stream, as {@link #decide} sees them.
     *
     * @throws RefusedException of the type {@code trimmed} or {@code erased} if the stream has lost events
     */
    public List<E> history(String stream) {
        List<E> all = new ArrayList<>();
        new Decision(writer, reader, List.of(stream), new DecideOptions(), entries -> {
                    typed(entries.get(stream)).map(StoredEvent::data).forEach(all::add);
                    return new AtomicAppend();
                })
                .readOnly(deadline());
        return List.copyOf(all);
    }

    /** Reads a stream or a prefix from its start, like {@link #read(String, Bookmark)}. */
    public Stream<StoredEvent<E>> read(String streams) {
        return read(streams, Bookmark.START);
    }

    /**
     * Reads a stream or a prefix up to its present end. Further pages are read on demand, each with a deadline of its own.
     *
     * @throws RefusedException if one stream has lost events; see {@link #acceptingGaps}
     */
    public Stream<StoredEvent<E>> read(String streams, Bookmark from) {
        Feed feed = feed(streams);
        Function<Bookmark, FeedPage> pages =
                place -> deadline().read(() -> feed.read(place, PAGE_ENTRIES, Level.LINEARIZABLE));
        FeedPage first = pages.apply(from);
        if (first.trimmed() && rejectsGaps(streams)) {
            throw gap("trimmed", streams, first.start());
        }
        return Stream.iterate(
                        first,
                        Objects::nonNull,
                        page -> page.next().offset() < first.committed() ? pages.apply(page.next()) : null)
                .flatMap(page -> typed(page.entries()));
    }

    /**
     * Reads the newest events of a stream or a prefix, the newest first.
     *
     * @throws RefusedException if one stream has lost some of those; see {@link #acceptingGaps}
     */
    public List<StoredEvent<E>> readNewest(String streams, int limit) {
        Feed feed = feed(streams);
        Deadline deadline = deadline();
        int most = Math.min(limit, PAGE_ENTRIES);
        List<StoredEvent<E>> found = new ArrayList<>();
        NewestPage page = deadline.read(() -> feed.readNewest(most, Level.LINEARIZABLE));
        while (true) {
            typed(page.entries()).limit(limit - found.size()).forEach(found::add);
            if (found.size() < limit && page.trimmed() && rejectsGaps(streams)) {
                throw gap("trimmed", streams, -1);
            }
            if (found.size() == limit || !page.hasMore()) {
                return List.copyOf(found);
            }
            Bookmark next = page.next();
            page = deadline.read(() -> feed.readBefore(next, most, Level.LINEARIZABLE));
        }
    }

    /**
     * Passes each event from a bookmark on to a handler, in the background, as {@link Feed#follow(Bookmark, Consumer)} does. The follower
     * {@linkplain Follower#ended ends} at an unreadable event, and with a {@link RefusedException} if a trim overtakes it,
     * or one stream has lost events; see {@link #acceptingGaps}.
     */
    public Follower follow(String streams, Bookmark from, Consumer<? super StoredEvent<E>> handler) {
        AtomicBoolean hasPlace = new AtomicBoolean(from.offset() >= 0);
        Feed feed = log.feed(streams); // without the deadline of these events
        return (rejectsGaps(streams) ? feed.withErased() : feed).follow(from, event -> {
            boolean hadPlace = hasPlace.getAndSet(true);
            switch (event) {
                case FeedEvent.Entry entry -> typed(entry).ifPresent(handler);
                case FeedEvent.Trimmed(Bookmark start) when hadPlace -> throw overtakenByTrim(start.offset());
                case FeedEvent.Trimmed(Bookmark start)
                when rejectsGaps(streams) -> throw gap("trimmed", streams, start.offset());
                case FeedEvent.Trimmed _, FeedEvent.Progress _ -> {}
            }
        });
    }

    private static RefusedException overtakenByTrim(long start) {
        String why = "Events below offset " + start + " were trimmed before they were read";
        return new RefusedException(new ProblemDocument(0, "trimmed", why, true, start, -1, ""));
    }

    /** Starts a consumer in the background, as {@link LogClient#consume} does. An unreadable event fails like one whose handler throws. */
    public LogConsumer consume(String name, String streams, EventHandler<E> handler) {
        return consume(name, streams, new ConsumerOptions(), handler);
    }

    /** Starts a consumer with options. */
    public LogConsumer consume(String name, String streams, ConsumerOptions options, EventHandler<E> handler) {
        Objects.requireNonNull(handler, "handler");
        return log.consume(name, streams, options, entry -> {
            Optional<E> event =
                    entry.erasure() ? Optional.empty() : toEvent(entry.message(), entry.offset(), entry.stream());
            if (event.isPresent() || entry.erasure()) {
                handler.handle(new DeliveredEvent<>(event, entry, this));
            }
        });
    }

    /** Erases what one stream has so far, as {@link LogClient#erase(String, String)} does. */
    public Erased erase(String stream, String reason) {
        return deadline().change(() -> log.erase(stream, reason));
    }

    /** Erases what all streams with a prefix have so far, as {@link LogClient#erasePrefix(String, String)} does. */
    public Erased erasePrefix(String prefix, String reason) {
        return deadline().change(() -> log.erasePrefix(prefix, reason));
    }

    /**
     * Returns the message of an event, as for a row of an outbox.
     *
     * @throws IllegalArgumentException if the mapper cannot write the event as a JSON object
     */
    public String toMessage(E event) {
        return classes.toMessage(event);
    }

    /** Returns the class or the sealed interface of these events. */
    public Class<E> type() {
        return classes.root();
    }

    /** Returns the name that the mapper gives to a Java field of an event, such as {@code event_id} for {@code eventId}. */
    public String jsonName(E event, String field) {
        return classes.jsonName(event, field);
    }

    /** Returns the event of a message; empty for an {@linkplain #ignoring ignored} type. */
    public Optional<E> toEvent(String message) {
        return classes.toEvent(message, isIgnored, () -> "The message");
    }

    /** Adds one to {@link LogClient#rejectedEvents}. The outbox calls this method; applications do not. */
    public void countRejected() {
        log.countRejected(type());
    }

    private Optional<E> toEvent(String message, long offset, String stream) {
        return classes.toEvent(message, isIgnored, () -> "Entry " + offset + " of " + stream);
    }

    private Stream<StoredEvent<E>> typed(List<FeedEvent.Entry> entries) {
        return entries.stream().flatMap(entry -> typed(entry).stream());
    }

    /** Only a feed that {@linkplain #rejectsGaps rejects gaps} has erased entries. */
    private Optional<StoredEvent<E>> typed(FeedEvent.Entry entry) {
        if (entry.erased()) {
            throw gap("erased", entry.stream(), -1);
        }
        return toEvent(entry.message(), entry.offset(), entry.stream()).map(event -> new StoredEvent<>(event, entry));
    }

    /** A state that is built from a part of a stream is wrong. Among the many streams of a prefix, gaps are normal. */
    private boolean rejectsGaps(String streams) {
        return !acceptsGaps && Selection.of(streams).isStream();
    }

    /** @param start the first offset of the log; -1 if unknown */
    private static RefusedException gap(String type, String stream, long start) {
        String why = stream + " has " + type + " events, so its state is unknown; acceptingGaps() reads without them";
        return new RefusedException(new ProblemDocument(0, type, why, true, start, -1, stream));
    }

    private AtomicAppend atomic(Map<String, ? extends List<? extends E>> events) {
        AtomicAppend append = new AtomicAppend();
        for (var stream : events.entrySet()) {
            append = append.addAll(
                    stream.getKey(),
                    stream.getValue().stream().map(this::toMessage).toList());
        }
        return append;
    }

    private Feed feed(String streams) {
        Feed feed = new Feed(reader, Selection.of(streams));
        return rejectsGaps(streams) ? feed.withErased() : feed;
    }

    private Deadline deadline() {
        return new Deadline(reader.timeoutMs());
    }
}
