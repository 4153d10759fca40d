package io.replicatedlog.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.client.internal.json.ClientJson;
import java.util.BitSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OffsetRangesTest {

    private static final int END = 40;

    @Test
    void shouldAgreeWithASetOfBits() {
        Seeds.each(100, random -> {
            OffsetRanges ranges = new OffsetRanges();
            BitSet model = new BitSet();
            for (int step = 0; step < 30; step++) {
                OffsetRanges other = new OffsetRanges();
                BitSet otherModel = new BitSet();
                for (int i = random.nextInt(4); i > 0; i--) {
                    int from = random.nextInt(END);
                    int end = Math.min(END, from - 2 + random.nextInt(12));
                    other.add(from, end);
                    otherModel.set(from, Math.max(from, end));
                }
                assertThat(ranges.intersects(other)).isEqualTo(model.intersects(otherModel));
                if (random.nextBoolean()) {
                    ranges.addAll(other);
                    model.or(otherModel);
                } else {
                    ranges.removeAll(other);
                    model.andNot(otherModel);
                }
                assertSame(ranges, model);
                assertSame(OffsetRanges.of(ranges.toJson().build()), model);
            }
        });
    }

    private static void assertSame(OffsetRanges ranges, BitSet model) {
        assertThat(IntStream.rangeClosed(-1, END).filter(ranges::contains).toArray())
                .isEqualTo(model.stream().toArray());
        assertThat(ranges.first()).isEqualTo(model.isEmpty() ? Long.MAX_VALUE : model.nextSetBit(0));
        assertThat(json(ranges))
                .isEqualTo(IntStream.rangeClosed(0, END)
                        .filter(bound -> model.get(bound) != (bound > 0 && model.get(bound - 1)))
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(",", "[", "]")));
    }

    @Test
    void shouldKeepTheLongestRanges() {
        assertThat(json(parse("[0,2,3,4,10,20]").longest(2))).isEqualTo("[0,2,10,20]");
    }

    @Test
    void shouldIgnoreWhatIsNoRange() {
        assertThat(json(parse("[\"a\",2,9,7,3,4,10]"))).isEqualTo("[3,4]");
        assertThat(json(parse("{}"))).isEqualTo("[]");
    }

    private static OffsetRanges parse(String json) {
        return OffsetRanges.of(ClientJson.structure(json).orElseThrow());
    }

    private static String json(OffsetRanges ranges) {
        return ranges.toJson().build().toString();
    }
}
