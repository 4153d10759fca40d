package io.replicatedlog.backup;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Translates the erasures of a restored log for the archive of the log before it. From the fork on, the two logs have different
 * entries at the same offsets, and those of the old log are the older ones.
 *
 * @param source the archive of the old log
 * @param next the archive of the restored log
 */
record Successor(Archive source, Archive next) {

    /** @throws ArchiveException if the second log was not restored from the first one */
    void addErasures(Erasures erasures) throws IOException {
        next.requireParts(0, note -> {});
        long fork = fork();
        long firstMessage = afterRules(fork);
        boolean endsAtFork = false;
        for (Erasure erasure : next.erasures(0).all().toList()) {
            if (erasure.before() <= fork) {
                erasures.add(erasure);
            } else if (erasure.before() > firstMessage && !erasure.isOfOneEntry()) {
                erasures.add(new Erasure(erasure.streams(), source.end()));
            }
            endsAtFork |= endsIn(erasure, fork, firstMessage);
        }
        if (endsAtFork) {
            addErasuresAt(fork, firstMessage, erasures);
        }
    }

    private static boolean endsIn(Erasure erasure, long fork, long firstMessage) {
        return !erasure.isOfOneEntry() && erasure.before() >= fork && erasure.before() <= firstMessage;
    }

    /** A restored log may begin with entries of its rules, which no erasure means. */
    private long afterRules(long fork) throws IOException {
        long end = fork;
        while (next.first(Archive.Selection.between(end, end + 1))
                .filter(entry -> entry.kind() == Entry.Kind.RULES)
                .isPresent()) {
            end++;
        }
        return end;
    }

    /**
     * An erasure that ends at the fork, such as the first entry of the restored log, also means the old log's later entries. Only
     * its time can limit that, and the lists of the parts lack that time.
     */
    private void addErasuresAt(long fork, long firstMessage, Erasures erasures) throws IOException {
        List<Entry> found = new ArrayList<>();
        next.readErasures(
                fork,
                entry -> entry.asErasure()
                        .filter(erasure -> endsIn(erasure, fork, firstMessage))
                        .ifPresent(erasure -> found.add(entry)));
        for (Entry entry : found) {
            Optional<Instant> until = Erasure.until(entry.message());
            Optional<Entry> firstKept = until.isEmpty()
                    ? Optional.empty()
                    : source.first(new Archive.Selection(fork, until.get().toEpochMilli(), Long.MAX_VALUE));
            erasures.add(new Erasure(
                    entry.asErasure().orElseThrow().streams(),
                    firstKept.map(Entry::offset).orElse(source.end())));
        }
    }

    /** The offset below which both logs have the same entries. Equal epochs at an offset mean equal entries. */
    private long fork() throws IOException {
        if (next.start() > source.end()) {
            throw new ArchiveException(next + " starts behind the end of " + source
                    + ", so it is not the whole archive of a log that was restored from that one");
        }
        if (next.end() <= source.start()) {
            throw new ArchiveException(next + " ends before the start of " + source
                    + ", so no entry shows that its log was restored from that one");
        }
        Archive.Selection both =
                Archive.Selection.between(Math.max(source.start(), next.start()), Math.min(source.end(), next.end()));
        NavigableMap<Long, Long> ours = epochs(source, both.from() - 1, both.end());
        NavigableMap<Long, Long> theirs = epochs(next, both.from() - 1, Math.max(both.end(), both.from() + 1));
        long first = Math.max(ours.isEmpty() ? 0 : ours.firstKey(), theirs.isEmpty() ? 0 : theirs.firstKey());
        TreeMap<Long, Long> changes = new TreeMap<>(ours);
        changes.putAll(theirs);
        long fork = changes.subMap(first, Math.max(first, both.end())).keySet().stream()
                .filter(offset -> ours.floorEntry(offset) == null
                        || theirs.floorEntry(offset) == null
                        || !ours.floorEntry(offset)
                                .getValue()
                                .equals(theirs.floorEntry(offset).getValue()))
                .findFirst()
                .orElse(both.end());
        if (fork <= first) {
            throw new ArchiveException(next + " is not of a log that was restored from " + source
                    + ": their entries differ at offset " + first);
        }
        if (fork < both.end()
                && theirs.floorEntry(fork).getValue() < ours.floorEntry(fork).getValue()) {
            throw new ArchiveException(
                    next + " is of the older log; name the older archive first, and the newer one after --erasures-of");
        }
        return fork;
    }

    /** Each epoch, by the offset from which entries have it. A part also knows the epoch of the entry before it. */
    private static NavigableMap<Long, Long> epochs(Archive archive, long from, long end) throws IOException {
        NavigableMap<Long, Long> epochs = new TreeMap<>();
        archive.read(Archive.Selection.between(Math.max(0, from), end), (previousEpoch, records) -> {
            if (epochs.isEmpty() && records.first() > 0 && previousEpoch > 0) {
                epochs.put(records.first() - 1, previousEpoch);
            }
            for (long offset = records.first(); offset < records.end(); offset++) {
                if (epochs.isEmpty() || epochs.lastEntry().getValue() != records.epochAt(offset)) {
                    epochs.put(offset, records.epochAt(offset));
                }
            }
        });
        return epochs;
    }
}
