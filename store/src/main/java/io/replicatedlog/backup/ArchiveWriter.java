package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.PosixFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Adds and replaces parts of an {@link Archive}. A file gets its name only when it is complete and durable, so the archive is valid at every
 * moment. One writer at a time has the directory. Not thread-safe.
 */
final class ArchiveWriter implements Closeable {

    /** A part ends with the first append beyond this size. A search reads one part before it finds its first entry. */
    private static final long PART_BYTES = 32L << 20;

    /** A part also ends before its entries span this time, because a prune deletes only whole parts. */
    private static final long PART_MS = Duration.ofDays(1).toMillis();

    private static final String LOCK = ".lock";
    private static final String INCOMPLETE = ".incomplete";

    private final Path directory;
    private final long partBytes;
    private final long partMs;
    private final FileChannel lock;
    private final Runnable afterStep;

    private ArchivedLogs logs;

    /** The log to which the writer adds; empty for a new archive. */
    private Optional<UUID> log;

    /** That log's archive as it was found; empty without a part. */
    private Optional<Archive> found;

    /** The offset after the last record, also in the unfinished part. */
    private long end;

    /** The unfinished part; {@code null} for none, as the next three fields. */
    private FileChannel out;

    private Part header;
    private CRC32C crc;
    private Summary summary;

    /** Creates the directory if it is missing. */
    ArchiveWriter(Path directory) throws IOException {
        this(directory, PART_BYTES, PART_MS);
    }

    ArchiveWriter(Path directory, long partBytes, long partMs) throws IOException {
        this(directory, partBytes, partMs, () -> {});
    }

    /** @param afterStep runs after each write and rename, where a crash would leave another state */
    ArchiveWriter(Path directory, long partBytes, long partMs, Runnable afterStep) throws IOException {
        this.afterStep = afterStep;
        this.directory = directory;
        this.partBytes = partBytes;
        this.partMs = partMs;
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new IOException(directory + " is not a directory");
        }
        PosixFiles.createPrivateDirectory(directory);
        requireArchiveOrEmpty();
        lock = FileChannel.open(directory.resolve(LOCK), Set.of(CREATE, WRITE), PosixFiles.ownerOnly(directory));
        try {
            FileTail.lock(lock, directory);
            logs = ArchivedLogs.in(directory);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
        found = logs.latest();
        log = found.map(Archive::log);
        end = found.map(Archive::end).orElse(0L);
    }

