package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Refusals of a secondary that end the epoch of the primary, and others. */
class SecondaryReplicatorFencingTest extends SampleReplicator {

    /** Waiting clients are answered first, so that no action of the listener can confirm their entries. */
    @Test
    void shouldStepDownBeforeItReportsThatItWasFenced() {
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        waiter.whenComplete((outcome, failure) -> told.add(
                failure == null
                        ? "held"
                        : "outcome unknown, epoch "
                                + node.primary.currentEpoch().isPresent()));
        wake();

        peer.fail(refused(Reason.FENCED, Optional.of(new Epoch(LOG_ID, 4)), 4));

        assertThat(told).containsExactly("outcome unknown, epoch false", "fenced in epoch 1 by 4");
        assertThatThrownBy(waiter::join).hasCauseInstanceOf(InDoubtException.class);
        assertThat(node.primary.currentEpoch()).isEmpty();
        node.time.advance(LONG_MS);
        executor.run();
        assertThat(peer.calls()).as("no call without an epoch").isEqualTo(1);
    }

    /** The other node is the primary of the same epoch, or has voted in a higher one. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldBeFencedByAHigherEpochAndByTheSameEpochOfAnotherNode(long epoch) {
        wake();

        Optional<Epoch> followed = epoch == FIRST.number() ? Optional.of(FIRST) : Optional.empty();
        peer.fail(new CompletionException(refused(Reason.FENCED, followed, epoch)));

        assertThat(told).containsExactly("fenced in epoch 1 by " + epoch);
        assertThat(node.primary.currentEpoch()).isEmpty();
    }

    @Test
    void shouldNotBeFencedByTheEpochOfAnotherLog() {
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        wake();

        peer.fail(refused(Reason.FENCED, Optional.of(new Epoch(new UUID(2, 2), 9)), 9));

        assertThat(node.primary.currentEpoch()).contains(FIRST);
        assertThat(waiter).isNotDone();
        assertThat(told).containsExactly("not followed by secondary1");
        assertThat(node.primary.isFollowedBy(secondary(1))).isFalse();
        node.time.advance(2_000);
        executor.run();
        assertThat(peer.calls()).as("tried again").isEqualTo(2);
    }

    @Test
    void shouldNotBeFencedByAnotherRefusalOrALowerEpoch() {
        for (Reason reason : Reason.values()) {
            wake();
            long epoch = reason == Reason.FENCED ? 0 : 9;
            peer.fail(refused(reason, Optional.of(new Epoch(LOG_ID, epoch)), epoch));
            assertThat(node.primary.currentEpoch()).as(reason.name()).contains(FIRST);
            node.time.advance(2_000);
            executor.run();
            peer.answer(0);
            executor.run();
            node.time.advance(1_000);
        }
    }

    /** The answer is late: its epoch is already over. */
    @Test
    void shouldNotBeFencedByALateAnswerToTheLastEpoch() {
        wake();
        node.establish(SECOND);
        replicator.reset();

        peer.fail(refused(Reason.FENCED, Optional.of(SECOND), 2));

        assertThat(node.primary.currentEpoch()).contains(SECOND);
        assertThat(told).containsExactly("not followed by secondary1");
    }
}
