package io.replicatedlog.client;

import io.replicatedlog.client.internal.events.EventParser;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import java.util.List;
import java.util.function.Consumer;

/**
 * The events of a subscription to a {@link Feed}. Committed entries of one log never change, so an offset and the id of
 * the log are enough to continue on any node. The last entry shows a revert of disks. A bookmark without an id gets the id that the first node sends.
 *
 * <p>Not thread-safe.
 */
final class FeedEvents {

    private final Selection selection;
    private final Consumer<Position> passed;
    /** A bookmark of the log, with what is known of its ancestors. */
    private Bookmark log;

    /** The subscriber has all entries of the feed below this offset. */
    private long next;

    /** Set once a connection without the id of the log was given up. That happens only once, because a proxy may drop the header. */
    private boolean hasAskedAgain;

    private boolean mustReconnect;

    /** The last entry that the subscription has passed. */
    private Position last;

    /** @param passed receives each new value of {@link #last} */
    FeedEvents(Selection selection, Bookmark from, Consumer<Position> passed) {
        this.passed = passed;
        this.last = from.lastEntry();
        this.selection = selection;
        this.log = from;
        this.next = Math.max(0, from.offset()); // from 0, a node reports the entries that a feed has lost
    }

    /** Starts a connection, and returns the request that continues after the last converted event. */
    NodeRequest startConnection() {
        mustReconnect = false;
        return log.at(next)
                .placing(NodeRequest.read(
                        selection.path() + "from=" + next + "&level=" + Level.COMMITTED.parameter(), log.logId()))
                .after(last.toString());
    }

    /** @param sent the log whose events the node sends; empty if the node has not named it */
    void opened(String sent) {
        if (!sent.isEmpty() && !sent.equals(log.logId())) { // the node has compared the place
            log = new Bookmark(sent, 0);
        }
    }

    /**
     * @return the events to deliver
     * @throws LogReplacedException if the subscription cannot continue in the node's log
     */
    List<FeedEvent> receive(EventParser.Event event) {
        return switch (event.name()) {
            case "entry" -> ifNew(ReplyJson.feedEntry(event.data(), log.logId()));
            case "trimmed" -> ifNew(new FeedEvent.Trimmed(bookmark(event, "start")));
            case "position" -> ifNew(new FeedEvent.Progress(bookmark(event, "next")));
            case "cut" -> throw new LogReplacedException("The log was replaced; read it again from its start");
            default -> List.of(); // "erased", or an event of a later version
        };
    }

    private Bookmark bookmark(EventParser.Event event, String member) {
        JsonObject data = ClientJson.object(event.data());
        pass(Position.ofNode(data.getString("lastEntry", "")));
        return new Bookmark(log.logId(), ClientJson.number(data, member)).withLastEntry(last);
    }

    private void pass(Position entry) {
        last = last.furthest(entry);
        passed.accept(last);
    }

    private List<FeedEvent> ifNew(FeedEvent event) {
        long after = event instanceof FeedEvent.Entry entry
                ? entry.offset() + 1
                : event.bookmark().offset();
        if (after <= next) {
            return List.of();
        }
        if (log.logId().isEmpty() && !hasAskedAgain) { // a node that had no log when the connection started has one now
            hasAskedAgain = true;
            mustReconnect = true;
            return List.of();
        }
        next = after;
        if (event instanceof FeedEvent.Entry entry) {
            pass(new Position(entry.offset(), entry.epoch()));
        }
        return List.of(event);
    }

    /** Returns whether the client must replace the connection by another one to the same node. */
    boolean mustReconnect() {
        return mustReconnect;
    }
}
