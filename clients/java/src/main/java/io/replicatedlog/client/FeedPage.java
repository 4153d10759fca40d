package io.replicatedlog.client;

import java.util.List;

/**
 * A part of a {@link Feed}, or of a {@link LogStream}.
 *
 * @param entries in the order of the log. A page of a prefix or a filter can be empty although the feed {@linkplain #hasMore has more}
 * @param next the start of the next page, with the id of the log. For a stream it is also the
 *     {@linkplain AppendOptions#expectedEnd(Bookmark) expected end} of an append that depends on what was read
 * @param trimmed true if the read began at {@link Bookmark#START}, and the feed has lost its first entries or may have
 * @param start the first offset of the log
 * @param committed the committed end of the log, or the bookmark that limits the read
 */
public record FeedPage(List<FeedEvent.Entry> entries, Bookmark next, boolean trimmed, long start, long committed) {

    /** Returns whether the page ends before the committed end of the log, so that the next page may have entries. */
    public boolean hasMore() {
        return next.offset() < committed;
    }

    /** Returns whether erased entries are left out of this page. The result is no component, so {@code equals} ignores it. */
    public boolean erased() {
        return ReadDetails.of(this).erased();
    }

    /** The part of this page below an offset. */
    FeedPage before(long offset) {
        long end = Math.max(offset, 0);
        return ReadDetails.of(this)
                .attachTo(new FeedPage(
                        entries.stream().filter(entry -> entry.offset() < end).toList(),
                        new Bookmark(next.logId(), Math.min(next.offset(), end)).withLastEntry(next.lastEntry()),
                        trimmed,
                        start,
                        Math.min(committed, end)));
    }
}
