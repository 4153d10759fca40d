package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.EntrySource.Page;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The answer to a read. Only its first page has been read yet, and one further page at a time is in memory.
 *
 * @param until the offset at which the entries end
 * @param enoughBytes they end earlier, with the entry that reaches this total size of messages
 * @param end the offset that a client expects in a conditional append: the end of the log, or {@code until} for a
 *     source with gaps
 * @param isTrimmed whether the client asked for everything, and earlier entries were trimmed or may have been
 * @param lacksErased whether erased entries are left out, or may be
 * @param committed the committed offset that this node knows
 */
public record Excerpt(
        Log log,
        EntrySource source,
        Page first,
        long until,
        long enoughBytes,
        long end,
        boolean isTrimmed,
        boolean lacksErased,
        long committed) {

    /** The last committed entry that this answer passes at most, also if the source omits that entry. */
    public Optional<LastEntry> lastEntry() {
        return LastEntry.before(Math.min(until, committed), log);
    }

    /** Receives one entry after the other. */
    public interface Reader {
        void read(Entry entry) throws IOException;
    }

    /**
     * Reads the entries in order.
     *
     * @return the offset from which the next read continues
     * @throws io.replicatedlog.log.TrimmedException if the next entries were trimmed meanwhile
     * @throws EntriesReplacedException if the next entries are gone, would not follow those that were read, or were erased
     *     after the answer had called itself whole
     */
    public long read(Reader reader) throws IOException {
        Page page = first;
        Entry last = null;
        long bytesLeft = enoughBytes;
        while (true) {
            for (Entry entry : page.entries()) {
                if (entry.offset() < until) {
                    reader.read(entry);
                    last = entry;
                }
            }
            long next = page.next();
            bytesLeft -= page.bytes();
            if (next >= until || bytesLeft <= 0) {
                return Math.min(next, until);
            }
            int most = (int) Math.min(LogPages.PAGE_ENTRIES, until - next);
            page = source.page(next, most, Math.min(LogPages.PAGE_BYTES, bytesLeft));
            if (page.next() == next
                    || page.lacksErased() && !lacksErased
                    || last != null && !isStillThere(last, next)) {
                throw new EntriesReplacedException(next);
            }
        }
    }

    /** A trimmed entry cannot be checked. That matters only without gaps, where it may not have been committed. */
    private boolean isStillThere(Entry last, long next) {
        boolean isThere = log.epochAt(last.offset()).equals(OptionalLong.of(last.epoch()));
        if (!isThere && !source.hasGaps()) {
            LogPages.requireKept(log, next);
        }
        return isThere || source.hasGaps() && last.offset() < log.start();
    }
}
