package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that is smaller than the segment limit, and becomes full before anything is trimmed. */
class SegmentedLogSmallDiskTest {

    private static final int CAPACITY = 80_000;
    private static final int RESERVE = 4_000;
    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(128_000, RESERVE);

    private SimulatedDisk disk = new SimulatedDisk(CAPACITY);

    @Test
    void shouldAcceptAppendsAfterATrimThatKeepsSomeEntries() throws IOException {
        SegmentedLog log = open();
        for (int round = 0; round < 5; round++) {
            assertThat(fill(log)).as("round %d", round).isGreaterThan(30);

            log.trim(log.end() - 10);

            assertThat(messages(log)).hasSize(10);
        }
    }

    @Test
    void shouldDeleteAFullSegmentWithoutRemainingEntries() throws IOException {
        disk.needRoomToReplace();
        SegmentedLog log = open();
        append(log, 1, "x".repeat(CAPACITY - 3 * RESERVE));
        log.force();
        assertThatThrownBy(() -> append(log, 1, "x".repeat(2 * RESERVE))).isInstanceOf(LogFullException.class);

        log.trim(1);

        assertThat(segments()).containsExactly(Segment.name(1));
        assertThat(append(log, 1, "x".repeat(2 * RESERVE))).isEqualTo(1);
        log.force();
        assertThat(messages(open())).hasSize(1);
    }

    /** @param isTrimmedBefore true if the log was trimmed before the disk was full */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreeTheSpaceOfALargeSegmentWithFewEntries(boolean isTrimmedBefore) throws IOException {
        SegmentedLog log = fillLargeSegment();
        if (isTrimmedBefore) {
            log.close();
            new Start(69, 1).store(disk);
            log = open();
        } else {
            log.trim(69);
        }

        assertThat(messages(log)).hasSize(1);
        assertThat(segments()).containsExactly(Segment.name(69));
        assertThat(log.sizeInBytes()).isEqualTo(1_000 + RecordFormat.HEADER_BYTES);
        assertThat(fill(log)).isGreaterThan(30);
        log.close();
        assertThat(messages(open())).hasSizeGreaterThan(31);
    }

    @Test
    void shouldKeepRemainingEntriesAfterACrashBetweenAnyTwoSteps() {
        Seeds.each(4, random -> {
            for (int calls = 0; calls < 30; calls++) {
                SegmentedLog log = fillLargeSegment();
                disk.failAfter(calls);
                try {
                    log.trim(69);
                } catch (StorageException e) {
                    // The machine stops there.
                }
                disk.crash(random);

                SegmentedLog next = open();

                assertThat(next.failure()).isEmpty();
                assertThat(next.isLossy()).isFalse();
                assertThat(next.end()).isEqualTo(70);
                assertThat(messages(next)).hasSize((int) (70 - next.start()));
                next.trim(69);
                assertThat(fill(next)).isGreaterThan(30);
            }
        });
    }

    /** Damage in the last segment is found after the trim has started. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldRepairASegmentAfterARunningTrim() throws Exception {
        SegmentedLog log = fillLargeSegment();
        disk.reserve(0);
        while (segments().size() == 1) {
            append(log, 1, "x".repeat(1_000));
        }
        log.force();
        long last = log.end() - 1;
        Records other = log.read(last, 1, 1);
        disk.reserve(disk.usableBytes() - 2 * RESERVE + 1);
        disk.holdForces();
        CompletableFuture<Void> trim = CompletableFuture.runAsync(() -> log.trim(last - 1), Thread.ofPlatform()::start);
        await().until(disk::isForceHeld);
        disk.flip(Segment.name(last), 8 * 500);
        log.verify(read -> {});
        AtomicBoolean isAsking = new AtomicBoolean();
        FutureTask<Void> repair = new FutureTask<>(() -> {
            log.repair(last + 1, () -> {}, (from, epoch) -> {
                isAsking.set(true);
                trim.join();
                return other;
            });
            return null;
        });
        Thread repairing = new Thread(repair);
        repairing.start();
        await().until(() -> isAsking.get() || repairing.getState() == Thread.State.BLOCKED);

        disk.releaseForces();
        trim.join();
        repair.get();

        assertThat(log.failure()).isEmpty();
        assertThat(segments()).startsWith(Segment.name(last - 1), Segment.name(last));
        assertThat(messages(log)).hasSize(2);
        assertThat(list(log.read(last, 1, 1))).isEqualTo(list(other));
    }

    /** Fills a disk that had space for a segment of 70 entries, so that only the reserve is free. */
    private SegmentedLog fillLargeSegment() throws IOException {
        disk = new SimulatedDisk(10 * CAPACITY);
        SegmentedLog log = open();
        for (int i = 0; i < 70; i++) {
            append(log, 1, "x".repeat(1_000));
        }
        log.force();
        assertThat(segments()).containsExactly(Segment.name(0));
        disk.reserve(disk.usableBytes() - RESERVE);
        return log;
    }

    /** @return the number of entries that fitted */
    private static long fill(SegmentedLog log) {
        long before = log.end();
        try {
            while (true) {
                append(log, 1, "x".repeat(1_000));
            }
        } catch (LogFullException e) {
            log.force();
            return log.end() - before;
        }
    }

    private List<String> segments() {
        return disk.list().stream().filter(name -> name.endsWith(".log")).toList();
    }

    private SegmentedLog open() throws IOException {
        return new SegmentedLog(disk, LIMITS);
    }
}
