package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static io.replicatedlog.log.SampleRecords.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures of the disk: failed forces, failed writes, and too little free space. */
class SegmentedLogFailureTest {

    private static final int RESERVE = 1_000;
    private static final int CAPACITY = 50_000;

    private final SimulatedDisk disk = new SimulatedDisk(CAPACITY);

    @Test
    void shouldRefuseAppendsAfterAFailedForceUntilReopened() throws IOException {
        SegmentedLog log = openWithOneEntry();
        append(log, 1, "not forced");
        disk.failForces();

        assertThatThrownBy(log::force).isInstanceOf(StorageException.class).hasMessageContaining("Cannot force");

        disk.heal();
        assertThatThrownBy(log::force).as("no second attempt").isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> append(log, 1, "x")).isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> log.append(records(2, 1, "x"))).isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> log.truncate(0)).isInstanceOf(StorageException.class);
        assertThat(log.durable()).isEqualTo(1);
        assertThat(messages(log)).as("reads continue").startsWith("a");

        log.reopen();

        assertThat(log.failure()).isEmpty();
        assertThat(messages(log)).containsExactly("a");
        assertThat(append(log, 1, "b")).isEqualTo(1);
        assertThat(log.force()).isEqualTo(2);
        disk.crash(new Random(1));
        assertThat(messages(open())).containsExactly("a", "b");
    }

    /** After a failed force, the system considers the data written; only another write makes it try again. */
    @Test
    void shouldForceEntriesOfAnEarlierProcessWhoseForceFailed() {
        Seeds.each(20, random -> {
            SimulatedDisk disk = new SimulatedDisk();
            SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(100_000, 0));
            append(log, 1, "durable");
            log.force();
            append(log, 1, "not forced ".repeat(200));
            disk.failForces();
            assertThatThrownBy(log::force).isInstanceOf(StorageException.class);
            disk.heal();

            SegmentedLog next = new SegmentedLog(disk, new SegmentedLog.Limits(100_000, 0));
            long durable = next.durable();
            disk.crash(random);
            SegmentedLog last = new SegmentedLog(disk, new SegmentedLog.Limits(100_000, 0));

            assertThat(durable).isEqualTo(2);
            assertThat(last.isLossy()).isFalse();
            assertThat(last.end()).isEqualTo(2);
        });
    }

    @Test
    void shouldForceNewEntriesAfterALoss() throws IOException {
        SegmentedLog log = openWithOneEntry();
        append(log, 1, "b");
        log.force();
        append(log, 1, "not forced");
        disk.failForces();
        assertThatThrownBy(log::force).isInstanceOf(StorageException.class);
        disk.heal();
        disk.put(Segment.name(0), Arrays.copyOf(disk.content(Segment.name(0)), RecordFormat.HEADER_BYTES + 1));

        log.reopen();

        assertThat(log.isLossy()).isTrue();
        assertThatThrownBy(() -> append(log, 1, "too early")).isInstanceOf(StorageException.class);
        log.acceptLoss();
        assertThat(log.failure()).isEmpty();
        assertThat(append(log, 1, "new b")).isEqualTo(1);
        assertThat(log.durable()).as("before the force").isEqualTo(1);
        assertThat(log.force()).isEqualTo(2);
        disk.crash(new Random(1));
        assertThat(messages(open())).containsExactly("a", "new b");
    }

    @Test
    void shouldNotRepeatAFailedForce() throws IOException {
        Segment segment = new Segment(7, disk.open(Segment.name(7)), new SegmentIndex(7));
        disk.failForces();
        assertThatThrownBy(segment::force).isInstanceOf(IOException.class);
        disk.heal();

        assertThatThrownBy(segment::force).hasMessageContaining("has failed before");
    }

    @Test
    void shouldAssignNoOffsetForAFailedWrite() throws IOException {
        SegmentedLog log = openWithOneEntry();
        disk.failAfter(0);

        assertThatThrownBy(() -> append(log, 1, "b")).isInstanceOf(StorageException.class);

        assertThat(log.end()).isEqualTo(1);
        disk.heal();
        log.reopen();
        assertThat(append(log, 1, "c")).isEqualTo(1);
    }

    @Test
    void shouldReportAnUnknownOutcomeIfAPartialWriteRemains() throws IOException {
        SegmentedLog log = openWithOneEntry();
        disk.tearNextWrite(true);
        Records two = records(1, 1, "may remain", "torn ".repeat(10));

        assertThatThrownBy(() -> log.append(two)).isInstanceOfSatisfying(StorageException.class, failure -> {
            assertThat(failure.isOutcomeUnknown()).isTrue();
            assertThat(failure.isDamage()).isFalse();
            assertThat(failure).hasMessageContaining("appear after a restart");
        });
        assertThatThrownBy(() -> append(log, 1, "refused")).matches(SegmentedLogFailureTest::isOutcomeKnown);
        assertThat(log.failure()).get().matches(SegmentedLogFailureTest::isOutcomeKnown);

        disk.heal();
        assertThat(messages(new SegmentedLog(disk.copy(), new SegmentedLog.Limits(10_000, 0))))
                .as("after a restart")
                .containsExactly("a", "may remain");
        log.reopen();
        assertThat(messages(log)).as("after a reopen").containsExactly("a");
    }

    @Test
    void shouldReportAKnownOutcomeIfAPartialWriteIsRemoved() throws IOException {
        SegmentedLog log = openWithOneEntry();
        disk.tearNextWrite(false);

        assertThatThrownBy(() -> log.append(records(1, 1, "b", "c"))).matches(SegmentedLogFailureTest::isOutcomeKnown);

        assertThat(messages(open())).as("after a restart").containsExactly("a");
    }

    private static boolean isOutcomeKnown(Throwable thrown) {
        return thrown instanceof StorageException failure && !failure.isOutcomeUnknown();
    }

    @Test
    void shouldRefuseAppendsAfterARestartUntilTwiceTheReserveIsFree() throws IOException {
        SegmentedLog log = openWithOneEntry();
        disk.reserve(CAPACITY - RESERVE);
        assertThatThrownBy(() -> append(log, 1, "x".repeat(500))).isInstanceOf(LogFullException.class);
        disk.reserve(CAPACITY - 2 * RESERVE);

        SegmentedLog next = open();

        assertThatThrownBy(() -> append(next, 1, "b")).isInstanceOf(LogFullException.class);
        disk.reserve(CAPACITY - 3 * RESERVE);
        assertThat(append(next, 1, "b")).isEqualTo(1);
        next.force();
        disk.reserve(CAPACITY - 2 * RESERVE);
        assertThat(append(open(), 1, "down to the reserve")).isEqualTo(2);
    }

    @Test
    void shouldRefuseAppendsUntilTwiceTheReserveIsFree() throws IOException {
        SegmentedLog log = openWithOneEntry(); // the force makes the log query the free space again
        disk.reserve(CAPACITY - RESERVE - 500);

        assertThatThrownBy(() -> append(log, 1, "x".repeat(1_000)))
                .isInstanceOf(LogFullException.class)
                .hasMessageContaining("free disk space");

        assertThat(messages(log)).as("reads continue").containsExactly("a");
        assertThat(log.force()).isEqualTo(1);
        disk.reserve(CAPACITY - 2 * RESERVE);
        assertThatThrownBy(() -> append(log, 1, "b"))
                .as("less than twice the reserve is free")
                .isInstanceOf(LogFullException.class);
        disk.reserve(CAPACITY - 3 * RESERVE);
        assertThat(append(log, 1, "b")).isEqualTo(1);
        disk.reserve(CAPACITY - 2 * RESERVE);
        assertThat(append(log, 1, "down to the reserve")).isEqualTo(2);
    }

    @Test
    void shouldRemoveAPartialWriteOnAFullDisk() throws IOException {
        SimulatedDisk small = new SimulatedDisk(5_000);
        SegmentedLog log = new SegmentedLog(small, new SegmentedLog.Limits(100_000, 0));
        append(log, 1, "a");
        assertThatThrownBy(() -> {
                    while (true) {
                        append(log, 1, "x".repeat(333));
                    }
                })
                .isInstanceOf(LogFullException.class);
        long end = log.end();

        assertThat(log.failure()).isEmpty();
        log.force();
        assertThat(messages(new SegmentedLog(small, new SegmentedLog.Limits(100_000, 0))))
                .hasSize((int) end);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2, 4, 9})
    void shouldReopenAfterAFailedReset(long start) throws IOException {
        for (int failAfter = 0; failAfter < 30; failAfter++) {
            SimulatedDisk failing = new SimulatedDisk();
            SegmentedLog log = new SegmentedLog(failing, new SegmentedLog.Limits(100, 0));
            List.of("a", "b", "c", "d", "e").forEach(message -> append(log, 1, message));
            log.force();
            log.trim(2);
            failing.failAfter(failAfter);
            try {
                log.resetTo(start, 1, start);
            } catch (StorageException e) {
                // The reset is repeated below.
            }
            failing.heal();

            log.reopen();

            assertThat(log.failure()).as("after %d calls", failAfter).isEmpty();
            log.resetTo(start, 1, start);
            assertThat(append(log, 2, "next")).isEqualTo(start);
            log.close();
            assertThatThrownBy(log::reopen).hasMessageContaining("closed");
        }
    }

    @Test
    void shouldOpenAfterAFailureToCreateASegment() throws IOException {
        for (int failAfter = 0; failAfter < 12; failAfter++) {
            SimulatedDisk failing = new SimulatedDisk();
            SegmentedLog.Limits limits = new SegmentedLog.Limits(100, 0);
            SegmentedLog log = new SegmentedLog(failing, limits);
            append(log, 1, "x".repeat(60));
            log.force();
            failing.failAfter(failAfter);
            try {
                append(log, 1, "y".repeat(60));
            } catch (StorageException e) {
                failing.heal();
                log.reopen();
                append(log, 1, "z");
                log.force();
            }
            failing.heal();

            SegmentedLog opened = new SegmentedLog(failing, limits);

            assertThat(opened.failure()).as("after %d calls", failAfter).isEmpty();
            assertThat(opened.end()).isEqualTo(2);
        }
    }

    @Test
    void shouldForceForConcurrentCallers() throws Exception {
        SegmentedLog log = new SegmentedLog(new SimulatedDisk(), new SegmentedLog.Limits(1_000_000, 0));
        ExecutorService threads = Executors.newFixedThreadPool(8);
        Runnable appendAndForce = () -> {
            for (int i = 0; i < 200; i++) {
                long offset = append(log, 1, "m");
                assertThat(log.force()).isGreaterThan(offset);
            }
        };
        try {
            CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(appendAndForce, threads))
                            .limit(8)
                            .toArray(CompletableFuture[]::new))
                    .get(30, TimeUnit.SECONDS);
        } finally {
            threads.shutdownNow();
        }
        assertThat(log.durable()).isEqualTo(1_600);
    }

    @Test
    void shouldForceAllAppendedEntriesAtOnce() throws IOException {
        SegmentedLog log = open();
        for (int i = 0; i < 50; i++) {
            append(log, 1, "m" + i);
        }
        long before = disk.forces();

        log.force();
        log.force();

        assertThat(disk.forces() - before).isEqualTo(1);
    }

    private SegmentedLog openWithOneEntry() throws IOException {
        SegmentedLog log = open();
        append(log, 1, "a");
        log.force();
        return log;
    }

    private SegmentedLog open() throws IOException {
        return new SegmentedLog(disk, new SegmentedLog.Limits(10_000, RESERVE));
    }
}
