package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A damaged log still returns its intact entries to nodes that repair their own log. */
class SegmentedLogIntactRecordsTest {

    private static final int ENTRIES = 30;
    private static final int ALL = Integer.MAX_VALUE;
    private static final SegmentedLog.Limits ONE_SEGMENT = new SegmentedLog.Limits(1_000_000, 0);

    private SimulatedDisk disk = new SimulatedDisk();
    private List<Entry> written;

    /** The offsets of records with damage in their headers. */
    private final Set<Long> headless = new TreeSet<>();

    @Test
    void shouldReturnIntactSegments() throws IOException {
        SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(450, 0));
        write(log, new Random(1), 1);
        List<Long> segments = segments();
        assertThat(segments).hasSizeGreaterThanOrEqualTo(3);
        long second = segments.get(1);
        long third = segments.get(2);
        disk.flip(Segment.name(second), 8 * 20);
        log.verify(read -> {});
        StorageException failure = log.failure().orElseThrow();

        assertThatThrownBy(() -> log.read(0, ALL, ALL)).isSameAs(failure);
        assertThat(list(log.readIntact(0, 0, ALL, ALL))).isEqualTo(written.subList(0, (int) second));
        assertThat(list(log.readIntact(second, 1, ALL, ALL))).isEmpty();
        assertThat(list(log.readIntact(third, 1, 3, ALL))).isEqualTo(written.subList((int) third, (int) third + 3));
        assertThat(log.failure()).containsSame(failure);
    }

    @Test
    void shouldReturnNoEntriesOfAnUndamagedLog() throws IOException {
        SegmentedLog log = new SegmentedLog(disk, ONE_SEGMENT);
        write(log, new Random(1), 1);

        assertThat(list(log.readIntact(0, 0, ALL, ALL))).isEmpty();
        log.close();
        assertThat(list(log.readIntact(0, 0, ALL, ALL))).isEmpty();
    }

    /** The result must be the same whether a running node finds the damage or the next start does. */
    @Test
    void shouldReturnEveryIntactEntry() {
        Seeds.each(200, random -> {
            disk = new SimulatedDisk();
            headless.clear();
            SegmentedLog.Limits limits = new SegmentedLog.Limits(200 + random.nextInt(20_000), 0);
            SegmentedLog log = new SegmentedLog(disk, limits);
            write(log, random, 1 + random.nextInt(4));
            Set<Long> damaged = damage(random);
            if (random.nextBoolean()) {
                log.close();
                log = new SegmentedLog(disk, limits);
            }
            log.verify(read -> {});
            assertThat(log.failure()).isPresent();

            for (Entry entry : written) {
                long offset = entry.offset();
                long previousEpoch =
                        offset == 0 ? 0 : written.get((int) offset - 1).epoch();
                List<Entry> given = list(log.readIntact(offset, previousEpoch, 1 + random.nextInt(5), 400));

                assertThat(given).isEqualTo(written.subList((int) offset, (int) offset + given.size()));
                boolean isKnownToFollow = previousEpoch == entry.epoch() || !damaged.contains(offset - 1);
                if (damaged.contains(offset)) {
                    assertThat(given).isEmpty();
                } else if (isKnownToFollow && !isLost(damaged, offset)) {
                    assertThat(given).as("%s of %s", offset, damaged).isNotEmpty();
                }
                assertThat(list(log.readIntact(offset, previousEpoch + 1, 1, 1)))
                        .as("for a caller with another entry before")
                        .isEmpty();
            }
        });
    }

    /** Blank records replace damaged ones below the start. */
    @Test
    void shouldReturnNoEntriesBelowTheStart() throws IOException {
        SegmentedLog log = new SegmentedLog(disk, ONE_SEGMENT);
        write(log, new Random(1), 2);
        log.trim(20);
        disk.flip(Segment.name(0), 8 * (disk.content(Segment.name(0)).length - 1));
        log.verify(read -> {});

        assertThat(list(log.readIntact(19, 3, ALL, ALL))).isEmpty();
        assertThat(list(log.readIntact(20, 1, ALL, ALL))).isEmpty();
        assertThat(list(log.readIntact(20, 3, ALL, ALL))).isEqualTo(written.subList(20, ENTRIES - 1));
    }

    /** Flips each bit of the header: the length may be damaged, or the next record as well. */
    @Test
    void shouldReturnNoRecordThatAMessageContains() throws IOException {
        SegmentedLog log = new SegmentedLog(disk, ONE_SEGMENT);
        byte[] forged = SampleRecords.encode(new Entry(1, 1, 7, "", "forged"), new Entry(2, 1, 7, "", "forged"));
        log.append(1, 0, new byte[0], List.of(forged));
        append(log, 1, "one");
        append(log, 1, "two");
        append(log, 1, "three");
        log.force();
        List<Entry> real = list(log);
        int one = RecordFormat.HEADER_BYTES + forged.length;
        SimulatedDisk intact = disk.copy();
        for (int bit = 0; bit < 8 * RecordFormat.HEADER_BYTES; bit++) {
            for (boolean isNextDamaged : new boolean[] {false, true}) {
                disk = intact.copy();
                disk.flip(Segment.name(0), bit);
                if (isNextDamaged) {
                    disk.flip(Segment.name(0), 8 * one + bit);
                }
                SegmentedLog damaged = new SegmentedLog(disk, ONE_SEGMENT);
                assertThat(damaged.failure()).isPresent();

                assertThat(list(damaged.readIntact(1, 1, ALL, ALL)))
                        .as("bit %s", bit)
                        .isEqualTo(isNextDamaged ? List.of() : real.subList(1, 4));
                assertThat(list(damaged.readIntact(2, 1, ALL, ALL)))
                        .as("bit %s", bit)
                        .isEqualTo(real.subList(2, 4));
            }
        }
    }

    /** Uses odd epochs only: a caller with the next even epoch has a different history. */
    private void write(SegmentedLog log, Random random, int epochs) {
        for (int i = 0; i < ENTRIES; i++) {
            append(
                    log,
                    1 + i * epochs / ENTRIES * 2,
                    "m" + "x".repeat(random.nextInt(random.nextInt(8) == 0 ? 900 : 9)));
        }
        log.force();
        written = list(log);
    }

    private List<Long> segments() {
        return disk.list().stream()
                .flatMapToLong(name -> Segment.firstOf(name).stream())
                .boxed()
                .toList();
    }

    /**
     * Returns whether a record cannot be found: between two damaged records of a segment, if one of them has a damaged
     * header.
     */
    private boolean isLost(Set<Long> damaged, long offset) {
        List<Long> segments = segments();
        long first = segments.stream().filter(segment -> segment <= offset).reduce(0L, Math::max);
        long next = segments.stream().filter(segment -> segment > offset).reduce(Long.MAX_VALUE, Math::min);
        List<Long> there =
                damaged.stream().filter(other -> other >= first && other < next).toList();
        return there.stream().anyMatch(other -> other < offset)
                && there.stream().anyMatch(other -> other > offset)
                && there.stream().anyMatch(headless::contains);
    }

    /**
     * Flips bits of some records, or overwrites headers. The last record stays intact, because damage there may count
     * as an incomplete write.
     */
    private Set<Long> damage(Random random) throws IOException {
        Set<Long> damaged = new TreeSet<>();
        for (int places = 1 + random.nextInt(4); places > 0; places--) {
            long offset = random.nextInt(ENTRIES - 1);
            List<Long> before = new ArrayList<>(segments());
            before.removeIf(first -> first > offset);
            long segment = before.get(before.size() - 1);
            int position = written.subList((int) segment, (int) offset).stream()
                    .mapToInt(entry -> RecordFormat.encode(entry).length)
                    .sum();
            if (!damaged.add(offset)) {
                continue;
            }
            int kind = random.nextInt(4);
            if (kind > 1) {
                disk.flip(Segment.name(segment), 8 * (position + RecordFormat.HEADER_BYTES));
                continue;
            }
            headless.add(offset);
            if (kind == 1) {
                disk.flip(Segment.name(segment), 8 * position + random.nextInt(8 * RecordFormat.HEADER_BYTES));
            } else {
                try (DiskFile file = disk.open(Segment.name(segment))) {
                    file.write(position, ByteBuffer.allocate(RecordFormat.HEADER_BYTES));
                    file.force();
                }
            }
        }
        return damaged;
    }
}