    /** A mistyped name must not put parts into a node's directory, or into a home. */
    private void requireArchiveOrEmpty() throws IOException {
        if (Files.notExists(directory.resolve(LOCK)) && Archive.find(directory).isEmpty()) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.anyMatch(file ->
                        !file.endsWith("lost+found") && AgeFile.parse(file).isEmpty())) {
                    throw new IOException(
                            directory + " is a folder with other files; name an empty or a new one for an archive");
                }
            }
        }
    }

    Optional<Archive> found() {
        return found;
    }

    /** The archive of the writer's log as it is now; empty without a part. */
    Optional<Archive> archive() throws IOException {
        ArchivedLogs now = ArchivedLogs.in(directory);
        return log.isPresent() ? now.archiveOf(log.get()) : now.latest();
    }

    /** The name of the file in which runs keep what they know of the writer's log. */
    String state(String name) {
        return log.map(id -> logs.stateName(id, name)).orElse(name);
    }

    /** Continues a found archive with a related log. The last step decides; the next run repeats the others after a crash. */
    void continueWith(UUID next, Lineage lineage) throws IOException {
        Archive former = found.orElseThrow();
        long sinceMs = System.currentTimeMillis();
        if (logs.changes().isEmpty()) {
            record(new LineageFile(sinceMs - 1_000, former.end(), former.log(), former.lineage()));
        }
        ArchivedLogs all = logs.with(next, lineage);
        for (UUID other : all.ids()) {
            // The waiting period of a drill's erasures starts again whenever its parent shows that it still runs.
            if (!other.equals(next) && lineage.forkFrom(other).isEmpty()) {
                Files.deleteIfExists(directory.resolve(all.stateName(other, ArchiveAges.FILE)));
            }
        }
        Upload.passOn(former, next, this);
        found = all.archiveOf(next);
        log = Optional.of(next);
        end = found.map(Archive::end).orElse(0L);
        record(new LineageFile(Math.max(sinceMs, logs.changes().getLast().sinceMs() + 1_000), end, next, lineage));
        found = logs.archiveOf(next);
    }

    private void record(LineageFile change) throws IOException {
        publish(change.content(), directory.resolve(change.fileName()));
        logs = ArchivedLogs.in(directory);
    }

    long end() {
        return end;
    }

    /** Records that the archive will never have a range. */
    void accept(Gap gap) throws IOException {
        finish();
        publish(new byte[0], directory.resolve(gap.fileName()));
    }

    /** Records a setting of the archive. */
    void keep(AgeFile age) throws IOException {
        finish();
        publish(new byte[0], directory.resolve(age.fileName()));
    }

    /** Deletes the first parts of logs, in order. Each new beginning is recorded before the part that precedes it goes. */
    void deleteFirst(List<PartFile> parts) throws IOException {
        List<Archive> archives = logs.all();
        Set<Path> deleted = new HashSet<>();
        for (PartFile part : parts) {
            deleted.add(part.file());
            for (Archive archive : archives) {
                long start = archive.parts().stream()
                        .filter(kept -> !deleted.contains(kept.file()))
                        .mapToLong(PartFile::from)
                        .findFirst()
                        .orElse(0);
                if (start > archive.start()) {
                    accept(new Gap(archive.log(), 0, start));
                }
            }
            delete(part);
        }
        for (Archive archive : ArchivedLogs.in(directory).all()) {
            for (Gap marker : archive.accepted()) {
                if (marker.log().equals(archive.log()) && marker.end() < archive.start()) {
                    Files.deleteIfExists(directory.resolve(marker.fileName()));
                }
            }
        }
    }

    /**
     * @param previousEpoch the epoch of the entry before the records
     * @param records from the end on; or behind a gap that the caller has just accepted
     */
    void add(UUID id, Lineage lineage, long previousEpoch, Records records) throws IOException {
        long epoch = previousEpoch;
        for (Records rest = records; !rest.isEmpty(); ) {
            if (out == null) {
                begin(new Part(id, lineage, rest.first(), epoch, RecordFormat.VERSION));
            }
            OptionalLong partEnd = partEndIn(rest);
            long next = partEnd.orElse(rest.end());
            if (next > rest.first()) {
                write(rest.before(next));
                epoch = rest.epochAt(next - 1);
            }
            if (partEnd.isPresent()) {
                finish();
            }
            rest = rest.from(next);
        }
    }

    /** Empty if the unfinished part continues. A restore of the parts so far must not end inside of an append. */
    private OptionalLong partEndIn(Records records) throws IOException {
        long earliestMs = summary.earliestMs();
        long latestMs = summary.latestMs();
        for (long offset = records.first(); offset < records.end(); offset++) {
            earliestMs = Math.min(earliestMs, records.timestampAt(offset));
            latestMs = Math.max(latestMs, records.timestampAt(offset));
            if (latestMs - earliestMs >= partMs
                    && RecordFormat.index(records.headerAt(offset).group()) == 0) {
                return OptionalLong.of(offset);
            }
        }
        long boundary = records.appendBoundaryAtOrBefore(records.end());
        return out.position() + records.sizeInBytes() >= partBytes && boundary > records.first()
                ? OptionalLong.of(boundary)
                : OptionalLong.empty();
    }

    private void begin(Part part) throws IOException {
        out = create();
        header = part;
        crc = new CRC32C();
        summary = new Summary();
        crc.update(part.encode());
        write(part.encode(), out);
    }

    private void write(Records records) throws IOException {
        crc.update(records.bytes());
        write(records.bytes(), out);
        summary.add(records);
        end = records.end();
    }

    private Path unfinishedName() {
        return PartFile.in(directory, header.log(), header.from(), end, summary);
    }

    /** Completes the unfinished part, if there is one. */
    void finish() throws IOException {
        if (out != null) {
            Path part = unfinishedName();
            try (FileChannel whole = out) {
                out = null;
                write(Part.end(end, crc), whole);
                publish(whole, part);
            }
            if (!summary.erasures().isEmpty()) {
                publish(Summary.encode(part, summary.erasures()), Summary.listOf(part));
            }
        }
    }

    /** Discards the unfinished part, if there is one. */
    void discard() throws IOException {
        try (FileChannel _ = out) {
            out = null;
        }
    }

    /** Returns whether one part may have this size, and span this time. */
    boolean fits(long bytes, long spanMs) {
        return bytes <= partBytes && spanMs < partMs;
    }

    /** Adds a part with the entries of adjacent ones. */
    PartFile merge(Archive archive, List<PartFile> parts) throws IOException {
        finish();
        long archiveEnd = end;
        try {
            History history = new History();
            for (PartFile part : parts) {
                archive.read(part, (previousEpoch, records) -> {
                    history.add(part.file(), previousEpoch, records);
                    if (out == null) {
                        begin(new Part(
                                part.log(), archive.lineageOf(part), part.from(), previousEpoch, RecordFormat.VERSION));
                    }
                    write(records);
                });
            }
            PartFile merged = PartFile.parse(unfinishedName()).orElseThrow();
            finish();
            return merged;
        } finally {
            end = archiveEnd;
            discard();
        }
    }

    void delete(PartFile part) throws IOException {
        Files.deleteIfExists(Summary.listOf(part.file()));
        Files.deleteIfExists(part.file());
        afterStep.run();
    }

    /** @param edit for the part's entries from an offset on. It keeps all that the part's name says: offsets, times and erasures */
    void replace(Archive archive, PartFile part, long from, UnaryOperator<Records> edit) throws IOException {
        finish();
        try (FileChannel file = create()) {
            CRC32C sum = new CRC32C();
            archive.read(part.whole(), (previousEpoch, records) -> {
                if (records.first() == part.from()) {
                    Part begin = new Part(
                            part.log(), archive.lineageOf(part), part.from(), previousEpoch, RecordFormat.VERSION);
                    sum.update(begin.encode());
                    write(begin.encode(), file);
                }
                Records chosen = Archive.within(records, from, part.end());
                for (Records piece : List.of(
                        Archive.within(records, 0, from),
                        chosen.isEmpty() ? chosen : edit.apply(chosen),
                        Archive.within(records, part.end(), Long.MAX_VALUE))) {
                    if (!piece.isEmpty()) {
                        sum.update(piece.bytes());
                        write(piece.bytes(), file);
                    }
                }
            });
            write(Part.end(part.whole().end(), sum), file);
            publish(file, part.file(), ATOMIC_MOVE);
        }
    }

    void store(String name, Collection<String> lines) throws IOException {
        store(name, (String.join("\n", lines) + "\n").getBytes(ISO_8859_1));
    }

    /** Creates or replaces a small file. */
    void store(String name, byte[] content) throws IOException {
        finish();
        try (FileChannel file = create()) {
            write(ByteBuffer.wrap(content), file);
            publish(file, directory.resolve(name), ATOMIC_MOVE);
        }
    }

    /** The lines that {@link #store} has written; none for a missing file. */
    static List<String> lines(Path file) throws IOException {
        try {
            return Files.readAllLines(file, ISO_8859_1);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private FileChannel create() throws IOException {
        Path file = directory.resolve(INCOMPLETE);
        Files.deleteIfExists(file);
        return FileChannel.open(file, Set.of(CREATE_NEW, WRITE), PosixFiles.ownerOnly(file));
    }

    private void write(ByteBuffer bytes, FileChannel to) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                to.write(bytes);
            }
        } catch (IOException e) {
            throw new IOException(
                    "Cannot write to " + directory + ": " + Backups.explain(e)
                            + "; the archive is valid, and the next run continues it",
                    e);
        }
        afterStep.run();
    }

    private void publish(byte[] content, Path name) throws IOException {
        if (Files.notExists(name)) {
            try (FileChannel file = create()) {
                write(ByteBuffer.wrap(content), file);
                publish(file, name);
            }
        }
    }

    private void publish(FileChannel incomplete, Path name, CopyOption... options) throws IOException {
        incomplete.force(true);
        Files.move(directory.resolve(INCOMPLETE), name, options);
        PosixFiles.forceDirectory(directory);
        afterStep.run();
    }

    /** Discards the unfinished part. */
    @Override
    public void close() throws IOException {
        try (lock) {
            discard();
            Files.deleteIfExists(directory.resolve(INCOMPLETE));
            PosixFiles.giveFilesToOwnerOf(directory);
        }
    }
}
