package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.entries;
import static io.replicatedlog.backup.SampleArchive.erasure;
import static io.replicatedlog.backup.SampleArchive.files;
import static io.replicatedlog.backup.SampleArchive.message;
import static io.replicatedlog.backup.SampleArchive.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The exact limits of what an archive accepts, keeps and deletes. It has one entry each second, in parts of three. */
@Tag("slow")
class ArchiveLimitsTest {

    private static final UUID LOG = new UUID(1, 2);
    private static final UUID OTHER = new UUID(3, 4);

    private final List<String> lines = new ArrayList<>();
    private final Archives tasks =
            new Archives(new Backups(null, null, lines::add, lines::add, line -> {}, state -> {}));

    @TempDir
    private Path folder;

    private Path archive;

    @BeforeEach
    void fill() throws IOException {
        archive = write("archive", LOG, entries(0, 12, 1));
    }

    /** The first part ends with the second 2, which its name cannot tell from 2.999. */
    @ParameterizedTest
    @CsvSource({"3999, 0", "4000, 3", "6999, 3", "7000, 6", "99000, 9"})
    void shouldPruneOnlyPartsThatAreOlderThanTheAge(long nowMs, long start) throws IOException {
        tasks.prune(new Prune(archive, new Cutoff(Age.of("1s"), nowMs, true), false), question -> true);

        assertThat(read(archive)).isEqualTo(entries(start, 12, 1));
        tasks.check(archive);
    }

    @ParameterizedTest
    @CsvSource({"2s, '', true", "1s, '', false", "2s, 1s, true", "1s, 2s, true", "1s, 0s, false"})
    void shouldObeyTheLongerOfTwoAgesOfTheSameTime(String age, String other, boolean isRefused) throws IOException {
        Files.createFile(archive.resolve("20260301T020000Z-" + age + ".keep"));
        Files.createFile(archive.resolve("20260301T020000Z-" + other + ".keep"));

        catchThrowable(() ->
                tasks.prune(new Prune(archive, new Cutoff(Age.of("1s"), 99_000, true), false), question -> true));

        assertThat(Archive.open(archive).start()).isEqualTo(isRefused ? 0 : 9);
    }

    @Test
    void shouldNotPruneBesideABackup() throws IOException {
        try (ArchiveWriter backup = new ArchiveWriter(archive)) {
            assertThatThrownBy(() -> tasks.prune(
                            new Prune(archive, new Cutoff(Age.of("0s"), 99_000, true), false), question -> true))
                    .hasMessageContaining("Another backup");
            assertThat(read(archive)).hasSize((int) backup.end());
        }
    }

    @Test
    void shouldPruneTheListOfAPartButNoMarkerThatIsStillNeeded() throws IOException {
        SampleArchive.add(archive, LOG, List.of(erasure(12, 1, new Erasure("s", 1))), Long.MAX_VALUE);
        write("archive", LOG, entries(13, 16, 1));
        write("archive", LOG, entries(18, 21, 1));

        tasks.prune(new Prune(archive, new Cutoff(Age.of("0s"), 13_000, true), false), question -> true);

        tasks.check(archive);
        assertThat(Archive.open(archive).accepted()).containsExactly(new Gap(LOG, 0, 13), new Gap(LOG, 16, 18));
        assertThat(files(archive).keySet()).noneMatch(file -> file.toString().endsWith(".erasures"));
    }

    /** The part from 3 to before 6 is lost. */
    @ParameterizedTest
    @CsvSource({"3-6, true", "2-7, true", "3-4 4-6, true", "3-5, false", "4-6, false", "3-4 5-6, false", "0-6, false"})
    void shouldExcuseALostPartOnlyByMarkersThatCoverIt(String markers, boolean isExcused) throws IOException {
        Files.delete(part(1));
        Files.createFile(archive.resolve(new Gap(OTHER, 3, 6).fileName()));
        for (String marker : markers.split(" ")) {
            String[] offsets = marker.split("-");
            Files.createFile(
                    archive.resolve(new Gap(LOG, Long.parseLong(offsets[0]), Long.parseLong(offsets[1])).fileName()));
        }

        assertThat(catchThrowable(() -> tasks.check(archive)) == null).isEqualTo(isExcused);
    }

