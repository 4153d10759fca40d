package io.replicatedlog.client;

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
final class EventConnection implements Flow.Subscriber<List<ByteBuffer>> {

    /** The time after which a node without new events sends a comment. */
    private static final long HEARTBEAT_MS = 5_000;

    /** Receives the reports of a connection; none after {@link #close}. */
    interface Listener {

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

    private long readingSinceMs;

    /** Cancels the next check for silence. */
    private Runnable cancelCheck = () -> {};

    private boolean isClosed;

    /** @param steps runs the listener, and the methods of this class */
    EventConnection(Nodes nodes, int node, Serial steps, Listener listener) {
        this.nodes = nodes;
        this.node = node;
        this.steps = steps;
        this.listener = listener;
    }

    int node() {
        return node;
    }

    /** Returns whether the node has sent a stream of events. */
    boolean isOpen() {
        return body != null;
    }

    /** Sends the request for the stream, whose first part is read without a call of {@link #read}. */
    void open(NodeRequest request) {
        readingSinceMs = nodes.time().nowMs();
        reply = nodes.transport().stream(node, request, sent -> logId = sent, this);
        reply.whenComplete((other, failure) -> step(() -> answered(other, failure)));
        scheduleCheck();
    }

    /** Requests the next part of the stream, unless the connection already waits for one. */
    void read() {
        if (!isReading) {
            isReading = true;
            readingSinceMs = nodes.time().nowMs();
            body.request(1);
        }
    }

    void close() {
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
            listener.failed(failure.toString(), 0);
        } else if (body == null) {
            listener.refused(other);
        }
    }

    private void scheduleCheck() {
        long limitMs = HEARTBEAT_MS + nodes.answerTimeoutMs();
        cancelCheck = nodes.time()
                .after(
                        limitMs,
                        () -> step(() -> {
                            if (isReading && nodes.time().nowMs() - readingSinceMs >= limitMs) {
                                listener.failed("silent for " + limitMs + " ms", limitMs);
                            } else {
                                scheduleCheck();
                            }
                        }));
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
            List<EventParser.Event> events = new ArrayList<>();
            part.forEach(bytes -> events.addAll(parser.read(bytes)));
            listener.received(events);
        });
    }

    @Override
    public void onError(Throwable failure) {
        step(() -> listener.failed(failure.toString(), 0));
    }

    @Override
    public void onComplete() {
        step(() -> listener.failed("the stream ended", 0));
    }
}
