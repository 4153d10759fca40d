package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.RecordFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive has 30 entries, one each day, in appends of three. The last append begins with an erasure of the stream s1. */
class ArchiveTest {

    private static final UUID LOG = new UUID(1, 2);
    private static final long DAY_MS = 86_400_000;
    private static final long PART_BYTES = 400;
    private static final OptionalLong ALL = OptionalLong.empty();

    private final List<String> lines = new ArrayList<>();
    private final Archives tasks =
            new Archives(new Backups(null, null, lines::add, lines::add, line -> {}, state -> {}));

    @TempDir
    private Path folder;

    private Path archive;
    private List<PartFile> parts;

    @BeforeEach
    void fill() throws IOException {
        archive = folder.resolve("archive");
        SampleArchive.add(archive, LOG, entries(0, 30), PART_BYTES);
        parts = files(archive).stream()
                .flatMap(file -> PartFile.parse(file).stream())
                .toList();
        assertThat(parts).hasSizeGreaterThan(3);
    }

    @Test
    void shouldEndEachPartWithAnAppendSoThatThePartsTogetherAreABackupFile() throws IOException {
        assertThat(parts).allMatch(part -> part.end() % 3 == 0);
        Path joined = folder.resolve("joined");
        try (OutputStream out = Files.newOutputStream(joined)) {
            for (PartFile part : parts) {
                Files.copy(part.file(), out);
            }
        }

        assertThat(read(joined, Archive.Selection.from(0))).isEqualTo(entries(0, 30));
    }

    @Test
    void shouldReadOnlyThePartsOfADayAndKnowLaterErasuresFromTheirLists() throws IOException {
        PartFile last = parts.get(parts.size() - 1);
        byte[] intact = Files.readAllBytes(last.file());
        Files.writeString(parts.get(0).file(), "not read");
        Files.writeString(last.file(), "not read");

        assertThat(read(archive, new Archive.Selection(0, 13 * DAY_MS, 14 * DAY_MS)))
                .contains(entries(13, 14).get(0));
        assertThat(Archive.open(archive).erasures(13).select(13, "s1")).isTrue();

        Files.write(last.file(), intact);
        Files.writeString(Summary.listOf(last.file()), "0\n");
        assertThat(Archive.open(archive).erasures(13).select(13, "s1"))
                .as("without an intact list")
                .isTrue();
    }

    @Test
    void shouldNameAPartWithAnyChangedByteOrAnyOtherLength() throws IOException {
        Path part = parts.get(1).file();
        byte[] intact = Files.readAllBytes(part);
        for (int at = 0; at <= intact.length; at++) {
            byte[] changed = Arrays.copyOf(intact, Math.max(intact.length, at + 1));
            changed[at] ^= 1;
            for (byte[] bytes : List.of(changed, Arrays.copyOf(intact, Math.min(at, intact.length - 1)))) {
                Files.write(part, bytes);
                assertThatThrownBy(() -> tasks.check(archive))
                        .isInstanceOf(ArchiveException.class)
                        .hasMessageContaining(part.toString());
            }
        }
    }

    @Test
    void shouldNameEachMissingPartAlsoTheFirstOne() throws IOException {
        Files.delete(parts.get(0).file());
        Files.delete(parts.get(2).file());

        assertThatThrownBy(() -> tasks.check(archive))
                .hasMessageContaining("lacks a part with the entries from offset "
                        + parts.get(2).from());
        assertThat(lines)
                .singleElement()
                .asString()
                .contains("from offset 0 to before " + parts.get(0).end());
        assertThatThrownBy(() -> tasks.restore(archive, ALL, folder.resolve("data"), null))
                .hasMessageContaining("lacks a part");
        tasks.restore(archive, OptionalLong.of(parts.get(3).from() + 1), folder.resolve("data"), null);
        assertThat(lines.get(1))
                .contains("now has the entries from offset " + (parts.get(3).from() + 1) + " to before 30");
    }

    @Test
    void shouldAcceptALostPartOnceTheOperatorHasCreatedTheNamedFile() throws IOException {
        Files.delete(parts.get(0).file());
        String advice = catchThrowable(() -> tasks.check(archive)).getMessage();

        Files.createFile(Path.of(advice.replaceFirst(".* create the empty file ", "")));

        tasks.check(archive);
        assertThat(lines)
                .singleElement()
                .asString()
                .contains("holds the entries from offset " + parts.get(1).from());
    }

    @Test
    void shouldNameAForeignPartAlsoUnderAnotherName() throws IOException {
        Path other = folder.resolve("other");
        SampleArchive.add(other, new UUID(3, 4), entries(0, 30), PART_BYTES);
        Path foreign = files(other).stream()
                .filter(file -> file.toString().endsWith(".part"))
                .findFirst()
                .orElseThrow();

        Path copy = Files.copy(foreign, archive.resolve(foreign.getFileName()));
        assertThatThrownBy(() -> tasks.check(archive)).hasMessageContaining(copy + " is a part of another log");

        Files.write(parts.get(0).file(), Files.readAllBytes(foreign));
        Files.delete(copy);
        assertThatThrownBy(() -> tasks.check(archive))
                .hasMessageContaining(parts.get(0).file() + " is not what its name says");
    }

