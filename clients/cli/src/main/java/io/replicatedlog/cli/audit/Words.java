package io.replicatedlog.cli.audit;

import java.time.Instant;
import java.util.Locale;

/** Numbers of entries in reports, the same in every locale. */
public final class Words {

    private Words() {}

    /** Like {@code 70,000}. */
    public static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    /** Like {@code 70,000 entries}. */
    public static String count(long count, String one, String many) {
        return count(count) + " " + (count == 1 ? one : many);
    }

    /** Like {@code entry 4 was}, or {@code entries 4 to 9 were} for an end of 10. */
    public static String entries(long from, long end) {
        return end - from == 1 ? "entry " + from + " was" : "entries " + from + " to " + (end - 1) + " were";
    }

    /** Like {@code entry 4}, or {@code mail-* before offset 9}. */
    public static String selection(Leaf erasure) {
        return erasure.selection()
                .map(selection -> selection.isOfOneEntry()
                        ? "entry " + (selection.before() - 1)
                        : selection.streams() + " before offset " + selection.before())
                .orElse("nothing");
    }

    static String erasedEarly(long count, ErasureIndex.Found erasure) {
        return count(count, "entry was", "entries were") + " erased too early, by erasure " + erasure.offset() + " at "
                + Instant.ofEpochMilli(erasure.timestamp());
    }
}
