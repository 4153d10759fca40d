package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A repair restores damaged entries from another node, and changes no other entries. */
class SegmentedLogRepairTest {

    /** Three records fill a segment. */
    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(120, 0);

    private static final String MIDDLE = "00000000000000000003.log";
    private static final int ALL = 8;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Log other = new InMemoryLog(10_000);
    private List<Entry> written;
    private boolean isIncomplete;

    @BeforeEach
    void writeEightEntries() throws IOException {
        try (SegmentedLog log = open(disk)) {
            for (int i = 0; i < ALL; i++) {
                append(log, 1 + i / 2, "m" + i);
                append(other, 1 + i / 2, "m" + i);
            }
            written = list(log);
        }
    }

    @Test
    void shouldReportAndRepairDamageAfterAnyBitIsFlipped() throws IOException {
        int repaired = 0;
        for (String name : disk.list()) {
            for (int position = 0; position < disk.content(name).length; position++) {
                String what = name + " at byte " + position;
                SimulatedDisk flipped = flip(name, position);
                SegmentedLog log = open(flipped);
                log.verify(read -> {});
                if (log.failure().isPresent()) {
                    assertRefusesAllCalls(log, what);
                    repairAll(log, ALL);
                    assertThat(list(log)).as(what).isEqualTo(written);
                    assertThat(log.isLossy()).as(what).isFalse();
                    assertThat(append(log, 9, "next")).as(what).isEqualTo(ALL);
                    assertThat(log.force()).isEqualTo(ALL + 1);
                    log.close();
                    assertThat(list(open(flipped))).as(what).startsWith(written.toArray(Entry[]::new));
                    repaired++;
                } else { // the bit is not used, or damages only the last entry, which then counts as an incomplete
                    // write
                    List<Entry> found = list(log);
                    assertThat(found)
                            .as(what)
                            .isEqualTo(written.subList(0, found.size()))
                            .hasSizeBetween(ALL - 1, ALL);
                    boolean lacksDurableOffset = what.matches("durable at byte 1?[0-9]");
                    assertThat(log.isLossy()).as(what).isEqualTo(found.size() < ALL || lacksDurableOffset);
                }
            }
        }
        assertThat(repaired).isGreaterThan(200);
    }

