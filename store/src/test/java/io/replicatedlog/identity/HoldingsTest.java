package io.replicatedlog.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Detection of lost entries. The primary of epoch 5, which started at offset 10, knows that the node had acknowledged
 * 20 entries.
 */
class HoldingsTest {

    private static final UUID NODE = new UUID(1, 1);
    private static final UUID LOG = new UUID(1, 2);

    private final Holdings known = holdings(20);

    @Test
    void shouldDetectAShorterLogInTheSameEpoch() {
        assertThat(known.areMissingAt(position(5, 5, 19))).isTrue();
        assertThat(known.areMissingAt(position(5, 5, 20))).isFalse();
        assertThat(known.areMissingAt(position(5, 5, 25))).isFalse();
    }

    @Test
    void shouldDetectANodeThatHasForgottenTheEpoch() {
        assertThat(known.areMissingAt(position(4, 4, 30))).as("a longer log").isTrue();
        assertThat(known.areMissingAt(position(5, 4, 30)))
                .as("the node follows the epoch, but has not matched it")
                .isTrue();
        assertThat(known.areMissingAt(new LogPosition(NODE, 0, Optional.empty(), 0, 0, 0, 0, true, Optional.empty())))
                .as("a copy from before the log")
                .isTrue();
    }

    /** A node in a later epoch may have truncated entries that no other node has. */
    @Test
    void shouldAcceptAShorterLogInALaterEpoch() {
        assertThat(known.areMissingAt(position(6, 5, 15))).isFalse();
        assertThat(known.areMissingAt(new LogPosition(
                        NODE, 5, Optional.of(new Epoch(new UUID(9, 9), 2)), 2, 1, 2, 0, true, Optional.empty())))
                .as("of another log")
                .isFalse();
    }

    @Test
    void shouldAcceptANodeThatNeverMatchedTheStartOfTheEpoch() {
        assertThat(holdings(9).areMissingAt(position(5, 4, 8))).isFalse();
        assertThat(new Holdings(new Epoch(LOG, 5), 0, Map.of()).areMissingAt(position(5, 4, 0)))
                .isFalse();
    }

    private static Holdings holdings(long end) {
        return new Holdings(new Epoch(LOG, 5), 10, Map.of(NODE, end));
    }

    private static LogPosition position(long epoch, long matched, long end) {
        return new LogPosition(
                NODE, epoch, Optional.of(new Epoch(LOG, epoch)), matched, end, matched, 0, true, Optional.empty());
    }
}
