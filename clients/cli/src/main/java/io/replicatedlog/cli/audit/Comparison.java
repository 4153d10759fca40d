package io.replicatedlog.cli.audit;

import io.replicatedlog.cli.audit.Runs.Run;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Compares one copy of the log with the evidence, in the order of the offsets, and reports in lines. Not thread-safe. */
public final class Comparison {

    /** Further differences are only counted. */
    private static final int MAX_NAMED_DIFFERENCES = 10;

    /** From the best to the worst. */
    public enum Verdict {
        MATCHES,
        UNKNOWN,
        /** Entries have waited too long for a seal. */
        OVERDUE,
        DIFFERS;

        public Verdict and(Verdict other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    private final TiledTree tree;
    private final List<Run> runs;
    private final WriterRanges writers;
    private final long end;
    private final long keptSinceMs;
    private final Consumer<String> report;

    /** The lowest offset that is neither compared nor trimmed. */
    private long next;

    /** The number of the first run that may have {@link #next}. */
    private int run;

    private long matches;
    private long differences;

    /** The number of matching entries whose writers are not sealed. */
    private long unsealedWriters;

    /** The number of entries that the copy has inside accepted gaps. */
    private long unsealed;

    private long firstUnsealed;
    private Verdict verdict = Verdict.MATCHES;

    /** @param keptSinceMs entries with this timestamp or a later one must not be trimmed */
    public Comparison(Evidence evidence, Runs runs, long keptSinceMs, Consumer<String> report) throws IOException {
        this.writers = new WriterRanges(evidence);
        this.tree = evidence.tree();
        this.runs = runs.current();
        this.end = runs.end();
        this.keptSinceMs = keptSinceMs;
        this.report = report;
    }

    /** The offset after the last sealed entry. */
    public long end() {
        return end;
    }

    /** Notes that the copy has no more entries before this offset. */
    public void trimmedBefore(long start) {
        long until = Math.min(start, end);
        if (until > next) {
            report.accept(Words.entries(next, until) + " trimmed; not checked");
            if (keptSinceMs < Long.MAX_VALUE) {
                requireOld(next, until);
            }
            next = until;
        }
    }

    /** Reads each leaf, because the clocks of the primaries can go back. */
    private void requireOld(long from, long until) {
        for (Run sealed : runs) {
            for (long offset = Math.max(from, sealed.offset()); offset < Math.min(until, sealed.end()); offset++) {
                long timestamp = Leaf.parse(tree.leaf(sealed.indexOf(offset))).timestamp();
                if (timestamp >= keptSinceMs) {
                    differs("entry " + offset + " was trimmed too early: it is from "
                            + Instant.ofEpochMilli(timestamp));
                    return;
                }
            }
        }
    }

    /** Compares the next entry of the copy, which is below {@link #end}. */
    public void compare(Leaf found) {
        next = found.offset() + 1;
        while (run < runs.size() && runs.get(run).end() <= found.offset()) {
            run++;
        }
        if (run == runs.size() || found.offset() < runs.get(run).offset()) {
            if (unsealed++ == 0) {
                firstUnsealed = found.offset();
            }
            return;
        }
        long index = runs.get(run).indexOf(found.offset());
        byte[] sealed = tree.leaf(index);
        // An invalid name could imitate the line of another leaf.
        if (Arrays.equals(sealed, found.bytes()) && found.hasValidStream() && found.hasValidWriter()) {
            matches++;
        } else if (writers.excuses(index, Leaf.parse(sealed), found)) {
            matches++;
            unsealedWriters++;
        } else if (++differences <= MAX_NAMED_DIFFERENCES) {
            differs("entry " + found.offset() + " is not what was sealed: " + difference(Leaf.parse(sealed), found));
        }
    }

    private static String difference(Leaf sealed, Leaf found) {
        StringJoiner parts = new StringJoiner(", ");
        if (!sealed.messageHash().equals(found.messageHash())) {
            parts.add("another message");
        }
        if (sealed.timestamp() != found.timestamp()) {
            parts.add("another time");
        }
        if (!sealed.stream().equals(found.stream())) {
            parts.add("another stream");
        }
        if (!sealed.writer().equals(found.writer())) {
            parts.add("another writer");
        }
        return parts.toString();
    }

    /** Notes that the log itself, and not only this copy, ends before {@link #end}. */
    public void shortenedTo(long logEnd) {
        differs("the log is shorter than what was sealed: " + Words.entries(logEnd, end) + " removed");
    }

    /**
     * Reports the entries after the last sealed one.
     *
     * @param from the first of them that the copy has; at least {@link #end}
     * @param copyEnd the committed end of the copy
     * @param oldest the time of the entry at {@code from}; empty if there is none
     * @param isOverdue tests the time of an entry; empty if entries may wait for ever
     */
    public void unsealed(long from, long copyEnd, Optional<Instant> oldest, Optional<Predicate<Instant>> isOverdue) {
        if (isOverdue
                .filter(test -> from > end || oldest.filter(test).isPresent())
                .isPresent()) {
            verdict = verdict.and(Verdict.OVERDUE);
        }
        if (from > end) {
            report.accept(Words.entries(end, from) + " trimmed before any seal");
        }
        report.accept(Words.count(Math.max(0, copyEnd - from), "entry is", "entries are") + " unsealed"
                + oldest.map(time -> ", since " + time).orElse(""));
    }

    /** Notes that the rest of the copy cannot be compared. */
    public void cannotTell(String cause) {
        verdict = verdict.and(Verdict.UNKNOWN);
        report.accept("cannot tell: " + cause);
    }

    private void differs(String finding) {
        verdict = Verdict.DIFFERS;
        report.accept(finding);
    }

    /**
     * Reports the numbers. Entries inside an accepted gap are no difference: a secondary trims later than the primary.
     *
     * @param isBackup whether the copy may be older than the trim that made a gap
     */
    public void finish(boolean isBackup) {
        if (unsealed > 0) {
            String line = Words.count(unsealed, "entry is", "entries are")
                    + " in an accepted gap and not sealed, from offset " + firstUnsealed + " on";
            if (isBackup) {
                report.accept(line);
            } else {
                cannotTell(line);
            }
        }
        if (unsealedWriters > 0) {
            report.accept(Words.count(unsealedWriters, "entry has a writer", "entries have writers")
                    + " that an earlier release did not seal; not checked");
        }
        if (matches + differences > 0) {
            report.accept(Words.count(matches, "entry matches", "entries match")
                    + (differences == 0 ? "" : "; " + Words.count(differences, "differs", "differ")));
        } else if (verdict == Verdict.MATCHES) {
            cannotTell("no sealed entry is left to check");
        }
    }

    public Verdict verdict() {
        return verdict;
    }
}
