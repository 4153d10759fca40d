package io.replicatedlog.client;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.client.UnavailableException.Reason;
import io.replicatedlog.client.internal.events.Connection;
import io.replicatedlog.client.internal.events.EventConnection;
import io.replicatedlog.client.internal.events.EventParser;
import io.replicatedlog.client.internal.events.PageConnection;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.ProblemDocument;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.http.Route;
import io.replicatedlog.client.internal.http.TokenGracePeriod;
import io.replicatedlog.client.internal.threads.Serial;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.logging.Logger;

/**
 * The subscription of one subscriber: reads the log as far as the subscriber requests, and delivers the events. If the
 * connection breaks or the node falls silent, the subscription connects to another node and continues after the last
 * delivered entry. If a node answers reads while its stream is silent, a proxy holds the events back; the subscription then
 * uses a {@link PageConnection} for good.
 *
 * <p>Thread-safe: all state changes run in steps, one after another. The subscriber runs on its own executor, where it
 * may block. Meanwhile the subscription reads a limited number of further events. A step may run after the call that
 * has added it has returned, so {@link #cancel} and {@link #close} first set a flag that is read before each event.
 */
final class Following implements Flow.Subscription, EventConnection.Listener {

    private static final Logger LOG = Logger.getLogger(Following.class.getName());

    /** The time without a stream after which the subscription logs a warning. */
    private static final long WARNING_DELAY_MS = 10_000;

    /** A connection without new events works if the node still sends something after this time. */
    private static final long LASTING_MS = 2_000;

    /** The number of undelivered events at which the subscription stops reading. */
    private static final int MAX_EVENTS = 256;

    /** The size of undelivered messages, in characters, at which the subscription stops reading. */
    private static final long MAX_CHARACTERS = 4 * 1024 * 1024;

    private final Nodes nodes;
    private final long timeoutMs;
    private final FeedEvents source;
    private final Flow.Subscriber<? super FeedEvent> subscriber;
    private final Executor callbacks;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Serial steps = new Serial(this::broke);

    /** Set once a node has left erased entries out. */
    private volatile boolean lacksErased;

    /** The events that the subscriber receives next. */
    private final Deque<FeedEvent> events = new ArrayDeque<>();

    /** The size of the messages in {@link #events}, and of those that the subscriber receives at present. */
    private long characters;

    /** The number of events that the subscriber has requested and not received. */
    private long demand;

    /** Set while the subscriber receives events. */
    private boolean isDelivering;

    /** The current connection; {@code null} for none. */
    private Connection connection;

    /** Set once the current connection has brought an event for the subscriber. */
    private boolean hasNewEvents;

    private long openedMs;

    /** Set once a connection has brought events or has lasted, until the next failure. A node may fail after its first line. */
    private boolean hasWorked;

    /** Set once streams are known not to arrive. */
    private boolean readsPages;

    /** Cancels the wait before the next connection; {@code null} if there is no wait. */
    private Runnable cancelBackOff;

    private final TokenGracePeriod token;

    /** The time since which no node has sent a stream; negative while one does, and after the warning. */
    private long withoutStreamSinceMs;

    /** The last failure, from the warning until a stream works again; otherwise {@code null}. */
    private volatile String failure;

    /** The time since which no request had a usable token; {@code null} if the latest request had one. */
    private Long withoutTokenSinceMs;

    /** Modified in steps. */
    private boolean isEnded;

    /** Set once the executor has the last signal. */
    private boolean hasLastSignal;

    /** Set by any thread once the subscriber must receive no further event. */
    private volatile boolean isStopped;

    /** Set by any thread once the subscriber must not receive the last signal either. */
    private volatile boolean isCancelled;

    /**
     * @param timeoutMs the time without a usable token after which the subscription fails
     * @param callbacks runs the subscriber, one signal after another
     */
    Following(
            Nodes nodes,
            FeedEvents source,
            long timeoutMs,
            Flow.Subscriber<? super FeedEvent> subscriber,
            Executor callbacks) {
        this.nodes = nodes;
        this.timeoutMs = timeoutMs;
        this.source = source;
        this.token = new TokenGracePeriod(nodes.hasToken());
        this.subscriber = subscriber;
        this.callbacks = callbacks;
    }

