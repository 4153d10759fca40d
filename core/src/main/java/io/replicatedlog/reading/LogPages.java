package io.replicatedlog.reading;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;

/** Reads a range of the log page by page, so that only one page is in memory. */
public final class LogPages {

    public static final int PAGE_ENTRIES = 1_000;
    public static final int PAGE_BYTES = 256 * 1024;

    /** A page that selects entries ends after this many bytes of records were examined, also if it is empty. */
    public static final long MAX_EXAMINED_BYTES = 32L << 20;

    /** A record that is found through the index counts as at least this many examined bytes, because it needs a read of its own. */
    public static final int LOOKUP_BYTES = 2_048;

    private LogPages() {}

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

    /** The next page; empty from {@code end} on, or if the log was truncated meanwhile. */
    public static Records next(Log log, long from, long end) {
        return from < end ? log.read(from, (int) Math.min(PAGE_ENTRIES, end - from), PAGE_BYTES) : Records.empty(from);
    }
}
