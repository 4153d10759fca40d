package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import java.io.IOException;
import java.util.OptionalLong;

/** Reads a range of the log page by page, so that only one page is in memory. */
public final class LogPages {

    private static final int PAGE_ENTRIES = 1_000;
    private static final int PAGE_BYTES = 256 * 1024;

    private LogPages() {}

    /** Receives one entry after the other. */
    public interface Reader {
        void read(Entry entry) throws IOException;
    }

    /**
     * Checks that the log can be read. Call it before the first byte of a response, while the status can still report a
     * failure.
     *
     * @throws io.replicatedlog.log.StorageException if the log cannot be read
     */
    public static void requireReadable(Log log) {
        log.read(log.start(), 1, 1);
    }

    /**
     * Checks that an offset is not trimmed. Call it, too, before the first byte of a response.
     *
     * @throws TrimmedException if {@code first} is below the start
     */
    public static void requireKept(Log log, long first) {
        long start = log.start();
        if (first < start) {
            throw new TrimmedException(first, start, log.epochBefore(start));
        }
    }

    /** Reads all entries up to {@code end}, like {@link #read(Log, long, long, long, Reader)}. */
    public static long read(Log log, long from, long end, Reader reader) throws IOException {
        return read(log, from, end, Long.MAX_VALUE, reader);
    }

    /**
     * Reads entries in order.
     *
     * @param enoughBytes the read ends with the entry that reaches this total size of messages in UTF-8
     * @return the offset after the last entry: {@code end}, or less if the size was reached
     * @throws TrimmedException if the next entries were trimmed meanwhile
     * @throws EntriesReplacedException if the next entries are gone, or would not follow those that were read
     */
    public static long read(Log log, long from, long end, long enoughBytes, Reader reader) throws IOException {
        Records page = Records.empty(from);
        long bytes = 0;
        while (page.end() < end) {
            Records next = next(log, page.end(), end);
            if (next.isEmpty() || !page.isEmpty() && !follows(log, page)) {
                throw new EntriesReplacedException(page.end());
            }
            page = next;
            for (Entry entry : page) {
                reader.read(entry);
                bytes += page.messageSizeAt(entry.offset());
                if (bytes >= enoughBytes) {
                    return entry.offset() + 1;
                }
            }
        }
        return page.end();
    }

    /**
     * Returns whether the log still has the last entry of a page, so that the next page follows it. Throws if that
     * entry was trimmed, because then this cannot be checked.
     */
    private static boolean follows(Log log, Records page) {
        boolean isThere = log.epochAt(page.end() - 1).equals(OptionalLong.of(page.epochAt(page.end() - 1)));
        if (!isThere) {
            requireKept(log, page.end());
        }
        return isThere;
    }

    /** The next page; empty from {@code end} on, or if the log was truncated meanwhile. */
    public static Records next(Log log, long from, long end) {
        return from < end ? log.read(from, (int) Math.min(PAGE_ENTRIES, end - from), PAGE_BYTES) : Records.empty(from);
    }
}
