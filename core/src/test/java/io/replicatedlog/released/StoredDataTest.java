package io.replicatedlog.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.backup.Archives;
import io.replicatedlog.backup.Backups;
import io.replicatedlog.backup.Range;
import io.replicatedlog.backup.Restore;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node opens all data of every release, without any other node. */
class StoredDataTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(4096, 0);

    @TempDir
    private Path directory;

    private static Stream<Arguments> directories() {
        return Stream.of(Release.values())
                .flatMap(release ->
                        Stream.of(RecordedData.ALONE, RecordedData.SECONDARY).map(node -> Arguments.of(release, node)));
    }

    @ParameterizedTest
    @MethodSource("directories")
    void shouldOpenADataDirectory(Release release, String node) throws IOException {
        RecordedData data = new RecordedData(release);
        data.copy(node, directory);

        try (Storage storage = open()) {
            assertThat(storage.failure()).isEmpty();
            assertThat(lines(storage.log())).isEqualTo(data.entries(node));
            assertThat(describe(storage.identity().load())).isSubsetOf(data.identity(node));
        }
    }

    private static Stream<Arguments> directoriesWithMarkers() {
        return Release.WITH_FRAMEWORKS
                .andLater()
                .flatMap(release -> Stream.of(RecordedData.ALONE, RecordedData.SECONDARY, RecordedData.DIVERGED)
                        .map(node -> Arguments.of(release, node)));
    }

    /** Both files count as empty if they are unreadable, so opening the directory proves nothing about them. */
    @ParameterizedTest
    @MethodSource("directoriesWithMarkers")
    void shouldReadTheCommittedOffsetAndTheDivergence(Release release, String node, @TempDir Path copy)
            throws IOException {
        RecordedData data = new RecordedData(release);
        data.copy(node, directory);
        List<String> read = new ArrayList<>();

        try (SegmentedLog log = new SegmentedLog(new DirectoryDisk(data.copy(node, copy)), LIMITS)) {
            assertThat(log.storedCommitted()).isPositive();
            read.add("committed " + log.storedCommitted());
        }
        try (Storage storage = open()) {
            storage.divergence().cause().ifPresent(cause -> read.add("diverged " + cause));
            assertThat(lines(storage.log())).isEqualTo(data.entries(node));
        }

        assertThat(read).isEqualTo(data.markers(node));
    }

    private Storage open() throws IOException {
        return Storage.inFiles(
                new DirectoryDisk(directory),
                new Storage.Bounds(LIMITS, 5_000),
                UUID.randomUUID(),
                (log, from, previousEpoch) -> {
                    throw new IOException("there is no other node");
                },
                new Storage.Signals(new Liveness(), new ReadOnlyMode(), change -> {}),
                Clock.SYSTEM,
                left -> {});
    }

    /** The lines of the identity file; the recorded identity has all of these components. */
    private static List<String> describe(Identity identity) {
        return List.of(
                "node " + identity.node(),
                "promised " + identity.vote().orElseThrow().epoch(),
                "candidate " + identity.vote().orElseThrow().candidate(),
                "log-id " + identity.currentEpoch().orElseThrow().logId(),
                "epoch " + identity.currentEpoch().orElseThrow().number(),
                "primary " + identity.primary().orElseThrow(),
                "committed " + identity.committed(),
                "matched " + identity.matched(),
                "complete " + identity.isComplete(),
                "members " + identity.members().orElseThrow().text());
    }

    /** Both backups were made before the last trim, and so start at a lower offset. */
    @ParameterizedTest
    @EnumSource
    void shouldRestoreFullAndContinuedBackups(Release release) throws IOException {
        RecordedData data = new RecordedData(release);
        List<String> trimmed = data.entries(RecordedData.ALONE);
        Restore.run(data.continuedBackup(), directory.resolve("continued"));
        Restore.run(data.fullBackup(), directory.resolve("full"));

        List<String> continued = restored("continued");
        List<String> full = restored("full");
        assertThat(continued).startsWith(full.toArray(String[]::new)).endsWith(trimmed.toArray(String[]::new));
        assertThat(continued).as("with the two entries of the last trim").hasSize(trimmed.size() + 2);
        assertThat(full).hasSizeBetween(trimmed.size() / 2, continued.size() - 1);
    }

    /** The first archive still has the bytes of erased messages, which a restore leaves out. */
    @ParameterizedTest
    @EnumSource(from = "WITH_SUMMARIES")
    void shouldRestoreTheSameFromAnArchiveWithAnAgeAndFromARewrittenOne(Release release) throws IOException {
        Archives archives = new Archives(new Backups(null, null, line -> {}, line -> {}, line -> {}, state -> {}));
        for (String name : List.of("archive", "kept", "rewritten")) {
            archives.restore(release.file("data/" + name), Range.ALL, directory.resolve(name), null);
        }

        assertThat(restored("archive"))
                .endsWith(new RecordedData(release).entries(RecordedData.ALONE).toArray(String[]::new))
                .isEqualTo(restored("kept"))
                .isEqualTo(restored("rewritten"));
    }

    private List<String> restored(String name) throws IOException {
        try (SegmentedLog log = new SegmentedLog(new DirectoryDisk(directory.resolve(name)), LIMITS)) {
            return lines(log);
        }
    }

    /** Reads pages smaller than a segment, as a node does. */
    private static List<String> lines(Log log) {
        List<String> lines = new ArrayList<>();
        for (long next = log.start(); next < log.end(); ) {
            Records page = log.read(next, 3, 1024);
            StreamSupport.stream(page.spliterator(), false)
                    .map(StoredDataTest::line)
                    .forEach(lines::add);
            next = page.end();
        }
        return lines;
    }

    /** All stored fields of an entry, in one line. */
    private static String line(Entry entry) {
        return String.join(
                " ",
                Long.toString(entry.offset()),
                Long.toString(entry.epoch()),
                Long.toString(entry.timestamp()),
                entry.group()
                        + (entry.kind() == Entry.Kind.MESSAGE ? "" : "," + entry.kind())
                        + (entry.writer().isEmpty() ? "" : ",by=" + entry.writer()),
                (entry.key().isEmpty() ? "-" : entry.key()) + (entry.stream().isEmpty() ? "" : "@" + entry.stream()),
                entry.message());
    }
}
