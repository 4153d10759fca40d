package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
        return holds(directory, archive.get());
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
        reports.results().accept(holds(directory, archive));
    }

    /**
     * @param backup an archive, or a backup file
     * @param first empty for the start of the backup
     * @param retentionMs the setting of the node; {@code null} for none
     */
    public void restore(Path backup, OptionalLong first, Path directory, String retentionMs) throws IOException {
        reports.reached().accept("no entry was restored");
        Archive archive = Archive.open(backup);
        long from = within(archive, backup, first);
        archive.requireParts(first.orElse(0), note -> {});
        Optional<Gap> lastGap =
                archive.gaps().stream().filter(gap -> gap.end() > from).reduce((earlier, later) -> later);
        if (lastGap.isPresent()) {
            throw new ArchiveException(backup + " lacks " + lastGap.get().entries()
                    + ", and a log has no gaps; restore the entries behind it with --from "
                    + lastGap.get().end());
        }
        Content restored = Restore.run(archive, from, directory, reports.restoring(directory));
        RetentionWarning.of(restored, retentionMs, System.currentTimeMillis()).ifPresent(reports.notes());
        reports.restored(directory, restored);
    }

    /**
     * Adds the entries of a backup to an archive, without the messages that the backup's erasures select.
     *
     * @param backup an archive, or a backup file
     * @param first empty for the start of the backup
     * @param acceptsGaps whether the backup may start behind the end of the archive
     */
    public void copy(Path backup, OptionalLong first, Path directory, boolean acceptsGaps) throws IOException {
        reports.reached().accept("the archive is valid, and the next copy continues it");
        Archive source = Archive.open(backup);
        long start = within(source, backup, first);
        try (ArchiveWriter writer = new ArchiveWriter(directory, ArchiveWriter.PART_BYTES)) {
            Optional<Archive> found = writer.found();
            if (found.filter(known -> !known.log().equals(source.log())).isPresent()) {
                throw new ArchiveException(backup + " is of log " + source.log() + ", but " + directory + " is of log "
                        + found.get().log());
            }
            if (found.isPresent() && start > writer.end() && !acceptsGaps) {
                throw new ArchiveException("Neither " + directory + " nor " + backup + " has "
                        + new Gap(source.log(), writer.end(), start).entries()
                        + "; to continue with that gap, use --accept-gap");
            }
            if (found.filter(known -> start < known.start()).isPresent()) {
                throw new ArchiveException(
                        directory + " starts at offset " + found.get().start() + ", and grows only at its end; copy "
                                + backup + " into a new archive first, and then " + directory);
            }
            long from = Math.max(start, writer.end());
            source.requireParts(found.isEmpty() ? first.orElse(0) : from, reports.notes());
            if (found.isEmpty() && first.isEmpty() && start > 0 && Files.isDirectory(backup)) {
                reports.notes()
                        .accept(backup + " starts at offset " + start + ", so " + directory
                                + " lacks the older entries. Keep any other copy that has them");
            }
            Erasures erasures = source.erasures(from);
            Consumer<Records> progress = reports.progress("Copying");
            source.read(Archive.Selection.from(from), (previousEpoch, records) -> {
                if (records.first() > writer.end()) {
                    writer.accept(new Gap(source.log(), writer.end(), records.first()));
                }
                progress.accept(records);
                writer.add(source.log(), previousEpoch, erasures.apply(records));
            });
            writer.finish();
        }
        reports.reached().accept("the copy is complete");
        reports.results().accept(holds(directory, Archive.open(directory)));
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

    private static long within(Archive archive, Path backup, OptionalLong first) throws IOException {
        long from = first.orElse(archive.start());
        if (from < archive.start() || from >= archive.end()) {
            throw new IOException("No entry at offset " + from + ": " + holds(backup, archive));
        }
        return from;
    }

    private static String holds(Path directory, Archive archive) {
        return directory + " holds " + new Gap(archive.log(), archive.start(), archive.end()).entries() + " of log "
                + archive.log();
    }
}
