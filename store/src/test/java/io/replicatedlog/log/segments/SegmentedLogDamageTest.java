package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.THROWABLE;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Damaged files: some damage is truncated, and some stops the node until it is repaired. */
class SegmentedLogDamageTest {

    /** Three records fill a segment. */
    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(120, 0);

    private static final String LAST = "00000000000000000006.log";

    private final SimulatedDisk disk = new SimulatedDisk();
    private List<Entry> written;

    @BeforeEach
    void writeEightEntries() throws IOException {
        try (SegmentedLog log = open(disk)) {
            for (int i = 0; i < 8; i++) {
                append(log, 1 + i / 2, "m" + i);
            }
            written = list(log);
        }
        assertThat(disk.list())
                .containsExactlyInAnyOrder(
                        "00000000000000000000.index",
                        "00000000000000000000.log",
                        "00000000000000000003.index",
                        "00000000000000000003.log",
                        LAST,
                        "durable");
    }

    @Test
    void shouldTruncateAnIncompleteLastRecord() throws IOException {
        byte[] complete = disk.content(LAST);
        int lastRecord = complete.length / 2;
        for (int left = lastRecord + 1; left < complete.length; left++) {
            SimulatedDisk torn = disk.copy();
            torn.put(LAST, Arrays.copyOf(complete, left));
            int removed = left - lastRecord;

            SegmentedLog log = open(torn);

            assertThat(log.failure()).isEmpty();
            assertThat(list(log)).isEqualTo(written.subList(0, 7));
            assertThat(log.takeNotices())
                    .anySatisfy(notice -> assertThat(notice)
                            .contains("Removed " + removed + " bytes off the end of disk/" + LAST)
                            .contains("the log ends at offset 7"));
            assertThat(log.isLossy()).as("the removed entry was forced").isTrue();
            assertThat(append(log, 9, "next")).isEqualTo(7);
        }
    }

    @Test
    void shouldReportALossUntilTheLossIsAccepted() throws IOException {
        disk.put(LAST, Arrays.copyOf(disk.content(LAST), disk.content(LAST).length - 1));

        try (SegmentedLog log = open(disk)) {
            append(log, 9, "next");
            log.force();
        }
        disk.put(LAST, Arrays.copyOf(disk.content(LAST), disk.content(LAST).length / 2));
        try (SegmentedLog log = open(disk)) {
            assertThat(log.isLossy()).as("after a restart, too").isTrue();
            log.acceptLoss();
            assertThat(log.isLossy()).isFalse();
        }

        assertThat(open(disk).isLossy()).isFalse();
    }

    @Test
    void shouldNameTheDamagedRecordThatAReadFinds() throws IOException {
        SegmentedLog log = open(disk);
        try (DiskFile file = disk.open(Segment.name(3))) {
            int oneRecord = RecordFormat.HEADER_BYTES + 2;
            file.write(oneRecord + 20, java.nio.ByteBuffer.wrap(new byte[] {99}));

            assertThat(log.read(3, 1, 1).count()).as("the record before").isEqualTo(1);
            assertThatThrownBy(() -> log.read(3, 9, 10_000))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining(Segment.name(3) + " is damaged at offset 4, byte " + oneRecord);
        }
        assertThat(log.failure()).isPresent();
    }

    @Test
    void shouldRebuildADamagedOrMissingIndexFile() throws IOException {
        disk.put("00000000000000000000.index", new byte[3]);
        disk.delete("00000000000000000003.index");

        SegmentedLog log = open(disk);

        assertThat(log.failure()).isEmpty();
        assertThat(list(log)).isEqualTo(written);
        assertThat(log.takeNotices()).hasSize(2).allMatch(notice -> notice.contains("was rebuilt"));
        assertThat(open(disk).takeNotices()).isEmpty();
    }

    @Test
    void shouldReportAMissingSegment() throws IOException {
        disk.delete("00000000000000000003.log");

        assertThat(open(disk).failure()).get(THROWABLE).hasMessageContainingAll("from offset 3 on are missing", LAST);
    }

    @Test
    void shouldReportAMissingLastSegmentAsLoss() throws IOException {
        disk.delete(LAST);

        SegmentedLog log = open(disk);

        assertThat(log.end()).isEqualTo(6);
        assertThat(log.isLossy()).isTrue();
    }

    @Test
    void shouldNotTruncateDamageBeforeIntactRecords() throws IOException {
        disk.flip(LAST, 8 * 20);
        byte[] content = disk.content(LAST);

        SegmentedLog log = open(disk);

        assertThat(log.failure())
                .get(THROWABLE)
                .hasMessageContainingAll(LAST + " is damaged at offset 6, byte 0", "No file was changed");
        assertThat(disk.content(LAST)).isEqualTo(content);
    }

    @Test
    void shouldTruncateDamageAfterTheDurableOffset() throws IOException {
        try (SegmentedLog log = open(disk)) {
            append(log, 5, "m8");
        }
        // The marker as it was two entries earlier, because the system had not written the newer one when the machine
        // stopped.
        SimulatedDisk early = new SimulatedDisk();
        try (SegmentedLog log = open(early)) {
            log.append(SampleRecords.records(written.subList(0, 7)));
        }
        disk.put("durable", early.content("durable"));
        disk.flip(LAST, 8 * (disk.content(LAST).length / 2));

        SegmentedLog log = open(disk);

        assertThat(log.failure()).isEmpty();
        assertThat(messages(log)).hasSize(7);
        assertThat(log.isLossy()).isFalse();
    }

    private static SegmentedLog open(SimulatedDisk disk) throws IOException {
        return new SegmentedLog(disk, LIMITS);
    }
}
