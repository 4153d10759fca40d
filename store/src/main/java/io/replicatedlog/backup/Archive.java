package io.replicatedlog.backup;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A backup in a directory of files that only a {@link Rewrite} or a {@link Merge} replaces: {@link PartFile}s, their lists of erasures ({@link Summary}),
 * {@link Gap}s and {@link AgeFile}s. Files with other names are ignored. Parts may overlap, as after two machines have saved the same entries.
 * A backup file is read as an archive with one part. Immutable.
 */
public final class Archive {

    private final Path path;
    private final UUID log;

    /** At least one, by their first offsets. */
    private final List<PartFile> parts;

    private final List<Gap> accepted;

    /** The erasures of a backup file; empty for a directory. */
    private final Optional<List<Erasure>> ofFile;

    /** Receives records in the order of their offsets. */
    @FunctionalInterface
    public interface Reader {

        /** @param previousEpoch the epoch of the entry before the records; 0 for none */
        void read(long previousEpoch, Records records) throws IOException;
    }

    /**
     * The entries that a reader needs. It may receive others from the same parts, but only in {@code [from, end)}.
     *
     * @param untilMs exclusive
     */
    public record Selection(long from, long end, long sinceMs, long untilMs) {

        public Selection(long from, long sinceMs, long untilMs) {
            this(from, Long.MAX_VALUE, sinceMs, untilMs);
        }

        public static Selection from(long offset) {
            return between(offset, Long.MAX_VALUE);
        }

        static Selection between(long from, long end) {
            return new Selection(from, end, Long.MIN_VALUE, Long.MAX_VALUE);
        }

        private boolean includes(PartFile part) {
            return part.end() > from && part.from() < end && part.latestMs() >= sinceMs && part.earliestMs() < untilMs;
        }
    }

    private Archive(Path path, UUID log, List<PartFile> parts, List<Gap> accepted, Optional<List<Erasure>> ofFile) {
        this.path = path;
        this.log = log;
        this.parts = parts;
        this.accepted = accepted;
        this.ofFile = ofFile;
    }

    /** Returns whether an operator's argument means an archive: a directory, or a name that ends with a slash. */
    public static boolean isMeant(String name) {
        return name.endsWith("/") || Files.isDirectory(FileNames.path(name));
    }

