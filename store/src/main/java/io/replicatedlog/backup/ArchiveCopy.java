package io.replicatedlog.backup;

import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Adds the entries of a backup to an archive, without the messages that the backup's erasures select.
 *
 * @param backup an archive, or a backup file
 * @param acceptsGaps whether the backup may start behind the end of the archive
 * @param acceptsErased whether the archive's existing parts may have erased messages
 * @param successor a backup of the log that was restored from this one; its erasures apply too
 */
public record ArchiveCopy(
        Path backup,
        Range range,
        Path directory,
        boolean acceptsGaps,
        boolean acceptsErased,
        Optional<Path> successor) {

    /** A copy without options. */
    public ArchiveCopy(Path backup, Range range, Path directory) {
        this(backup, range, directory, false, false, Optional.empty());
    }

    void run(Backups reports) throws IOException {
        Archive source = Archive.open(backup);
        if (Files.exists(directory) && Files.isSameFile(backup, directory)) {
            throw new ArchiveException("An archive cannot be copied into itself; name a new directory for the copy");
        }
        ArchiveSection section = new ArchiveSection(source, range, reports.notes());
        Erasures erasures = source.erasures(0, section.end);
        if (successor.isPresent()) {
            addErasuresOf(Archive.open(successor.get()), source, erasures);
        }
        try (ArchiveWriter writer = new ArchiveWriter(directory, ArchiveWriter.PART_BYTES)) {
            Optional<Archive> found = writer.found();
            long from = Math.max(section.from, writer.end());
            if (found.isPresent()) {
                requireContinuation(found.get(), source, section.from);
            }
            source.requireParts(found.isEmpty() ? range.from().orElse(0) : from, section.end, reports.notes());
            if (found.isPresent() && !acceptsErased && !erasures.isEmpty()) {
                requireClean(found.get(), erasures, reports.progress("Checking"));
            }
            if (found.isEmpty() && range.from().isEmpty() && from > 0 && Files.isDirectory(backup)) {
                reports.notes()
                        .accept(backup + " starts at offset " + from + ", so " + directory
                                + " lacks the older entries. Keep any other copy that has them");
            }
            if (successor.isEmpty()) { // a successor has inherited them
                section.reportLaterErasures();
            }
            Consumer<Records> progress = reports.progress("Copying").andThen(section::countBlank);
            source.read(Archive.Selection.between(from, section.end), (previousEpoch, records) -> {
                if (records.first() > writer.end()) {
                    writer.accept(new Gap(source.log(), writer.end(), records.first()));
                }
                progress.accept(records);
                writer.add(source.log(), previousEpoch, erasures.applyWithCopies(records));
            });
            writer.finish();
            section.reportBlank();
        }
    }

    private void requireContinuation(Archive found, Archive source, long start) throws ArchiveException {
        if (!found.log().equals(source.log())) {
            throw new ArchiveException(
                    backup + " is of log " + source.log() + ", but " + directory + " is of log " + found.log());
        }
        if (start > found.end() && !acceptsGaps) {
            throw new ArchiveException("Neither " + directory + " nor " + backup + " has "
                    + new Gap(source.log(), found.end(), start).entries()
                    + "; to continue with that gap, use --accept-gap");
        }
        if (start < found.start()) {
            throw new ArchiveException(
                    directory + " starts at offset " + found.start() + ", and grows only at its end; copy " + backup
                            + " into a new archive first, and then " + directory);
        }
    }

    /** Parts never change, so a copy cannot take a message out of an existing archive. */
    private void requireClean(Archive found, Erasures erasures, Consumer<Records> progress) throws IOException {
        found.read(Archive.Selection.from(0), (previousEpoch, records) -> {
            progress.accept(records);
            if (erasures.applyWithCopies(records) != records) {
                throw new ArchiveException(directory + " has messages that are erased, and its parts never change."
                        + " Nothing was copied; copy " + backup + " into a new directory, and then delete " + directory
                        + ". To join backups first, use --accept-erased, and copy the result into a new directory");
            }
        });
    }

    /** Behind the restore, the two logs have different entries at the same offsets. */
    private static void addErasuresOf(Archive next, Archive source, Erasures erasures) throws IOException {
        next.requireParts(0, note -> {});
        long fork = fork(source, next);
        next.erasures(0).all().forEach(erasure -> {
            if (erasure.before() <= fork) {
                erasures.add(erasure);
            } else if (!erasure.isOfOneEntry()) {
                erasures.add(new Erasure(erasure.streams(), source.end()));
            }
        });
    }

    /** The offset below which both logs have the same entries. Equal epochs at an offset mean equal entries. */
    private static long fork(Archive source, Archive next) throws IOException {
        if (next.start() > source.end()) {
            throw new ArchiveException(next + " starts behind the end of " + source
                    + ", so it is not the whole archive of a log that was restored from that one");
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
