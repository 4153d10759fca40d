package io.replicatedlog.cli.audit;

import io.replicatedlog.cli.audit.Runs.Run;
import io.replicatedlog.syntax.StreamName;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        /** Entries were trimmed that had to be kept. */
        TRIMMED_EARLY,
        /** Entries were erased that had to be kept. */
        ERASED_EARLY,
        DIFFERS;

        public Verdict and(Verdict other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    private final TiledTree tree;
    private final List<Run> runs;
    private final WriterRanges writers;
    private final SealedErasures erasures;

    /** The erasures of the copy that no leaf has sealed as such. */
    private final ErasureIndex unsealedErasures = new ErasureIndex();

    private final long end;
    private final Demands demands;
    private final Consumer<String> report;

    /** The lowest offset that is neither compared nor trimmed. */
    private long next;

    /** The number of the first run that may have {@link #next}. */
    private int run;

    /** The index of the first leaf that is neither compared nor passed. */
    private long leaf;

    /** The number of blank records of consumers that no erasure names. */
    private long blankCopies;

    /** By each unsealed erasure, the number of entries that it has taken too early. */
    private final Map<ErasureIndex.Found, Long> erasedEarly = new LinkedHashMap<>();

    private final EntryCount matches;
    private long differences;

    /** The number of matching entries that are erased. */
    private long erased;

    /** The number of erased entries that only unsealed erasures select, and the offset of the newest such erasure. */
    private long erasedUnsealed;

    private long unsealedErasure;

    /** The number of messages that were erased before their seal, in a copy that ends before the erasure. */
    private long neverSealed;

    /** The committed end of the copy. */
    private long copyEnd;

    private boolean isBackup;

    /** The number of matching entries whose writers are not sealed. */
    private long unsealedWriters;

    /** The number of entries that the copy has inside accepted gaps. */
    private long unsealed;

    private long firstUnsealed;
    private Verdict verdict = Verdict.MATCHES;

    public Comparison(Evidence evidence, Runs runs, SealedErasures erasures, Demands demands, Consumer<String> report)
            throws IOException {
        this.writers = new WriterRanges(evidence);
        this.erasures = erasures;
        this.tree = evidence.tree();
        this.runs = runs.current(tree);
        this.end = runs.end();
        this.demands = demands;
        this.report = report;
        this.matches = new EntryCount(demands.streams());
    }

    /** The offset after the last sealed entry. */
    public long end() {
        return end;
    }

    /** Describes the copy, before its first entry. A backup may have the messages that its own erasures select. */
    public void begin(long committedEnd, boolean isOfBackup) {
        copyEnd = committedEnd;
        isBackup = isOfBackup;
    }

    /** Returns whether an entry is erased, and no known erasure selects it. */
    public boolean lacksErasure(Leaf found) {
        return found.isErased()
                && erasures.find(found).isEmpty()
                && unsealedErasures.find(found).isEmpty();
    }

    /** Notes an entry of the copy ahead of its turn. An erasure that contradicts its leaf explains no erased entry. */
    public void noteErasure(Leaf found) {
        if (found.isErasure()
                && demands.streams().has(found)
                && runs.stream()
                        .filter(part -> part.covers(found.offset()))
                        .map(part -> part.find(found.offset(), tree))
                        .allMatch(index -> index.isPresent()
                                && writers.excuses(
                                        index.getAsLong(), Leaf.parse(tree.leaf(index.getAsLong())), found))) {
            unsealedErasures.add(found);
        }
    }

    /** Notes that the copy has no more entries before this offset. */
    public void trimmedBefore(long start) {
        long until = Math.min(start, end);
        if (until > next) {
            report.accept(Words.entries(next, until) + " trimmed; not checked");
            requireOld(next, until);
            next = until;
            while (run < runs.size() && runs.get(run).end() <= until) {
                run++;
            }
            leaf = run < runs.size() ? runs.get(run).ceiling(until, tree) : leaf;
        }
    }

    /** Reads each leaf, because the clocks of the primaries can go back. */
    private void requireOld(long from, long until) {
        for (Run sealed : runs) {
            long last = sealed.ceiling(until, tree);
            for (long index = sealed.ceiling(from, tree); index < last; index++) {
                Leaf trimmed = Leaf.parse(tree.leaf(index));
                if (demands.mustStay(trimmed)) {
                    verdict = verdict.and(Verdict.TRIMMED_EARLY);
                    report.accept("entry " + trimmed.offset() + " was trimmed too early: it is from "
                            + Instant.ofEpochMilli(trimmed.timestamp()));
                    return;
                }
            }
        }
    }

    /** Notes that the copy has no further entry to compare below this offset. A sealed entry that it has not shown is missing. */
    public void reached(long offset) {
        for (; run < runs.size(); run++) {
            Run sealed = runs.get(run);
            for (leaf = Math.max(leaf, sealed.index()); offsetOfLeaf() < offset; leaf++) {
                Leaf passed = Leaf.parse(tree.leaf(leaf));
                if (demands.streams().has(passed)) {
                    entryDiffers(passed, "was sealed in " + passed.stream() + ", and is missing there");
                }
            }
            if (offset < sealed.end()) {
                break;
            }
        }
        next = Math.max(next, offset);
    }

    /** The offset of the next leaf of the present run; the highest number at its end. */
    private long offsetOfLeaf() {
        Run sealed = runs.get(run);
        return leaf < sealed.index() + sealed.count() ? Leaf.offsetOf(tree.leaf(leaf)) : Long.MAX_VALUE;
    }

    /** Compares the next entry of the copy that the auditor has chosen, which is below {@link #end}. */
    public void compare(Leaf found, String message) {
        reached(found.offset());
        next = found.offset() + 1;
        if (run == runs.size() || found.offset() < runs.get(run).offset()) {
            if (unsealed++ == 0) {
                firstUnsealed = found.offset();
            }
            return;
        }
        if (offsetOfLeaf() != found.offset()) {
            entryDiffers(found, "is in " + found.stream() + ", and was not there when that offset was sealed");
            return;
        }
        long index = leaf++;
        byte[] sealed = tree.leaf(index);
        // An invalid name could imitate the line of another leaf.
        if (!found.isErased()
                && Arrays.equals(sealed, found.bytes())
                && found.hasValidStream()
                && found.hasValidWriter()) {
            matches.add(1, found.isErasure());
            if (found.isErasure()) {
                erasures.list(found, message, report);
            }
        } else {
            compareUnequal(index, Leaf.parse(sealed), found);
        }
    }

    private void compareUnequal(long index, Leaf sealed, Leaf found) {
        if (found.isRemainderOf(sealed)) {
            requireErasure(found);
        } else if (sealed.isErased() && !found.isErasure() && found.hasTimeAndStreamOf(sealed)) {
            compareUnerased(found);
        } else if (!writers.excuses(index, sealed, found)) {
            entryDiffers(found, "is not what was sealed: " + difference(sealed, found));
        } else if (found.isErasure()) {
            cannotTell("entry " + found.offset()
                    + " is an erasure, but an earlier release sealed it as a message. If no entry"
                    + " differs and you accept the erasure of " + Words.selection(found)
                    + ", run audit seal --accept-replaced "
                    + found.offset());
        } else {
            matches.add(1, found.isErasure());
            unsealedWriters++;
        }
    }

    private void requireErasure(Leaf found) {
        if (erasures.find(found).isPresent()) {
            matches.add(1, found.isErasure());
            erased++;
            return;
        }
        Optional<ErasureIndex.Found> erasure = unsealedErasures.find(found);
        if (erasure.isPresent()) {
            erasedUnsealed++;
            unsealedErasure = Math.max(unsealedErasure, erasure.get().offset());
            if (demands.isEarly(found, erasure.get())) {
                verdict = verdict.and(Verdict.ERASED_EARLY);
                erasedEarly.merge(erasure.get(), 1L, Long::sum);
            }
        } else if (demands.streams().isWholeLog()
                && found.stream().startsWith(StreamName.FAILED)
                && erasures.hasOneAfter(found.offset())) {
            blankCopies++; // copy and restore blank the records that the log had trimmed before it could erase them
        } else {
            entryDiffers(found, "is blank, but no sealed erasure selects it");
        }
    }

    /** The evidence has no hash for this message. A restore would erase it, and so would a node that catches up. */
    private void compareUnerased(Leaf found) {
        Optional<ErasureIndex.Found> erasure = erasures.find(found);
        if (erasure.isPresent() && erasure.get().offset() >= copyEnd) {
            neverSealed++;
        } else if (erasure.isPresent() && isBackup) {
            matches.add(1, found.isErasure());
            erased++;
        } else {
            entryDiffers(found, "is not what was sealed: it was erased, and has a message again");
        }
    }

    private void entryDiffers(Leaf found, String finding) {
        if (++differences <= MAX_NAMED_DIFFERENCES) {
            differs("entry " + found.offset() + " " + finding);
        }
    }

    private static String difference(Leaf sealed, Leaf found) {
        StringJoiner parts = new StringJoiner(", ");
        if (!sealed.messageHash().equals(found.messageHash())) {
            parts.add(found.isErased() ? "no message" : "another message");
        }
        if (sealed.isErasure() != found.isErasure()) {
            parts.add(found.isErasure() ? "an erasure in place of a message" : "no erasure any more");
        } else if (!sealed.erases().equals(found.erases())) {
            parts.add("an erasure of " + Words.selection(found) + " in place of " + Words.selection(sealed));
        }
        if (sealed.timestamp() != found.timestamp()) {
            parts.add("another time");
        }
        if (!sealed.stream().equals(found.stream())) {
            parts.add("another stream");
        }
        if (!found.isErased() && !sealed.writer().equals(found.writer())) {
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
     * @param count the number of those that the auditor has chosen
     * @param oldest the time of the first of these; empty if there is none
     * @param isOverdue tests the time of an entry; empty if entries may wait for ever
     */
    public void unsealed(
            long from, EntryCount count, Optional<Instant> oldest, Optional<Predicate<Instant>> isOverdue) {
        if (isOverdue
                .filter(test -> from > end || oldest.filter(test).isPresent())
                .isPresent()) {
            verdict = verdict.and(Verdict.OVERDUE);
        }
        if (from > end) {
            report.accept(Words.entries(end, from) + " trimmed before any seal");
            if (demands.keep().isEmpty()) {
                verdict = verdict.and(Verdict.TRIMMED_EARLY);
            }
        }
        report.accept(count.withVerb("is", "are") + " unsealed"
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
     * Reports the numbers. Entries inside an accepted gap are no difference: a secondary trims later than the primary, and a
     * backup may be older than the trim.
     */
    public void finish() {
        erasedEarly.forEach((erasure, count) -> report.accept(Words.erasedEarly(count, erasure)));
        if (blankCopies > 0) {
            report.accept(Words.count(blankCopies, "failed record of a consumer is", "failed records of consumers are")
                    + " blank, as after an erasure of the copied entry; not checked");
        }
        if (erasedUnsealed > 0) {
            cannotTell(Words.count(erasedUnsealed, "entry is", "entries are") + " erased, but the erasure at offset "
                    + unsealedErasure + " is not sealed yet; run audit seal, and verify again");
        }
        if (neverSealed > 0) {
            cannotTell(Words.count(neverSealed, "message was", "messages were")
                    + " erased before any seal, and this copy ends before the erasure");
        }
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
        if (!matches.isEmpty() || differences > 0) {
            report.accept(matches.withVerb("matches", "match")
                    + (erased == 0 ? "" : ", " + Words.count(erased) + " of them erased")
                    + (differences == 0 ? "" : "; " + Words.count(differences, "differs", "differ")));
        } else if (verdict == Verdict.MATCHES) {
            cannotTell("no sealed entry is left to check");
        }
    }

    public Verdict verdict() {
        return verdict;
    }
}
