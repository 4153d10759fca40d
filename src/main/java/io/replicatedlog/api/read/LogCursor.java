package io.replicatedlog.api.read;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.SentEntries;
import io.replicatedlog.reading.WaitingReaders;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** A client that follows the whole log. Comments contain the end offset of the log. */
final class LogCursor implements EventCursor {

    private final Log log;
    private final WaitingReaders readers;
    private final LongFunction<OptionalLong> endBefore;
    private final ReadLevel level;
    private final SentEntries sent = new SentEntries();

    /** The offset of the next entry to send. */
    private long next;

    /**
     * @param endBefore the end of the log, if it is certainly before an offset; then the client has read a log that was
     *     replaced
     * @param next the offset of the first entry to send
     */
    LogCursor(Log log, WaitingReaders readers, LongFunction<OptionalLong> endBefore, ReadLevel level, long next) {
        this.log = log;
        this.readers = readers;
        this.endBefore = endBefore;
        this.level = level;
        this.next = next;
    }

    @Override
    public Optional<String> next() {
        StringBuilder events = new StringBuilder();
        long start = log.start();
        if (next < start) {
            events.append(EventCursor.trimmed(start));
            next = start;
            sent.cut(0);
        }
        Records page = page();
        long same = sent.stillIn(log, next); // after reading the page: its predecessors were in the log then
        OptionalLong end = endBefore.apply(next);
        if (same < next) {
            events.append(cut(same));
        } else if (end.isPresent()) {
            events.append(cut(end.getAsLong()));
        } else {
            for (Entry entry : page) {
                sent.add(entry.offset(), entry.epoch());
                events.append(EventCursor.event("entry", entry.offset(), EntryJson.of(entry)));
            }
            next = page.end();
        }
        if (events.isEmpty() && next < log.start()) {
            return next(); // trimmed meanwhile
        }
        return events.isEmpty() ? Optional.empty() : Optional.of(events.toString());
    }

    /** The next entries; also empty if the log was trimmed meanwhile. */
    private Records page() {
        try {
            return LogPages.next(log, next, readers.end(level));
        } catch (TrimmedException e) {
            return Records.empty(next);
        }
    }

    private String cut(long end) {
        next = end;
        sent.cut(end);
        return EventCursor.cut(end);
    }

    @Override
    public CompletableFuture<Void> await() {
        return readers.await(level, next);
    }

    @Override
    public String idle() {
        return ": end " + readers.end(level) + "\n\n" + EventCursor.position(next);
    }
}
