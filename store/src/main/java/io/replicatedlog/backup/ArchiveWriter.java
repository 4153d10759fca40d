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
import java.util.ArrayList;
import java.util.Collection;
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

    /** The archive as it was found; empty without a part. */
    private final Optional<Archive> found;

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
            found = Archive.find(directory);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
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

    /** Deletes the first parts. Each new beginning is recorded before the part that precedes it goes. */
    void deleteFirst(Archive archive, int count) throws IOException {
        List<Gap> markers = new ArrayList<>(archive.accepted());
        long start = 0;
        for (int i = 0; i < count; i++) {
            start = archive.parts().get(i + 1).from();
            if (start > 0) {
                markers.add(new Gap(archive.log(), 0, start));
                accept(markers.getLast());
            }
            delete(archive.parts().get(i));
        }
        for (Gap marker : markers) {
            if (marker.end() < start) {
                Files.deleteIfExists(directory.resolve(marker.fileName()));
            }
        }
    }

    /**
     * @param previousEpoch the epoch of the entry before the records
     * @param records from the end on; or behind a gap that the caller has just accepted
     */
    void add(UUID log, Lineage lineage, long previousEpoch, Records records) throws IOException {
        long epoch = previousEpoch;
        for (Records rest = records; !rest.isEmpty(); ) {
            if (out == null) {
                begin(new Part(log, lineage, rest.first(), epoch, RecordFormat.VERSION));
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
                                part.log(), archive.lineage(), part.from(), previousEpoch, RecordFormat.VERSION));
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

    /** @param edit keeps all that the part's name says: offsets, times and erasures */
    void replace(Archive archive, PartFile part, UnaryOperator<Records> edit) throws IOException {
        finish();
        try (FileChannel file = create()) {
            CRC32C sum = new CRC32C();
            archive.read(part, (previousEpoch, records) -> {
                if (records.first() == part.from()) {
                    Part begin =
                            new Part(part.log(), archive.lineage(), part.from(), previousEpoch, RecordFormat.VERSION);
                    sum.update(begin.encode());
                    write(begin.encode(), file);
                }
                Records edited = edit.apply(records);
                sum.update(edited.bytes());
                write(edited.bytes(), file);
            });
            write(Part.end(part.end(), sum), file);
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
