package io.replicatedlog.backup;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adds the entries of a backup to an archive, without the messages that the backup's erasures select.
 *
 * @param backup an archive, or a backup file
 * @param acceptsGaps whether the backup may start behind the end of the archive
 * @param acceptsErased whether the archive's existing parts may have erased messages
 * @param successor a backup of a log that continues this one, but knows no parent; its erasures apply too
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
        Archive source = Archive.open(backup, range.log());
        if (Files.exists(directory) && Files.isSameFile(backup, directory)) {
            throw new ArchiveException("An archive cannot be copied into itself; name a new directory for the copy");
        }
        ArchiveSection section = new ArchiveSection(source, range, reports.notes());
        Erasures erasures = erasures(source, section, reports);
        try (ArchiveWriter writer = new ArchiveWriter(directory)) {
            if (writer.found().filter(former -> isContinuedBy(former, source)).isPresent()) {
                writer.continueWith(source.log(), source.lineage());
            }
            Optional<Archive> found = writer.found();
            long from = Math.max(section.from, writer.end());
            if (found.isPresent()) {
                requireContinuation(found.get(), source, section.from);
            }
            source.requireParts(found.isEmpty() ? range.from().orElse(0) : from, section.end, reports.notes());
            if (found.isPresent() && !acceptsErased) {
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
            for (AgeFile.Kind kind : AgeFile.Kind.values()) {
                passOn(kind, writer);
            }
            Lineage lineage = source.lineage();
            Consumer<Records> progress = reports.progress("Copying").andThen(section::countBlank);
            source.read(Archive.Selection.between(from, section.end), (previousEpoch, records) -> {
                if (records.first() > writer.end()) {
                    writer.accept(new Gap(source.log(), writer.end(), records.first()));
                }
                progress.accept(records);
                writer.add(source.log(), lineage, previousEpoch, erasures.applyWithCopies(records));
            });
            writer.finish();
            passAgesOn(source, found, writer);
            passRulesOn(source, section, writer, reports);
            section.reportBlank();
            if (range.log().isEmpty()) {
                Forks.report(source, reports.notes());
            }
        }
    }

    /** The operator may delete the backup afterwards, so the copy keeps its held messages. */
    private Erasures erasures(Archive source, ArchiveSection section, Backups reports) throws IOException {
        Erasures erasures = source.erasures(0, section.end);
        Archive newest = successor.isPresent()
                ? Archive.open(successor.get())
                : ForkedErasures.latestBeside(source).orElse(source);
        if (!range.endsEarly()) {
            ForkedErasures.addLatest(source, erasures);
        }
        if (successor.isPresent()) {
            new Successor(source, newest).addErasures(erasures);
        }
        if (erasures.isEmpty()) {
            return erasures;
        }
        HeldStreams held = new HeldStreams(ArchivedRules.of(newest, reports.progress("Finding holds"))
                .book()
                .holds());
        if (!held.holds().isEmpty()) {
            reports.notes().accept("The copy keeps any erased messages of held streams");
        }
        return erasures.sparing(held::has);
    }

    /** A copy changes no part, so no erasure would reach the entries that only the former log has. */
    private static boolean isContinuedBy(Archive former, Archive source) {
        return !former.log().equals(source.log())
                && former.end()
                        <= source.lineage()
                                .sharedWith(source.log(), former.lineage(), former.log())
                                .orElse(-1);
    }

    private void requireContinuation(Archive found, Archive source, long start) throws IOException {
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
        History history = new History(found.tail());
        source.read(
                Archive.Selection.between(found.end(), found.end() + 1),
                (previousEpoch, records) -> history.add(backup, previousEpoch, records));
    }

    /** A copy only adds parts, so it cannot take a message out of an existing archive. */
    private void requireClean(Archive found, Erasures erasures, Consumer<Records> progress) throws IOException {
        if (found.hasMessagesOf(erasures, progress)) {
            throw new ArchiveException(directory + " has messages that are erased, and a copy changes no part."
                    + " Nothing was copied; copy " + backup + " into a new directory, and then delete " + directory
                    + ". To join backups first, use --accept-erased, and copy the result into a new directory");
        }
    }

    /** A copy never shortens a setting of the archive that it extends. */
    private void passOn(AgeFile.Kind kind, ArchiveWriter writer) throws IOException {
        Optional<AgeFile> own = AgeFile.of(directory, kind);
        // An archive that stores no period has the default, or needs the operator's choice.
        boolean isChosen =
                kind == AgeFile.Kind.KEEP || own.isPresent() || writer.found().isEmpty();
        long ownMs = own.map(file -> file.age().ms()).orElse(isChosen ? -1 : Age.FOREVER.ms() - 1);
        Optional<AgeFile> age =
                AgeFile.of(backup, kind).filter(given -> given.age().ms() > ownMs);
        if (age.isPresent()) {
            writer.keep(age.get().after(own));
        }
    }

    /** The copy may lack the entries that have made its rules. */
    private void passRulesOn(Archive source, ArchiveSection section, ArchiveWriter writer, Backups reports)
            throws IOException {
        if (section.needsRules() && writer.end() == section.end) {
            ArchivedRules rules = ArchivedRules.of(source, reports.progress("Finding rules"));
            if (!rules.book().isEmpty()) {
                rules.store(writer, section.end);
            }
        }
    }

    private void passAgesOn(Archive source, Optional<Archive> found, ArchiveWriter writer) throws IOException {
        ArchiveAges given = ArchiveAges.of(source);
        if (given.entries().end() > 0) {
            ArchiveAges own = found.isPresent() ? ArchiveAges.of(found.get()) : ArchiveAges.NONE;
            own.withEntriesOf(given, writer.archive().orElseThrow()).store(writer, source.log());
        }
    }
}
