package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.LeadershipHistory.Change;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LeadershipHistoryTest {

    private LeadershipHistory history = LeadershipHistory.NONE;

    private boolean add(Change change) {
        boolean isChanged = history.isChangedBy(change);
        history = isChanged ? history.with(change) : history;
        return isChanged;
    }

    private static Change primary(int member, long epoch) {
        return new Change(1_000 * epoch, epoch, Optional.of(member(member)));
    }

    private static Change noPrimary(long epoch) {
        return new Change(1_000 * epoch + 1, epoch, Optional.empty());
    }

    @Test
    void shouldListTheNewestChangeFirst() {
        assertThat(add(primary(1, 5))).isTrue();
        assertThat(add(noPrimary(6))).isTrue();
        assertThat(add(primary(2, 6))).isTrue();

        assertThat(history.changes()).containsExactly(primary(2, 6), noPrimary(6), primary(1, 5));
        assertThat(history.current()).contains(primary(2, 6));
    }

    @Test
    void shouldIgnoreTheSamePrimaryInTheSameEpoch() {
        assertThat(add(noPrimary(4))).isFalse();
        add(primary(1, 5));

        assertThat(add(new Change(9_999, 5, Optional.of(member(1)))))
                .as("the same epoch")
                .isFalse();
        assertThat(add(primary(1, 6))).as("another epoch").isTrue();
        add(noPrimary(7));
        assertThat(add(noPrimary(8))).isFalse();

        assertThat(history.current()).isEmpty();
        assertThat(history.changes()).containsExactly(noPrimary(7), primary(1, 6), primary(1, 5));
    }

    @Test
    void shouldKeepTheLastChanges() {
        for (int epoch = 1; epoch <= 100; epoch++) {
            add(primary(1, epoch));
        }

        assertThat(history.changes()).hasSize(20).startsWith(primary(1, 100)).endsWith(primary(1, 81));
    }

    @Test
    void shouldKeepTheLastGapIfTheNextEpochHasNone() {
        assertThat(history.lastGapMs()).isEmpty();
        history = history.establishedAfter(OptionalLong.of(1_700));
        history = history.establishedAfter(OptionalLong.empty());

        assertThat(history.lastGapMs()).hasValue(1_700);
    }
}