    /** @return completes when the subscriber receives no more signals */
    CompletableFuture<Void> start() {
        withoutStreamSinceMs = nodes.time().nowMs();
        callbacks.execute(() -> signal(() -> subscriber.onSubscribe(this)));
        return ended;
    }

    @Override
    public void request(long n) {
        steps.execute(() -> {
            if (n > 0) {
                demand = demand + n < 0 ? Long.MAX_VALUE : demand + n;
                proceed();
            } else {
                end(() -> subscriber.onError(new IllegalArgumentException(
                        "A subscriber must request at least 1 event, not " + n + " (Reactive Streams, rule 3.9)")));
            }
        });
    }

    @Override
    public void cancel() {
        isCancelled = true;
        isStopped = true;
        steps.execute(() -> end(() -> {}));
    }

    /** Completes the subscriber, because the client is closed. */
    void close() {
        isStopped = true;
        steps.execute(() -> end(subscriber::onComplete));
    }

    private void end(Runnable lastSignal) {
        if (!isEnded) {
            isEnded = true;
            isStopped = true;
            disconnect();
            if (cancelBackOff != null) {
                cancelBackOff.run();
            }
            events.clear();
            callbacks.execute(() -> {
                if (!isCancelled) {
                    signal(lastSignal);
                }
                ended.complete(null);
            });
            hasLastSignal = true;
        }
    }

    /** A step has thrown, so events may be missing. The subscriber can continue with a new subscription. */
    private void broke(Throwable cause) {
        isEnded = hasLastSignal; // the step may have been the end itself
        LogException failure =
                new UnavailableException(Reason.NODES, "An internal step of the client failed: " + cause, cause);
        end(() -> subscriber.onError(failure));
        LOG.log(WARNING, "A subscription has ended", failure);
    }

    /** Calls a method of the subscriber. A subscriber must not throw; after an exception the subscription is cancelled. */
    private void signal(Runnable signal) {
        try {
            signal.run();
        } catch (Throwable e) {
            cancel();
            LOG.log(WARNING, "A subscriber threw an exception; its subscription is cancelled", e);
        }
        Thread.interrupted(); // the next signal has a flag of its own
    }

    /** Delivers the next events, and reads further ones, as far as the demand and the limits allow. */
    private void proceed() {
        if (!isEnded && !isDelivering && demand > 0 && !events.isEmpty()) {
            deliver();
        }
        if (!isEnded && demand > events.size() && events.size() < MAX_EVENTS && characters < MAX_CHARACTERS) {
            if (connection == null) {
                connect();
            } else {
                connection.read();
            }
        }
    }

    private void deliver() {
        List<FeedEvent> next = new ArrayList<>();
        for (; demand > 0 && !events.isEmpty(); demand--) {
            next.add(events.remove());
        }
        long nextCharacters = charactersOf(next);
        isDelivering = true;
        callbacks.execute(() -> {
            for (int i = 0; i < next.size() && !isStopped; i++) {
                FeedEvent event = next.get(i);
                signal(() -> subscriber.onNext(event));
            }
            steps.execute(() -> {
                isDelivering = false;
                characters -= nextCharacters;
                proceed();
            });
        });
    }

    private static long charactersOf(List<FeedEvent> some) {
        return some.stream()
                .mapToLong(event ->
                        event instanceof FeedEvent.Entry entry ? entry.message().length() : 0)
                .sum();
    }

    private void connect() {
        Route.Next next = nodes.route().next(nodes.time().nowMs());
        if (next.waitMs() == 0) {
            open(
                    readsPages
                            ? new PageConnection(nodes, next.node(), steps, this)
                            : new EventConnection(nodes, next.node(), steps, this));
        } else if (cancelBackOff == null) {
            cancelBackOff = nodes.time()
                    .after(
                            next.waitMs(),
                            () -> steps.execute(() -> {
                                cancelBackOff = null;
                                proceed();
                            }));
        }
    }

