package io.replicatedlog.age;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgesTest {

    /** The offsets 0 to 9 are 3 s old, and 10 to 19 one second. */
    private static final Ages TWO_MARKS =
            Ages.NONE.seen(10).after(2_000).seen(20).after(1_000);

    @Test
    void shouldCountEachOffsetFromWhenItWasFirstSeen() {
        Ages ages = TWO_MARKS.seen(15).seen(20);

        assertThat(List.of(ages.ageMs(9), ages.ageMs(10), ages.ageMs(19), ages.ageMs(20)))
                .containsExactly(3_000L, 1_000L, 1_000L, 0L);
        assertThat(List.of(ages.olderThan(1_000), ages.olderThan(1_001), ages.olderThan(3_000), ages.olderThan(3_001)))
                .containsExactly(20L, 10L, 10L, 0L);
        assertThat(ages.olderThan(Long.MAX_VALUE)).isZero();
        assertThat(ages.after(-500).text()).isEqualTo(ages.text());
    }

    @Test
    void shouldTakeTheHigherAgeOfEachOffset() {
        Ages other = Ages.NONE.seen(5).after(500).seen(15).after(2_000).seen(30);

        assertThat(TWO_MARKS.merged(other).text()).isEqualTo("3000 10\n2000 15\n1000 20\n0 30\n");
        assertThat(TWO_MARKS.below(12).text()).isEqualTo("3000 10\n1000 12\n");
        assertThat(TWO_MARKS.below(7).text()).isEqualTo("3000 7\n");
        assertThat(TWO_MARKS.below(0).text()).isEmpty();
    }

    /** A new offset at each step, while the steps grow from a second to hours. */
    @Test
    void shouldStaySmallAndNeverEarlyAndHardlyLate() {
        Random random = new Random(1);
        List<Long> seenMs = new ArrayList<>();
        Ages ages = Ages.NONE;
        long nowMs = 0;
        for (int step = 0; step < 4_000; step++) {
            seenMs.add(nowMs);
            long stepMs = 1 + random.nextInt(step < 3_000 ? 2_000 : 200_000);
            ages = ages.seen(seenMs.size()).after(stepMs);
            nowMs += stepMs;
        }

        assertThat(ages.marks().count()).isLessThan(1_100);
        for (int offset = 0; offset < seenMs.size(); offset++) {
            long realMs = nowMs - seenMs.get(offset);
            assertThat(ages.ageMs(offset)).isBetween(realMs - realMs / Ages.RESOLUTION, realMs);
        }
    }

    @Test
    void shouldReadWhatItWrites() {
        UUID log = new UUID(1, 2);
        for (Ages ages : List.of(TWO_MARKS, Ages.NONE)) {
            String file = new AgesFile(log, 7, ages).text();
            String reading = new AgeReading(log, ages, new UUID(3, 4), 5).text();

            assertThat(AgesFile.parse(file).text()).isEqualTo(file).startsWith(log + " 7\n");
            assertThat(AgeReading.parse(reading).text()).isEqualTo(reading).endsWith(" 5\n" + ages.text());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "a b c d", "1-1-1-1-1 1-1-1-1-1 5\n17\n"})
    void shouldRejectAnotherText(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> AgeReading.parse(text));
    }
}
