package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client reads: the whole log, or some of its entries in the same order. Thread-safe; may wait for the disk. */
public interface EntrySource {

    /**
     * Entries in memory.
     *
     * @param next the offset from which the next page continues; above all entries that were examined
     * @param bytes the total size of the messages in UTF-8
     * @param lacksErased whether erased entries are left out
     */
    record Page(List<Entry> entries, long next, long bytes, boolean lacksErased) {

        public Page(List<Entry> entries, long next, long bytes) {
            this(entries, next, bytes, false);
        }
    }

    /**
     * The entries from an offset on. The page may end before it reaches a limit, unless the source is a whole stream.
     *
     * @param enoughBytes the page ends with the entry that reaches this total size of messages
     * @throws io.replicatedlog.log.TrimmedException if entries of this source from {@code from} on were trimmed
     */
    Page page(long from, int most, long enoughBytes);

    /** Adds entries to a page that goes backwards. The page may stay short of its limits, unless the source is a whole stream. */
    void fill(NewestFirst page);

    /** The same source, whose pages have the erased entries, as those of the whole log do. */
    default EntrySource withErased() {
        return this;
    }

    /** The same source, whose pages forwards have the erasures that select its entries, as those of the whole log do. */
    default EntrySource withErasures() {
        return this;
    }

    /** Returns true if pages from an offset on leave erased entries out; for a prefix, also if they may. Reads no page. */
    default boolean lacksErased(long from) {
        return false;
    }

    /** The offset at which a read without one starts. */
    long first();

    /** Returns whether this source is one stream. Only that supports {@link #newest}, and its pages have no member {@code end}. */
    default boolean isOneStream() {
        return false;
    }

    /** The newest entry, or none. */
    default Page newest() {
        throw new UnsupportedOperationException("This source does not know its newest entry");
    }

    /** The offset below which this source shows all its entries. */
    long end();

    /** The offset after {@code count} entries from an offset on, but not above {@code end}; at least {@code from}. */
    default long endAfter(long from, long count, long end) {
        long next = from;
        long left = count;
        while (left > 0 && left < end - next) {
            Page page = page(next, (int) Math.min(left, LogPages.PAGE_ENTRIES), LogPages.PAGE_BYTES);
            if (page.next() == next) {
                break; // the log was replaced
            }
            left -= page.entries().size();
            next = page.next();
        }
        return Math.max(from, left == 0 ? Math.min(next, end) : end);
    }

    /** Waits in {@link WaitingReaders} until there may be an entry at or after an offset. */
    CompletableFuture<Void> await(long from);

    /**
     * Returns whether this source omits entries of the log. Such a source must show only committed ones. Its answers
     * have the form of a stream's: pages are read into memory, and the end in the headers
     * is that of the answer.
     */
    boolean hasGaps();
}