    @Test
    void shouldIgnoreStrayFilesAndOverlappingParts() throws IOException {
        Path other = folder.resolve("other");
        SampleArchive.add(other, LOG, entries(0, 33), 2 * PART_BYTES);
        for (Path file : files(other)) {
            Files.write(archive.resolve(file.getFileName()), Files.readAllBytes(file));
            Files.writeString(archive.resolve(file.getFileName() + ".8f1c.partial"), "broken off");
        }

        tasks.check(archive);
        assertThat(read(archive, Archive.Selection.from(0))).isEqualTo(entries(0, 33));
    }

    @Test
    void shouldStayValidAndContinueAfterAWriterThatHasNotFinished() throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(archive, PART_BYTES)) {
            writer.add(LOG, 1, SampleArchive.records(entries(30, 32)));
            assertThatThrownBy(() -> new ArchiveWriter(archive, PART_BYTES)).hasMessageContaining("Another backup");
            assertThat(read(archive, Archive.Selection.from(0))).hasSize(30);
        }
        Files.writeString(archive.resolve(".incomplete"), "left by a kill");

        SampleArchive.add(archive, LOG, entries(30, 36), PART_BYTES);

        assertThat(read(archive, Archive.Selection.from(0))).isEqualTo(entries(0, 36));
    }

    @Test
    void shouldCopyWithoutTheErasedBytesAndRestoreWithoutThem() throws IOException {
        tasks.copy(archive, ALL, folder.resolve("copy"), false);
        tasks.check(folder.resolve("copy"));
        tasks.restore(archive, ALL, folder.resolve("data"), null);

        assertThat(text(archive)).contains("secret of s1");
        assertThat(List.of(text(folder.resolve("copy")), text(folder.resolve("data"))))
                .allSatisfy(text -> assertThat(text)
                        .contains("secret of s0", "secret of s2")
                        .doesNotContain("secret of s1"));
    }

    @Test
    void shouldWarnOfACopyThatLacksTheOldestEntries() throws IOException {
        tasks.copy(archive, OptionalLong.of(parts.get(1).from()), folder.resolve("short"), false);
        assertThat(lines).noneMatch(line -> line.contains("lacks the older entries"));

        tasks.copy(folder.resolve("short"), ALL, folder.resolve("copy"), false);

        assertThat(lines).anyMatch(line -> line.contains("lacks the older entries"));
    }

    @Test
    void shouldJoinBackupsOverAGapOnlyWithConsentAndNeverHideIt() throws IOException {
        Path later = folder.resolve("later");
        SampleArchive.add(later, LOG, entries(36, 39), PART_BYTES);
        assertThatThrownBy(() -> tasks.copy(later, OptionalLong.of(36), archive, false))
                .hasMessageContaining("--accept-gap");

        tasks.copy(later, OptionalLong.of(36), archive, true);
        tasks.check(archive);

        assertThat(lines)
                .anyMatch(
                        line -> line.endsWith("has an accepted gap: it lacks the entries from offset 30 to before 36"));
        assertThatThrownBy(() -> tasks.restore(archive, ALL, folder.resolve("data"), null))
                .hasMessageContaining("--from 36");
        assertThatThrownBy(() -> tasks.archivedBefore(archive, LOG.toString(), 0, Long.MAX_VALUE))
                .hasMessageContaining("lacks");
    }

    @Test
    void shouldAllowATrimOnlyOfOldEntriesThatItHasIntact() throws IOException {
        assertThat(tasks.archivedBefore(archive, LOG.toString(), 2, 13 * DAY_MS))
                .isEqualTo(13);
        assertThat(tasks.archivedBefore(archive, LOG.toString(), 20, 13 * DAY_MS))
                .isEqualTo(20);
        assertThat(tasks.archivedBefore(archive, LOG.toString(), 0, 99 * DAY_MS))
                .isEqualTo(30);
        assertThatThrownBy(() -> tasks.archivedBefore(archive, "another", 0, DAY_MS))
                .hasMessageContaining("but the nodes have log");

        Files.writeString(parts.get(1).file(), "damaged");
        assertThatThrownBy(() -> tasks.archivedBefore(archive, LOG.toString(), 0, 99 * DAY_MS))
                .isInstanceOf(ArchiveException.class);
    }

    private static List<Entry> entries(long from, long end) {
        return LongStream.range(from, end).mapToObj(ArchiveTest::entry).toList();
    }

    private static Entry entry(long offset) {
        int group = RecordFormat.group((int) (offset % 3), 3);
        String stream = offset == 27 ? Erasure.STREAM : "s" + offset % 3;
        String message = offset == 27 ? new Erasure("s1", 27).message("") : offset > 27 ? "new" : "secret of " + stream;
        return new Entry(
                offset,
                1,
                offset * DAY_MS,
                group,
                "",
                stream,
                RecordFormat.UNKNOWN_PREVIOUS,
                message,
                offset == 27 ? Entry.Kind.ERASURE : Entry.Kind.MESSAGE,
                "shop");
    }

    private static List<Entry> read(Path backup, Archive.Selection selection) throws IOException {
        List<Entry> read = new ArrayList<>();
        Archive.open(backup).read(selection, (previousEpoch, records) -> records.forEach(read::add));
        return read;
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static String text(Path directory) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path file : files(directory)) {
            all.append(Files.readString(file, ISO_8859_1));
        }
        return all.toString();
    }
}
