package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A repair fetches only the damaged entries, and keeps all others of their segment. */
class SegmentedLogPartialDamageTest {

    private static final int ENTRIES = 40;
    private static final String SEGMENT = "00000000000000000000.log";
    private static final SegmentedLog.Limits LARGE = new SegmentedLog.Limits(1_000_000, 0);
    private static final SegmentedLog.Limits SMALL = new SegmentedLog.Limits(200, 0);

    private SimulatedDisk disk = new SimulatedDisk();

    /** The position of each record if there were only one segment. */
    private final int[] positions = new int[ENTRIES + 1];

    private List<Entry> written;
    private boolean isIncomplete;

    /** The offsets that were requested from other nodes. */
    private final Set<Long> requested = new TreeSet<>();

    private void startOver() {
        disk = new SimulatedDisk();
        requested.clear();
        isIncomplete = false;
    }

    @Test
    void shouldRepairASegmentAboveTheSizeLimit() throws IOException {
        write(new Random(1), 1);
        damage(25);
        SegmentedLog log = openAndCheck(SMALL);

        assertThatThrownBy(() -> log.repair(ENTRIES, this::incomplete, (from, epoch) -> {
                    throw new IOException("there is no other node for offset " + from);
                }))
                .hasMessage("there is no other node for offset 25");
        assertThat(isIncomplete).isFalse();

        repair(log, ENTRIES, written);
        assertThat(list(log)).isEqualTo(written);
        assertThat(requested).containsExactly(25L);
        assertThat(disk.list()).as("no other segment was created").doesNotContain(Segment.name(25));
    }

    @Test
    void shouldFetchOnlyDamagedEntries() {
        Seeds.each(200, random -> {
            startOver();
            write(random, 1 + random.nextInt(5), random.nextBoolean() ? SMALL : LARGE);
            Set<Long> damaged = new TreeSet<>();
            for (int places = 1 + random.nextInt(5); places > 0; places--) {
                int first = random.nextInt(ENTRIES - 1);
                for (int offset = first; offset < Math.min(ENTRIES - 1, first + 1 + random.nextInt(3)); offset++) {
                    damage(offset);
                    damaged.add((long) offset);
                }
            }
            SegmentedLog log = openAndCheck(random.nextBoolean() ? SMALL : LARGE);

            repair(log, random.nextInt(ENTRIES), written);

            assertThat(list(log)).isEqualTo(written);
            assertThat(requested)
                    .as("damaged entries, or the entry after them for a comparison")
                    .allMatch(offset -> damaged.contains(offset) || damaged.contains(offset - 1));
            assertThat(isIncomplete).isFalse();
        });
    }

    /** Entries that are committed on no other node are kept if they follow the fetched ones. */
    @Test
    void shouldKeepEntriesThatOnlyThisNodeHas() throws IOException {
        write(new Random(1), 1);
        damage(25);
        SegmentedLog log = openAndCheck(LARGE);

        repair(log, 3, written.subList(0, 26));

        assertThat(list(log)).isEqualTo(written);
        assertThat(isIncomplete).isFalse();
    }

    /** The entry has the same size on both nodes, so intact records follow it in the file. */
    @Test
    void shouldRemoveEntriesThatDoNotFollowAFetchedEntry() throws IOException {
        write(new Random(1), 2);
        damage(19);
        SegmentedLog log = openAndCheck(LARGE);
        List<Entry> others = new ArrayList<>(written.subList(0, 19));
        others.add(new Entry(19, 3, 7, 0, "", written.get(19).message()));

        repair(log, 5, others);

        assertThat(list(log)).isEqualTo(others);
        assertThat(isIncomplete).isTrue();
    }

