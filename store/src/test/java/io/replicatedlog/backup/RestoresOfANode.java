package io.replicatedlog.backup;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** A node that takes the place of each restored log. Each entry is a second newer than the one before, whatever its log. */
abstract class RestoresOfANode extends BackupsOfANode {

    protected long seconds;

    private int restores;

    /** What a node serves. */
    record Served(UUID log, Lineage lineage, List<Entry> entries) {}

    @Override
    protected void append(String stream, String text) {
        add(stream, text, Entry.Kind.MESSAGE);
    }

    @Override
    protected void erase(String streams) {
        add(Erasure.STREAM, new Erasure(streams, node.entries.size()).message(""), Entry.Kind.ERASURE);
    }

    protected void erase(long offset) {
        add(Erasure.STREAM, Erasure.ofEntry(offset).message(""), Entry.Kind.ERASURE);
    }

    private void add(String stream, String text, Entry.Kind kind) {
        long epoch = 1 + 10L * (node.lineage.isEmpty() ? 0 : node.log.getLeastSignificantBits());
        Entry entry = new Entry(
                node.entries.size(),
                epoch,
                ++seconds * 1_000,
                0,
                "",
                stream,
                RecordFormat.UNKNOWN_PREVIOUS,
                text,
                kind,
                "");
        node.entries = Stream.concat(node.entries.stream(), Stream.of(entry)).toList();
    }

    protected Served served() {
        return new Served(node.log, node.lineage, node.entries);
    }

    protected void serve(Served log) {
        node.log = log.log;
        node.lineage = log.lineage;
        node.entries = log.entries;
        node.process = UUID.randomUUID();
    }

    protected static Range until(UUID log, long offset) {
        return new Range(Optional.of(log), OptionalLong.empty(), OptionalLong.of(offset), OptionalLong.empty());
    }

    protected static Range all(UUID log) {
        return new Range(Optional.of(log), OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());
    }

    /** Restores from the archive, and reads the new data directory. */
    protected Served restore(Range range, String... undone) throws IOException {
        Path data = Files.createTempDirectory(folder, "data");
        tasks.restore(archive, range, Set.of(undone), data, null);
        List<Entry> entries = new ArrayList<>();
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, NewDirectory.LIMITS)) {
            for (long offset = log.start(); offset < log.end(); offset++) {
                log.read(offset, 1, 1).forEach(entries::add);
            }
        }
        return new Served(new UUID(7, ++restores), SampleArchive.lineageOf(data), entries);
    }

    protected static List<String> messages(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> entry.kind() == Entry.Kind.MESSAGE)
                .map(Entry::message)
                .toList();
    }

    /** Backs up before and after the default period for erased messages. */
    protected void waitForErasures() throws IOException {
        backUp();
        pass("15d");
        backUp();
    }
}