    /** The part from 3 to before 6 is lost. */
    @ParameterizedTest
    @CsvSource({
        ", 3, ''",
        "6, , ''",
        ", 4, lacks a part",
        "5, , lacks a part",
        ", , lacks a part",
        "12, , No entry at",
        "-1, , No entry at",
        "6, 12, ''",
        "6, 13, beyond the end",
        "6, 6, No entry lies",
        "7, 8, ''"
    })
    void shouldRestoreAndCopyOnlyARangeThatItHas(Long from, Long until, String cause) throws IOException {
        Files.delete(part(1));
        Range range = new Range(optional(from), optional(until), OptionalLong.empty());
        Path data = folder.resolve("data");
        Path copy = folder.resolve("copy");

        if (cause.isEmpty()) {
            tasks.restore(archive, range, data, null);
            tasks.copy(new ArchiveCopy(archive, range, copy));
            assertThat(lines)
                    .filteredOn(line -> line.contains(" of log "))
                    .hasSize(2)
                    .allMatch(line -> line.contains("offset " + range.from().orElse(0) + " to before "
                            + range.until().orElse(12)));
        } else {
            assertThatThrownBy(() -> tasks.restore(archive, range, data, null)).hasMessageContaining(cause);
            assertThatThrownBy(() -> tasks.copy(new ArchiveCopy(archive, range, copy)))
                    .hasMessageContaining(cause);
            assertThat(List.of(files(data), files(copy))).allMatch(Map::isEmpty);
        }
    }

    @Test
    void shouldNotCopyAnArchiveWhoseFirstPartIsLost() throws IOException {
        Files.delete(part(0));

        assertThatThrownBy(() -> tasks.copy(new ArchiveCopy(archive, Range.ALL, folder.resolve("copy"))))
                .hasMessageContaining("lacks a part");
    }

    @ParameterizedTest
    @CsvSource({"3000, 3", "3001, 4", "4000, 4", "5999, 6"})
    void shouldEndACopyBeforeTheFirstEntryOfATime(long untilMs, long end) throws IOException {
        Range range = new Range(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.of(untilMs));

        tasks.copy(new ArchiveCopy(archive, range, folder.resolve("copy")));

        assertThat(read(folder.resolve("copy"))).isEqualTo(entries(0, end, 1));
    }

    /** The erasure at offset 13 shares a part with its neighbours. */
    @ParameterizedTest
    @CsvSource({"12, MESSAGE", "13, MESSAGE", "14, ERASED", "15, ERASED"})
    void shouldApplyOnlyTheErasuresBeforeTheEndOfACopy(long until, Entry.Kind kind) throws IOException {
        write(
                "archive",
                LOG,
                List.of(message(12, 1, "t", "a"), erasure(13, 1, new Erasure("s", 13)), message(14, 1, "t", "b")));
        Range range = new Range(OptionalLong.empty(), OptionalLong.of(until), OptionalLong.empty());

        tasks.copy(new ArchiveCopy(archive, range, folder.resolve("copy")));

        assertThat(read(folder.resolve("copy")).subList(0, 12))
                .extracting(Entry::kind)
                .containsOnly(kind);
        assertThat(lines.get(0).startsWith("Left out: erasure 13")).isEqualTo(kind == Entry.Kind.MESSAGE);
    }

    /** The target has the entries from 3 to before 9. */
    @ParameterizedTest
    @CsvSource({
        "false, 3, 1, ''",
        "false, 9, 1, ''",
        "false, 2, 1, grows only at its end",
        "false, 10, 1, use --accept-gap",
        "true, 9, 1, is of log",
        "false, 3, 2, another history"
    })
    void shouldExtendAnArchiveOnlyByWhatFollowsIt(boolean isOther, long from, long epoch, String cause)
            throws IOException {
        Path target = write("target", LOG, entries(3, 9, 1));
        Path source = write("source", isOther ? OTHER : LOG, entries(from, 12, epoch));
        Files.createFile(source.resolve("20260301T020000Z-7y.keep"));
        Map<Path, String> before = files(target);
        ArchiveCopy copy = new ArchiveCopy(source, Range.ALL, target);

        if (cause.isEmpty()) {
            tasks.copy(copy);
            assertThat(read(target)).isEqualTo(entries(3, 12, 1));
            assertThat(Archive.open(target).accepted()).containsExactly(new Gap(LOG, 0, 3));
            assertThat(AgeFile.of(target, AgeFile.Kind.KEEP)).isEqualTo(AgeFile.of(source, AgeFile.Kind.KEEP));
        } else {
            assertThatThrownBy(() -> tasks.copy(copy)).hasMessageContaining(cause);
            assertThat(files(target)).isEqualTo(before);
        }
    }

    @Test
    void shouldReadEachEntryOnceIfAPartLiesInsideAnother() throws IOException {
        for (long from : new long[] {4, 5}) {
            Path other = Archive.open(write("other" + from, LOG, entries(from, from + 1, 1)))
                    .last()
                    .file();
            Files.copy(other, archive.resolve(other.getFileName()));
        }

        tasks.check(archive);
        assertThat(read(archive)).isEqualTo(entries(0, 12, 1));
    }

