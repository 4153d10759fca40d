package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.RetentionAge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The operator's tasks with an {@link Archive}. Their reports go where those of {@link Backups} go. */
public record Archives(Backups reports) {

    /** Creates or extends an archive. */
    public void save(BackupSource node, ArchiveBackup.Options options) throws IOException {
        reports.reached().accept("the archive is valid, and the next backup continues it");
        new ArchiveBackup(node, options, reports).run();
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
        Forks.report(archive, reports.notes());
        reports.results().accept(archive.holds());
        for (AgeFile.Kind kind : AgeFile.Kind.values()) {
            AgeFile.of(directory, kind).map(age -> age.describe(directory)).ifPresent(reports.results());
        }
    }

    /** A restore that undoes no erasure. */
    public void restore(Path backup, Range range, Path directory, RetentionAge retention) throws IOException {
        restore(backup, range, Set.of(), directory, retention);
    }

    /**
     * @param backup an archive, or a backup file
     * @param undone the later erasures to leave out: the offset of each, or the id of their log
     * @param retention the setting of the node; {@code null} for none
     */
    public void restore(Path backup, Range range, Set<String> undone, Path directory, RetentionAge retention)
            throws IOException {
        reports.reached().accept("no entry was restored");
        Archive archive = Archive.open(backup, range.log());
        if (range.log().isEmpty()) {
            Forks.requireClear(archive);
            Forks.report(archive, reports.notes());
        }
        ArchiveSection section = new ArchiveSection(archive, range, reports.notes());
        archive.requireParts(range.from().orElse(0), section.end, note -> {});
        Optional<Gap> lastGap = archive.gaps(section.from, section.end).stream().reduce((earlier, later) -> later);
        if (lastGap.isPresent()) {
            throw new ArchiveException(backup + " lacks " + lastGap.get().entries()
                    + ", and a log has no gaps; restore the entries behind it with --from "
                    + lastGap.get().end());
        }
        List<Entry> erasures = new RepeatedErasures(archive, section, undone).find(reports.notes());
        // An earlier state is often restored to be examined, and retention must not trim it at once.
        Ages ages = range.endsEarly() ? Ages.NONE : ArchiveAges.of(archive).entries();
        Content restored = Restore.run(
                archive,
                section.from,
                section.end,
                new Restore.Inherited(
                        ages,
                        section.needsRules() ? Optional.of(rules(archive)) : Optional.empty(),
                        erasures,
                        reports.notes()),
                directory,
                reports.restoring(directory).andThen(section::countBlank));
        section.reportBlank();
        RetentionWarning.of(restored, ages, retention, System.currentTimeMillis())
                .ifPresent(reports.notes());
        reports.restored(directory, restored);
    }

    /** A fault outside of the restored entries must not prevent the restore. */
    private ArchivedRules rules(Archive archive) throws IOException {
        ArchivedRules rules = ArchivedRules.of(archive, reports.progress("Finding rules"));
        rules.damage()
                .ifPresent(damage ->
                        reports.notes().accept("Rules may be missing, so check them: " + damage.getMessage()));
        return rules;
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
    long archivedBefore(Path directory, String log, long start, long keptMs) throws IOException {
        Archive archive = open(directory, log);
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

    private static Archive open(Path directory, String log) throws IOException {
        Archive latest = Archive.open(directory);
        return Stream.concat(Stream.of(latest), latest.others().stream())
                .filter(archive -> archive.log().toString().equals(log))
                .findFirst()
                .orElseThrow(() -> new ArchiveException(directory + " is an archive of log " + latest.log()
                        + ", but the nodes have log " + log + ". After a restore, run backup first"));
    }

    /** As {@link #archivedBefore}, for the entries that a cutoff lets go. */
    public long trimmableBefore(Path directory, String log, long start, Cutoff cutoff, BackupSource node)
            throws IOException {
        long dated = archivedBefore(directory, log, start, cutoff.keptMs());
        Archive archive = open(directory, log);
        ArchiveAges stored = ArchiveAges.of(archive);
        ArchiveAges now = node.ages()
                .filter(reading -> reading.logId().equals(archive.log()))
                .map(reading -> stored.after(reading, archive.end(), 0))
                .orElse(stored);
        long before = cutoff.before(start, dated, now.entries(), reports.notes());
        if (before > dated) { // their timestamps are ahead
            archive.read(Archive.Selection.between(dated, before), (previousEpoch, records) -> {});
        }
        return before;
    }
}
