package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.list;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Gate;
import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Stops the machine at every point of a sequence; data that was not forced is lost, torn or kept, sector by sector.
 * Segments are so small that several of them wait for a force.
 */
@Tag("exhaustive")
@Gate
class SegmentedLogCrashTest {

    private static final int SEEDS = 60;
    private static final int STEPS = 25;

    /** The expected state of the log. */
    private static final class Expected {
        /** All entries that were appended and not truncated, in order. */
        private final List<Entry> appended = new ArrayList<>();

        /** The offset below which all entries are covered by a completed force. */
        private int acknowledged;

        /** The last start offset after a completed trim or reset. */
        private int start;

        /** The start offset of an unfinished trim or reset, which may have taken effect. */
        private int nextStart;

        /** Records a reset to this offset, which may have failed; afterwards no entry counts as acknowledged. */
        private void resetTo(int next, long epoch) {
            acknowledged = 0;
            appended.subList(Math.min(next, appended.size()), appended.size()).clear();
            while (appended.size() < next) {
                appended.add(new Entry(appended.size(), epoch, 0, "", ""));
            }
        }
    }

    @Test
    void shouldKeepForcedEntriesAfterACrashAtAnyPoint() {
        Seeds.each(SEEDS, seed -> {
            long steps = seed.nextLong();
            for (int failAfter = 0; crashes(steps, failAfter, seed); failAfter++) {
                assertThat(failAfter).isLessThan(10_000);
            }
        });
    }

    @Test
    void shouldKeepForcedEntriesAfterManyCrashes() {
        Seeds.each(5 * SEEDS, SegmentedLogCrashTest::crashOften);
    }

    /** With this seed, a trim has deleted only a later one of its segments, and the segment at the new start is empty. */
    @Test
    void shouldOpenAfterACrashHasLeftAGapBelowTheStart() throws IOException {
        crashOften(new Random(62_355_032));
    }

