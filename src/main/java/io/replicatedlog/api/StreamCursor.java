package io.replicatedlog.api;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.streams.NamedStreams;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * A client that follows a named stream. While the stream is quiet, the client is told how far the log was examined: if it reconnects much
 * later, entries of other streams that were trimmed meanwhile do not matter to it.
 */
final class StreamCursor implements EventCursor {

    /** In place of an offset: starts with the newest entry of the stream. */
    static final long NEWEST = -1;

    private static final int PAGE_ENTRIES = 100;
    private static final int PAGE_BYTES = 256 * 1024;

    private final Log log;
    private final NamedStreams streams;
    private final String name;
    private final LongFunction<OptionalLong> endBefore;
    private long next;

    /** Of the last entry that was examined; empty if there is none yet. */
    private OptionalLong epoch = OptionalLong.empty();

    /**
     * @param endBefore as for {@link LogCursor}
     * @param next the first offset that the client has not examined, or {@link #NEWEST}
     */
    StreamCursor(Log log, NamedStreams streams, String name, LongFunction<OptionalLong> endBefore, long next) {
        this.log = log;
        this.streams = streams;
        this.name = name;
        this.endBefore = endBefore;
        this.next = next;
    }

    @Override
    public void start() {
        if (next == NEWEST) {
            NamedStreams.Page newest = streams.last(name);
            next = newest.entries().isEmpty()
                    ? newest.next()
                    : newest.entries().get(0).offset();
        }
    }

    @Override
    public Optional<String> next() {
        OptionalLong now = next > log.start() ? log.epochAt(next - 1) : OptionalLong.empty();
        if (epoch.isPresent() && now.isPresent() && !now.equals(epoch)) {
            epoch = OptionalLong.empty(); // committed entries never change: this is another log
            next = log.start();
            return Optional.of(EventCursor.cut(next));
        }
        OptionalLong end = endBefore.apply(next);
        if (end.isPresent()) {
            next = end.getAsLong();
            return Optional.of(EventCursor.cut(next));
        }
        NamedStreams.Page page;
        try {
            page = streams.read(name, next, PAGE_ENTRIES, PAGE_BYTES);
        } catch (TrimmedException e) {
            next = e.start();
            return Optional.of(EventCursor.trimmed(next));
        }
        next = page.next();
        epoch = log.epochAt(next - 1);
        StringBuilder events = new StringBuilder();
        for (Entry entry : page.entries()) {
            events.append(EventCursor.event("entry", entry.offset(), EntryJson.of(entry)));
        }
        return events.isEmpty() ? Optional.empty() : Optional.of(events.toString());
    }

    @Override
    public CompletableFuture<Void> await() {
        return streams.await(name, next);
    }

    @Override
    public String idle() {
        return "id: " + (next - 1) + "\n\n";
    }
}
