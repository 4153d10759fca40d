package io.replicatedlog.backup;

import io.replicatedlog.age.AgeReading;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** One backup into an archive: it adds the new entries, removes erased messages, merges small parts and uploads. Not thread-safe. */
public final class ArchiveBackup {

    /** For an archive without settings. */
    public static final String ERASE_AFTER = "14d";

    private static final long READING_PAUSE_MS = 60_000;

    private final BackupSource node;
    private final Options options;
    private final Path directory;
    private final Backups reports;
    private final BackupRun run;

    /** For standard output, after all notes. */
    private final List<String> results = new ArrayList<>();

    private boolean hasBegun;
    private ArchiveAges ages = ArchiveAges.NONE;

    /** The log and the end of the archive; {@code null} unless it was extended. */
    private BackupSource.Stored saved;

    /**
     * What the operator asks for. An empty age leaves that setting of the archive as it is.
     *
     * @param acceptsGaps whether to continue although entries were trimmed
     * @param keep the age below which no prune deletes an entry
     * @param eraseAfter the time from an erasure's arrival until its messages are removed from the parts
     * @param upload a path of rclone
     * @param isRepeated whether the same command has made a backup before
     */
    public record Options(
            Path directory,
            boolean acceptsGaps,
            Optional<Age> keep,
            Optional<Age> eraseAfter,
            Optional<String> upload,
            boolean isRepeated) {

        public Options(
                Path directory,
                boolean acceptsGaps,
                Optional<Age> keep,
                Optional<Age> eraseAfter,
                Optional<String> upload) {
            this(directory, acceptsGaps, keep, eraseAfter, upload, false);
        }

        public Options(Path directory) {
            this(directory, false, Optional.empty(), Optional.empty(), Optional.empty());
        }

        /** For the next backup: a later gap needs consent again, and a setting that was changed meanwhile stays. */
        public Options repeated() {
            return new Options(directory, false, Optional.empty(), Optional.empty(), upload, true);
        }
    }

    ArchiveBackup(BackupSource node, Options options, Backups reports) {
        this.node = node;
        this.options = options;
        this.directory = options.directory();
        this.reports = reports;
        this.run = new BackupRun(node, reports.notes());
    }

    void run() throws IOException {
        run.attempt(() -> {
            try (ArchiveWriter writer = new ArchiveWriter(directory)) {
                hasBegun = true;
                update(writer);
            }
        });
        results.forEach(reports.results());
        run.finish(hasBegun);
    }

    private void update(ArchiveWriter writer) throws IOException {
        if (run.attempt(() -> extend(writer))) {
            boolean hasSettings = run.attempt(() -> {
                change(writer, AgeFile.Kind.ERASE, options.eraseAfter());
                change(writer, AgeFile.Kind.KEEP, options.keep());
            });
            if (hasSettings && writer.archive().isPresent()) {
                run.attempt(() -> measure(writer));
                run.attempt(() -> removeErased(writer));
                run.attempt(() -> merge(writer));
            }
        }
        writer.discard();
        // Also after a failure, so that a fault in one part keeps no other from the bucket.
        boolean isInPlace = options.upload().isEmpty()
                || new Upload(directory, options.upload().get(), writer, reports.notes()).run(run);
        if (saved != null && isInPlace) {
            run.stored(saved.log(), saved.end());
        }
    }

    private void extend(ArchiveWriter writer) throws IOException {
        boolean hasChanged = followRestore(writer);
        long logStart = writer.found().isPresent() ? node.start() : 0;
        Content content;
        try {
            content = new Save(node, reports.progress("Saving")).to(writer, directory, logStart, options.acceptsGaps());
        } catch (DamagedBackupException e) {
            throw new IOException("What " + node.url() + " sends is " + e.getMessage(), e);
        }
        Optional<Archive> archive = writer.archive();
        if (archive.isEmpty()) {
            results.add(directory + " has no part yet, because log " + content.log() + " has no entries");
        } else {
            // Older parts may have moved to a bucket.
            archive.get().requireParts(archive.get().start(), options.acceptsGaps() ? reports.notes() : note -> {});
            if (content.end() > archive.get().end()) {
                reports.notes()
                        .accept("The log has no entry after the gap yet; the next backup needs --accept-gap too");
            }
            writer.found().ifPresent(found -> warnOfGaps(found, logStart));
            if (hasChanged) {
                Forks.report(archive.get(), reports.notes());
                Forks.reportBlank(archive.get(), reports.notes());
            }
            results.add(archive.get().holds());
        }
        saved = new BackupSource.Stored(content.log(), writer.end());
    }

