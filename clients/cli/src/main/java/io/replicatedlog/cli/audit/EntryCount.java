package io.replicatedlog.cli.audit;

import io.replicatedlog.syntax.Erasure;

/** Counts the entries of chosen streams apart from the erasures that are sealed with them, which may concern other streams. Not thread-safe. */
public final class EntryCount {

    private final boolean hasErasuresAsEntries;
    private long entries;
    private long erasures;

    public EntryCount(ChosenStreams streams) {
        this.hasErasuresAsEntries = streams.includes(Erasure.STREAM);
    }

    /**
     * Like {@code 1 entry of audit-* and 3 erasures}.
     *
     * @param runs the result of {@link Evidence#checkAll}
     */
    public static String describe(Evidence evidence, Runs runs) {
        EntryCount count = new EntryCount(evidence.streams());
        count.add(evidence.size() - runs.erasures().size(), false);
        count.add(runs.erasures().size(), true);
        return count.words(evidence.streams().isWholeLog() ? "" : " of " + evidence.streams());
    }

    public void add(long count, boolean areErasures) {
        if (areErasures && !hasErasuresAsEntries) {
            erasures += count;
        } else {
            entries += count;
        }
    }

    boolean isEmpty() {
        return entries + erasures == 0;
    }

    /** Like {@code 1 entry matches}, or {@code 1 entry and 3 erasures match}. */
    String withVerb(String singular, String plural) {
        return words("") + " " + (entries == 1 && erasures == 0 ? singular : plural);
    }

    private String words(String ofStreams) {
        return Words.count(entries, "entry", "entries")
                + ofStreams
                + (erasures == 0 ? "" : " and " + Words.count(erasures, "erasure", "erasures"));
    }
}
