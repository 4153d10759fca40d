package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.syntax.Erasure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Writes entries into a backup without a node. */
public final class SampleArchive {

    private SampleArchive() {}

    /** @param partBytes the size from which a part ends, whatever time it spans */
    public static void add(Path directory, UUID log, List<Entry> entries, long partBytes) throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(directory, partBytes, Long.MAX_VALUE)) {
            for (int i = 0; i < entries.size(); i += 4) {
                writer.add(
                        log,
                        Lineage.NONE,
                        i > 0
                                ? entries.get(i - 1).epoch()
                                : Math.min(1, entries.get(0).offset()),
                        records(entries.subList(i, Math.min(entries.size(), i + 4))));
            }
            writer.finish();
        }
    }

    /** A part of a backup file, with at least one entry. */
    static byte[] part(UUID log, long previousEpoch, List<Entry> entries) {
        return part(new Part(log, entries.get(0).offset(), previousEpoch, RecordFormat.VERSION), entries);
    }

    static byte[] part(Part header, List<Entry> entries) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(header.encode().array());
        entries.forEach(entry -> bytes.writeBytes(RecordFormat.encode(entry)));
        CRC32C crc = new CRC32C();
        crc.update(bytes.toByteArray());
        bytes.writeBytes(Part.end(header.from() + entries.size(), crc).array());
        return bytes.toByteArray();
    }

    /** One append each second, all of the stream {@code s}. */
    static List<Entry> entries(long from, long end, long epoch) {
        return LongStream.range(from, end)
                .mapToObj(offset -> message(offset, epoch, "s", "m" + offset))
                .toList();
    }

    static Entry message(long offset, long epoch, String stream, String message) {
        return entry(offset, epoch, stream, message, Entry.Kind.MESSAGE);
    }

    static Entry erasure(long offset, long epoch, Erasure erasure) {
        return entry(offset, epoch, Erasure.STREAM, erasure.message(""), Entry.Kind.ERASURE);
    }

    private static Entry entry(long offset, long epoch, String stream, String message, Entry.Kind kind) {
        return new Entry(
                offset, epoch, offset * 1_000, 0, "", stream, RecordFormat.UNKNOWN_PREVIOUS, message, kind, "");
    }

    static List<Entry> read(Path backup) throws IOException {
        List<Entry> read = new ArrayList<>();
        Archive.open(backup).read(Archive.Selection.from(0), (previousEpoch, records) -> records.forEach(read::add));
        return read;
    }

    /** The content of each file at or below a path, except locks. */
    static Map<Path, String> files(Path path) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.exists(path) ? Files.walk(path) : Stream.empty()) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, ISO_8859_1));
            }
        }
        contents.keySet().removeIf(file -> file.endsWith("lock") || file.endsWith(".lock"));
        return contents;
    }

    /** The ancestors of the log in a restored data directory. */
    static Lineage lineageOf(Path directory) throws IOException {
        try (Disk disk = new DirectoryDisk(directory)) {
            return IdentityFile.read(disk, false).orElseThrow().lineage();
        }
    }

    static Records records(List<Entry> entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        entries.forEach(entry -> bytes.writeBytes(RecordFormat.encode(entry)));
        try {
            return Records.parse(entries.get(0).offset(), ByteBuffer.wrap(bytes.toByteArray()));
        } catch (CorruptRecordException e) {
            throw new IOException(e);
        }
    }
}
