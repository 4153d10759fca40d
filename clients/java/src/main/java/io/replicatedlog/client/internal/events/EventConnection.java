package io.replicatedlog.client.internal.events;

import io.replicatedlog.client.internal.http.BearerToken;
import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.http.Transport;
import io.replicatedlog.client.internal.threads.Serial;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * A connection to one node, which sends the events of the log as a stream. Detects a silent node, and reports to a
 * {@link Listener}.
 *
 * <p>Not thread-safe: the owner calls all methods in steps of one {@link Serial}, and the listener runs in steps, too.
 * The methods of the {@link Flow.Subscriber} are for the {@link Transport}, which may call them on any thread.
 */
public final class EventConnection implements Connection, Flow.Subscriber<List<ByteBuffer>> {

    /** The time after which a node without new events sends a comment. */
    private static final long HEARTBEAT_MS = 5_000;

    /** Receives the reports of a connection; none after {@link #close}. */
    public interface Listener {

        /**
         * The node sends a stream of events.
         *
         * @param logId the node's log; empty if the node has not named it
         */
        void opened(String logId);

        /** @param events the events that are complete now, in order; may be empty */
        void received(List<EventParser.Event> events);

        /** @param reply an answer that is not a stream of events */
        void refused(Reply reply);

        /**
         * The connection failed, or the node ended the stream.
         *
         * @param silentMs how long the node was silent, if this is the failure; 0 otherwise
         */
        void failed(String why, long silentMs);

        /**
         * The stream is silent.
         *
         * @param isEarly true if nothing has arrived but at its very start. A node sends more, so a proxy may hold the events back
         */
        void silent(long silentMs, boolean isEarly);

        /** The next entries may not continue the last ones: a new connection has to compare them. */
        void mustCompare();

        /** The request was not sent, because the application has supplied no usable token. */
        void lackedToken(String why);
    }

    private final Nodes nodes;
    private final int node;
    private final Serial steps;
    private final Listener listener;
    private final EventParser parser = new EventParser();
    private CompletableFuture<Reply> reply;

    /** Set by the transport before the body starts. */
    private volatile String logId = "";

    /** The body of the stream; {@code null} until the node sends one. */
    private Flow.Subscription body;

    /** Set while the connection waits for the answer, or for a requested part of the body. */
    private boolean isReading = true;

    private long openedMs;
    private long readingSinceMs;
    private boolean hasReceived;

    /** Cancels the next check for silence. */
    private Runnable cancelCheck = () -> {};

    private boolean isClosed;

    /** @param steps runs the listener, and the methods of this class */
    public EventConnection(Nodes nodes, int node, Serial steps, Listener listener) {
        this.nodes = nodes;
        this.node = node;
        this.steps = steps;
        this.listener = listener;
    }

    @Override
    public int node() {
        return node;
    }

    @Override
    public void open(NodeRequest request) {
        openedMs = nodes.time().nowMs();
        readingSinceMs = openedMs;
        reply = nodes.transport().stream(node, request, sent -> logId = sent, this);
        reply.whenComplete((other, failure) -> step(() -> answered(other, failure)));
        scheduleCheck();
    }

    @Override
    public void read() {
        if (!isReading) {
            isReading = true;
            readingSinceMs = nodes.time().nowMs();
            body.request(1);
        }
    }

    @Override
    public void close() {
        reply.cancel(true);
        cancelCheck.run();
        isClosed = true;
    }

    private void step(Runnable step) {
        steps.execute(() -> {
            if (!isClosed) {
                step.run();
            }
        });
    }

    /**
     * Handles any answer but a stream. The future also completes after a stream, whose end {@link #onComplete} reports.
     */
    private void answered(Reply other, Throwable failure) {
        if (failure instanceof BearerToken.UnusableException) {
            listener.lackedToken(failure.getMessage());
        } else if (other == null) {
            listener.failed(NoAnswer.cause(failure), 0);
        } else if (body == null) {
            listener.refused(other);
        }
    }

    /** A node sends the first part at once, and then at least its comments. */
    private long silenceLimitMs() {
        return hasReceived ? HEARTBEAT_MS + nodes.answerTimeoutMs() : Math.max(HEARTBEAT_MS, nodes.answerTimeoutMs());
    }

    private void scheduleCheck() {
        long silentMs = isReading ? nodes.time().nowMs() - readingSinceMs : 0;
        if (silentMs >= silenceLimitMs()) {
            listener.silent(silentMs, readingSinceMs - openedMs < HEARTBEAT_MS / 2);
        } else {
            cancelCheck = nodes.time().after(silenceLimitMs() - silentMs, () -> step(this::scheduleCheck));
        }
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        step(() -> {
            listener.opened(logId);
            body = subscription;
            body.request(1);
        });
    }

    @Override
    public void onNext(List<ByteBuffer> part) {
        step(() -> {
            isReading = false;
            hasReceived = true;
            List<EventParser.Event> events = new ArrayList<>();
            part.forEach(bytes -> events.addAll(parser.read(bytes)));
            listener.received(events);
        });
    }

    @Override
    public void onError(Throwable failure) {
        step(() -> listener.failed(NoAnswer.cause(failure), 0));
    }

    @Override
    public void onComplete() {
        step(() -> listener.failed("the stream ended", 0));
    }
}
