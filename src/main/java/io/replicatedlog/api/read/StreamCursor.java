package io.replicatedlog.api.read;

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

    /** An entry that was examined; a log with another one at its offset has replaced the client's log. */
    private Optional<Examined> examined = Optional.empty();

    private record Examined(long offset, long epoch) {}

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
        NamedStreams.Page page;
        try {
            page = streams.read(name, next, PAGE_ENTRIES, PAGE_BYTES);
        } catch (TrimmedException e) {
            next = e.start();
            return Optional.of(EventCursor.trimmed(next));
        }
        Optional<Examined> last = last(page);
        OptionalLong end =
                isReplaced() ? OptionalLong.of(log.start()) : endBefore.apply(next); // after reading the page
        if (end.isPresent()) {
            examined = Optional.empty();
            next = end.getAsLong();
            return Optional.of(EventCursor.cut(next));
        }
        next = page.next();
        examined = last.isPresent() ? last : examined;
        StringBuilder events = new StringBuilder();
        for (Entry entry : page.entries()) {
            events.append(EventCursor.event("entry", entry.offset(), EntryJson.of(entry)));
        }
        return events.isEmpty() ? Optional.empty() : Optional.of(events.toString());
    }

    /** The last entry of a page, or the last one that it skips; empty if the log does not have that entry now. */
    private Optional<Examined> last(NamedStreams.Page page) {
        if (!page.entries().isEmpty()) {
            Entry last = page.entries().get(page.entries().size() - 1);
            return Optional.of(new Examined(last.offset(), last.epoch()));
        }
        OptionalLong epoch = log.epochAt(page.next() - 1);
        return epoch.isPresent() ? Optional.of(new Examined(page.next() - 1, epoch.getAsLong())) : Optional.empty();
    }

    /** Committed entries never change, so another epoch at the same offset shows another log. */
    private boolean isReplaced() {
        return examined.filter(one -> log.epochAt(one.offset()).orElse(one.epoch()) != one.epoch())
                .isPresent();
    }

    @Override
    public CompletableFuture<Void> await() {
        return streams.await(name, next);
    }

    @Override
    public String idle() {
        // The Java client reads the id without data.
        return "id: " + (next - 1) + "\n\n" + EventCursor.position(next);
    }
}
