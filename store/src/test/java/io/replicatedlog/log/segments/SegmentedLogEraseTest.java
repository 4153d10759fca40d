package io.replicatedlog.log.segments;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleErasures;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The files of a log with erasures. The stream "gone" has entries in the first file and in the active one. */
class SegmentedLogEraseTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(400, 0);

    private final SimulatedDisk disk = new SimulatedDisk(1_000_000);
    private SegmentedLog log;
    private List<Entry> original;
    private List<Entry> expected;

    @BeforeEach
    void write() throws IOException {
        log = new SegmentedLog(disk, LIMITS);
        for (int i = 0; i < 13; i++) {
            boolean isSecret = i == 1 || i == 12;
            SampleErasures.append(log, isSecret ? "gone" : "kept", (isSecret ? "a secret " : "message ") + i);
        }
        SampleErasures.erase(log, "gone");
        original = SampleRecords.list(log);
        expected = original.stream()
                .map(entry -> "gone".equals(entry.stream()) ? entry.erased() : entry)
                .toList();
    }

    @Test
    void shouldRewriteOnlyTheFilesWithErasedMessagesAndRememberThat() throws IOException {
        List<String> names = disk.list();
        long twoFiles = 2L * LIMITS.segmentBytes();

        assertThat(log.erase(ErasePlan.ofAll(log)).copiedBytes()).isPositive().isLessThan(twoFiles);

        assertThat(log.sizeInBytes())
                .isEqualTo(SampleRecords.encode(expected).length)
                .isGreaterThan(twoFiles);
        assertThat(text(disk)).doesNotContain("secret");
        assertThat(disk.list()).containsAll(names).hasSize(names.size() + 1);
        log.close();
        log = new SegmentedLog(disk, LIMITS);
        assertThat(SampleRecords.list(log)).isEqualTo(expected);
        assertThat(log.erasures(0, 99)).containsExactly(13);
        assertThat(log.erasedUntil()).isEqualTo(14);
        assertThat(log.takeNotices()).isEmpty();
    }

    @Test
    void shouldLoseNoOtherEntryAndEndLaterWhereverItIsInterrupted() throws IOException {
        boolean isComplete = false;
        for (int calls = 0; !isComplete; calls++) {
            for (int seed = 0; seed < 4; seed++) {
                SimulatedDisk failing = disk.copy();
                SegmentedLog interrupted = new SegmentedLog(failing, LIMITS);
                ErasePlan plan = ErasePlan.ofAll(interrupted);
                failing.failAfter(calls);
                isComplete = interrupted.erase(plan).isComplete();
                failing.crash(new Random(seed));
                failing.heal();

                try (SegmentedLog opened = new SegmentedLog(failing, LIMITS)) {
                    assertThat(opened.isLossy()).isFalse();
                    if (opened.erasedUntil() == 0) {
                        opened.erase(ErasePlan.ofAll(opened));
                    }
                    assertThat(SampleRecords.list(opened))
                            .as("after %d calls", calls)
                            .isEqualTo(expected);
                    assertThat(text(failing)).doesNotContain("secret");
                }
            }
        }
    }

    @Test
    void shouldWaitForFreeSpace() {
        disk.reserve(disk.usableBytes() - 200);
        assertThat(log.erase(ErasePlan.ofAll(log)).isComplete()).isFalse();
        assertThat(SampleRecords.list(log)).isEqualTo(original);
        assertThat(log.erasedUntil()).isZero();

        disk.reserve(0);
        assertThat(log.erase(ErasePlan.ofAll(log)).isComplete()).isTrue();
        assertThat(SampleRecords.list(log)).isEqualTo(expected);
    }

    @Test
    void shouldKeepEntriesThatAreAppendedDuringTheCopyOfTheActiveFile() throws IOException {
        log.close();
        log = new SegmentedLog(disk, new SegmentedLog.Limits(100_000, 0));
        List<String> added = new ArrayList<>();

        erase(bytes -> {
            added.add("meanwhile " + added.size());
            SampleErasures.append(log, "gone", added.get(added.size() - 1));
        });

        disk.crash(new Random(1));
        log = new SegmentedLog(disk, LIMITS);
        assertThat(SampleRecords.list(log))
                .startsWith(expected.toArray(Entry[]::new))
                .hasSize(14 + added.size());
        assertThat(SampleRecords.messages(log)).containsAll(added);
    }

    @Test
    void shouldNotBringBackEntriesThatAreTruncatedDuringTheCopy() {
        SampleErasures.append(log, "kept", "uncommitted");
        int[] reads = {0};

        ErasePlan.Result result = erase(bytes -> {
            if (++reads[0] > 1 && disk.list().contains(SegmentRewrite.ERASING) && log.end() > 14) {
                log.truncate(14);
                SampleErasures.append(log, "kept", "replacement");
            }
        });

        assertThat(result.isComplete()).isFalse();
        assertThat(SampleRecords.messages(log)).endsWith("replacement");
    }

    @Test
    void shouldAlsoEraseWhatIsTrimmedMeanwhile() {
        erase(bytes -> log.trim(6));

        erase(bytes -> {});

        assertThat(text(disk)).doesNotContain("secret", "message 5");
        assertThat(SampleRecords.list(log)).isEqualTo(expected.subList(6, 14));
    }

    @Test
    void shouldEraseAgainAfterARepairFromANodeThatHasNotErased() throws IOException {
        log.erase(ErasePlan.ofAll(log));
        disk.flip(Segment.name(0), 8 * (RecordFormat.encode(original.get(0)).length + 20));
        log.verify(bytes -> {});

        log.repair(14, () -> {}, (from, epoch) -> SampleRecords.records(original.subList((int) from, 14)));

        assertThat(SampleRecords.list(log)).contains(original.get(1)).hasSize(14);
        assertThat(log.erasedUntil()).isZero();
        log.close();
        assertThat(new SegmentedLog(disk, LIMITS).erasedUntil()).isZero();
    }

    @Test
    void shouldEraseAgainAfterARefillOfLostFiles() throws IOException {
        log.erase(ErasePlan.ofAll(log));
        log.close();
        disk.list().stream().filter(name -> name.matches("[0-9].*")).forEach(this::delete);

        log = new SegmentedLog(disk, LIMITS);

        assertThat(log.erasedUntil()).isZero();
    }

    private void delete(String name) {
        try {
            disk.delete(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ErasePlan.Result erase(IntConsumer meanwhile) {
        ErasePlan all = ErasePlan.ofAll(log);
        return log.erase(new ErasePlan(all.erasures(), all.until(), all.incarnation(), all.places(), meanwhile));
    }

    private static String text(SimulatedDisk files) {
        return files.list().stream()
                .map(name -> new String(files.content(name), US_ASCII))
                .collect(joining());
    }
}