    private static void crashOften(Random random) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        Expected expected = new Expected();
        for (int crash = 0; crash < 10; crash++) {
            disk.failAfter(random.nextInt(random.nextBoolean() ? 20 : 120));
            use(disk, expected, random);
            disk.crash(random);
            check(disk, expected, random);
        }
    }

    /** Forces fail, and the system drops unwritten data; then the log is reopened, or the process restarts. */
    @Test
    void shouldKeepForcedEntriesAfterFailedForces() {
        Seeds.each(5 * SEEDS, random -> {
            SimulatedDisk disk = new SimulatedDisk();
            Expected expected = new Expected();
            for (int round = 0; round < 10; round++) {
                SegmentedLog log = new SegmentedLog(disk, limits(random));
                for (int failures = random.nextInt(3); failures >= 0; failures--) {
                    failToForce(disk, log, expected, random);
                    check(log, expected);
                }
                if (random.nextBoolean()) {
                    disk.crash(random);
                }
                check(disk, expected, random);
            }
        });
    }

    private static void failToForce(SimulatedDisk disk, SegmentedLog log, Expected expected, Random random) {
        try {
            for (int step = random.nextInt(STEPS); step > 0; step--) {
                step(log, expected, random);
            }
            disk.failForces();
            for (int step = 0; step < STEPS; step++) {
                step(log, expected, random);
            }
            log.force(); // in case no step has tried it
        } catch (StorageException e) {
            // The log fails until it is reopened.
        }
        disk.heal();
        log.reopen();
    }

    /** @return whether the sequence was long enough for the disk to fail in it */
    private static boolean crashes(long steps, int failAfter, Random random) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        Expected expected = new Expected();
        disk.failAfter(failAfter);
        boolean failed = use(disk, expected, new Random(steps));
        disk.crash(random);
        check(disk, expected, random);
        return failed;
    }

    private static boolean use(SimulatedDisk disk, Expected expected, Random random) {
        try (SegmentedLog log = new SegmentedLog(disk, limits(random))) {
            for (int step = 0; step < STEPS; step++) {
                step(log, expected, random);
            }
            return false;
        } catch (IOException | StorageException e) {
            return true;
        }
    }

    private static SegmentedLog.Limits limits(Random random) {
        return new SegmentedLog.Limits(new int[] {1, 100, 300, 1_500}[random.nextInt(4)], 0);
    }

    private static void step(SegmentedLog log, Expected expected, Random random) {
        switch (random.nextInt(random.nextBoolean() ? 7 : 9)) {
            case 0, 1, 2 -> {
                Entry entry = new Entry(log.end(), epoch(expected), random.nextInt(), "", text(random));
                // Added before the attempt, because a failed append may or may not exist.
                expected.appended.add(entry);
                log.append(
                        entry.epoch(),
                        entry.timestamp(),
                        new byte[0],
                        List.of(entry.message().getBytes(UTF_8)));
            }
            case 3 -> {
                List<Entry> entries = new ArrayList<>();
                int count = 1 + random.nextInt(4);
                for (int i = 0; i < count; i++) {
                    int group = RecordFormat.group(i, count);
                    entries.add(new Entry(log.end() + i, epoch(expected), random.nextInt(), group, "k", text(random)));
                }
                expected.appended.addAll(entries);
                log.append(SampleRecords.records(entries));
            }
            case 4 -> {
                if (random.nextInt(4) == 0) {
                    int end = expected.start + random.nextInt(expected.appended.size() - expected.start + 1);
                    expected.acknowledged = Math.min(expected.acknowledged, end);
                    log.truncate(end);
                    expected.appended.subList(end, expected.appended.size()).clear();
                }
            }
            case 5 -> {
                if (random.nextInt(4) > 0) {
                    trim(log, expected, random);
                } else if (random.nextInt(4) == 0) {
                    reset(log, expected, random);
                }
            }
            default -> expected.acknowledged = Math.max(expected.acknowledged, (int) log.force());
        }
    }

    private static void trim(SegmentedLog log, Expected expected, Random random) {
        expected.nextStart = (int) Math.max(log.start(), log.durable() - random.nextInt(8));
        log.trim(expected.nextStart);
        expected.start = expected.nextStart;
    }

    /** Resets the log to an offset after its end, like a node that has fallen behind. */
    private static void reset(SegmentedLog log, Expected expected, Random random) {
        int next = expected.appended.size() + random.nextInt(3);
        long epoch = epoch(expected);
        expected.nextStart = next;
        expected.resetTo(next, epoch);
        log.resetTo(next, epoch, next);
        expected.start = next;
        expected.acknowledged = next;
    }

    private static void check(SimulatedDisk disk, Expected expected, Random random) throws IOException {
        SegmentedLog log = new SegmentedLog(disk, limits(random));
        check(log, expected);
    }

    private static void check(SegmentedLog log, Expected expected) {
        assertThat(log.failure()).isEmpty();
        assertThat(log.isLossy()).isFalse();
        int start = (int) log.start();
        int end = (int) log.end();
        assertThat(start).isIn(expected.start, expected.nextStart);
        assertThat(end).isGreaterThanOrEqualTo(expected.acknowledged);
        List<Entry> held = list(log);
        assertThat(held).isEqualTo(expected.appended.subList(start, end));
        assertThat(log.durable()).isEqualTo(end);
        assertThat(log.epochBefore(start))
                .isEqualTo(start == 0 ? 0 : expected.appended.get(start - 1).epoch());
        assertThat(log.appendBoundaryAtOrBefore(end)).isEqualTo(appendBoundary(expected, start, end));
        int middle = (start + end) / 2;
        int boundary = appendBoundary(expected, start, middle);
        boolean beginsAnAppend =
                middle < end && RecordFormat.index(held.get(middle - start).group()) == 0;
        // The two differ only after an incomplete append. A node truncates it before it appends; this test does not.
        assertThat((int) log.appendBoundaryAtOrBefore(middle)).isIn(boundary, beginsAnAppend ? middle : boundary);
        assertThat(log.sizeInBytes()).isEqualTo(SampleRecords.encode(held).length);
        log.verify(read -> {});
        assertThat(log.failure()).isEmpty();
        expected.appended.subList(end, expected.appended.size()).clear();
        expected.acknowledged = end;
        expected.start = start;
        expected.nextStart = start;
    }

    private static int appendBoundary(Expected expected, int start, int offset) {
        Entry before = offset == start ? null : expected.appended.get(offset - 1);
        return before != null && before.isContinued()
                ? Math.max(start, offset - 1 - RecordFormat.index(before.group()))
                : offset;
    }

    private static long epoch(Expected expected) {
        return expected.appended.isEmpty()
                ? 1
                : expected.appended.get(expected.appended.size() - 1).epoch();
    }

    /** A random message: many have the same size, some are longer than a sector, a few longer than a segment. */
    private static String text(Random random) {
        int length = random.nextInt(10) == 0 ? random.nextInt(3_000) : random.nextInt(3) * 40;
        return String.valueOf((char) ('a' + random.nextInt(26))).repeat(length);
    }
}
