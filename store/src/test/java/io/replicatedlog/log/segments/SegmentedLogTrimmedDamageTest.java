package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Damage below the start of the log has no effect, even in a segment that still has entries of the log. */
class SegmentedLogTrimmedDamageTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(200_000, 0);
    private static final String SEGMENT = "00000000000000000000.log";
    private static final String INDEX = "00000000000000000000.index";
    private static final int SECTOR_BYTES = 512;
    private static final int ENTRIES = 60;

    /** The position of each record in the segment. */
    private final int[] positions = new int[ENTRIES + 1];

    private SimulatedDisk disk = new SimulatedDisk();
    private List<Entry> written;

    @Test
    void shouldReadAndVerifyTheRemainingEntries() {
        Seeds.each(100, random -> {
            SegmentedLog log = write(random);
            int start = trimAndDamage(log, random);

            if (random.nextBoolean()) {
                log.verify(read -> {});
            }

            assertIntact(log, start);
        });
    }

    @Test
    void shouldOpenWithTheRemainingEntries() {
        Seeds.each(100, random -> {
            SegmentedLog log = write(random);
            if (random.nextBoolean()) {
                append(log, 9, "x".repeat(200_000)); // the first segment has an index from now on
                log.force();
            }
            written = list(log);
            int start = trimAndDamage(log, random);
            log.close();
            if (random.nextInt(4) == 0) {
                disk.delete(INDEX);
            }

            assertIntact(open(), start);
            assertIntact(open(), start);
        });
    }

    @Test
    void shouldOpenAfterACrashAtAnyPoint() {
        Seeds.each(60, random -> {
            SegmentedLog log = write(random);
            int start = trimAndDamage(log, random);
            log.close();
            disk.failAfter(random.nextInt(12));
            try {
                open().close();
            } catch (IOException | StorageException e) {
                // The next start continues.
            }
            disk.crash(random);

            assertIntact(open(), start);
        });
    }

    @Test
    void shouldIgnoreADamagedLastRecordIfAllEntriesAreTrimmed() throws IOException {
        SegmentedLog log = write(new Random(1));
        disk.flip(SEGMENT, 8 * (positions[ENTRIES - 1] + 20));
        log.trim(ENTRIES);

        log.verify(read -> {});

        assertThat(log.failure()).isEmpty();
        assertThat(append(log, 9, "next")).isEqualTo(ENTRIES);
        log.close();
        assertThat(list(open())).extracting(Entry::message).containsExactly("next");
    }

    /** The state of a log whose reset to the start of other nodes was interrupted. */
    @Test
    void shouldDeleteADamagedSegmentFarBelowTheStart() throws IOException {
        long start = 100_000_000;
        write(new Random(1)).close();
        disk.flip(SEGMENT, 8 * (positions[20] + 20));
        disk.flip(SEGMENT, 8 * (positions[ENTRIES - 1] + 20));
        new Start(start, 9).store(disk);

        SegmentedLog log = open();

        assertThat(log.failure()).isEmpty();
        assertThat(log.end()).isEqualTo(start);
        assertThat(disk.list()).contains(Segment.name(start)).doesNotContain(SEGMENT);
    }

    /** A truncation finds its place by reading from a record before the start. */
    @Test
    void shouldRepairTrimmedEntriesWithoutOtherNodes() throws IOException {
        SegmentedLog log = write(new Random(1));
        log.trim(2);
        disk.flip(SEGMENT, 8 * (positions[1] + 20));
        assertThatThrownBy(() -> log.truncate(3)).isInstanceOf(StorageException.class);

        log.repair(ENTRIES, () -> {}, (from, epoch) -> {
            throw new IOException("no other node is asked");
        });

        assertIntact(log, 2);
        log.truncate(3);
        assertThat(list(log)).containsExactly(written.get(2));
    }

    /** Damage to remaining entries is still reported. */
    @Test
    void shouldReportDamageToRemainingEntries() throws IOException {
        SegmentedLog log = write(new Random(1));
        log.trim(7);
        byte[] content = disk.content(SEGMENT);
        Arrays.fill(content, positions[5], positions[8], (byte) 0);
        disk.put(SEGMENT, content);

        log = open();

        assertThat(log.failure())
                .hasValueSatisfying(failure -> assertThat(failure).hasMessageContaining("is damaged at offset 7"));
    }

    private SegmentedLog write(Random random) throws IOException {
        disk = new SimulatedDisk();
        SegmentedLog log = open();
        for (int i = 0; i < ENTRIES; i++) {
            String message = "m" + i + "x".repeat(random.nextInt(random.nextBoolean() ? 30 : 3_000));
            positions[i + 1] = positions[i] + RecordFormat.HEADER_BYTES + message.length();
            append(log, 1 + i / 20, message);
        }
        log.force();
        written = list(log);
        return log;
    }

    /** Flips a bit, or overwrites some sectors, below the start. */
    private int trimAndDamage(SegmentedLog log, Random random) throws IOException {
        int start = 1 + random.nextInt(ENTRIES - 1);
        log.trim(start);
        int first = random.nextInt(positions[start]);
        disk.flip(SEGMENT, 8 * first);
        if (random.nextBoolean()) {
            byte[] sectors = new byte[Math.min(positions[start] - first, (1 + random.nextInt(20)) * SECTOR_BYTES)];
            random.nextBytes(sectors);
            disk.open(SEGMENT).write(first, ByteBuffer.wrap(sectors));
        }
        return start;
    }

    private void assertIntact(SegmentedLog log, int start) {
        assertThat(log.failure()).isEmpty();
        assertThat(log.start()).isEqualTo(start);
        assertThat(list(log)).isEqualTo(written.subList(start, written.size()));
        assertThat(list(log.read(start, 1, 1))).containsExactly(written.get(start));
        assertThat(log.isLossy()).isFalse();
        log.verify(read -> {});
        assertThat(log.failure()).isEmpty();
    }

    private SegmentedLog open() throws IOException {
        return new SegmentedLog(disk, LIMITS);
    }
}
