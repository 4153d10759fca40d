package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.nodeId;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.MEMBERS;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.primary.PendingAppends.Outcome;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A secondary that may lack acknowledged entries does not count until a majority has confirmed its refill. */
class PrimaryLogRefillTest {

    private static final long REFILL = 77;

    private final SamplePrimary node = new SamplePrimary(new InMemoryLog(10_000));
    private final PrimaryLog primary = node.primary;

    @Test
    void shouldNotCountASecondaryForAClientOrACommitUntilItIsComplete() {
        node.establish(FIRST);
        CompletableFuture<Outcome> two = node.append("a", 2);

        node.answerIncomplete(1, FIRST, 1, REFILL);
        assertThat(two).isNotDone();
        assertThat(node.committed.get()).isZero();
        assertThat(primary.isFollowedBy(secondary(1))).isFalse();
        assertThat(primary.held(secondary(1))).as("the acknowledged offset").isEqualTo(1);

        node.acknowledge(1, FIRST, 1);
        assertThat(two).isCompletedWithValue(new Outcome(0, 2, 2, true));
        assertThat(node.committed.get()).isEqualTo(1);
    }

    @Test
    void shouldNotEstablishAnEpochWithAnIncompleteSecondary() {
        node.start(FIRST, 1);

        node.answerIncomplete(1, FIRST, 0, REFILL);
        assertThat(primary.canBeEstablished()).isFalse();
        assertThat(primary.establish()).isFalse();

        node.acknowledge(1, FIRST, 0);
        assertThat(primary.establish()).isTrue();
    }

    @Test
    void shouldAnswerWaitingAppendsOnceASecondaryFollowsAgain() {
        node.establish(FIRST);
        node.append(keyed("k", 1, "a"));
        node.acknowledge(1, FIRST, 1);
        primary.refused(secondary(1), FIRST);
        CompletableFuture<Outcome> again = node.append(keyed("k", 2, "a"));
        assertThat(again).as("the secondary has refused").isNotDone();

        node.acknowledge(1, FIRST, 1);

        assertThat(again).isCompletedWithValue(new Outcome(0, 2, 2, true));
    }

    @Test
    void shouldConfirmARefillOnlyToTheRefilledSecondary() {
        node.establish(FIRST);
        node.answerIncomplete(1, FIRST, 0, REFILL);
        node.acknowledge(2, FIRST, 0);

        assertThat(confirmedToTheFirst()).isEqualTo(REFILL);
        assertThat(primary.read(secondary(2), new ReplicationProgress.Call(0, 0, 0))
                        .confirmed())
                .isZero();
    }

    /** No other primary is possible with memory storage. */
    @Test
    void shouldConfirmARefillAtOnceIfNoOtherPrimaryIsPossible() {
        primary.start(new ElectionResult(FIRST, MEMBERS, 0, true));

        node.answerIncomplete(1, FIRST, 0, REFILL);

        assertThat(confirmedToTheFirst()).isEqualTo(REFILL);
    }

    /** A candidate truncates an incomplete append, and must not seem to have an old copy of its disk afterwards. */
    @Test
    void shouldReportOnlyWholeAppendsAsAcknowledged() {
        node.establish(FIRST);
        node.append("a", 1);
        node.append(keyed("", 1, "b", "c"));

        node.acknowledge(1, FIRST, 2);

        assertThat(node.read(new ReplicationProgress.Call(0, 0, 0)).acknowledged())
                .containsEntry(nodeId(1), 1L);
    }

    private long confirmedToTheFirst() {
        return node.read(new ReplicationProgress.Call(0, 0, 0)).confirmed();
    }
}
