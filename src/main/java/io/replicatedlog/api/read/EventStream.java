package io.replicatedlog.api.read;

import static java.util.logging.Level.FINE;

import io.replicatedlog.reading.Cursor;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.reading.TextOutput;
import io.replicatedlog.time.Clock;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Sends events to one client as server-sent events. Uses a thread only while it sends. A text without an entry follows after each
 * {@value #HEARTBEAT_MS} ms of silence, to detect a disconnected client; the first one is sent at once and confirms the connection. The
 * stream ends when the node has been cut off from the cluster for {@value #CUT_OFF_MS} ms, because it would miss new entries.
 *
 * <p>Not thread-safe: runs do not overlap.
 */
final class EventStream implements Runnable {

    private static final Logger LOG = Logger.getLogger(EventStream.class.getName());

    private static final long HEARTBEAT_MS = 5_000;

    private static final long CUT_OFF_MS = 10_000;

    /** The delay after which a client reconnects, in milliseconds. */
    private static final int RETRY_MS = 1_000;

    private final Cursor cursor;
    private final Supplier<ReadFormat.Events> texts;
    private final Node node;
    private final Clock clock;
    private final long startMs;
    private final long untilMs;
    private final Client client;
    private final Executor executor;
    private final Runnable whenOver;

    /** The time of the last text. */
    private long sentMs;

    /**
     * The state of the node that ends a stream.
     *
     * @param mustEnd whether the node stops, or has revoked the client's token
     * @param hasPrimary whether the node receives heartbeats from a primary, or is a primary with a quorum, and can
     *     store entries; otherwise it is cut off
     * @param lastContactMs when the node last heard from its primary or its quorum, on the clock
     */
    record Node(BooleanSupplier mustEnd, BooleanSupplier hasPrimary, LongSupplier lastContactMs) {}

    /**
     * The receiver of the events.
     *
     * @param out may block; a failure ends the stream
     * @param whenSent runs when no event is left in memory
     */
    record Client(OutputStream out, Runnable whenSent) {}

    /**
     * @param texts supplies an empty collection for each write
     * @param untilMs the end of the stream, on the clock
     * @param whenOver runs once, when the stream ends
     */
    EventStream(
            Cursor cursor,
            Supplier<ReadFormat.Events> texts,
            Node node,
            Clock clock,
            long untilMs,
            Client client,
            Executor executor,
            Runnable whenOver) {
        this.cursor = cursor;
        this.texts = texts;
        this.node = node;
        this.clock = clock;
        this.startMs = clock.nowMs();
        this.untilMs = untilMs;
        this.client = client;
        this.executor = executor;
        this.whenOver = whenOver;
    }

    /** Starts the stream. */
    @Override
    public void run() {
        run(() -> {
            send("retry: " + RETRY_MS + "\n" + texts.get().idle(cursor));
            return sendAll();
        });
    }

    /** Ends the stream instead of starting it. A client of another history learns where the log has left that history, and
     * reconnects from there. */
    void refuse(Throwable cause) {
        run(() -> {
            if (cause instanceof OtherLogException other) {
                ReadFormat.Events cut = texts.get();
                cut.cut(other.lost().map(OtherLogException.Lost::from).orElse(0L));
                send(cut);
            }
            return false;
        });
    }

    /**
     * Sends all available events, then waits for more without a thread.
     *
     * @return whether the stream is waiting; if not, it has ended
     */
    private boolean sendAll() throws IOException {
        while (!node.mustEnd().getAsBoolean() && clock.nowMs() < untilMs) {
            ReadFormat.Events events = texts.get();
            if (cursor.advance(events)) {
                if (cursor.isOfAnotherHistory()) {
                    return false; // the next connection finds out why
                }
                send(events);
                continue;
            }
            if (clock.nowMs() - sentMs >= HEARTBEAT_MS) {
                send(texts.get().idle(cursor));
            }
            long nowMs = clock.nowMs();
            long wakeMs = Math.min(sentMs + HEARTBEAT_MS, untilMs);
            long cutOffMs = Math.max(startMs, node.lastContactMs().getAsLong()) + CUT_OFF_MS;
            if (nowMs < cutOffMs) {
                wakeMs = Math.min(wakeMs, cutOffMs);
            } else if (!node.hasPrimary().getAsBoolean()) {
                return false;
            }
            cursor.await(Math.max(0, wakeMs - nowMs)).thenRunAsync(() -> run(this::sendAll), executor);
            return true;
        }
        return false;
    }

    /** A part of the stream; returns whether the stream continues. */
    private interface Step {
        boolean run() throws IOException;
    }

    private void run(Step step) {
        boolean goesOn = false;
        try {
            goesOn = step.run();
        } catch (IOException | RuntimeException e) {
            LOG.log(FINE, "An event stream failed", e);
        } finally {
            if (!goesOn) {
                whenOver.run();
            }
        }
    }

    private void send(String text) throws IOException {
        send(out -> out.append(text));
    }

    private void send(ReadFormat.Text text) throws IOException {
        TextOutput out = new TextOutput(client.out());
        text.writeTo(out);
        out.flush();
        client.whenSent().run();
        sentMs = clock.nowMs();
    }
}