    /**
     * This node continued with entries of an earlier primary; the others have committed different ones at the same
     * offsets.
     */
    @Test
    void shouldNotMixTwoHistories() {
        Seeds.each(200, random -> {
            startOver();
            write(random, 1 + random.nextInt(5), random.nextBoolean() ? SMALL : LARGE);
            int common = random.nextInt(ENTRIES - 3);
            List<Entry> others = new ArrayList<>(written.subList(0, common));
            // Uses odd epochs; each has only one primary, and therefore one history.
            long epoch = 1 + (common == 0 ? 0 : written.get(common - 1).epoch()) + 2 * random.nextInt(4);
            for (int offset = common; offset < ENTRIES - random.nextInt(3); offset++) {
                String message = random.nextBoolean() ? written.get(offset).message() : "other";
                others.add(new Entry(offset, epoch + (offset - common) / 7 * 2, 7, 0, "", message));
            }
            for (int places = 1 + random.nextInt(3); places > 0; places--) {
                damage(random.nextInt(ENTRIES));
            }
            SegmentedLog log = openAndCheck(LARGE);

            repair(log, random.nextInt(common + 1), others);

            List<Entry> held = list(log);
            boolean isOne = held.equals(written.subList(0, Math.min(held.size(), ENTRIES)))
                    || held.equals(others.subList(0, Math.min(held.size(), others.size())));
            assertThat(isOne)
                    .as("epochs %s of %s or %s", epochs(held), epochs(written), epochs(others))
                    .isTrue();
            assertThat(held).hasSizeGreaterThanOrEqualTo(common > 0 ? 1 : 0);
        });
    }

    /** If the other nodes have a different history, the entries after their start may differ, too. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStartWhereOtherNodesDoIfTheyTrimmedTheDamage(boolean isSameHistory) throws IOException {
        write(new Random(1), 3);
        damage(5);
        damage(6);
        SegmentedLog log = openAndCheck(LARGE);
        long epoch = isSameHistory ? written.get(7).epoch() : 77;

        log.repair(isSameHistory ? 20 : 5, this::incomplete, (from, previousEpoch) -> {
            throw new TrimmedException(from, 8, epoch);
        });

        List<Entry> remaining = isSameHistory ? written.subList(8, ENTRIES) : List.of();
        assertThat(log.start()).isEqualTo(8);
        assertThat(log.epochBefore(8)).isEqualTo(epoch);
        assertThat(list(log)).isEqualTo(remaining);
        assertThat(log.failure().isEmpty()).isEqualTo(isSameHistory);
        assertThat(isIncomplete).isEqualTo(!isSameHistory);
        assertThat(disk.list().contains("damaged-" + SEGMENT)).isEqualTo(!isSameHistory);
        log.close();
        assertThat(list(new SegmentedLog(disk, LARGE))).isEqualTo(remaining);
    }

    /**
     * The other nodes have the same history or a different one, and have trimmed it; the machine stops at every point
     * of the repair.
     */
    @Test
    void shouldStartWhereOtherNodesDoAfterACrashAtAnyPoint() {
        Seeds.each(200, random -> {
            startOver();
            write(random, 3);
            damage(5);
            SegmentedLog log = openAndCheck(LARGE);
            boolean isSame = random.nextBoolean();
            int committed = isSame ? 8 : 5;
            long epoch = written.get(7).epoch() + (isSame ? 0 : 1);
            RepairSource trimmed = (from, previousEpoch) -> {
                if (from < 8) {
                    throw new TrimmedException(from, 8, epoch);
                }
                return Records.empty(from);
            };
            disk.failAfter(random.nextInt(20));
            try {
                log.repair(committed, this::incomplete, trimmed);
            } catch (IOException | StorageException e) {
                // The next start continues.
            }
            disk.crash(random);

            SegmentedLog after = openAndCheck(LARGE);
            if (after.isRepairable()) {
                after.repair(committed, this::incomplete, trimmed);
            }

            assertThat(after.failure().filter(StorageException::isDamage)).isEmpty();
            assertThat(list(after)).isEqualTo(isSame ? written.subList(8, ENTRIES) : List.of());
            assertThat(isIncomplete).isEqualTo(!isSame);
        });
    }

    @Test
    void shouldNotUseTheReserveOfTheDisk() throws IOException {
        disk = new SimulatedDisk(500_000);
        write(new Random(1), 1);
        damage(25);
        openAndCheck(LARGE);
        int size = disk.content(SEGMENT).length;
        SegmentedLog.Limits limits = new SegmentedLog.Limits(1_000_000, 10_000);
        disk.reserve(disk.usableBytes() - size - 9_999);

        assertThatThrownBy(() -> new Repair(disk, 0, limits, (offset, epoch) -> true).write(ENTRIES, this::given))
                .isInstanceOf(NoSpaceException.class)
                .hasMessageContaining("no space left to repair disk/" + SEGMENT)
                .hasMessageContaining("the reserve of 10000");

        assertThat(disk.list()).doesNotContain(Repair.NAME);
        disk.reserve(0);
        Repair repair = new Repair(disk, 0, limits, (offset, epoch) -> true);
        repair.write(ENTRIES, this::given);
        repair.install();
        assertThat(list(new SegmentedLog(disk, LARGE))).isEqualTo(written);
    }

