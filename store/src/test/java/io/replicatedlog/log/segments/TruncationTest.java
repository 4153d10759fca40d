package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Truncated entries are saved for an operator, each time in a separate file. */
class TruncationTest {

    private static final int RESERVE = 1_000;
    private static final String SAVED = "cut-1-2-of-epoch-1.log";

    @Test
    void shouldSaveTruncatedEntries() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(100, 0));
        for (int i = 0; i < 9; i++) {
            append(log, 1 + i / 5, "m" + i);
        }
        byte[] truncated = SampleRecords.encode(list(log).subList(3, 9));

        log.truncate(3);

        assertThat(disk.content("cut-3-9-of-epoch-2.log")).isEqualTo(truncated);
        assertThat(log.takeNotices()).singleElement().asString().contains("6 entries", "cut-3-9-of-epoch-2.log");
    }

    @Test
    void shouldNotOverwriteSavedEntries() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        SegmentedLog log = open(disk);
        append(log, 1, "stays");
        List<String> files =
                List.of(SAVED, "cut-1-2-of-epoch-1-2.log", "cut-1-2-of-epoch-1-3.log", "cut-1-2-of-epoch-1-4.log");
        List<String> messages = List.of("first", "other", "a longer one", "4");
        for (String message : messages) {
            append(log, 1, message);
            log.truncate(1);
        }

        for (int i = 0; i < 4; i++) {
            assertThat(disk.content(files.get(i)))
                    .isEqualTo(SampleRecords.encode(SampleRecords.entries(1, 1, messages.get(i))));
        }
    }

    /** Otherwise a disk that fails repeatedly would become full. */
    @Test
    void shouldSaveEntriesOnceDespiteFailedAttempts() throws IOException {
        int repeated = 0;
        for (int calls = 0; calls < 20; calls++) {
            SimulatedDisk disk = new SimulatedDisk();
            SegmentedLog log = open(disk);
            append(log, 1, "stays");
            append(log, 1, "goes");
            log.force();
            byte[] truncated = RecordFormat.encode(list(log).get(1));
            disk.failAfter(calls);
            boolean hasFailed = catchThrowable(() -> log.truncate(1)) != null;
            disk.heal();
            log.reopen();
            if (hasFailed && log.end() > 1) {
                log.truncate(1);
                repeated++;
            }

            assertThat(disk.list().stream().filter(name -> name.startsWith("cut-")))
                    .as("%s calls", calls)
                    .containsExactly(SAVED);
            assertThat(disk.content(SAVED)).isEqualTo(truncated);
        }
        assertThat(repeated).isGreaterThan(2);
    }

    /** A node with an entry that the next primary does not have can only follow after truncating that entry. */
    @Test
    void shouldTruncateALargeSegmentOnAFullDisk() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(50_000);
        SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(100_000, RESERVE));
        long end = fill(log);
        disk.reserve(disk.usableBytes() - RESERVE);

        log.truncate(end - 1);

        assertThat(log.end()).isEqualTo(end - 1);
        assertThat(disk.list()).contains("cut-" + (end - 1) + "-" + end + "-of-epoch-1.log");
    }

    @Test
    void shouldNotTruncateEntriesThatCannotBeSaved() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(50_000);
        SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(10_000, RESERVE));
        long end = fill(log);
        List<String> before = disk.list();

        assertThatThrownBy(() -> log.truncate(1)).isInstanceOf(LogFullException.class);

        assertThat(log.failure()).isEmpty();
        assertThat(log.end()).isEqualTo(end);
        assertThat(disk.list()).isEqualTo(before);
    }

    private static long fill(SegmentedLog log) {
        try {
            while (true) {
                append(log, 1, "x".repeat(200));
            }
        } catch (LogFullException e) {
            return log.force();
        }
    }

    private static SegmentedLog open(SimulatedDisk disk) throws IOException {
        return new SegmentedLog(disk, new SegmentedLog.Limits(10_000, 0));
    }
}
