package io.replicatedlog.streams;

import static io.replicatedlog.log.RecordFormat.NO_PREVIOUS;
import static io.replicatedlog.log.RecordFormat.UNKNOWN_PREVIOUS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.time.ManualTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the index with a plain list of all committed entries. Meanwhile the log grows, is cut, trimmed and replaced,
 * and the store is swept, damaged, full, and loses its last writes.
 */
class StreamIndexTest {

    private static final int STREAMS = 12;
    private static final long LONGER_THAN_ANY_PAUSE_MS = 3_600_000;
    private static final IndexLimits LIMITS = new IndexLimits(3, 5, 1_000, 1, 0);

    /** One node: its log, its index, and what the index must say. */
    private static final class Model {
        private final Random random;
        private final Log log = new InMemoryLog(1 << 20);
        private final ManualTime time = new ManualTime();
        private final FaultyStore store = new FaultyStore();
        private final List<Long> arrived = new ArrayList<>();

        /** The streams of all entries by offset, also of trimmed ones. */
        private final TreeMap<Long, String> entries = new TreeMap<>();

        private boolean namesPrevious = true;
        private UUID id = new UUID(1, 1);
        private long epoch = 1;
        private long committed;
        private StreamIndex index;

        private Model(Random random) {
            this.random = random;
            open();
        }

        private void open() {
            index = new StreamIndex(
                    log, () -> committed, () -> Optional.of(id), store, LIMITS, time, (name, at) -> arrived.add(at));
        }

        private void step() {
            time.advance(LONGER_THAN_ANY_PAUSE_MS);
            switch (random.nextInt(16)) {
                case 0 -> truncate();
                case 1 -> log.trim(random.nextLong(log.start(), committed + 1));
                case 2 -> {
                    store.loseLastWrites(random.nextInt(3));
                    open();
                }
                case 3 -> disturbSometimes();
                case 4, 5, 6 -> committed = random.nextLong(committed, log.end() + 1);
                case 7 -> index.save();
                case 8 -> {
                    store.setFull(false);
                    index.sweep(log.start());
                }
                default -> append("s" + random.nextInt(1 + random.nextInt(STREAMS)), "", "s0");
            }
            if (random.nextBoolean()) {
                check();
            }
        }

        private void append(String... names) {
            for (String name : names) {
                Long last = offsets(name, log.end()).floor(Long.MAX_VALUE);
                long previous = last == null || last < log.start() ? NO_PREVIOUS : last;
                entries.put(log.end(), name);
                byte[] label = RecordFormat.label("key", name, namesPrevious ? previous : UNKNOWN_PREVIOUS);
                log.append(epoch, 0, label, List.of(new byte[1]));
            }
        }

        private void commit(String... names) {
            append(names);
            committed = log.end();
            index.catchUp();
        }

        private void truncate() {
            log.truncate(committed);
            entries.tailMap(committed).clear();
            epoch++;
        }

        private void disturbSometimes() {
            switch (random.nextInt(6)) {
                case 0 -> store.damage();
                case 1 -> store.setFull(true);
                case 2 -> {
                    log.clear();
                    entries.clear();
                    committed = 0;
                    id = new UUID(1, ++epoch);
                    assertThat(index.state()).as("the index of the former log").isEmpty();
                }
                default -> store.setFull(false);
            }
        }

        private NavigableSet<Long> offsets(String name, long end) {
            NavigableSet<Long> all = new TreeSet<>(entries.headMap(end).keySet());
            all.removeIf(offset -> !entries.get(offset).equals(name));
            return all;
        }

        private void check() {
            assertThat(index.catchUp()).isEqualTo(committed);
            long start = log.start();
            List<StreamSummary> listed = new ArrayList<>();
            IntStream.range(0, STREAMS).mapToObj(i -> "s" + i).sorted().forEach(name -> {
                NavigableSet<Long> all = offsets(name, committed);
                NavigableSet<Long> kept = all.tailSet(start, true);
                long from = random.nextLong(start, committed + 1);
                int most = 1 + random.nextInt(10);
                assertThat(index.<long[]>ask(committed, runs -> runs.between(name, from, committed, most)))
                        .as("%s from %d", name, from)
                        .containsExactly(all.tailSet(from).stream().limit(most).toArray(Long[]::new));
                if (!kept.isEmpty()) {
                    listed.add(new StreamSummary(name, kept.first(), kept.last()));
                }
                checkTrims(name, all, start);
            });
            assertThat(index.<List<StreamSummary>>ask(committed, runs -> runs.list("s", "", STREAMS, start, committed)))
                    .isEqualTo(listed);
        }

        private void checkTrims(String name, NavigableSet<Long> all, long start) {
            Long first = all.ceiling(start);
            long previous = first == null ? NO_PREVIOUS : log.read(first, 1, 1).previousAt(first);
            assertThat(index.lacks(name, 0)).as("%s lacks its beginning", name).isEqualTo(previous >= 0);
            long from = 1 + random.nextLong(start + 1);
            boolean hasLost = from < start && !all.subSet(from, start).isEmpty();
            boolean lacks = index.lacks(name, from);
            if (hasLost || previous >= 0 || from >= index.state().orElseThrow().knownFrom()) {
                assertThat(lacks).as("%s lacks entries from %d on", name, from).isEqualTo(hasLost);
            }
        }
    }

    private final Model node = new Model(new Random(1));

