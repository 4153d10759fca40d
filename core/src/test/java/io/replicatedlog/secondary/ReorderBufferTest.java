package io.replicatedlog.secondary;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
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
        assertThat(buffer.take(2).map(Records::first)).contains(2L);
        assertThat(buffer.take(5)).isEmpty();
        assertThat(buffer.size()).isEqualTo(1);
    }

    @Test
    void shouldKeepTheFirstEntryOfTheHighestEpochAtAnOffset() {
        ReorderBuffer buffer = buffer(
                10,
                LARGE,
                records(2, 2, "middle"),
                records(2, 1, "low"),
                records(2, 3, "high"),
                records(2, 3, "high again"));

        assertThat(buffer.size()).isEqualTo(1);
        assertThat(buffer.take(2).map(records -> records.messageAt(2))).contains("high");
    }

    @Test
    void shouldReturnOnlyTheMissingPartsOfBatchesThatOverlap() {
        ReorderBuffer buffer = buffer(
                20,
                LARGE,
                records(2, 1, "a"),
                records(2, 1, "a", "b", "c"),
                records(3, 1, "b"),
                records(4, 1, "c", "d"));
        assertThat(buffer.size()).isEqualTo(6);

        assertThat(buffer.take(2).orElseThrow()).extracting(Entry::message).containsExactly("a", "b", "c");
        assertThat(buffer.take(5).orElseThrow()).extracting(Entry::message).containsExactly("d");
        assertThat(buffer.size()).isZero();
    }

    @Test
    void shouldDropTheHighestOffsetsFirstWhenItIsFull() {
        ReorderBuffer few = buffer(2, LARGE, entry(5), entry(9), entry(4), entry(8));
        assertThat(few.size()).isEqualTo(2);
        assertThat(few.take(4)).isPresent();
        assertThat(few.take(5)).isPresent();

        ReorderBuffer small = buffer(LARGE, 10_000, large(7, 4_000), large(6, 4_000), large(5, 8_000));
        assertThat(small.size()).isEqualTo(1);
        assertThat(small.take(5)).isPresent();

        assertThat(buffer(LARGE, 1_000, large(1, 1_000)).size()).isZero();
        assertThat(buffer(0, LARGE, entry(1)).size()).isZero();
    }

    @Test
    void shouldFreeTheRoomOfRemovedAndReplacedEntries() {
        ReorderBuffer buffer = new ReorderBuffer(LARGE, 5_000);
        for (int round = 0; round < 100; round++) {
            buffer.add(records(2, 1, "x".repeat(4_000)));
            buffer.add(records(2, 2, "x".repeat(4_000)));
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
            TreeMap<Long, Long> model = new TreeMap<>();
            for (int step = 0; step < 50; step++) {
                long offset = random.nextInt(20);
                if (random.nextInt(5) > 0) {
                    buffer.add(entry(offset));
                    model.put(offset, offset);
                    if (model.size() > bound) {
                        model.pollLastEntry();
                    }
                } else {
                    model.headMap(offset).clear();
                    assertThat(buffer.take(offset).map(Records::first))
                            .isEqualTo(Optional.ofNullable(model.remove(offset)));
                }
                assertThat(buffer.size()).isEqualTo(model.size());
            }
            List<Long> rest = new ArrayList<>();
            for (long offset = 0; offset < 20; offset++) {
                buffer.take(offset).map(Records::first).ifPresent(rest::add);
            }
            assertThat(rest).containsExactlyElementsOf(model.values());
        });
    }

    private static ReorderBuffer buffer(int maxEntries, int maxBytes, Records... batches) {
        ReorderBuffer buffer = new ReorderBuffer(maxEntries, maxBytes);
        Stream.of(batches).forEach(buffer::add);
        return buffer;
    }

    private static Records entry(long offset) {
        return records(offset, 1, "m" + offset);
    }

    private static Records large(long offset, int characters) {
        return records(offset, 1, "x".repeat(characters));
    }

    private static Records records(long first, long epoch, String... messages) {
        List<byte[]> bytes =
                Stream.of(messages).map(text -> text.getBytes(UTF_8)).toList();
        return Records.encode(first, epoch, 0, nCopies(messages.length, new byte[0]), bytes);
    }
}
