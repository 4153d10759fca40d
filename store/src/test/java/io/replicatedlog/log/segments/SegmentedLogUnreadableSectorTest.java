package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A disk that can read everything but one sector, until the sector is written again. */
class SegmentedLogUnreadableSectorTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(400_000, 0);
    private static final int SECTOR_BYTES = 4096;
    private static final int ENTRIES = 200;

    private SimulatedDisk files;
    private Disk disk;
    private String badFile = "";
    private long badFrom;
    private long badBytes = SECTOR_BYTES;
    private int refused;
    private List<Entry> written;
    private final Set<Long> fetched = new TreeSet<>();

    @Test
    void shouldRepairEntriesInTheSector() {
        Seeds.each(60, random -> {
            SegmentedLog log = write(random.nextInt(2_000));
            List<String> segments = files.list().stream()
                    .filter(name -> Segment.firstOf(name).isPresent())
                    .toList();
            badFile = segments.get(random.nextInt(segments.size()));
            badFrom = (long) random.nextInt(1 + (files.content(badFile).length - 1) / SECTOR_BYTES) * SECTOR_BYTES;
            if (random.nextBoolean()) {
                log.close();
                log = new SegmentedLog(disk, LIMITS);
            }
            SegmentedLog opened = log;
            if (random.nextBoolean()) {
                log.verify(read -> {});
            } else if (log.failure().isEmpty()) {
                assertThatThrownBy(() -> readEach(opened)).isInstanceOf(StorageException.class);
            }

            assertThat(log.isRepairable()).isTrue();
            assertThat(refused).as("refused reads, each of which may be slow").isLessThan(20);
            log.repair(ENTRIES, () -> {}, this::fetch);

            assertThat(log.failure()).isEmpty();
            assertThat(list(log)).isEqualTo(written);
            assertThat(fetched).as("intact entries are not fetched").hasSizeLessThan(60);
        });
    }

    /** Each attempt may take seconds; after a failure the log is reopened until the disk works. */
    @Test
    void shouldReportAFailureIfAllSectorsAreUnreadable() throws IOException {
        SegmentedLog log = write(2_000);
        log.trim(10);
        badFile = Segment.name(0);
        badBytes = Integer.MAX_VALUE;

        log.verify(read -> {});

        assertThat(log.failure())
                .hasValueSatisfying(failure -> assertThat(failure.isDamage()).isFalse());
        assertThat(refused).isLessThan(200);
        badFile = "";
        log.reopen();
        assertThat(log.failure()).isEmpty();
        assertThat(list(log)).isEqualTo(written.subList(10, ENTRIES));
    }

    /**
     * On a full disk the remaining entries of the first segment are copied, including those in the unreadable sector.
     */
    @Test
    void shouldTrimAndOpenOnAFullDisk() throws IOException {
        SegmentedLog.Limits limits = new SegmentedLog.Limits(400_000, 20_000);
        write(500).close();
        SegmentedLog log = new SegmentedLog(disk, limits);
        append(log, 1, "x".repeat(390_000)); // from now on the first segment is opened by its index, without a scan
        log.force();
        files.reserve(files.usableBytes() - 39_000);
        badFile = Segment.name(0);
        badFrom = files.content(badFile).length / SECTOR_BYTES * SECTOR_BYTES - SECTOR_BYTES;

        log.trim(180);

        assertThat(refused).isPositive();
        assertThat(log.failure()).isEmpty();
        log.close();
        log = new SegmentedLog(disk, limits);
        assertThat(log.failure()).isEmpty();
        assertThat(list(log.read(180, 1, 1))).containsExactly(written.get(180));
    }

    @Test
    void shouldRepairTheLastRecordOfASealedSegment() throws IOException {
        SegmentedLog log = write(500);
        files.failAfter(0);
        assertThatThrownBy(() -> append(log, 1, "x")).isInstanceOf(StorageException.class);
        files.heal();
        log.reopen();
        log.close();
        assertThat(files.list()).contains(Segment.indexName(0));
        badFile = Segment.name(0);
        badFrom = files.content(badFile).length / SECTOR_BYTES * SECTOR_BYTES;

        SegmentedLog opened = new SegmentedLog(disk, LIMITS);

        assertThat(opened.isRepairable()).isTrue();
        opened.repair(ENTRIES, () -> {}, this::fetch);
        assertThat(list(opened)).isEqualTo(written);
    }

    private SegmentedLog write(int bytes) throws IOException {
        files = new SimulatedDisk();
        badFile = "";
        refused = 0;
        fetched.clear();
        disk = refusing(Disk.class, files, "");
        SegmentedLog log = new SegmentedLog(disk, LIMITS);
        for (int i = 0; i < ENTRIES; i++) {
            append(log, 1, "m" + i + "x".repeat(50 + bytes));
        }
        log.force();
        written = list(log);
        return log;
    }

    private static void readEach(Log log) {
        for (long offset = 0; offset < ENTRIES; offset++) {
            log.read(offset, 1, 1);
        }
    }

    private Records fetch(long from, long previousEpoch) {
        fetched.add(from);
        return SampleRecords.records(written.subList((int) from, Math.min(ENTRIES, (int) from + 3)));
    }

    /** Wraps a disk or file, and refuses reads of the sector. */
    private <T> T refusing(Class<T> type, T real, String name) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    if (method.getName().equals("read") && given.length == 2 && name.equals(badFile)) {
                        long from = (Long) given[0];
                        if (from < badFrom + badBytes && from + ((ByteBuffer) given[1]).remaining() > badFrom) {
                            refused++;
                            throw new IOException("Input/output error");
                        }
                    }
                    if (method.getName().equals("rename") && given[1].equals(badFile)) {
                        badFile = ""; // another file has the name
                    }
                    try {
                        Object result = method.invoke(real, given);
                        return result instanceof DiskFile file
                                ? refusing(DiskFile.class, file, (String) given[0])
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