    @Test
    void shouldKnowTheStreamsOfALog() {
        Seeds.each(200, random -> {
            Model model = new Model(random);
            for (int i = 0; i < 80; i++) {
                model.step();
            }
        });
    }

    @Test
    void shouldKnowWhatRecordsOfTheFirstVersionHaveLostUnlessItIsBuiltAfterTheTrim() {
        node.namesPrevious = false;
        node.commit("half", "gone", "whole", "half");
        node.log.trim(2);
        List<String> names = List.of("half", "gone", "whole", "never");

        assertThat(names).filteredOn(name -> node.index.lacks(name, 0)).containsExactly("half");
        node.store.damage();
        node.open();
        assertThat(names).filteredOn(name -> node.index.lacks(name, 0)).containsExactly("half", "whole");
    }

    @Test
    void shouldDeleteWhatIsTrimmed() {
        node.commit("a", "a", "a", "a", "b", "c", "a");
        node.index.save();
        int before = node.store.size();
        node.log.trim(5);

        node.index.sweep(5);

        assertThat(node.store.size()).as("without the first run of a, and b").isEqualTo(before - 2);
        assertThat(node.index.state().orElseThrow().streams()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"swept", "built"})
    void shouldBeBuiltAgainIfTrimmedEntriesComeBack(String afterTheTrim) {
        node.commit("s1", "s1", "s1", "s1", "s1", "s1", "s1", "s2");
        Log copy = new InMemoryLog(1 << 20);
        copy.append(node.log.read(0, 100, 1 << 20));
        node.index.save();
        node.log.trim(6);
        if (afterTheTrim.equals("built")) {
            node.store.clear();
            node.open();
            node.index.catchUp();
            node.index.save();
        } else {
            node.index.sweep(6);
        }

        StreamIndex index = new StreamIndex(
                copy, copy::end, () -> Optional.of(node.id), node.store, LIMITS, node.time, (name, at) -> {});

        assertThat(index.<long[]>ask(index.catchUp(), runs -> runs.between("s1", 0, 8, 10)))
                .containsExactly(0, 1, 2, 3, 4, 5, 6);
    }

    @Test
    void shouldWakeReadersForEntriesThatWereIndexedBeforeARestart() {
        node.commit("a", "b", "c");
        node.index.save();
        node.committed = 1;
        node.open();
        assertThat(node.index.catchUp()).isEqualTo(1);
        node.arrived.clear();

        node.commit("d");

        assertThat(node.arrived).containsExactly(1L, 2L, 3L);
    }

    @Test
    void shouldLimitTheHeapWhileTheStoreIsFullAndContinueAfterwards() {
        node.store.setFull(true);
        node.commit(IntStream.range(0, LIMITS.maxUnsavedValues())
                .mapToObj(i -> "n" + i)
                .toArray(String[]::new));

        assertThatThrownBy(() -> node.commit("s1")).isInstanceOf(StorageException.class);
        assertThat(node.index.isFailing()).isTrue();
        node.store.setFull(false);
        node.time.advance(1_000);
        node.check();
        assertThat(node.index.isFailing()).isFalse();
    }

    @Test
    void shouldSaveALongBuildAtItsEndUnlessItIsForced() {
        StreamIndex index = longBuild(5, 4_000, i -> "s" + i % 50);
        index.extend(node.committed);
        index.save();
        index.extend(node.committed);
        assertThat(node.store.writes()).isZero();

        index.force();
        assertThat(node.store.writes()).isOne();

        assertThat(index.extend(node.committed)).isTrue();
        assertThat(index.extend(node.committed)).isFalse();
        assertThat(node.store.writes()).isOne();
        index.save();
        assertThat(node.store.writes()).isEqualTo(2);
    }

    @Test
    void shouldLimitTheValuesOfALongBuild() {
        StreamIndex index = longBuild(5, 3_000, i -> "s" + i);

        index.extend(node.committed);
        index.extend(node.committed);

        assertThat(node.store.size()).isGreaterThan(LIMITS.maxUnsavedValues());
    }

    @Test
    void shouldLimitTheHeapOfALongBuild() {
        String start = "s".repeat(4_000);
        int count = (int) (StreamIndex.BUILD_HEAP_BYTES / start.length());
        StreamIndex index = longBuild(1_000, count, i -> start + i);

        for (boolean hasMore = true; hasMore; ) {
            hasMore = index.extend(node.committed);
        }

        assertThat(node.store.writes()).isOne();
    }

    private StreamIndex longBuild(int bufferedValues, int entries, IntFunction<String> nameAt) {
        IndexLimits small = new IndexLimits(128, bufferedValues, 1_000, 1, 0);
        Log log = new InMemoryLog(1 << 30);
        IntStream.range(0, entries)
                .forEach(i -> log.append(1, 0, RecordFormat.label("", nameAt.apply(i)), List.of(new byte[1])));
        node.committed = log.end();
        return new StreamIndex(
                log, log::end, () -> Optional.of(node.id), node.store, small, node.time, (name, at) -> {});
    }

    @Test
    void shouldRefuseToWaitForALongBuild() {
        node.log.append(1, 0, RecordFormat.label("", ""), Collections.nCopies(3_000, new byte[1]));
        node.committed = node.log.end();

        assertThatThrownBy(node.index::catchUp).isInstanceOf(IndexBehindException.class);
        node.index.extend(node.committed);
        node.index.extend(node.committed);
        assertThat(node.index.catchUp()).isEqualTo(node.committed);
    }
}
