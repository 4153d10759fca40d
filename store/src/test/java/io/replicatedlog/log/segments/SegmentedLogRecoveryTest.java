package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.THROWABLE;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts after a process that ended before it forced several segments, or soon after its own start. */
class SegmentedLogRecoveryTest {

    /** Two records fill a segment. */
    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(80, 0);

    private static final int RECORD_BYTES = RecordFormat.HEADER_BYTES + 2;

    private SimulatedDisk disk = new SimulatedDisk();
    private SegmentedLog log;

    /** Segments 0 and 2 are sealed; 4 is forced up to offset 5; 6 and 8 are not forced. */
    @BeforeEach
    void writeNineEntries() throws IOException {
        log = new SegmentedLog(disk, LIMITS);
        append(0, 5);
        log.force();
        append(5, 9);
        assertThat(disk.list())
                .contains(Segment.indexName(0), Segment.indexName(2), Segment.name(8))
                .doesNotContain(Segment.indexName(4), Segment.indexName(6));
    }

    @Test
    void shouldKeepAndForceIntactEntries() throws IOException {
        SegmentedLog next = open();

        assertThat(messages(next)).hasSize(9);
        assertThat(next.durable()).isEqualTo(9);
        assertThat(next.takeNotices()).isEmpty();
        assertThat(disk.list())
                .contains(Segment.indexName(4), Segment.indexName(6))
                .doesNotContain(Segment.indexName(8));
        disk.crash(new Random(1));
        assertThat(messages(open())).hasSize(9);
    }

    @Test
    void shouldTruncateAnIncompleteWriteAndDeleteLaterSegments() throws IOException {
        disk.flip(Segment.name(6), 8 * (RECORD_BYTES + 20));

        SegmentedLog next = open();

        assertThat(next.failure()).isEmpty();
        assertThat(next.isLossy()).isFalse();
        assertThat(messages(next)).hasSize(7);
        assertThat(disk.list()).doesNotContain(Segment.name(8));
        assertThat(next.takeNotices())
                .satisfiesExactly(
                        notice -> assertThat(notice)
                                .contains("Deleted 1 segments from disk/" + Segment.name(8))
                                .contains("the log ends at offset 7"),
                        notice ->
                                assertThat(notice).contains("Removed " + RECORD_BYTES + " bytes off the end of disk/"));
        assertThat(append(next, 1, "again")).isEqualTo(7);
        next.force();
        assertThat(messages(open())).hasSize(8).endsWith("again");
    }

    @Test
    void shouldTruncateBeforeAMissingSegmentThatWasNotForced() throws IOException {
        disk.delete(Segment.name(6));

        SegmentedLog next = open();

        assertThat(next.failure()).isEmpty();
        assertThat(messages(next)).hasSize(6);
        assertThat(disk.list()).doesNotContain(Segment.name(8));
        assertThat(next.takeNotices()).singleElement().asString().contains("from offset 6 on are missing");
    }

    @Test
    void shouldReportDamageToForcedEntries() throws IOException {
        disk.flip(Segment.name(4), 8 * 20);

        assertDamaged("disk/" + Segment.name(4) + " is damaged at offset 4, byte 0");
    }

    @Test
    void shouldReportDamageBeforeASealedSegment() throws IOException {
        SimulatedDisk sealed = disk.copy();
        try (SegmentedLog closing = new SegmentedLog(sealed, LIMITS)) {
            closing.force();
        }
        disk.put(Segment.indexName(6), sealed.content(Segment.indexName(6)));
        disk.flip(Segment.name(4), 8 * (RECORD_BYTES + 20));

        assertDamaged("disk/" + Segment.name(4) + " is damaged at offset 5, byte " + RECORD_BYTES);
    }

    @Test
    void shouldRemoveEntriesThatBelongInTheNextSegment() throws IOException {
        byte[] longer = Arrays.copyOf(disk.content(Segment.name(6)), 3 * RECORD_BYTES);
        System.arraycopy(disk.content(Segment.name(8)), 0, longer, 2 * RECORD_BYTES, RECORD_BYTES);
        disk.put(Segment.name(6), longer);

        SegmentedLog next = open();

        assertThat(next.failure()).isEmpty();
        assertThat(messages(next)).hasSize(8);
    }

    /** After a failed force, the system considers the data written. */
    @Test
    void shouldForceEverySegmentAfterAFailedForce() {
        Seeds.each(50, random -> {
            disk = new SimulatedDisk();
            writeNineEntries();
            failForce();
            try {
                disk.open(Segment.name(6)).force();
            } catch (IOException e) {
                // The system has also dropped the data of this force.
            }
            disk.heal();
            long durable = open().durable();
            disk.crash(random);

            assertThat(durable).isEqualTo(9);
            assertThat(messages(open())).hasSize(9);
        });
    }

    @Test
    void shouldTruncateAnEarlierSegment() throws IOException {
        log.truncate(7);

        assertThat(log.durable()).isEqualTo(5);
        append(log, 1, "x");
        assertThat(log.force()).isEqualTo(8);
        disk.crash(new Random(1));
        assertThat(messages(open())).hasSize(8).endsWith("x");
    }

