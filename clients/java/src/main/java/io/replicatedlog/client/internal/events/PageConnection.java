package io.replicatedlog.client.internal.events;

import io.replicatedlog.client.internal.events.EventParser.Event;
import io.replicatedlog.client.internal.http.BearerToken;
import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.ProblemDocument;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.threads.Serial;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows the log with reads that wait for entries, and turns their pages into the events that a stream would have. This works behind a
 * proxy that holds an answer back until it is complete.
 *
 * <p>Not thread-safe: the owner calls all methods in steps of one {@link Serial}, and the listener runs in steps, too.
 */
public final class PageConnection implements Connection {

    /** The time for which a node waits for an entry. */
    public static final long WAIT_MS = 5_000;

    /** The shortest time between two reads that find nothing. A node does not wait for an offset beyond the end of its log. */
    private static final long IDLE_MS = 1_000;

    private static final Pattern FROM = Pattern.compile("(?<=[?&]from=)[0-9]+");

    private final Nodes nodes;
    private final Serial steps;
    private final EventConnection.Listener listener;
    private int node;
    private NodeRequest request;

    /** The offset of the next read. */
    private long from;

    /** The log of the first answer; {@code null} before that answer. */
    private String logId;

    /** Set if the latest read has found nothing. */
    private boolean isIdle;

    private long sentMs;
    private boolean isReading;

    /** Cancels the pending read, or the wait before it. */
    private Runnable cancel = () -> {};

    private boolean isClosed;

    public PageConnection(Nodes nodes, int node, Serial steps, EventConnection.Listener listener) {
        this.nodes = nodes;
        this.node = node;
        this.steps = steps;
        this.listener = listener;
    }

    @Override
    public int node() {
        return node;
    }

    /** Returns whether the node has answered a read. */
    private boolean isOpen() {
        return logId != null;
    }

    @Override
    public void open(NodeRequest first) {
        request = first;
        from = Long.parseLong(
                FROM.matcher(first.path()).results().findFirst().orElseThrow().group());
        read();
    }

    @Override
    public void read() {
        if (!isReading) {
            isReading = true;
            if (isIdle) {
                node = (node + 1) % nodes.names().size(); // a node that is cut off from the others has no news for ever
                cancel = nodes.time()
                        .after(Math.max(0, sentMs + IDLE_MS - nodes.time().nowMs()), () -> step(this::send));
            } else {
                send();
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        cancel.run();
    }

    private void step(Runnable step) {
        steps.execute(() -> {
            if (!isClosed) {
                step.run();
            }
        });
    }

    /** The first read does not wait: its answer shows that the node is alive. */
    private void send() {
        long waitMs = isOpen() ? WAIT_MS : 0;
        sentMs = nodes.time().nowMs();
        Matcher offset = FROM.matcher(request.path());
        String path = offset.replaceFirst(Long.toString(from)) + "&waitMs=" + waitMs;
        CompletableFuture<Reply> reply = nodes.send(node, request.to(path), waitMs + nodes.answerTimeoutMs());
        cancel = () -> reply.cancel(true);
        reply.whenComplete((answer, failure) -> step(() -> {
            if (failure instanceof BearerToken.UnusableException) {
                listener.lackedToken(failure.getMessage());
            } else if (failure != null) {
                long tookMs = nodes.time().nowMs() - sentMs;
                listener.failed(reply.isCancelled() ? NoAnswer.TIME_OUT : NoAnswer.cause(failure), tookMs);
            } else {
                answered(answer);
            }
        }));
    }

    private void answered(Reply reply) {
        if (reply.status() == 409 && isOpen()) { // the request has the place of the first read
            listener.mustCompare();
            return;
        }
        long trimmedTo = reply.status() == 410 ? ProblemDocument.of(reply).start() : -1;
        if (reply.status() != 200 && trimmedTo <= from) {
            listener.refused(reply);
            return;
        }
        boolean wasOpen = isOpen();
        long before = from;
        List<Event> events = new ArrayList<>();
        boolean continues = true;
        if (reply.status() == 200) {
            try {
                continues = convert(reply, events);
            } catch (RuntimeException e) {
                listener.failed("invalid page: " + e, 0);
                return;
            }
        } else {
            from = trimmedTo;
            events.add(new Event("trimmed", "{\"start\":" + from + "}"));
        }
        if (!wasOpen && reply.status() == 200) {
            logId = reply.logId();
            listener.opened(logId);
        }
        isIdle = wasOpen && from == before;
        isReading = !continues;
        listener.received(events);
        if (!continues && !isClosed) {
            listener.mustCompare();
        }
    }

    /** @return false if the page may not continue the entries that this connection has passed on */
    private boolean convert(Reply reply, List<Event> events) {
        JsonObject page = ClientJson.object(reply.body());
        long committed = ClientJson.number(page, "committed");
        if (isOpen() && !logId.isEmpty() && !reply.logId().isEmpty() && !logId.equals(reply.logId())) {
            return false;
        }
        if (page.getBoolean("erased", false)) {
            events.add(new Event("erased", "{}"));
        }
        page.getJsonArray("entries").forEach(entry -> events.add(new Event("entry", entry.toString())));
        from = Math.max(from, ClientJson.number(page, "next"));
        JsonObjectBuilder position = ClientJson.newObject().add("next", from);
        if (!request.lastEntry().isEmpty() && !reply.lastEntry().isEmpty() && committed >= from) {
            request = request.after(reply.lastEntry());
            position.add("lastEntry", reply.lastEntry());
        }
        events.add(new Event("position", position.build().toString()));
        return true;
    }
}
