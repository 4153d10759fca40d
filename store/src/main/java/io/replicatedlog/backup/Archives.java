package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Records;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The operator's tasks with an {@link Archive}. Their reports go where those of {@link Backups} go. */
public record Archives(Backups reports) {

    /**
     * Creates or extends an archive.
     *
     * @param acceptsGaps whether to continue although entries were trimmed
     * @return the line for the operator
     */
    public String save(BackupSource node, Path directory, boolean acceptsGaps) throws IOException {
        reports.reached().accept("the archive is valid, and the next backup continues it");
        Content content;
        try (ArchiveWriter writer = new ArchiveWriter(directory, ArchiveWriter.PART_BYTES)) {
            content = new Save(node, reports.progress("Saving")).to(writer, directory, acceptsGaps);
        } catch (DamagedBackupException e) {
            throw new IOException("What " + node.url() + " sends is " + e.getMessage(), e);
        }
        Optional<Archive> archive = Archive.find(directory);
        if (archive.isEmpty()) {
            return directory + " has no part yet, because log " + content.log() + " has no entries";
        }
        // Older parts may have moved to a bucket.
        archive.get().requireParts(archive.get().start(), acceptsGaps ? reports.notes() : note -> {});
        if (content.end() > archive.get().end()) {
            reports.notes().accept("The log has no entry after the gap yet; the next backup needs --accept-gap too");
        }
        return archive.get().holds();
    }

    /** Checks every byte, and names each fault. */
    public void check(Path directory) throws IOException {
        reports.reached().accept("the archive is not completely checked");
        Archive archive = Archive.open(directory);
        List<String> faults = archive.check(reports.progress("Checking")::accept);
        if (!faults.isEmpty()) {
            faults.subList(0, faults.size() - 1).forEach(reports.notes());
            throw new ArchiveException(faults.get(faults.size() - 1));
        }
        archive.requireParts(0, reports.notes());
        reports.results().accept(archive.holds());
    }

    /**
     * @param backup an archive, or a backup file
     * @param retentionMs the setting of the node; {@code null} for none
     */
    public void restore(Path backup, Range range, Path directory, String retentionMs) throws IOException {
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
        RetentionWarning.of(restored, retentionMs, System.currentTimeMillis()).ifPresent(reports.notes());
        reports.restored(directory, restored);
    }

    public void copy(ArchiveCopy copy) throws IOException {
        reports.reached().accept("the archive is valid, and the next copy continues it");
        copy.run(reports);
        reports.reached().accept("the copy is complete");
        reports.results().accept(Archive.open(copy.directory()).holds());
    }

    /** Decides about a deletion. */
    @FunctionalInterface
    public interface Consent {
        boolean isGiven(String question) throws IOException;
    }

    /**
     * Deletes the oldest parts, but never the newest one. The archive is valid after each step.
     *
     * @param keptMs parts with an entry of this time or a later one stay
     */
    public void prune(Path directory, long keptMs, boolean isDryRun, Consent consent) throws IOException {
        reports.reached().accept("the archive is valid, and the next prune continues");
        if (!Files.isDirectory(directory)) {
            throw new ArchiveException(directory + " is not the directory of an archive");
        }
        Archive archive = Archive.open(directory);
        archive.requireParts(0, note -> {}); // the new beginning would hide that parts are missing
        List<PartFile> old = archive.parts().stream()
                .takeWhile(part -> part.latestMs() < keptMs && !part.equals(archive.last()))
                .toList();
        String what = old.size() + (old.size() == 1 ? " part" : " parts") + " of " + directory + ", with "
                + new Gap(
                                archive.log(),
                                archive.start(),
                                archive.parts().get(old.size()).from())
                        .entries() + ", all from before " + Instant.ofEpochSecond(keptMs / 1_000 + 1);
        if (old.isEmpty() || isDryRun) {
            reports.results()
                    .accept(old.isEmpty() ? "No part is that old; " + archive.holds() : "Would delete " + what);
            return;
        }
        if (!consent.isGiven("Delete " + what + "? This cannot be undone.")) {
            throw new IOException("Not confirmed; nothing was deleted");
        }
        try (ArchiveWriter writer = new ArchiveWriter(directory, ArchiveWriter.PART_BYTES)) {
            writer.deleteFirst(archive, old.size());
        }
        reports.results().accept("Deleted " + what);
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