    @Test
    void shouldAcceptNoOverlappingPartOfAnotherHistory() throws IOException {
        Path other =
                Archive.open(write("other", LOG, entries(10, 13, 2))).last().file();
        Files.copy(other, archive.resolve(other.getFileName()));

        assertThatThrownBy(() -> tasks.check(archive)).hasMessageContaining("another history");
        assertThatThrownBy(() -> read(archive)).hasMessageContaining("another history");
    }

    @Test
    void shouldNotExtendAnArchiveOverALostPartOfTheSource() throws IOException {
        Path target = write("target", LOG, entries(0, 3, 1));
        Files.delete(part(1));

        assertThatThrownBy(() -> tasks.copy(new ArchiveCopy(archive, Range.ALL, target)))
                .hasMessageContaining("lacks a part");

        write("target", LOG, entries(3, 6, 1));
        tasks.copy(new ArchiveCopy(archive, Range.ALL, target));
        assertThat(read(target)).isEqualTo(entries(0, 12, 1));
    }

    @Test
    void shouldExtendACopyThatHasNoErasedMessage() throws IOException {
        write("archive", LOG, List.of(message(12, 1, "t", "secret"), erasure(13, 1, new Erasure("t", 13))));
        Path target = write("target", LOG, entries(0, 12, 1));

        tasks.copy(new ArchiveCopy(archive, Range.ALL, target));

        assertThat(read(target).get(12).kind()).isEqualTo(Entry.Kind.ERASED);
    }

    @Test
    void shouldNotTakeErasuresFromASuccessorThatLacksAPart() throws IOException {
        Path successor = write("successor", OTHER, entries(0, 18, 1));
        Files.delete(Archive.open(successor).parts().get(4).file());

        assertThatThrownBy(() -> tasks.copy(new ArchiveCopy(
                        archive, Range.ALL, folder.resolve("copy"), false, false, Optional.of(successor))))
                .hasMessageContaining("lacks a part");
    }

    /** The successor was restored until {@code fork}. An empty stream erases the entry just below {@code before}. */
    @ParameterizedTest
    @CsvSource({
        "0, 6, '', 6, 5, 6", "0, 6, '', 7, 0, 0", "0, 6, s, 5, 0, 5", "0, 6, s, 6, 0, 12", "0, 6, s, 7, 0, 12",
        "6, 6, '', 6, 5, 6", "6, 6, '', 7, 0, 0", "0, 12, '', 12, 11, 12", "12, 12, s, 13, 0, 12", "0, 1, '', 1, 0, 1"
    })
    void shouldEraseWhatAnErasureOfTheSuccessorMeans(
            long start, long fork, String stream, long before, long first, long end) throws IOException {
        List<Entry> later = new ArrayList<>(entries(start, fork, 1));
        later.add(message(fork, 2, "s", "of the new log"));
        later.add(erasure(fork + 1, 2, new Erasure(stream, before)));
        Path successor = write("successor", OTHER, later);

        tasks.copy(new ArchiveCopy(archive, Range.ALL, folder.resolve("copy"), false, false, Optional.of(successor)));

        assertThat(read(folder.resolve("copy")).stream()
                        .filter(entry -> entry.kind() == Entry.Kind.ERASED)
                        .map(Entry::offset))
                .containsExactlyElementsOf(LongStream.range(first, end).boxed().toList());
    }

    /** The name of the second part is changed. */
    @ParameterizedTest
    @CsvSource({
        "T000003Z, T000004Z, other times",
        "T000005Z, T000004Z, other times",
        "-e0-, -e1-, other times or erasures",
        "06-1970, 07-1970, does not end at offset 7",
        "03-0000, 02-0000, not what its name says"
    })
    void shouldFindAPartWhoseNameIsUntrue(String text, String untrue, String cause) throws IOException {
        Files.move(part(1), archive.resolve(part(1).getFileName().toString().replace(text, untrue)));

        assertThatThrownBy(() -> tasks.check(archive)).hasMessageContaining(cause);
    }