    /** @return whether the node has another log than the last backup, which a restore relates to it */
    private boolean followRestore(ArchiveWriter writer) throws IOException {
        if (writer.found().isEmpty()) {
            return false;
        }
        Archive found = writer.found().get();
        UUID log = node.log().orElse(found.log());
        if (log.equals(found.log())) {
            return false;
        }
        Optional<Lineage> known = found.logs().lineageOf(log);
        Lineage lineage = known.isPresent() ? known.get() : node.lineageOf(log);
        if (lineage.sharedWith(log, found.lineage(), found.log()).isEmpty()) {
            throw new ArchiveException(directory + " is an archive of another log, " + found.log() + "; " + node.url()
                    + " has an unrelated one, as after a wipe. Keep this archive, and save the log to a new one");
        }
        Optional<Archive> inherited = found.logs().with(log, lineage).archiveOf(log);
        if (inherited.isPresent()
                && !options.acceptsGaps()) { // a refused backup must not change which log is the latest
            Save.requireNoGap(inherited.get(), node.start());
        }
        writer.continueWith(log, lineage);
        reports.notes()
                .accept(directory + " continues with log " + log + ". Its last backup was of log " + found.log());
        return true;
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

    private void change(ArchiveWriter writer, AgeFile.Kind kind, Optional<Age> age) throws IOException {
        if (age.isEmpty()) {
            return;
        }
        Optional<AgeFile> present = AgeFile.of(directory, kind);
        if (present.isPresent() && present.get().age().ms() == age.get().ms()) {
            results.add(present.get().describe(directory));
        } else {
            AgeFile changed = new AgeFile(kind, System.currentTimeMillis(), age.get()).after(present);
            writer.keep(changed);
            present.ifPresent(earlier -> reports.notes().accept("Until now, " + directory + " kept " + earlier.what()));
            results.add(changed.describe(directory));
        }
    }

    /** The reading comes after the new parts, or their erasures would count from before their arrival. */
    private void measure(ArchiveWriter writer) throws IOException {
        Archive archive = writer.archive().orElseThrow();
        // Ages beyond the former end are those of parts that were deleted.
        ArchiveAges stored =
                writer.found().isPresent() ? ArchiveAges.of(writer.found().get()) : ArchiveAges.NONE;
        Optional<AgeReading> reading = options.isRepeated() && isMeasuredLately(archive)
                ? Optional.empty()
                : node.ages().filter(read -> read.logId().equals(archive.log()));
        ArchiveAges now = reading.map(read -> stored.after(read, archive.end(), awaitedEnd(archive)))
                .orElse(stored);
        if (reading.isPresent()) {
            now.store(writer, archive.log());
        }
        ages = now;
    }

    /** The erasures of other logs count as arrived with the first entry after their last backup. */
    private static long awaitedEnd(Archive archive) {
        return archive.others().stream().anyMatch(other -> other.erasuresEnd() > 0)
                ? Math.max(archive.erasuresEnd(), Math.min(archive.end(), ForkedParts.changedAt(archive) + 1))
                : archive.erasuresEnd();
    }

    /** A long history makes a reading too large for every second. A wrong clock only changes how often one is taken. */
    private boolean isMeasuredLately(Archive archive) throws IOException {
        Path file = archive.state(ArchiveAges.FILE);
        long pauseMs = Math.min(
                READING_PAUSE_MS, period().map(Age::ms).filter(ms -> ms > 0).orElse(Long.MAX_VALUE));
        return Files.exists(file)
                && Math.abs(System.currentTimeMillis()
                                - Files.getLastModifiedTime(file).toMillis())
                        < pauseMs;
    }

    private void removeErased(ArchiveWriter writer) throws IOException {
        Archive archive = writer.archive().orElseThrow();
        Optional<Age> period = period();
        long dueEnd = period.map(
                        age -> age.ms() == 0 ? archive.end() : ages.arrivals().olderThan(age.ms()))
                .orElse(0L);
        new Rewrite(directory, writer, archive, reports).run(dueEnd);
        if (period.isEmpty() && archive.erasuresEnd() > 0) {
            throw new IOException("The new entries are saved, but " + directory
                    + " has erasures and a minimum age, and no period for erased messages. Choose one once with"
                    + " --erase-after, or ARCHIVE_ERASE_AFTER for the timer: " + ERASE_AFTER
                    + " to remove them after that time, or forever to keep them");
        }
    }

    /** Empty if only the operator can tell: whoever keeps entries for years may need the erased ones too. */
    private Optional<Age> period() throws IOException {
        Optional<Age> stored = AgeFile.of(directory, AgeFile.Kind.ERASE).map(AgeFile::age);
        return stored.isPresent() || AgeFile.of(directory, AgeFile.Kind.KEEP).isPresent()
                ? stored
                : Optional.of(Age.of(ERASE_AFTER));
    }

    /** In a bucket, only an upload deletes the merged parts, and a locked one would keep them. */
    private void merge(ArchiveWriter writer) throws IOException {
        if (options.upload().isPresent() ? period().filter(Age::isForever).isEmpty() : !Upload.hasFolder(directory)) {
            new Merge(directory, writer).run();
        }
    }
}
