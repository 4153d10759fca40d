package io.replicatedlog.reading;

/**
 * What a client asks of a source.
 *
 * @param from the first offset, or {@link #START}, {@link #END} or {@link #NEWEST}
 * @param limit the most entries; 0 asks the whole log for its end alone
 * @param isPage whether the client keeps the answer in memory, so that it must end at {@code pageBytes}
 * @param waitMs how long to wait if there is no entry yet
 * @param times limits the entries further; {@link TimeRange#ALL} with {@link #END} and {@link #NEWEST}
 * @param pageBytes the total size of messages at which a page ends; at most {@link #PAGE_BYTES}
 */
public record ReadRequest(long from, long limit, boolean isPage, long waitMs, TimeRange times, long pageBytes) {

    /** The first entry that is not trimmed. */
    public static final long START = -1;

    /** Skips all entries that are there. */
    public static final long END = -2;

    /** The newest entry: a read answers it alone, and a cursor starts with it. */
    public static final long NEWEST = -3;

    /** The most entries in a page of a source with gaps, which this node keeps in memory, too. */
    public static final int MAX_PAGE_ENTRIES = 10_000;

    /** The total size of messages at which a page ends at the latest. */
    public static final long PAGE_BYTES = 16 * 1024 * 1024;

    public ReadRequest(long from, long limit, boolean isPage, long waitMs, TimeRange times) {
        this(from, limit, isPage, waitMs, times, PAGE_BYTES);
    }
}