    @Test
    void shouldFindAnUntrueListOfErasures() throws IOException {
        write("archive", LOG, List.of(erasure(12, 1, new Erasure("s", 12))));
        Files.write(Summary.listOf(part(4)), Summary.encode(part(4), List.of(new Erasure("s", 11))));

        assertThatThrownBy(() -> tasks.check(archive)).hasMessageContaining("other times or erasures");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 3000, 3", "0, 3001, 4", "2, 5000, 5", "3, 99000, 12", "12, 99000, 12", "14, 99000, 14"})
    void shouldAllowATrimOfOlderEntriesOnly(long start, long keptMs, long before) throws IOException {
        assertThat(tasks.archivedBefore(archive, LOG.toString(), start, keptMs)).isEqualTo(before);
    }

    @Test
    void shouldAllowNoTrimOfEntriesInAGap() throws IOException {
        Files.delete(part(1));

        assertThatThrownBy(() -> tasks.archivedBefore(archive, LOG.toString(), 5, 99_000))
                .hasMessageContaining("lacks");
        assertThat(tasks.archivedBefore(archive, LOG.toString(), 6, 99_000)).isEqualTo(12);
    }

    /** The clock was set back after the entry at offset 12. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldNeitherTrimNorPruneBehindAYoungEntry(int inItsPart) throws IOException {
        List<Entry> later = new ArrayList<>(entries(12, 21, 1));
        later.set(0, new Entry(12, 1, 200_000, "", "young"));
        write("archive", LOG, later.subList(0, inItsPart));
        write("archive", LOG, later.subList(inItsPart, later.size()));

        assertThat(tasks.archivedBefore(archive, LOG.toString(), 0, 99_000)).isEqualTo(12);
        tasks.prune(new Prune(archive, new Cutoff(Age.of("0s"), 99_000, true), false), question -> true);
        assertThat(read(archive)).isEqualTo(later);
    }

    /** A read must notice a lost part that could have entries of its time. */
    @ParameterizedTest
    @CsvSource({"0, 0", "2999, 0", "3000, 3", "6000, 3", "6999, 3", "7000, 6", "9000, 9", "99000, 12"})
    void shouldNeedALostPartUnlessALaterEntryIsTooOld(long sinceMs, long from) throws IOException {
        Files.delete(part(1));

        assertThat(Archive.open(archive).relevantFrom(new Archive.Selection(0, sinceMs, Long.MAX_VALUE)))
                .isEqualTo(from);
    }

    @Test
    void shouldCopyAnAcceptedGapAsAGap() throws IOException {
        write("archive", LOG, entries(14, 17, 1));
        Path copy = folder.resolve("copy");

        tasks.copy(new ArchiveCopy(archive, Range.ALL, copy));

        tasks.check(copy);
        assertThat(read(copy)).isEqualTo(read(archive));
        assertThat(Archive.open(copy).gaps()).containsExactly(new Gap(LOG, 12, 14));
    }

    @Test
    void shouldContinueAPruneThatHasOnlyWrittenItsMarker() throws IOException {
        Files.createFile(archive.resolve(new Gap(LOG, 0, 3).fileName()));

        tasks.prune(new Prune(archive, new Cutoff(Age.of("0s"), 3_000, true), false), question -> true);

        assertThat(read(archive)).isEqualTo(entries(3, 12, 1));
    }

    @Test
    void shouldEndNoPartInsideALongAppend() throws IOException {
        Path other = folder.resolve("other");

        SampleArchive.add(other, LOG, SampleRecords.together(0, 1, "abcdefghij".split("")), 1);

        assertThat(Archive.open(other).parts()).hasSize(1);
    }

    @Test
    void shouldExtendOnlyTheErasureThatEndsAtTheRestore() throws IOException {
        write("archive", LOG, List.of(message(12, 1, "t", "a"), message(13, 1, "t", "b")));
        List<Entry> later = new ArrayList<>(read(archive).subList(0, 13));
        later.add(erasure(13, 2, new Erasure("u", 13)));
        later.add(erasure(14, 2, new Erasure("s", 2)));
        later.add(erasure(15, 2, Erasure.ofEntry(12)));
        Path successor = write("successor", OTHER, later);

        tasks.copy(new ArchiveCopy(archive, Range.ALL, folder.resolve("copy"), false, false, Optional.of(successor)));

        assertThat(read(folder.resolve("copy")))
                .filteredOn(entry -> entry.kind() == Entry.Kind.ERASED)
                .extracting(Entry::offset)
                .containsExactly(0L, 1L, 12L);
    }

    @Test
    void shouldRefuseASuccessorThatEndsWhereTheArchiveStarts() throws IOException {
        Path later = write("later", OTHER, entries(12, 15, 1));

        assertThatThrownBy(() -> tasks.copy(
                        new ArchiveCopy(later, Range.ALL, folder.resolve("copy"), false, false, Optional.of(archive))))
                .hasMessageContaining("ends before the start");
    }

    private Path part(int index) throws IOException {
        return Archive.open(archive).parts().get(index).file();
    }

    private static OptionalLong optional(Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }

    /** Adds parts of three entries, and accepts a gap before them. */
    private Path write(String name, UUID log, List<Entry> entries) throws IOException {
        Path directory = folder.resolve(name);
        try (ArchiveWriter writer = new ArchiveWriter(directory)) {
            long from = entries.get(0).offset();
            if (from > writer.end()) {
                writer.accept(new Gap(log, writer.end(), from));
            }
            for (int i = 0; i < entries.size(); i += 3) {
                writer.add(
                        log,
                        Lineage.NONE,
                        i > 0 ? entries.get(i - 1).epoch() : Math.min(1, from),
                        SampleArchive.records(entries.subList(i, Math.min(entries.size(), i + 3))));
                writer.finish();
            }
        }
        return directory;
    }
}
