package io.replicatedlog.log;

import java.util.function.IntConsumer;

/**
 * The work of one {@link Log#erase}.
 *
 * @param erasures all erasures in the log from {@link Log#erasedUntil} to {@code until}; they must be committed
 * @param incarnation of the log, taken before the erasures were read
 * @param pace receives the number of bytes after each read; may wait, to leave the disk to others
 */
public record ErasePlan(Erasures erasures, long until, long incarnation, Places places, IntConsumer pace) {

    private static final int PAGE_ENTRIES = 10_000;
    private static final int PAGE_BYTES = 1024 * 1024;

    /** Spares the log the search in most of its files. */
    public interface Places {

        /** Returns false only if no message in {@code [from, until)} is selected. */
        boolean maySelect(long from, long until);
    }

    /** @param isComplete false if the disk is too full, or the log has changed or failed; the caller tries again later */
    public record Result(long copiedBytes, boolean isComplete) {}

    /** Erases only what is trimmed. */
    public static ErasePlan ofTrimmed(Log log, IntConsumer pace) {
        return new ErasePlan(new Erasures(), 0, log.incarnation(), (from, until) -> false, pace);
    }

    /** Applies every erasure of a restored log, also to the copies that consumers have made. */
    public static ErasePlan ofAll(Log log) {
        long[] all = log.erasures(0, log.end());
        long until = all.length == 0 ? 0 : all[all.length - 1] + 1;
        Erasures erasures = new Erasures().addFrom(log, 0, until);
        for (long next = log.start(); next < until; ) {
            Records page = log.read(next, (int) Math.min(PAGE_ENTRIES, until - next), PAGE_BYTES);
            erasures.addCopies(page);
            next = page.end();
        }
        return new ErasePlan(erasures, until, log.incarnation(), (from, end) -> from < until, bytes -> {});
    }
}
