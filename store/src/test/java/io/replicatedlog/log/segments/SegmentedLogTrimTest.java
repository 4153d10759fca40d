package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a log after trims. Each segment has two entries. */
class SegmentedLogTrimTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(2 * (RecordFormat.HEADER_BYTES + 1), 0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private SegmentedLog log;

    @BeforeEach
    void writeFiveEntries() throws IOException {
        log = new SegmentedLog(disk, LIMITS);
        for (String message : List.of("a", "b", "c", "d", "e")) {
            append(log, 3, message);
        }
        log.force();
    }

    @Test
    void shouldDeleteSegmentsWithoutRemainingEntries() {
        log.trim(3);

        assertThat(segments()).containsExactly(Segment.name(2), Segment.name(4));
        assertThat(log.sizeInBytes()).isEqualTo(2 * (RecordFormat.HEADER_BYTES + 1));
        assertThat(messages(log)).containsExactly("d", "e");
        log.trim(4);
        assertThat(segments()).containsExactly(Segment.name(4));
        log.trim(5);
        assertThat(segments()).as("an empty segment replaces the active one").containsExactly(Segment.name(5));
        assertThat(append(log, 3, "f")).isEqualTo(5);
    }

    /** Offset 3 is in a complete segment, offset 5 in the active one. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldEraseTrimmedEntriesAndKeepTheOthersWhereverItIsInterrupted(int start) throws IOException {
        append(log, 3, "f");
        log.force();
        log.trim(start);
        List<String> kept = messages(log);
        for (int calls = 0; calls < 30; calls++) {
            SimulatedDisk failing = disk.copy();
            SegmentedLog interrupted = new SegmentedLog(failing, LIMITS);
            failing.failAfter(calls);
            eraseTrimmed(interrupted);
            failing.crash(new Random(calls));
            failing.heal();

            try (SegmentedLog opened = new SegmentedLog(failing, LIMITS)) {
                assertThat(messages(opened)).as("after %d calls", calls).isEqualTo(kept);
                eraseTrimmed(opened);
                assertThat(failing.list()).doesNotContain(SegmentRewrite.ERASING, Segment.name(start - 1));
            }
        }

        assertThat(eraseTrimmed(log)).isEqualTo(RecordFormat.HEADER_BYTES + 1);

        assertThat(segments()).first().isEqualTo(Segment.name(start));
        assertThat(messages(log)).isEqualTo(kept);
        assertThat(eraseTrimmed(log)).as("nothing is left to erase").isZero();
        assertThat(append(log, 3, "g")).isEqualTo(6);
    }

    @Test
    void shouldStartAtTheTrimmedOffsetAfterARestart() throws IOException {
        log.trim(3);
        log.close();

        log = new SegmentedLog(disk, LIMITS);

        assertThat(log.failure()).isEmpty();
        assertThat(log.start()).isEqualTo(3);
        assertThat(messages(log)).containsExactly("d", "e");
        assertThat(log.epochBefore(3)).isEqualTo(3);
    }

    @Test
    void shouldDeleteSegmentsBelowTheStartAfterACrash() throws IOException {
        log.close();
        new Start(4, 3).store(disk);

        log = new SegmentedLog(disk, LIMITS);

        assertThat(log.isLossy()).isFalse();
        assertThat(segments()).containsExactly(Segment.name(4));
        assertThat(messages(log)).containsExactly("e");
    }

    @Test
    void shouldBeEmptyIfAllSegmentsAreBelowTheStartAfterACrash() throws IOException {
        log.close();
        new Start(70, 2).store(disk);

        log = new SegmentedLog(disk, LIMITS);

        assertThat(log.isLossy()).isFalse();
        assertThat(log.end()).isEqualTo(70);
        assertThat(append(log, 2, "an epoch below the deleted ones")).isEqualTo(70);
        assertThat(segments()).containsExactly(Segment.name(70));
    }

    @Test
    void shouldReportADamagedOrMissingStartFileAsDamage() throws IOException {
        log.trim(3);
        log.close();
        byte[] start = disk.content(Start.NAME);
        start[11]++;
        disk.put(Start.NAME, start);
        assertThat(new SegmentedLog(disk, LIMITS).failure()).get().matches(StorageException::isDamage);

        disk.delete(Start.NAME);
        SegmentedLog withoutStart = new SegmentedLog(disk, LIMITS);
        assertThat(withoutStart.failure()).get().matches(StorageException::isDamage);
        assertThatThrownBy(() -> withoutStart.read(3, 1, 1)).isInstanceOf(StorageException.class);
    }

    private List<String> segments() {
        return disk.list().stream().filter(name -> name.endsWith(".log")).toList();
    }

    private static long eraseTrimmed(Log log) {
        return log.erase(ErasePlan.ofTrimmed(log, bytes -> {})).copiedBytes();
    }
}