    /**
     * Lists a directory, or checks a whole backup file.
     *
     * @throws ArchiveException without a part, or with a part of another log
     */
    public static Archive open(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            // A listing during a merge can miss the new part and the deleted ones; the next one has the new part.
            return of(
                            path,
                            Stream.concat(list(path).stream(), list(path).stream())
                                    .distinct()
                                    .sorted()
                                    .toList())
                    .orElseThrow(() -> new ArchiveException("The directory " + path + " has no part of an archive"));
        }
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new IOException("the backup must be a regular file, or the directory of an archive");
        }
        try {
            Summary ofAll = new Summary();
            Content content = BackupFile.finished(path, ofAll::add);
            boolean isInterrupted = content.soundBytes() != Files.size(path);
            Summary summary = isInterrupted ? new Summary() : ofAll;
            if (isInterrupted) { // the erasures of the unfinished transfer do not count
                BackupFile.finished(path, records -> summary.add(within(records, content.start(), content.end())));
            }
            PartFile all = new PartFile(
                    path,
                    content.log(),
                    content.start(),
                    content.end(),
                    Long.MIN_VALUE,
                    Long.MAX_VALUE,
                    summary.erasures().size());
            return new Archive(
                    path,
                    all.log(),
                    List.of(all),
                    List.of(new Gap(all.log(), 0, all.from())),
                    Optional.of(summary.erasures()));
        } catch (DamagedBackupException e) {
            throw new ArchiveException(path + " is " + e.getMessage(), e);
        }
    }

    /** Empty if the directory has no part. */
    static Optional<Archive> find(Path directory) throws IOException {
        return of(directory, list(directory));
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted().toList();
        }
    }

    private static Optional<Archive> of(Path directory, List<Path> files) throws ArchiveException {
        List<PartFile> parts =
                files.stream().flatMap(file -> PartFile.parse(file).stream()).toList();
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        UUID log = parts.stream().collect(groupingBy(PartFile::log, TreeMap::new, counting())).entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
        for (PartFile part : parts) {
            if (!part.log().equals(log)) {
                throw new ArchiveException(part.file() + " is a part of another log; the other parts are of log " + log
                        + ". Give each log a directory of its own");
            }
        }
        List<Gap> accepted = files.stream()
                .flatMap(file -> Gap.parse(file).stream())
                .filter(gap -> gap.log().equals(log))
                .toList();
        return Optional.of(new Archive(directory, log, parts, accepted, Optional.empty()));
    }

    Path path() {
        return path;
    }

    public UUID log() {
        return log;
    }

    /** The ancestors of the log. Every part has them, so a damaged one is skipped. */
    Lineage lineage() throws IOException {
        for (PartFile part : parts.reversed()) {
            try (FileChannel file = FileChannel.open(part.file())) {
                return header(part, file).lineage();
            } catch (DamagedBackupException | ArchiveException | NoSuchFileException _) {
                // A read of that part names the fault.
            }
        }
        if (Files.notExists(last().file())) {
            return open(path).lineage(); // merged meanwhile
        }
        throw new ArchiveException(last().file() + " is damaged at its header");
    }

    public long start() {
        return parts.get(0).from();
    }

    public long end() {
        return last().end();
    }

    /** The end of the last part with an erasure; 0 for none. */
    long erasuresEnd() {
        return parts.stream()
                .filter(part -> part.erasures() > 0)
                .mapToLong(PartFile::end)
                .max()
                .orElse(0);
    }

    /** By their first offsets. */
    List<PartFile> parts() {
        return parts;
    }

    /** The gaps that files of the archive record. */
    List<Gap> accepted() {
        return accepted;
    }

    /** The path that the operator has named. */
    @Override
    public String toString() {
        return path.toString();
    }

    /** A line for the operator. */
    String holds() {
        return path + " holds " + new Gap(log, start(), end()).entries() + " of log " + log;
    }

    PartFile last() {
        return parts.stream().max(Comparator.comparingLong(PartFile::end)).orElseThrow();
    }

    /** All ranges below the end that no part has, in order; also the one before the start. */
    public List<Gap> gaps() {
        List<Gap> gaps = new ArrayList<>();
        long next = 0;
        for (PartFile part : parts) {
            if (part.from() > next) {
                gaps.add(new Gap(log, next, part.from()));
            }
            next = Math.max(next, part.end());
        }
        return gaps;
    }

    /** Returns whether parts before the start were moved elsewhere, and not pruned. */
    boolean lacksFirstParts() {
        return !isAccepted(new Gap(log, 0, start()));
    }

    /** The marker of a beginning excuses no hole: another writer of the same archive may have begun later. */
    private boolean isAccepted(Gap gap) {
        long next = gap.from();
        for (Gap known : accepted) {
            boolean applies = known.from() > 0 || gap.from() == 0 && known.end() <= gap.end();
            next = applies && known.from() <= next ? Math.max(next, known.end()) : next;
        }
        return next >= gap.end();
    }

    /**
     * Checks that no part is missing from an offset on, and reports the accepted gaps there.
     *
     * @throws ArchiveException if a part is missing
     */
    public void requireParts(long from, Consumer<String> notes) throws ArchiveException {
        requireParts(from, end(), notes);
    }

    void requireParts(long from, long end, Consumer<String> notes) throws ArchiveException {
        for (Gap gap : gaps(from, end)) {
            if (!isAccepted(gap)) {
                throw new ArchiveException(missing(gap));
            }
            if (gap.from() > 0) {
                notes.accept(path + " has an accepted gap: it lacks " + gap.entries() + ". " + Gap.ERASURES);
            }
        }
    }

    /** The gaps that reach into {@code [from, end)}. */
    List<Gap> gaps(long from, long end) {
        return gaps().stream()
                .filter(gap -> gap.end() > from && gap.from() < end)
                .toList();
    }

    private String missing(Gap gap) {
        return path + " lacks a part with " + gap.entries()
                + ". Copy it again; if it is gone for good, create the empty file " + path.resolve(gap.fileName());
    }

    /** The offset after the last part that lies before a selection; parts that are missing from there on could be in it. */
    public long relevantFrom(Selection selection) {
        long from = selection.from();
        for (PartFile part : parts) {
            if (part.latestMs() >= selection.sinceMs()) {
                return part.earliestMs() + 999 < selection.sinceMs() ? Math.max(from, part.from()) : from;
            }
            from = Math.max(from, part.end());
        }
        return from;
    }

    /** The erasures that may select entries from an offset on. */
    public Erasures erasures(long from) throws IOException {
        return erasures(from, end());
    }

    /** As {@link #erasures(long)}, without the erasures at or after {@code end}. */
    Erasures erasures(long from, long end) throws IOException {
        Erasures all = new Erasures();
        for (PartFile part : parts) {
            if (part.erasures() == 0 || part.end() <= from || part.from() >= end) {
                continue;
            }
            if (part.end() > end) {
                readErasures(part, from, end, entry -> entry.asErasure().ifPresent(all::add));
            } else {
                Optional<List<Erasure>> listed = ofFile.isPresent() ? ofFile : Summary.listed(part.file());
                (listed.isPresent()
                                ? listed.get()
                                : summarize(part, (previousEpoch, records) -> {})
                                        .erasures())
                        .forEach(all::add);
            }
        }
        return all;
    }

    /** Returns whether a part still has a message that the archive's own erasures select. */
    boolean hasErasedMessages(Consumer<Records> progress) throws IOException {
        return hasMessagesOf(erasures(0), progress);
    }

    boolean hasMessagesOf(Erasures erasures, Consumer<Records> progress) throws IOException {
        boolean[] has = {false};
        if (!erasures.isEmpty()) {
            read(Selection.from(0), (previousEpoch, records) -> {
                progress.accept(records);
                has[0] = has[0] || erasures.applyWithCopies(records) != records;
            });
        }
        return has[0];
    }

    /** Passes on the entries from an offset on that are erasures, in order. */
    void readErasures(long from, Consumer<Entry> receiver) throws IOException {
        long next = from;
        for (PartFile part : parts) {
            if (part.erasures() > 0 && part.end() > next) {
                readErasures(part, next, part.end(), receiver);
                next = part.end();
            }
        }
    }

    void readErasures(PartFile part, long from, long end, Consumer<Entry> receiver) throws IOException {
        read(part, from, end, (previousEpoch, records) -> {
            for (long offset = records.first(); offset < records.end(); offset++) {
                if (records.kindAt(offset) == Entry.Kind.ERASURE) {
                    receiver.accept(records.entryAt(offset));
                }
            }
        });
    }

    /** The first entry from an offset and a time on, without its message. Reads no part behind that entry. */
    Optional<Entry> first(Selection selection) throws IOException {
        List<Entry> found = new ArrayList<>();
        for (PartFile part : parts) {
            if (found.isEmpty() && selection.includes(part)) {
                read(part, selection.from(), selection.end(), (previousEpoch, records) -> {
                    for (long offset = records.first(); offset < records.end() && found.isEmpty(); offset++) {
                        long timestamp = records.timestampAt(offset);
                        if (timestamp >= selection.sinceMs() && timestamp < selection.untilMs()) {
                            found.add(records.headerAt(offset));
                        }
                    }
                });
            }
        }
        return found.stream().findFirst();
    }

    /**
     * Passes on the records of the selected parts as they are stored, and checks every byte of those parts. Skips gaps.
     *
     * @throws ArchiveException for a damaged part, or one of another {@link History}; the reader may have received some of its records
     */
    public void read(Selection selection, Reader reader) throws IOException {
        long next = selection.from();
        History history = new History();
        for (PartFile part : parts) {
            if (selection.includes(part) && part.end() > next) {
                read(part, next, selection.end(), (previousEpoch, records) -> {
                    history.add(part.file(), previousEpoch, records);
                    reader.read(previousEpoch, records);
                });
                next = part.end();
            }
        }
    }

    /** Passes on all records of one part, also those that an overlapping part has too. */
    void read(PartFile part, Reader reader) throws IOException {
        read(part, 0, part.end(), reader);
    }

    /** Checks every byte of every part, and that names and lists say the truth. @return a line for each fault */
    public List<String> check(BackupFile.Reader progress) throws IOException {
        List<String> faults = new ArrayList<>();
        gaps().stream().filter(gap -> !isAccepted(gap)).map(this::missing).forEach(faults::add);
        History history = new History();
        for (PartFile part : parts) {
            try {
                Summary summary = summarize(part, (previousEpoch, records) -> {
                    history.add(part.file(), previousEpoch, records);
                    progress.read(records);
                });
                boolean isTrue =
                        PartFile.in(path, log, part.from(), part.end(), summary).equals(part.file())
                                && Summary.listed(part.file())
                                        .orElse(summary.erasures())
                                        .equals(summary.erasures());
                if (!isTrue) {
                    faults.add(part.file() + " has other times or erasures than its name and its list say");
                }
            } catch (ArchiveException e) {
                faults.add(e.getMessage());
            }
        }
        return faults;
    }

    /** Checks the last part. @return what a further part continues */
    Content tail() throws IOException {
        return read(last(), end(), end(), (previousEpoch, records) -> {});
    }

    private Summary summarize(PartFile part, Reader reader) throws IOException {
        Summary summary = new Summary();
        read(part, (previousEpoch, records) -> {
            summary.add(records);
            reader.read(previousEpoch, records);
        });
        return summary;
    }

    /** Sees one version of the part, even if it is replaced or merged meanwhile. */
    private Content read(PartFile part, long from, long end, Reader reader) throws IOException {
        FileChannel file;
        try {
            file = FileChannel.open(part.file());
        } catch (NoSuchFileException e) {
            PartFile merged = (ofFile.isPresent() ? this : open(path))
                    .parts.stream()
                            .filter(other -> other.contains(part) && !other.equals(part))
                            .max(Comparator.comparingLong(other -> other.end() - other.from()))
                            .orElseThrow(() -> e);
            return read(merged, Math.max(from, part.from()), Math.min(end, part.end()), reader);
        }
        try (file) {
            long[] epoch = {header(part, file).previousEpoch()};
            Content content = BackupFile.finished(file, records -> {
                Records wanted = within(records, from, Math.min(end, part.end()));
                if (!wanted.isEmpty()) {
                    reader.read(
                            wanted.first() == records.first() ? epoch[0] : records.epochAt(wanted.first() - 1), wanted);
                }
                epoch[0] = records.epochAt(records.end() - 1);
            });
            // A backup file may have an interrupted transfer at its end, and may be extended while it is read.
            if (ofFile.isPresent() && content.end() < part.end()) {
                throw new ArchiveException("the backup changed while it was read");
            }
            if (ofFile.isEmpty() && (content.end() != part.end() || content.soundBytes() != file.size())) {
                throw new ArchiveException(part.file() + " is damaged: it does not end at offset " + part.end());
            }
            return content;
        } catch (DamagedBackupException e) {
            throw new ArchiveException(part.file() + " is " + e.getMessage(), e);
        }
    }

    private static Part header(PartFile part, FileChannel file) throws IOException {
        Part header = Part.read(Channels.newInputStream(file));
        file.position(0);
        if (!header.log().equals(part.log()) || header.from() != part.from()) {
            throw new ArchiveException(part.file() + " is not what its name says: it starts at offset " + header.from()
                    + " of log " + header.log());
        }
        return header;
    }

    private static Records within(Records records, long from, long end) {
        long first = Math.min(Math.max(from, records.first()), records.end());
        return records.from(first).before(Math.min(Math.max(end, first), records.end()));
    }
}
