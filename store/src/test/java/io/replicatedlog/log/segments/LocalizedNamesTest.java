package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files of earlier releases, which formatted names in the administrator's language. The next start of such a release
 * found no file, and created an empty segment 0, named in its own language. In these tests a segment has two entries.
 */
@Isolated("one test changes the language of the process")
class LocalizedNamesTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(2 * (RecordFormat.HEADER_BYTES + 2), 0);
    private static final char ARABIC = '\u0660';
    private static final char PERSIAN = '\u06f0';
    private static final char BENGALI = '\u09e6';
    private static final String[] ALL = {"a0", "a1", "a2", "a3", "a4", "a5", "a6"};

    private SimulatedDisk disk = new SimulatedDisk();

    /** Segments 0, 2 and 4 are sealed; 6 is active. */
    @BeforeEach
    void fillAndClose() throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, LIMITS)) {
            for (String message : ALL) {
                append(log, 1, message);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ar-EG", "fa-IR", "bn-BD", "ne-NP", "my-MM", "th-TH-u-nu-thai"})
    void shouldUseTheSameFileNamesInEveryLanguage(String language) throws IOException {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag(language));
        try {
            disk = new SimulatedDisk();
            fillAndClose();
        } finally {
            Locale.setDefault(before);
        }

        assertThat(disk.list()).contains("00000000000000000006.log", "00000000000000000004.index");
        assertThat(messages(open())).containsExactly(ALL);
    }

    @ParameterizedTest
    @ValueSource(chars = {ARABIC, PERSIAN, BENGALI, '\u0966', '\u0e50', '\uff10'})
    void shouldRenameFilesWithTheDigitsOfAnotherLanguage(char zero) throws IOException {
        List<String> names = disk.list();
        localize(zero, name -> true);
        assertThat(disk.list()).isNotEqualTo(names);

        SegmentedLog log = open();

        assertThat(messages(log)).containsExactly(ALL);
        assertThat(log.isLossy()).isFalse();
        assertThat(disk.list()).isEqualTo(names);
        assertThat(log.takeNotices())
                .containsExactly("Renamed 4 segments in disk/ whose names had the digits of another language");
        log.close();
        assertThat(open().takeNotices()).isEmpty();
    }

    @Test
    void shouldRenameFilesWithTheDigitsOfSeveralLanguages() throws IOException {
        localize(ARABIC, name -> name.contains("2.") || name.equals(Segment.indexName(0)));
        localize(BENGALI, name -> name.contains("4."));
        localize(PERSIAN, name -> name.contains("6."));

        assertThat(messages(open())).containsExactly(ALL);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void shouldRestoreALogThatAnEarlierReleaseReportedAsLost(int start) throws IOException {
        trim(start);
        localize(ARABIC, name -> true);
        restartOfAnEarlierRelease(start, Segment.name(start));

        SegmentedLog log = open();

        assertThat(log.failure()).isEmpty();
        assertThat(messages(log)).containsExactly(Arrays.copyOfRange(ALL, start, 7));
        assertThat(append(log, 2, "b7")).isEqualTo(7);
        log.close();
        assertThat(messages(open())).hasSize(8 - start).endsWith("a6", "b7");
    }

    @Test
    void shouldOpenATrimmedLog() throws IOException {
        trim(3);
        disk.put(Segment.name(0), disk.content(Segment.name(2))); // not deleted yet when the machine stopped
        localize(ARABIC, name -> true);

        SegmentedLog log = open();

        assertThat(messages(log)).containsExactly("a3", "a4", "a5", "a6");
        assertThat(disk.list()).doesNotContain(Segment.name(0), "other-0-0-of-epoch-0.log");
    }

    /** The log that such a start created has acknowledged entries of its own. */
    @Test
    void shouldSaveALogThatAnotherLogHasReplaced() throws IOException {
        List<byte[]> lost = List.of(disk.content(Segment.name(0)), disk.content(Segment.name(6)));
        localize(ARABIC, name -> true);
        restartOfAnEarlierRelease(0, Segment.name(0), "b0", "b1");

        SegmentedLog log = open();

        assertThat(messages(log)).containsExactly("b0", "b1");
        assertThat(log.failure()).isEmpty();
        assertThat(disk.content("other-0-2-of-epoch-1.log")).isEqualTo(lost.get(0));
        assertThat(disk.content("other-6-7-of-epoch-1.log")).isEqualTo(lost.get(1));
        assertThat(log.takeNotices())
                .singleElement()
                .asString()
                .contains("Renamed 0 segments", "are kept in disk/other-0-2-of-epoch-1.log, disk/other-2-4-");
    }

    @Test
    void shouldSaveATrimmedLogThatAnotherLogHasReplaced() throws IOException {
        trim(3);
        byte[] lost = disk.content(Segment.name(2));
        localize(ARABIC, name -> true);
        restartOfAnEarlierRelease(3, Segment.name(3), "b3", "b4");

        SegmentedLog log = open();

        assertThat(messages(log)).containsExactly("b3", "b4");
        assertThat(disk.content("other-2-4-of-epoch-1.log")).isEqualTo(lost);
    }

    /** The state after another language was used for a while. */
    @Test
    void shouldNotReplaceTheFirstSegmentOfATrimmedLog() throws IOException {
        trim(3);
        disk.put(
                localized(Segment.name(3), ARABIC),
                SampleRecords.encode(SampleRecords.entries(3, 2, "b3", "b4", "b5")));

        SegmentedLog log = open();

        assertThat(messages(log)).containsExactly("a3", "a4", "a5", "a6");
        assertThat(disk.list()).contains("other-3-6-of-epoch-2.log");
    }

    /** With the same language, the start emptied the first of these files and appended to it. */
    @Test
    void shouldSaveEntriesThatDoNotFollowTheFirstSegment() throws IOException {
        localize(ARABIC, name -> true);
        restartOfAnEarlierRelease(0, localized(Segment.name(0), ARABIC), "b0");

        SegmentedLog log = open();

        assertThat(messages(log)).containsExactly("b0");
        assertThat(log.failure()).isEmpty();
        assertThat(disk.list())
                .contains("other-2-4-of-epoch-1.log", "other-4-6-of-epoch-1.log", "other-6-7-of-epoch-1.log");
    }

    @Test
    void shouldKeepAllFilesWithTheSameEntries() throws IOException {
        byte[] last = disk.content(Segment.name(6));
        disk.put(localized(Segment.name(6), ARABIC), last);
        disk.put(localized(Segment.name(6), BENGALI), last);

        assertThat(messages(open())).containsExactly(ALL);
        assertThat(disk.content("other-6-7-of-epoch-1.log")).isEqualTo(last);
        assertThat(disk.content("other-6-7-of-epoch-1-2.log")).isEqualTo(last);
    }

    @Test
    void shouldReportAMissingSegmentAsDamage() throws IOException {
        localize(ARABIC, name -> true);
        disk.delete(localized(Segment.name(2), ARABIC));

        SegmentedLog log = open();

        assertThat(log.failure()).get().matches(StorageException::isDamage);
        assertThat(disk.list()).contains(Segment.name(4), Segment.name(6));
    }

    @Test
    void shouldIgnoreTheIndexFileOfOtherRecords() throws IOException {
        localize(ARABIC, name -> true);
        restartOfAnEarlierRelease(0, localized(Segment.name(0), ARABIC), "b0", "b1"); // as long as the previous content

        assertThat(open().epochAt(0)).hasValue(2);
    }

    @Test
    void shouldRenameAllFilesAfterACrashBetweenAnyTwoSteps() {
        Seeds.each(4, random -> {
            for (int calls = 0; calls < 40; calls++) {
                disk = new SimulatedDisk();
                fillAndClose();
                localize(random.nextBoolean() ? ARABIC : BENGALI, name -> random.nextInt(4) > 0);
                localize(PERSIAN, name -> random.nextBoolean());
                crashAfter(calls, random);

                SegmentedLog log = open();

                assertThat(log.failure()).isEmpty();
                assertThat(messages(log)).containsExactly(ALL);
                assertThat(log.isLossy()).isFalse();
            }
        });
    }

    @Test
    void shouldKeepTwoLogsAfterACrashBetweenAnyTwoSteps() {
        Seeds.each(4, random -> {
            for (int calls = 0; calls < 40; calls++) {
                disk = new SimulatedDisk();
                fillAndClose();
                localize(ARABIC, name -> true);
                restartOfAnEarlierRelease(0, Segment.name(0), "b0", "b1");
                crashAfter(calls, random);

                SegmentedLog log = open();

                assertThat(messages(log)).containsExactly("b0", "b1");
                assertThat(disk.list())
                        .filteredOn(name -> name.startsWith("other-"))
                        .containsExactly(
                                "other-0-2-of-epoch-1.log",
                                "other-2-4-of-epoch-1.log",
                                "other-4-6-of-epoch-1.log",
                                "other-6-7-of-epoch-1.log");
            }
        });
    }

    private void trim(long start) throws IOException {
        try (SegmentedLog log = open()) {
            log.trim(start);
        }
    }

    private void crashAfter(int calls, Random random) {
        disk.failAfter(calls);
        try {
            open();
        } catch (IOException e) {
            // The machine stops there.
        }
        disk.crash(random);
    }

    /** Renames files with ASCII digits to the digits of another language. */
    private void localize(char zero, Predicate<String> isChosen) throws IOException {
        for (String name : disk.list()) {
            if (name.matches("[0-9]{20}\\..*") && isChosen.test(name)) {
                disk.rename(name, localized(name, zero));
            }
        }
    }

    private static String localized(String name, char zero) {
        return name.chars()
                .map(character -> Character.isDigit(character) ? character - '0' + zero : character)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** An earlier release found no file, considered all entries lost, and created this log. */
    private void restartOfAnEarlierRelease(long start, String segment, String... appended) throws IOException {
        disk.put(
                segment,
                appended.length == 0 ? new byte[0] : SampleRecords.encode(SampleRecords.entries(start, 2, appended)));
        try (DurableMarker marker = new DurableMarker(disk)) {
            marker.write(new DurableMarker.Note(start + appended.length, false, false, 0));
            marker.force();
        }
    }

    private SegmentedLog open() throws IOException {
        return new SegmentedLog(disk, LIMITS);
    }
}
