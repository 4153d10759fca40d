package io.replicatedlog.api.read;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The position of one client in what it follows. Not thread-safe. */
interface EventCursor {

    /** Called first, on a thread that may wait for the disk. */
    default void start() {}

    /** The next events as text; empty if the client has received everything that there is. */
    Optional<String> next();

    /** Completes when there may be more events. The caller may complete it, too. */
    CompletableFuture<Void> await();

    /** A text without an entry: contains the {@link #position} of the client, and shows that the connection works. */
    String idle();

    /** One event, whose data must be on one line. */
    static String event(String name, long id, String data) {
        return "event: " + name + "\nid: " + id + "\ndata: " + data + "\n\n";
    }

    /**
     * The event that gives a client an id to resume from, although it has received no entry. It has data, because some libraries drop
     * an id without data.
     */
    static String position(long next) {
        return event("position", next - 1, "{\"next\":" + next + "}");
    }

    /** The event after entries were removed that the client has received, or that were replaced: it continues at {@code end}. */
    static String cut(long end) {
        return event("cut", end - 1, "{\"end\":" + end + "}");
    }

    /** The event after the next entries were trimmed: the client continues at {@code start}. */
    static String trimmed(long start) {
        return event("trimmed", start - 1, "{\"start\":" + start + "}");
    }
}