    private static void assertRefusesAllCalls(SegmentedLog log, String what) {
        assertThat(log.failure().get().isDamage()).as(what).isTrue();
        assertThat(log.failure().get()).hasMessageContainingAll("disk/", "Move disk/ away");
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> append(log, 9, "x"), () -> log.read(0, 1, 1), log::force, log::reopen)) {
            assertThatThrownBy(call).as(what).isInstanceOf(StorageException.class);
        }
    }

    @Test
    void shouldRepairAMissingSegment() throws IOException {
        disk.delete(MIDDLE);
        SegmentedLog log = open(disk);

        repairAll(log, ALL);

        assertThat(list(log)).isEqualTo(written);
        assertThat(log.takeNotices()).anyMatch(notice -> notice.contains("from other nodes: 3"));
    }

    @Test
    void shouldRepairTwoSegments() throws IOException {
        SimulatedDisk flipped = flip(MIDDLE, 50);
        flipped.flip(Segment.name(0), 8 * 60);
        SegmentedLog log = open(flipped);
        log.verify(read -> {});
        log.repair(ALL, this::incomplete, this::fetch);
        log.verify(read -> {});
        assertThat(log.isRepairable()).as("the other segment").isTrue();

        repairAll(log, ALL);

        assertThat(list(log)).isEqualTo(written);
    }

    @Test
    void shouldFetchEntriesThatOnlyOthersKnowAsCommitted() throws IOException {
        SegmentedLog log = open(flip(MIDDLE, 50));
        log.verify(read -> {});

        log.repair(0, this::incomplete, this::fetch);

        assertThat(list(log)).isEqualTo(written);
        assertThat(isIncomplete).isFalse();
    }

    @Test
    void shouldNotReplaceASegmentThatIsIntactNow() throws IOException {
        SimulatedDisk flipped = flip(MIDDLE, 50);
        SegmentedLog log = open(flipped);
        log.verify(read -> {});
        flipped.put(MIDDLE, disk.content(MIDDLE));

        log.repair(ALL, this::incomplete, (from, epoch) -> {
            throw new IOException("no other node is asked");
        });

        assertThat(list(log)).isEqualTo(written);
        assertThat(log.takeNotices()).anyMatch(notice -> notice.contains("is intact now"));
    }

    @Test
    void shouldRefuseReadsAndAppendsDuringARepair() throws IOException {
        SegmentedLog log = open(flip(MIDDLE, 50));
        log.verify(read -> {});

        log.repair(ALL, this::incomplete, (from, epoch) -> {
            assertThatThrownBy(() -> log.read(0, 1, 1)).isInstanceOf(StorageException.class);
            assertThatThrownBy(() -> append(log, 9, "x")).isInstanceOf(StorageException.class);
            return fetch(from, epoch);
        });

        assertThat(list(log)).isEqualTo(written);
    }

    @Test
    void shouldChangeNoFileIfNoNodeHasTheDamagedEntries() throws IOException {
        SimulatedDisk flipped = flip(MIDDLE, 50);
        byte[] damaged = flipped.content(MIDDLE);
        SegmentedLog log = open(flipped);
        log.verify(read -> {});

        assertThatThrownBy(() -> log.repair(ALL, this::incomplete, (from, epoch) -> Records.empty(from)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("from offset 4 on");

        assertThat(flipped.content(MIDDLE)).isEqualTo(damaged);
        assertThat(log.isRepairable()).isTrue();
        repairAll(log, ALL);
        assertThat(list(log)).isEqualTo(written);
    }

    @Test
    void shouldEndTheLogBeforeUncommittedDamage() throws IOException {
        for (int committed = 0; committed <= 4; committed++) {
            SegmentedLog log = open(flip(MIDDLE, 50)); // the record at offset 4
            log.verify(read -> {});

            long known = committed;
            log.repair(committed, this::incomplete, (from, epoch) -> known(from, known));

            assertThat(list(log)).as("committed " + committed).isEqualTo(written.subList(0, 4));
            assertThat(isIncomplete).as("the loss is recorded").isTrue();
            assertThat(log.isLossy()).as("forced entries are gone").isTrue();
            assertThat(catchThrowable(() -> append(log, 9, "x"))).isInstanceOf(StorageException.class);
            log.acceptLoss();
            assertThat(append(log, 9, "x")).isEqualTo(4);
        }
    }

    @Test
    void shouldRepairAfterACrashAtAnyPoint() throws IOException {
        int stopped = 0;
        for (int committed : new int[] {4, 5, ALL}) {
            long known = committed;
            for (int calls = 0; calls < 60; calls++) {
                for (int seed = 0; seed < 5; seed++) {
                    SimulatedDisk flipped = flip(MIDDLE, 50);
                    SegmentedLog log = open(flipped);
                    log.verify(read -> {});
                    isIncomplete = false;
                    flipped.failAfter(calls);
                    try {
                        log.repair(known, this::incomplete, (from, epoch) -> known(from, known));
                    } catch (IOException | StorageException e) {
                        stopped++;
                    }
                    flipped.crash(new Random(seed));
                    String what = "committed " + committed + ", calls " + calls + ", seed " + seed;
                    SegmentedLog after = open(flipped);
                    after.verify(read -> {});
                    repairAll(after, committed);
                    assertThat(written).as(what).startsWith(list(after).toArray(Entry[]::new));
                    assertThat(after.end()).as(what).isGreaterThanOrEqualTo(committed);
                    assertThat(after.end() == ALL || after.isLossy() && isIncomplete)
                            .as(what)
                            .isTrue();
                }
            }
        }
        assertThat(stopped).isGreaterThan(50);
    }

    private SimulatedDisk flip(String name, int position) {
        SimulatedDisk flipped = disk.copy();
        flipped.flip(name, 8 * position + position % 8);
        return flipped;
    }

    private void repairAll(SegmentedLog log, long committed) throws IOException {
        for (int times = 0; log.isRepairable() && times < 4; times++) {
            try {
                log.repair(committed, this::incomplete, (from, epoch) -> known(from, committed));
            } catch (StorageException e) {
                assertThat(log.isRepairable()).as(e.getMessage()).isTrue();
            }
            log.verify(read -> {});
        }
        assertThat(log.failure().filter(StorageException::isDamage)).isEmpty();
    }

    private void incomplete() {
        isIncomplete = true;
    }

    private Records fetch(long from, long previousEpoch) {
        assertThat(other.epochBefore(from)).isEqualTo(previousEpoch);
        return known(from, ALL);
    }

    /** The answer of a node that knows the entries below an offset as committed. */
    private Records known(long from, long known) {
        return from < known ? other.read(from, (int) Math.min(2, known - from), 10_000) : Records.empty(from);
    }

    private static SegmentedLog open(SimulatedDisk disk) throws IOException {
        return new SegmentedLog(disk, LIMITS);
    }
}