    @Test
    void shouldIgnoreTheIndexFileOfTruncatedEntries() throws IOException {
        byte[] index = disk.content(Segment.indexName(2));
        log.truncate(3);
        append(log, 2, "x3");
        disk.put(Segment.indexName(2), index);
        byte[] torn = disk.content(Segment.name(2));
        disk.put(Segment.name(2), Arrays.copyOf(torn, torn.length - 1));

        assertThat(messages(open())).hasSize(3);
        assertThat(disk.list()).doesNotContain(Segment.indexName(2));
    }

    @Test
    void shouldReopenWithForcedEntriesOnly() {
        failForce();
        disk.heal();
        long before = log.incarnation();

        log.reopen();

        assertThat(log.incarnation()).isGreaterThan(before);
        assertThat(messages(log)).hasSize(5);
        assertThat(disk.list()).doesNotContain(Segment.name(6), Segment.name(8));
        assertThat(log.durable()).isEqualTo(5);
    }

    @Test
    void shouldReopenAfterFailedAttempts() {
        failForce();
        assertThatThrownBy(log::reopen).isInstanceOf(StorageException.class);
        disk.failAfter(0);
        assertThatThrownBy(log::reopen).isInstanceOf(StorageException.class);
        disk.failOpens();
        assertThatThrownBy(log::reopen).isInstanceOf(StorageException.class);
        assertThat(log.failure()).isPresent();
        assertThatThrownBy(() -> append(log, 1, "x")).isInstanceOf(StorageException.class);
        assertThat(messages(log)).as("reads continue").hasSize(5);
        disk.heal();

        log.reopen();

        assertThat(log.failure()).isEmpty();
        assertThat(append(log, 1, "again")).isEqualTo(5);
    }

    @Test
    void shouldWriteIndexFilesOnceTheDiskHasSpace() throws IOException {
        disk.needRoomToReplace();
        disk.reserve(Long.MAX_VALUE / 2);

        assertThat(log.force()).isEqualTo(9);
        assertThat(disk.list()).doesNotContain(Segment.indexName(4));
        disk.reserve(0);
        append(log, 1, "after the disk has space");
        log.force();

        assertThat(disk.list()).contains(Segment.indexName(4), Segment.indexName(6));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldForceFileNamesWithoutSpaceForIndexFiles(boolean afterRestart) {
        Seeds.each(20, random -> {
            disk = new SimulatedDisk();
            writeNineEntries();
            disk.needRoomToReplace();
            disk.reserve(Long.MAX_VALUE / 2);
            long durable = afterRestart ? open().durable() : log.force();
            disk.crash(random);

            assertThat(durable).isEqualTo(9);
            assertThat(messages(open())).hasSize(9);
        });
    }

    @Test
    void shouldCreateALogOnceTheDiskHasSpace() throws IOException {
        for (int capacity = 0; capacity < 100; capacity++) {
            SimulatedDisk full = new SimulatedDisk(1_000);
            full.needRoomToReplace();
            full.reserve(1_000 - capacity);
            try {
                assertThat(new SegmentedLog(full, LIMITS).end()).isZero();
            } catch (NoSpaceException e) {
                assertThat(e).hasMessageContainingAll("no space left on device: disk/durable", "start again");
            }
            full.reserve(0);

            SegmentedLog opened = new SegmentedLog(full, LIMITS);

            assertThat(opened.failure()).isEmpty();
            assertThat(opened.isLossy()).isFalse();
            assertThat(append(opened, 1, "first")).isZero();
            assertThat(opened.force()).isEqualTo(1);
        }
        assertThatThrownBy(() -> new SegmentedLog(new SimulatedDisk(0), LIMITS)).isInstanceOf(NoSpaceException.class);
    }

    @Test
    void shouldNotStoreEntriesAfterALossAsDurableBeforeAForce() throws IOException {
        disk = new SimulatedDisk();
        log = new SegmentedLog(disk, new SegmentedLog.Limits(1_000, 0));
        append(0, 3);
        log.force();
        disk.put(Segment.name(0), Arrays.copyOf(disk.content(Segment.name(0)), 2 * RECORD_BYTES));
        SegmentedLog lossy = open();
        assertThat(lossy.isLossy()).isTrue();
        append(lossy, 1, "n2");

        try (DiskFile marker = disk.open(DurableMarker.NAME)) {
            ByteBuffer durable = ByteBuffer.allocate(8);
            marker.read(4, durable);
            assertThat(durable.getLong(0)).isEqualTo(2);
        }
        assertThat(open().isLossy()).as("until the loss is accepted").isTrue();
    }

    private void assertDamaged(String message) throws IOException {
        List<String> before = disk.list();
        assertThat(open().failure()).get(THROWABLE).hasMessageContainingAll(message, "No file was changed");
        assertThat(disk.list()).isEqualTo(before);
    }

    private void failForce() {
        disk.failForces();
        assertThatThrownBy(log::force).isInstanceOf(StorageException.class);
    }

    private void append(int from, int to) {
        for (int i = from; i < to; i++) {
            append(log, 1, "m" + i);
        }
    }

    private static long append(SegmentedLog log, long epoch, String message) {
        return SampleRecords.append(log, epoch, message);
    }

    private SegmentedLog open() throws IOException {
        return new SegmentedLog(disk, LIMITS);
    }
}
