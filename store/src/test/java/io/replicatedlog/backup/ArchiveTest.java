package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.age.Ages;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive has 30 entries, one each day, in appends of three. The last append begins with an erasure of the stream s1. */
@Tag("slow")
class ArchiveTest {

    private static final UUID LOG = new UUID(1, 2);
    private static final long DAY_MS = 86_400_000;
    private static final long PART_BYTES = 400;
    private static final Range ALL = Range.ALL;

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
        tasks.restore(archive, Range.from(parts.get(3).from() + 1), folder.resolve("data"), null);
        assertThat(lines.get(1)).startsWith("Rules may be missing");
        assertThat(lines.get(2))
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
        try (ArchiveWriter writer = new ArchiveWriter(archive)) {
            writer.add(LOG, Lineage.NONE, 1, SampleArchive.records(entries(30, 32)));
            assertThatThrownBy(() -> new ArchiveWriter(archive)).hasMessageContaining("Another backup");
            assertThat(read(archive, Archive.Selection.from(0))).hasSize(30);
        }
        Files.writeString(archive.resolve(".incomplete"), "left by a kill");

        SampleArchive.add(archive, LOG, entries(30, 36), PART_BYTES);

        assertThat(read(archive, Archive.Selection.from(0))).isEqualTo(entries(0, 36));
    }

    @Test
    void shouldCopyWithoutTheErasedBytesAndRestoreWithoutThem() throws IOException {
        tasks.copy(new ArchiveCopy(archive, ALL, folder.resolve("copy")));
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
        tasks.copy(new ArchiveCopy(archive, Range.from(parts.get(1).from()), folder.resolve("short")));
        assertThat(lines).noneMatch(line -> line.contains("lacks the older entries"));

        tasks.copy(new ArchiveCopy(folder.resolve("short"), ALL, folder.resolve("copy")));

        assertThat(lines).anyMatch(line -> line.contains("lacks the older entries"));
    }

    @Test
    void shouldJoinBackupsOverAGapOnlyWithConsentAndNeverHideIt() throws IOException {
        Path later = folder.resolve("later");
        SampleArchive.add(later, LOG, entries(36, 39), PART_BYTES);
        assertThatThrownBy(() -> tasks.copy(new ArchiveCopy(later, Range.from(36), archive)))
                .hasMessageContaining("--accept-gap");

        tasks.copy(new ArchiveCopy(later, Range.from(36), archive, true, false, Optional.empty()));
        tasks.check(archive);

        assertThat(lines)
                .anyMatch(
                        line -> line.contains("has an accepted gap: it lacks the entries from offset 30 to before 36"));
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

    @Test
    void shouldNotExcuseAHoleByTheBeginningOfAnotherWriter() throws IOException {
        Files.createFile(archive.resolve(new Gap(LOG, 0, parts.get(3).from()).fileName()));
        tasks.check(archive);

        for (int lost : List.of(1, 0)) {
            Files.delete(parts.get(lost).file());
            assertThatThrownBy(() -> tasks.check(archive)).hasMessageContaining("lacks a part");
        }
    }

    @Test
    void shouldNotCallACopyCleanWhoseOlderPartsHaveErasedMessages() throws IOException {
        Path clean = folder.resolve("clean");
        tasks.copy(new ArchiveCopy(archive, until(24), clean));
        List<Path> before = files(clean);

        assertThatThrownBy(() -> tasks.copy(new ArchiveCopy(archive, ALL, clean)))
                .hasMessageContaining("into a new directory");
        assertThatThrownBy(() -> tasks.copy(new ArchiveCopy(archive, ALL, archive.resolve("."))))
                .hasMessageContaining("into itself");
        assertThat(files(clean)).isEqualTo(before);

        tasks.copy(new ArchiveCopy(archive, ALL, clean, false, true, Optional.empty()));
        assertThat(Archive.open(clean).end()).isEqualTo(30);
    }

    @Test
    void shouldRestoreTheLogAsItWasAndNameTheLaterErasures() throws IOException {
        tasks.restore(archive, until(26), folder.resolve("data"), null);

        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).contains("inside an atomic append", "from offset 24 on"),
                        line -> assertThat(line)
                                .isEqualTo(
                                        "Left out: erasure 27 at 1970-01-28T00:00:00Z by shop: {\"streams\":\"s1\",\"before\":27}"),
                        line -> assertThat(line).contains("from offset 0 to before 24"));
        assertThat(text(folder.resolve("data"))).contains("secret of s1");
    }

    @Test
    void shouldRestoreUntilATimeDespiteALaterFault() throws IOException {
        Files.writeString(parts.get(parts.size() - 1).file(), "damaged");

        tasks.restore(
                archive,
                new Range(OptionalLong.of(3), OptionalLong.empty(), OptionalLong.of(6 * DAY_MS)),
                folder.resolve("data"),
                null);

        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("Erasures may be missing"),
                        line -> assertThat(line).startsWith("Rules may be missing"),
                        line -> assertThat(line).contains("from offset 3 to before 6"));
        for (long wrong : List.of(0L, 2L, 31L)) {
            assertThatThrownBy(() -> tasks.restore(archive, until(wrong), folder.resolve("none"), null))
                    .hasMessageContaining("--until");
        }
        assertThat(folder.resolve("none")).doesNotExist();
    }

    @Test
    void shouldRejectATimeThatAWrongClockHasMadeAmbiguous() throws IOException {
        Path jumped = folder.resolve("jumped");
        List<Entry> entries = LongStream.range(0, 3)
                .mapToObj(offset -> new Entry(offset, 1, offset == 1 ? 400 * DAY_MS : offset, "", "m"))
                .toList();
        SampleArchive.add(jumped, UUID.randomUUID(), entries, Long.MAX_VALUE);
        Range untilToday = new Range(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.of(DAY_MS));

        assertThatThrownBy(() -> tasks.restore(jumped, untilToday, folder.resolve("none"), null))
                .hasMessageContainingAll("at offset 1 is of 1971", "at offset 2 of 1970", "give --until an offset");
        assertThat(folder.resolve("none")).doesNotExist();
    }

    @Test
    void shouldKeepRestoredFilesPrivateFromTheirCreationOn() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        List<String> seen = new ArrayList<>();

        Restore.run(
                Archive.open(archive),
                0,
                30,
                new Restore.Inherited(Ages.NONE, Optional.empty(), note -> {}),
                data,
                records -> {
                    for (File file : data.toFile().listFiles()) {
                        try {
                            seen.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.toPath())));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }
                });

        assertThat(seen).hasSizeGreaterThan(2).containsOnly("rw-------");
    }

    @Test
    void shouldTakeErasuresOnlyFromASuccessorAndNoOffsetBehindTheRestore() throws IOException {
        Path successor = folder.resolve("successor");
        List<Entry> later = new ArrayList<>(entries(9, 12));
        later.add(erasure(12, 2, Erasure.ofEntry(0)));
        later.add(erasure(13, 2, new Erasure("s2", 13)));
        later.add(new Entry(14, 2, 0, "", "of the new log"));
        later.add(erasure(15, 2, Erasure.ofEntry(12)));
        SampleArchive.add(successor, new UUID(3, 4), later, 10 * PART_BYTES);
        Files.createFile(successor.resolve(new Gap(new UUID(3, 4), 0, 9).fileName()));

        tasks.copy(new ArchiveCopy(archive, ALL, folder.resolve("clean"), false, false, Optional.of(successor)));

        assertThat(read(folder.resolve("clean"), Archive.Selection.from(0)))
                .filteredOn(entry -> entry.kind() == Entry.Kind.MESSAGE)
                .extracting(Entry::offset)
                .containsExactly(3L, 6L, 9L, 12L, 15L, 18L, 21L, 24L, 28L);

        Path stranger = folder.resolve("stranger");
        SampleArchive.add(stranger, new UUID(5, 6), List.of(new Entry(0, 7, 0, "", "other")), PART_BYTES);
        assertThatThrownBy(() -> tasks.copy(
                        new ArchiveCopy(archive, ALL, folder.resolve("wrong"), false, false, Optional.of(stranger))))
                .hasMessageContaining("is not of a log that was restored from");
        Path trimmed = folder.resolve("trimmed");
        SampleArchive.add(trimmed, new UUID(7, 8), List.of(erasure(900, 7, new Erasure("s2", 900))), PART_BYTES);
        Files.createFile(trimmed.resolve(new Gap(new UUID(7, 8), 0, 900).fileName()));
        assertThatThrownBy(() -> tasks.copy(
                        new ArchiveCopy(archive, ALL, folder.resolve("wrong"), false, false, Optional.of(trimmed))))
                .hasMessageContaining("starts behind the end");
        assertThatThrownBy(() -> tasks.copy(
                        new ArchiveCopy(successor, ALL, folder.resolve("wrong"), false, false, Optional.of(archive))))
                .hasMessageContaining("is of the older log");
    }

    @Test
    void shouldPruneWholeOldPartsAndStayValid() throws IOException {
        long keptMs = (parts.get(2).from() + 1) * DAY_MS;
        tasks.prune(before(keptMs, true), question -> true);
        assertThatThrownBy(() -> tasks.prune(before(keptMs, false), question -> false))
                .hasMessageContaining("nothing was deleted");
        assertThat(Archive.open(archive).start()).isZero();

        tasks.prune(before(keptMs, false), question -> true);
        tasks.check(archive);
        assertThat(Archive.open(archive).start()).isEqualTo(parts.get(2).from());

        tasks.prune(before(Long.MAX_VALUE, false), question -> true);
        tasks.check(archive);
        assertThat(Archive.open(archive).parts()).containsExactly(parts.get(parts.size() - 1));
        assertThat(Archive.open(archive).accepted()).hasSize(1);
    }

    @Test
    void shouldNotPruneAnArchiveWhoseOldPartsAreElsewhere() throws IOException {
        Files.delete(parts.get(0).file());

        assertThatThrownBy(() -> tasks.prune(before(Long.MAX_VALUE, false), question -> true))
                .hasMessageContaining("lacks a part");
        assertThat(parts.get(1).file()).exists();
    }

    @Test
    void shouldSayTheAgeInWordsAndTheOldestEntryThatStays() throws IOException {
        long start = parts.get(2).from();
        String rest = "--keep 7m means 7 minutes. The entries from offset " + start + " on stay; the oldest one is of "
                + Instant.ofEpochMilli(start * DAY_MS);
        Age age = Age.of("7m");
        long nowMs = (start + 1) * DAY_MS;

        tasks.prune(new Prune(archive, new Cutoff(age, nowMs, true), true), question -> false);
        tasks.prune(new Prune(archive, new Cutoff(age, nowMs, true), false), lines::add);
        tasks.prune(new Prune(archive, new Cutoff(age, nowMs, true), false), question -> false);

        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("Would delete 2 parts"),
                        line -> assertThat(line).isEqualTo(rest),
                        question -> assertThat(question).startsWith(rest + ". Delete 2 parts"),
                        line -> assertThat(line).startsWith("Deleted 2 parts"),
                        line -> assertThat(line).isEqualTo(rest),
                        line -> assertThat(line).startsWith("No part is that old"),
                        line -> assertThat(line).isEqualTo(rest));
    }

    @Test
    void shouldObeyAnAgeThatABackupSetsDuringTheQuestion() throws IOException {
        assertThatThrownBy(() -> tasks.prune(
                        before(Long.MAX_VALUE, false),
                        question -> Files.exists(Files.createFile(archive.resolve("20260301T020000Z-forever.keep")))))
                .hasMessageContaining("keeps its entries forever");

        assertThat(Archive.open(archive).parts()).isEqualTo(parts);
    }

    @Test
    void shouldEndThePartsOfACopyAfterADaySoThatItCanBePruned() throws IOException {
        Path whole = folder.resolve("whole");
        Path copy = folder.resolve("copy");
        SampleArchive.add(whole, LOG, entries(0, 27), Long.MAX_VALUE);
        assertThat(Archive.open(whole).parts()).hasSize(1);

        tasks.copy(new ArchiveCopy(whole, ALL, copy));
        tasks.prune(new Prune(copy, new Cutoff(Age.of("14d"), 27 * DAY_MS, true), false), question -> true);

        tasks.check(copy);
        assertThat(Archive.open(copy).parts()).hasSize(5).allMatch(part -> part.end() == part.from() + 3);
        assertThat(read(copy, Archive.Selection.from(0))).isEqualTo(entries(12, 27));
    }

    @Test
    void shouldNameTheTimeThatItReachesIfALaterOneIsWanted() throws IOException {
        Range range = new Range(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.of(40 * DAY_MS));

        tasks.restore(archive, range, folder.resolve("data"), null);
        tasks.copy(new ArchiveCopy(archive, range, folder.resolve("copy")));

        assertThat(List.of(lines.get(0), lines.get(2)))
                .allSatisfy(line -> assertThat(line)
                        .contains(
                                "reaches only 1970-01-30T00:00:00Z",
                                "not 1970-02-10T00:00:00Z",
                                "back up the log first"));
    }

    /** The log was restored until offset 12. An erasure of expiry can end there, and come later. */
    @ParameterizedTest
    @CsvSource({"12, 12, '', 30", "13, 12, '', 30", "12, 12, 1970-01-19T00:00:00Z, 18", "12, 9, 1970-01-10T00:00:00Z, 9"
    })
    void shouldApplyAnErasureThatEndsAtTheRestoreAlsoBehindIt(long offset, long before, String until, long firstKept)
            throws IOException {
        Path successor = folder.resolve("successor");
        List<Entry> later = new ArrayList<>(entries(0, 12));
        if (offset > 12) {
            later.add(new Entry(12, 2, 0, "", "of the new log"));
        }
        later.add(erasure(
                offset, 2, new Erasure("s2", before).message(until.isEmpty() ? "" : ",\"until\":\"" + until + '"')));
        SampleArchive.add(successor, new UUID(3, 4), later, Long.MAX_VALUE);

        tasks.copy(new ArchiveCopy(archive, ALL, folder.resolve("clean"), false, false, Optional.of(successor)));

        assertThat(read(folder.resolve("clean"), Archive.Selection.from(0)))
                .filteredOn(entry -> "s2".equals(entry.stream()))
                .hasSize(10)
                .allMatch(entry -> entry.kind() == Entry.Kind.ERASED == entry.offset() < firstKept);
    }

    @Test
    void shouldRefuseASuccessorThatHasNoOffsetOfAPrunedArchive() throws IOException {
        Path successor = folder.resolve("successor");
        SampleArchive.add(successor, new UUID(3, 4), List.of(erasure(0, 7, new Erasure("s2", 0))), PART_BYTES);
        tasks.prune(before(Long.MAX_VALUE, false), question -> true);

        assertThatThrownBy(() -> tasks.copy(
                        new ArchiveCopy(archive, ALL, folder.resolve("clean"), false, false, Optional.of(successor))))
                .hasMessageContaining("ends before the start");
        assertThat(folder.resolve("clean")).doesNotExist();
    }

    private Prune before(long keptMs, boolean isDryRun) {
        return new Prune(archive, new Cutoff(Age.of("0s"), keptMs, true), isDryRun);
    }

    private static Entry erasure(long offset, long epoch, Erasure erasure) {
        return erasure(offset, epoch, erasure.message(""));
    }

    private static Entry erasure(long offset, long epoch, String message) {
        return new Entry(
                offset,
                epoch,
                0,
                0,
                "",
                Erasure.STREAM,
                RecordFormat.UNKNOWN_PREVIOUS,
                message,
                Entry.Kind.ERASURE,
                "");
    }

    private static Range until(long offset) {
        return new Range(OptionalLong.empty(), OptionalLong.of(offset), OptionalLong.empty());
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

    @ParameterizedTest
    @CsvSource({"6mo", "2w", "7y", "forever"})
    void shouldStoreAnAgeAsItWasGiven(String given) {
        AgeFile stored = new AgeFile(AgeFile.Kind.KEEP, 0, Age.ofOrForever(given));

        assertThat(stored.fileName()).endsWith("-" + given + ".keep");
        assertThat(AgeFile.parse(Path.of(stored.fileName()))).contains(stored);
    }
}