    @Test
    void shouldNotOverwriteSavedSegments() throws IOException {
        write(new Random(1), 1);
        List<byte[]> kept = new ArrayList<>();
        for (int times = 0; times < 3; times++) {
            damage(25 - times);
            kept.add(disk.content(SEGMENT));
            SegmentedLog log = openAndCheck(LARGE);
            repair(log, 3, written.subList(0, 20 - times));
            assertThat(log.end()).isEqualTo(25 - times);
            append(log, 2, "another " + times);
            append(log, 2, "and one that follows");
            log.close();
        }

        assertThat(disk.content("damaged-" + SEGMENT)).isEqualTo(kept.get(0));
        assertThat(disk.content("damaged-00000000000000000000-2.log")).isEqualTo(kept.get(1));
        assertThat(disk.content("damaged-00000000000000000000-3.log")).isEqualTo(kept.get(2));
    }

    /** Otherwise a repair that fails repeatedly would fill the disk. */
    @Test
    void shouldSaveASegmentOnceDespiteFailedAttempts() throws IOException {
        write(new Random(1), 1);
        damage(25);
        byte[] damaged = disk.content(SEGMENT);
        SegmentedLog log = openAndCheck(LARGE);
        for (int times = 0; times < 3; times++) {
            assertThatThrownBy(() -> log.repair(
                            3,
                            () -> disk.tearNextWrite(false),
                            (from, epoch) -> given(written.subList(0, 20), from, epoch)))
                    .hasMessageContaining("in the middle of a write");
        }

        repair(log, 3, written.subList(0, 20));

        assertThat(disk.list().stream().filter(name -> name.startsWith("damaged-")))
                .containsExactly("damaged-" + SEGMENT);
        assertThat(disk.content("damaged-" + SEGMENT)).isEqualTo(damaged);
    }

    private void write(Random random, int epochs) throws IOException {
        write(random, epochs, LARGE);
    }

    private void write(Random random, int epochs, SegmentedLog.Limits limits) throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, limits)) {
            for (int i = 0; i < ENTRIES; i++) {
                String message = "m" + "x".repeat(random.nextInt(random.nextInt(8) == 0 ? 900 : 9));
                positions[i + 1] = positions[i] + RecordFormat.HEADER_BYTES + message.length();
                append(log, 2 + i * epochs / ENTRIES * 2, message);
            }
            written = list(log);
        }
    }

    private static List<Long> epochs(List<Entry> entries) {
        return entries.stream().map(Entry::epoch).toList();
    }

    private void damage(int offset) throws IOException {
        long segment = disk.list().stream()
                .flatMapToLong(name -> Segment.firstOf(name).stream())
                .filter(first -> first <= offset)
                .max()
                .orElseThrow();
        try (DiskFile file = disk.open(Segment.name(segment))) {
            int position = positions[offset] - positions[(int) segment];
            file.write(position, ByteBuffer.allocate(RecordFormat.HEADER_BYTES));
            file.force();
        }
    }

    private SegmentedLog openAndCheck(SegmentedLog.Limits limits) throws IOException {
        SegmentedLog log = new SegmentedLog(disk, limits);
        log.verify(read -> {});
        return log;
    }

    /** @param others the entries that another node knows as committed */
    private void repair(SegmentedLog log, long committed, List<Entry> others) throws IOException {
        for (int times = 0; log.isRepairable() && times < ENTRIES; times++) {
            try {
                log.repair(committed, this::incomplete, (from, epoch) -> {
                    requested.add(from);
                    return given(others, from, epoch);
                });
            } catch (StorageException e) {
                assertThat(log.isRepairable()).as("more damage: " + e).isTrue();
                continue;
            }
            log.acceptLoss();
            log.verify(read -> {});
        }
        assertThat(log.failure().filter(StorageException::isDamage)).isEmpty();
    }

    private Records given(long from, long previousEpoch) {
        return given(written, from, previousEpoch);
    }

    /** Returns no entries if the preceding entry is a different one on the other node. */
    private static Records given(List<Entry> others, long from, long previousEpoch) {
        int first = (int) from;
        boolean isSame =
                first == 0 || first <= others.size() && others.get(first - 1).epoch() == previousEpoch;
        return isSame && first < others.size()
                ? SampleRecords.records(others.subList(first, Math.min(others.size(), first + 4)))
                : Records.empty(from);
    }

    private void incomplete() {
        isIncomplete = true;
    }
}
