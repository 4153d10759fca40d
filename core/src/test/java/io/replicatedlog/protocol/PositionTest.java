package io.replicatedlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PositionTest {

    private static final UUID NODE = new UUID(8, 8);
    private static final UUID LOG = new UUID(1, 1);

    @Test
    void shouldBeFurtherWithALaterMatchedEpochAndAShorterLog() {
        LogPosition matchedLater = position(3, 10);
        LogPosition longer = position(2, 1_000);

        assertThat(matchedLater.isFurtherThan(longer)).isTrue();
        assertThat(longer.isFurtherThan(matchedLater)).isFalse();
    }

    @Test
    void shouldBeFurtherWithALongerLogOfTheSameEpoch() {
        assertThat(position(3, 11).isFurtherThan(position(3, 10))).isTrue();
        assertThat(position(3, 10).isFurtherThan(position(3, 11))).isFalse();
        assertThat(position(3, 10).isFurtherThan(position(3, 10))).isFalse();
    }

    /** The last entry may be a stale one of an epoch that has ended. */
    @Test
    void shouldIgnoreTheEpochOfTheLastEntry() {
        LogPosition stale = new LogPosition(NODE, 0, Optional.empty(), 2, 10, 9, 0, true, Optional.empty());

        assertThat(stale.isFurtherThan(position(3, 5))).isFalse();
    }

    @Test
    void shouldReturnTheHighestEpoch() {
        Optional<Epoch> currentEpoch = Optional.of(new Epoch(LOG, 5));

        assertThat(new LogPosition(NODE, 7, currentEpoch, 5, 3, 4, 0, true, Optional.empty()).epoch())
                .isEqualTo(7);
        assertThat(new LogPosition(NODE, 0, currentEpoch, 5, 3, 4, 0, true, Optional.empty()).epoch())
                .isEqualTo(5);
        assertThat(new LogPosition(NODE, 0, Optional.empty(), 0, 3, 4, 0, true, Optional.empty()).epoch())
                .isEqualTo(4);
        assertThat(new LogPosition(NODE, 0, Optional.empty(), 0, 0, 0, 0, true, Optional.empty()).epoch())
                .isZero();
    }

    @Test
    void shouldReturnWhetherItIsOfALog() {
        LogPosition position =
                new LogPosition(NODE, 0, Optional.of(new Epoch(LOG, 5)), 5, 0, 0, 0, true, Optional.empty());

        assertThat(position.isOf(LOG)).isTrue();
        assertThat(position.isOf(new UUID(2, 2))).isFalse();
        assertThat(position.isEmpty()).isTrue();
        assertThat(position(1, 1).isOf(LOG)).isFalse();
        assertThat(position(1, 1).isEmpty()).isFalse();
    }

    private static LogPosition position(long matched, long end) {
        return new LogPosition(NODE, 0, Optional.empty(), matched, end, 0, 0, true, Optional.empty());
    }
}
