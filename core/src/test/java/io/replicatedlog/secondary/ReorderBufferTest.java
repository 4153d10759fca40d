package io.replicatedlog.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReorderBufferTest {

    private static final int LARGE = Integer.MAX_VALUE;

    @Test
    void shouldReturnAnEntryOnceItIsNextAndDropLowerOnes() {
        ReorderBuffer buffer = buffer(10, LARGE, entry(3), entry(2), entry(9));

        assertThat(buffer.take(1)).isEmpty();
        assertThat(buffer.take(2)).contains(entry(2));
        assertThat(buffer.take(5)).isEmpty();
        assertThat(buffer.size()).isEqualTo(1);
    }

    @Test
    void shouldKeepTheFirstEntryOfTheHighestEpochAtAnOffset() {
        ReorderBuffer buffer = buffer(
                10,
                LARGE,
                new Entry(2, 2, 0, "", "middle"),
                new Entry(2, 1, 0, "", "low"),
                new Entry(2, 3, 0, "", "high"),
                new Entry(2, 3, 0, "", "high again"));

        assertThat(buffer.size()).isEqualTo(1);
        assertThat(buffer.take(2).map(Entry::message)).contains("high");
    }

    @Test
    void shouldDropTheHighestOffsetsFirstWhenItIsFull() {
        ReorderBuffer few = buffer(2, LARGE, entry(5), entry(9), entry(4), entry(8));
        assertThat(few.size()).isEqualTo(2);
        assertThat(few.take(4)).isPresent();
        assertThat(few.take(5)).isPresent();

        ReorderBuffer small = buffer(LARGE, 10_000, large(7, 2_000), large(6, 2_000), large(5, 4_000));
        assertThat(small.size()).isEqualTo(1);
        assertThat(small.take(5)).isPresent();

        assertThat(buffer(LARGE, 1_000, large(1, 1_000)).size()).isZero();
        assertThat(buffer(0, LARGE, entry(1)).size()).isZero();
    }

    @Test
    void shouldFreeTheRoomOfRemovedAndReplacedEntries() {
        ReorderBuffer buffer = new ReorderBuffer(LARGE, 5_000);
        for (int round = 0; round < 100; round++) {
            buffer.add(new Entry(2, 1, 0, "", "x".repeat(2_000)));
            buffer.add(new Entry(2, 2, 0, "", "x".repeat(2_000)));
            assertThat(buffer.size()).as("round %d", round).isEqualTo(1);
            if (round % 3 == 0) {
                assertThat(buffer.take(2)).isPresent();
            } else if (round % 3 == 1) {
                assertThat(buffer.take(3)).isEmpty();
            } else {
                buffer.clear();
            }
            assertThat(buffer.size()).isZero();
        }
    }

    /** The buffer always keeps the lowest offsets that were offered, up to its limit. */
    @Test
    void shouldKeepTheLowestOffsetsInAnyOrder() {
        Seeds.each(1_000, random -> {
            int bound = 1 + random.nextInt(6);
            ReorderBuffer buffer = new ReorderBuffer(bound, LARGE);
            TreeMap<Long, Entry> model = new TreeMap<>();
            for (int step = 0; step < 50; step++) {
                long offset = random.nextInt(20);
                if (random.nextInt(5) > 0) {
                    buffer.add(entry(offset));
                    model.put(offset, entry(offset));
                    if (model.size() > bound) {
                        model.pollLastEntry();
                    }
                } else {
                    model.headMap(offset).clear();
                    assertThat(buffer.take(offset)).isEqualTo(Optional.ofNullable(model.remove(offset)));
                }
                assertThat(buffer.size()).isEqualTo(model.size());
            }
            List<Entry> rest = new ArrayList<>();
            for (long offset = 0; offset < 20; offset++) {
                buffer.take(offset).ifPresent(rest::add);
            }
            assertThat(rest).containsExactlyElementsOf(model.values());
        });
    }

    private static ReorderBuffer buffer(int maxEntries, int maxBytes, Entry... entries) {
        ReorderBuffer buffer = new ReorderBuffer(maxEntries, maxBytes);
        Stream.of(entries).forEach(buffer::add);
        return buffer;
    }

    private static Entry entry(long offset) {
        return new Entry(offset, 1, 0, "", "m" + offset);
    }

    private static Entry large(long offset, int characters) {
        return new Entry(offset, 1, 0, "", "x".repeat(characters));
    }
}
