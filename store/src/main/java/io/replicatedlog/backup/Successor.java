package io.replicatedlog.backup;

import io.replicatedlog.log.Erasures;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the fork of a log that knows no parent, and so has an archive of its own: a new log, or one restored before 0.12.0.
 *
 * @param source the archive of the old log
 * @param next the archive of the restored log
 */
record Successor(Archive source, Archive next) {

    /** @throws ArchiveException if the second log was not restored from the first one */
    void addErasures(Erasures erasures) throws IOException {
        next.requireParts(0, note -> {});
        new ForkedErasures(source, fork()).add(next, 0, next.end(), erasures);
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