    private void open(Connection next) {
        connection = next;
        hasNewEvents = false;
        connection.open(source.startConnection());
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public void opened(String logId) {
        if (connection instanceof PageConnection && !readsPages) {
            readsPages = true;
            LOG.warning(nodes.names().get(connection.node())
                    + " answers reads, but its server-sent events do not arrive; following"
                    + " with waiting reads instead. If a proxy is in between, turn its response buffering off");
        }
        source.opened(logId);
        token.accepted();
        withoutTokenSinceMs = null;
        openedMs = nodes.time().nowMs();
    }

    @Override
    public void received(List<EventParser.Event> received) {
        for (EventParser.Event event : received) {
            if (connection != null) {
                receive(event);
            }
        }
        if (hasNewEvents || nodes.time().nowMs() - openedMs >= LASTING_MS) {
            hasWorked = true;
            failure = null;
            withoutStreamSinceMs = -1;
        }
        proceed();
    }

    private void receive(EventParser.Event event) {
        int node = connection.node();
        try {
            lacksErased = lacksErased || "erased".equals(event.name());
            List<FeedEvent> next = source.receive(event);
            if (!next.isEmpty()) {
                nodes.route().succeeded(node); // only new events count: a stream without any is no success
                hasNewEvents = true;
            }
            events.addAll(next);
            characters += charactersOf(next);
        } catch (LogReplacedException e) {
            end(() -> subscriber.onError(e));
        } catch (RuntimeException e) {
            LOG.log(WARNING, () -> nodes.names().get(node) + " sent an invalid event: " + e);
            nodes.route().failed(node, nodes.time().nowMs(), 0, 0);
            disconnect();
        }
        if (source.mustReconnect()) {
            disconnect();
        }
    }

    @Override
    public void refused(Reply reply) {
        withoutTokenSinceMs = null;
        if (token.isFinal(reply, nodes.time().nowMs())) {
            RefusedException refused = RefusedException.of(ProblemDocument.of(reply));
            end(() -> subscriber.onError(refused));
        } else {
            reconnect(
                    reply.status() == 200 ? "the answer is not a stream of events" : "status " + reply.status(),
                    reply.retryAfterMs(),
                    0);
        }
    }

    @Override
    public void failed(String why, long silentMs) {
        withoutTokenSinceMs = null;
        reconnect(why, 0, silentMs);
    }

    @Override
    public void silent(long silentMs, boolean isEarly) {
        if (isEarly && !hasNewEvents) {
            int node = connection.node();
            disconnect();
            open(new PageConnection(nodes, node, steps, this));
        } else {
            failed("silent for " + silentMs + " ms", silentMs);
        }
    }

    @Override
    public void mustCompare() {
        disconnect();
        proceed();
    }

    @Override
    public void lackedToken(String why) {
        long nowMs = nodes.time().nowMs();
        if (withoutTokenSinceMs == null) {
            withoutTokenSinceMs = nowMs;
        }
        if (nowMs - withoutTokenSinceMs >= timeoutMs) {
            end(() -> subscriber.onError(new UnavailableException(Reason.NODES, "Timed out; " + why, null)));
        } else {
            reconnect(why, 0, 0);
        }
    }

    private void reconnect(String why, long retryAfterMs, long silentMs) {
        int node = connection.node();
        if (hasWorked) {
            hasWorked = false;
            withoutStreamSinceMs = nodes.time().nowMs();
        }
        warnOnce(node, why);
        disconnect();
        nodes.route().failed(node, nodes.time().nowMs(), retryAfterMs, silentMs);
        proceed();
    }

    /** Logs a warning if no node has sent a stream for some time. */
    private void warnOnce(int node, String why) {
        if (withoutStreamSinceMs >= 0 && nodes.time().nowMs() - withoutStreamSinceMs >= WARNING_DELAY_MS) {
            withoutStreamSinceMs = -1;
            failure = "no node has sent a stream of events for " + WARNING_DELAY_MS / 1_000 + " s; last failure: "
                    + nodes.names().get(node) + ": " + why;
            LOG.warning("Cannot follow the log: " + failure);
        }
    }

    /** @see Follower#failure */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** @see Follower#erased */
    boolean lacksErased() {
        return lacksErased;
    }
}
