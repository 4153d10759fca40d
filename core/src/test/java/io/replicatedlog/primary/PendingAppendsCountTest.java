package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondaries;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.reading.CommittedOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which nodes count as holders of an entry. */
class PendingAppendsCountTest {

    private final PendingAppends held = new PendingAppends(secondaries(4), new CommittedOffset(0), Runnable::run);

    @Test
    void shouldCountTheNodesThatHoldAnEntry() {
        held.forced(10);
        held.acknowledge(secondary(1), 2, true);
        held.acknowledge(secondary(4), 7, true);
        held.acknowledge(secondary(2), 10, true);

        assertThat(held.nodes()).isEqualTo(5);
        assertThat(held.count(1)).isEqualTo(4);
        assertThat(held.count(2)).isEqualTo(3);
        assertThat(held.count(9)).isEqualTo(2);
        assertThat(held.count(10)).isZero();
        assertThat(List.of(held.heldBy(1), held.heldBy(2), held.heldBy(3), held.heldBy(4), held.heldBy(5)))
                .containsExactly(10L, 10L, 7L, 2L, 0L);
        assertThat(held.heldByMajority()).isEqualTo(7);
    }

    /** A primary that restarts before it has forced an entry may continue without the entry. */
    @Test
    void shouldNotCountAnEntryThatThePrimaryHasNotForced() {
        for (int number = 1; number <= 4; number++) {
            held.acknowledge(secondary(number), 9, true);
        }
        assertThat(held.count(0)).isZero();
        assertThat(held.heldBy(3)).isZero();

        held.forced(4);

        assertThat(held.count(3)).isEqualTo(5);
        assertThat(held.count(4)).isZero();
        assertThat(held.heldByMajority()).isEqualTo(4);
    }

    @Test
    void shouldReturnThePreviousOffset() {
        assertThat(held.forced(3)).isZero();
        assertThat(held.forced(5)).isEqualTo(3);
        assertThat(held.acknowledge(secondary(1), 5, true)).isZero();
        assertThat(held.acknowledge(secondary(1), 2, true))
                .as("it lost entries")
                .isEqualTo(5);
        assertThat(held.heldBy(secondary(1))).isEqualTo(2);
        assertThat(held.heldByPrimary()).isEqualTo(5);
    }

    @Test
    void shouldNotCountASecondaryThatMayLackEntries() {
        held.forced(5);
        held.acknowledge(secondary(1), 5, true);
        held.acknowledge(secondary(2), 5, false);

        assertThat(held.count(4)).isEqualTo(2);
        assertThat(held.heldByMajority()).isZero();
        assertThat(held.holders(5)).isEqualTo(1);
        assertThat(held.counts(secondary(2))).isFalse();
        assertThat(held.heldBy(secondary(2))).as("its offset is known").isEqualTo(5);

        held.acknowledge(secondary(2), 5, true);
        assertThat(held.heldByMajority()).isEqualTo(5);
        assertThat(held.holders(5)).isEqualTo(2);
        assertThat(held.holders(6)).isZero();
    }

    @Test
    void shouldNotCountASecondaryThatRefusedUntilItAcknowledgesAgain() {
        held.forced(5);
        held.acknowledge(secondary(1), 5, true);

        held.refused(secondary(1));
        assertThat(held.counts(secondary(1))).isFalse();
        assertThat(held.count(0)).isEqualTo(1);
        assertThat(held.holders(0)).isZero();
        assertThat(held.heldBy(secondary(1))).isEqualTo(5);

        held.acknowledge(secondary(1), 2, true);
        assertThat(held.count(1)).isEqualTo(2);
    }

    @Test
    void shouldNotCountASecondaryBeforeItsFirstAcknowledgement() {
        assertThat(held.holders(0)).as("no secondary has acknowledged offset 0").isZero();
        assertThat(held.counts(secondary(1))).isFalse();

        held.acknowledge(secondary(1), 0, true);

        assertThat(held.holders(0)).isEqualTo(1);
    }

    @Test
    void shouldKeepAcknowledgedOffsetsWhenMembersChange() {
        held.start(secondaries(2), List.of(secondary(3)));
        held.forced(3);
        held.acknowledge(secondary(1), 2, true);
        held.acknowledge(secondary(3), 3, true);
        assertThat(held.count(0)).as("a learner does not count").isEqualTo(2);
        assertThat(held.heldByMajority()).isEqualTo(2);
        assertThat(held.holders(3)).isZero();
        assertThat(held.heldBy(secondary(3))).isEqualTo(3);

        held.change(secondaries(3), List.of());

        assertThat(held.nodes()).isEqualTo(4);
        assertThat(held.heldBy(2)).isEqualTo(3);
        assertThat(held.heldByMajority()).isEqualTo(2);

        held.change(secondaries(1), List.of());

        assertThat(held.nodes()).isEqualTo(2);
        assertThat(held.heldByMajority()).isEqualTo(2);
        assertThat(held.heldBy(3)).as("more nodes than members").isZero();
        assertThat(held.heldBy(secondary(3))).isZero();
    }

    @Test
    void shouldForgetAcknowledgementsWhenAnEpochStarts() {
        held.forced(3);
        held.acknowledge(secondary(1), 3, true);

        held.start(secondaries(2), List.of());

        assertThat(held.nodes()).isEqualTo(3);
        assertThat(held.heldByPrimary()).isZero();
        assertThat(held.heldBy(secondary(1))).isZero();
        assertThat(held.heldBy(secondary(4))).as("not a member of this epoch").isZero();
        assertThat(held.counts(secondary(4))).isFalse();
    }

    /** The last call to a removed secondary may have started before the removal. */
    @Test
    void shouldIgnoreASecondaryThatIsNotAMember() {
        held.forced(3);

        assertThat(held.acknowledge(secondary(9), 3, true)).isZero();
        held.refused(secondary(9));

        assertThat(held.nodes()).isEqualTo(5);
        assertThat(held.count(2)).isEqualTo(1);
        assertThat(held.heldBy(secondary(9))).isZero();
    }

    @Test
    void shouldForgetAcknowledgementsWhenAnEpochEnds() {
        held.forced(3);
        held.acknowledge(secondary(1), 3, true);

        held.fail(new IllegalStateException());

        assertThat(held.heldByPrimary()).isZero();
        assertThat(held.heldBy(secondary(1))).isZero();
        assertThat(held.nodes()).isEqualTo(5);
    }

    @Test
    void shouldCountASinglePrimaryAsTheMajority() {
        PendingAppends alone = new PendingAppends(List.of(), new CommittedOffset(0), Runnable::run);
        alone.forced(3);

        assertThat(alone.nodes()).isEqualTo(1);
        assertThat(alone.heldByMajority()).isEqualTo(3);
        assertThat(alone.count(2)).isEqualTo(1);
    }
}
