package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.RetentionAge;
import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The operator's tasks with an {@link Archive}. Their reports go where those of {@link Backups} go. */
public record Archives(Backups reports) {

    /**
     * Creates or extends an archive.
     *
     * @param acceptsGaps whether to continue although entries were trimmed
     * @param keep the archive's age from now on; empty to leave the age as it is
     * @param eraseAfter the age from which the messages of an erasure are removed from the parts
     * @return the lines for the operator
     */
    public List<String> save(BackupSource node, Path directory, boolean acceptsGaps, Optional<Age> keep, Age eraseAfter)
            throws IOException {
        reports.reached().accept("the archive is valid, and the next backup continues it");
        try (ArchiveWriter writer = new ArchiveWriter(directory)) {
            String holds = extend(node, writer, directory, acceptsGaps);
            List<String> lines = keep.isEmpty()
                    ? List.of(holds)
                    : List.of(holds, changeAge(writer, directory, keep.get()).describe(directory));
            Optional<Archive> archive = Archive.find(directory);
            if (archive.isPresent()) {
                new Rewrite(directory, writer, archive.get(), reports).run(eraseAfter, node::earlierClockMs);
            }
            return lines;
        } catch (DamagedBackupException e) {
            throw new IOException("What " + node.url() + " sends is " + e.getMessage(), e);
        }
    }

    private String extend(BackupSource node, ArchiveWriter writer, Path directory, boolean acceptsGaps)
            throws IOException {
        long logStart = writer.found().isPresent() ? node.start() : 0;
        Content content = new Save(node, reports.progress("Saving")).to(writer, directory, logStart, acceptsGaps);
        Optional<Archive> archive = Archive.find(directory);
        if (archive.isEmpty()) {
            return directory + " has no part yet, because log " + content.log() + " has no entries";
        }
        // Older parts may have moved to a bucket.
        archive.get().requireParts(archive.get().start(), acceptsGaps ? reports.notes() : note -> {});
        if (content.end() > archive.get().end()) {
            reports.notes().accept("The log has no entry after the gap yet; the next backup needs --accept-gap too");
        }
        writer.found().ifPresent(found -> warnOfGaps(found, logStart));
        return archive.get().holds();
    }

    /** An archive grows only at its end, so no backup closes such a gap. */
    private void warnOfGaps(Archive archive, long logStart) {
        for (Gap gap : archive.gaps(logStart, archive.end())) {
            reports.notes()
                    .accept(archive + " lacks "
                            + new Gap(gap.log(), Math.max(gap.from(), logStart), gap.end()).entries()
                            + ", which the log still has. A restore would lack them too;"
                            + " if you need them, back up into a new archive");
        }
    }

    private AgeFile changeAge(ArchiveWriter writer, Path directory, Age age) throws IOException {
        Optional<AgeFile> present = AgeFile.of(directory);
        if (present.isPresent() && present.get().age().ms() == age.ms()) {
            return present.get();
        }
        AgeFile changed = AgeFile.after(present, age, System.currentTimeMillis());
        writer.keep(changed);
        present.ifPresent(earlier ->
                reports.notes().accept("Until now, " + directory + " kept its entries " + earlier.duration()));
        return changed;
    }

    /** Checks every byte, and names each fault. */
    public void check(Path directory) throws IOException {
        reports.reached().accept("the archive is not completely checked");
        Archive archive = Archive.open(directory);
        List<String> faults = archive.check(reports.progress("Checking")::accept);
        if (!faults.isEmpty()) {
            faults.subList(0, faults.size() - 1).forEach(reports.notes());
            throw new ArchiveException(faults.getLast());
        }
        archive.requireParts(0, reports.notes());
        describe(archive, directory);
    }

    private void describe(Archive archive, Path directory) throws IOException {
        reports.results().accept(archive.holds());
        AgeFile.of(directory).map(age -> age.describe(directory)).ifPresent(reports.results());
    }

    /**
     * @param backup an archive, or a backup file
     * @param retention the setting of the node; {@code null} for none
     */
    public void restore(Path backup, Range range, Path directory, RetentionAge retention) throws IOException {
        reports.reached().accept("no entry was restored");
        Archive archive = Archive.open(backup);
        ArchiveSection section = new ArchiveSection(archive, range, reports.notes());
        archive.requireParts(range.from().orElse(0), section.end, note -> {});
        Optional<Gap> lastGap = archive.gaps(section.from, section.end).stream().reduce((earlier, later) -> later);
        if (lastGap.isPresent()) {
            throw new ArchiveException(backup + " lacks " + lastGap.get().entries()
                    + ", and a log has no gaps; restore the entries behind it with --from "
                    + lastGap.get().end());
        }
        section.reportLaterErasures();
        Content restored = Restore.run(
                archive,
                section.from,
                section.end,
                directory,
                reports.restoring(directory).andThen(section::countBlank));
        section.reportBlank();
        RetentionWarning.of(restored, retention, System.currentTimeMillis()).ifPresent(reports.notes());
        reports.restored(directory, restored);
    }

    public void copy(ArchiveCopy copy) throws IOException {
        reports.reached().accept("the archive is valid, and the next copy continues it");
        copy.run(reports);
        reports.reached().accept("the copy is complete");
        describe(Archive.open(copy.directory()), copy.directory());
    }

    public void prune(Prune prune, Prune.Consent consent) throws IOException {
        reports.reached().accept("the archive is valid, and the next prune continues");
        prune.run(reports, consent);
    }

    /**
     * Checks the entries that a trim may delete.
     *
     * @param start the first offset of the log
     * @param keptMs entries of this time and later ones stay
     * @return the offset before which the archive has every entry from the start on, intact and older than that time
     */
    public long archivedBefore(Path directory, String log, long start, long keptMs) throws IOException {
        Archive archive = Archive.open(directory);
        if (!archive.log().toString().equals(log)) {
            throw new ArchiveException(
                    directory + " is an archive of log " + archive.log() + ", but the nodes have log " + log);
        }
        for (Gap gap : archive.gaps()) {
            if (gap.end() > start) {
                throw new ArchiveException(
                        directory + " lacks " + gap.entries() + ", and the log starts at offset " + start);
            }
        }
        long[] before = {start};
        Consumer<Records> progress = reports.progress("Checking");
        archive.read(new Archive.Selection(start, Long.MIN_VALUE, keptMs), (previousEpoch, records) -> {
            progress.accept(records);
            while (before[0] >= records.first()
                    && before[0] < records.end()
                    && records.timestampAt(before[0]) < keptMs) {
                before[0]++;
            }
        });
        return before[0];
    }
}
