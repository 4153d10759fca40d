package io.replicatedlog.primary;

import static io.replicatedlog.heartbeat.Health.HEALTHY;
import static io.replicatedlog.heartbeat.Health.UNHEALTHY;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Replication to two secondaries, whose answers and health the test controls. */
class ReplicationTest extends SampleReplication {

    @Test
    void shouldAcceptAppendsOnceEnoughHealthySecondariesFollow() {
        start(1);
        answerHeartbeat(1);
        assertThat(replication.status(secondary(1)).orElseThrow().health()).isEqualTo(HEALTHY);
        assertThat(readOnlyMode.reason())
                .as("the secondary is healthy, but does not follow")
                .isPresent();
        assertThat(replication.followers()).isZero();

        answer(one, 0);

        assertThat(node.primary.isEstablished()).isTrue();
        assertThat(node.identity.load().isComplete()).isTrue();
        assertThat(replication.followers()).isEqualTo(1);
        assertThat(readOnlyMode.reason()).isEmpty();
    }

    @Test
    void shouldBeEstablishedBeforeItReportsTheMemberAsHealthy() {
        start(1);
        events.clear();

        answer(one, 0);

        assertThat(events)
                .as("the acknowledged and then the committed offset move")
                .containsExactly("moved", "moved", "established 1", "HEALTHY secondary1, established true");
        assertThat(readOnlyMode.reason()).isEmpty();
    }

    @Test
    void shouldNotCountAHealthySecondaryThatRefusesCalls() {
        start(0);
        answerHeartbeat(1);
        answer(one, 0);
        assertThat(readOnlyMode.reason()).isEmpty();
        node.append("a", 1);
        replication.wake();
        executor.run();

        one.fail(new ReplicationRefusedException(
                Reason.FOREIGN_LOG,
                "it follows another log",
                Optional.of(new Epoch(NEXT_LOG, 9)),
                9,
                4,
                Optional.empty()));

        assertThat(replication.followers()).isZero();
        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why -> assertThat(why).contains("no quorum"));
        assertThat(node.primary.currentEpoch())
                .as("the epoch of the primary continues")
                .contains(FIRST);
    }

    @Test
    void shouldKeepAppendsWaitingWhileTheQuorumIsLost() {
        start(0);
        answerHeartbeat(1);
        answer(one, 0);
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        missHeartbeat(1);
        missHeartbeat(1);
        assertThat(readOnlyMode.reason()).as("after two misses").isEmpty();
        missHeartbeat(1);
        assertThat(readOnlyMode.reason()).isPresent();
        assertThat(replication.status(secondary(1)).orElseThrow().health()).isEqualTo(UNHEALTHY);
        assertThat(waiter).isNotDone();

        replication.wake();
        executor.run();
        answer(one, 1);

        assertThat(waiter).isCompletedWithValue(new Outcome(0, 2, 2, true));
    }

    @Test
    void shouldHaveNoEpochAndNoFollowersWhenItReportsThatItWasFenced() {
        start(0);
        answerHeartbeat(1);
        answerHeartbeat(2);
        answer(one, 0);
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        events.clear();

        two.fail(new ReplicationRefusedException(
                Reason.FENCED, "epoch 1 is over", Optional.of(new Epoch(LOG_ID, 3)), 3, 0, Optional.empty()));

        assertThatThrownBy(waiter::join).hasCauseInstanceOf(InDoubtException.class);
        assertThat(events).containsExactly("fenced 1 by 3, epoch false");
        assertThat(replication.followers()).isZero();
        assertThatThrownBy(() -> node.append("late", 1)).isInstanceOf(RequestRefusedException.class);
    }

    @Test
    void shouldSendNoCallsAndHeartbeatsOnceTheEpochHasEnded() {
        start(0);
        answerHeartbeat(1);
        answer(one, 0);
        CompletableFuture<Outcome> waiter = node.append("a", 3);
        int calls = one.calls() + two.calls();
        asked.clear();

        node.primary.stepDown("The storage of the primary failed while this append waited");
        replication.ended();
        node.time.advance(LONG_MS);
        replication.wake();
        executor.run();

        assertThatThrownBy(waiter::join).hasMessageContaining("storage");
        assertThat(asked).isEmpty();
        assertThat(one.calls() + two.calls()).isEqualTo(calls);
        assertThat(replication.followers()).isZero();
        assertThat(replication.status(secondary(1)))
                .as("the node is no longer the primary")
                .isEmpty();
    }

    @Test
    void shouldContinueHeartbeatsIfTheNextEpochHasStarted() {
        start(0);
        answerHeartbeat(1);
        node.primary.stepDown("The log was replaced while this append waited");
        replication.start(new ElectionResult(SECOND, SamplePrimary.MEMBERS, 0, false));
        executor.run();
        asked.clear();

        replication.ended(); // a late call about the first epoch
        node.time.advance(LONG_MS);

        assertThat(asked).containsKey(secondary(1));
    }

    /** Confirmation does not wait for a heartbeat, an append or an idle probe. */
    @Test
    void shouldConfirmARefillAtOnce() {
        start(1);
        answer(one, 0);
        two.answerIncomplete(0, 77);
        executor.run();
        assertThat(two.last().confirmed())
                .as("no other secondary has answered since the refill started")
                .isZero();
        two.answerIncomplete(0, 77);
        answer(one, 0);
        executor.run();

        assertThat(two.last().confirmed()).isEqualTo(77);
        answer(two, 0);
        assertThat(replication.followers()).isEqualTo(2);
        int calls = one.calls() + two.calls();
        executor.run();
        assertThat(one.calls() + two.calls()).as("no entries to send").isEqualTo(calls);
    }

    @Test
    void shouldDropASecondaryThatIsNotAMemberOfTheNextEpoch() {
        start(0);
        answer(one, 0);
        answer(two, 0);
        answerHeartbeat(1);
        answerHeartbeat(2);
        asked.remove(secondary(2));
        int calls = two.calls();

        replication.start(new ElectionResult(SECOND, SampleNodes.members(2), 0, false));
        executor.run();
        node.append("a", 1);
        replication.wake();
        executor.run();
        node.time.advance(LONG_MS);

        assertThat(replication.status())
                .extracting(Replication.SecondaryStatus::member)
                .containsExactly(secondary(1));
        assertThat(replication.status(secondary(2))).isEmpty();
        assertThat(one.last().currentEpoch()).isEqualTo(SECOND);
        assertThat(two.calls()).isEqualTo(calls);
        assertThat(asked).containsOnlyKeys(secondary(1));
    }

    @Test
    void shouldRestartReplicationToAllSecondariesWithANewLog() {
        start(0);
        answer(one, 0);
        answer(two, 0);
        node.append("a", 1);
        events.clear();

        Epoch next = replication.reset(NEXT_LOG, SamplePrimary.MEMBERS);
        executor.run();

        assertThat(next).isEqualTo(new Epoch(NEXT_LOG, 2));
        assertThat(events).as("readers must start again").containsExactly("moved");
        assertThat(List.of(one.last().currentEpoch(), two.last().currentEpoch()))
                .containsExactly(next, next);
        assertThat(List.of(one.last().end(), two.last().end())).containsExactly(0L, 0L);
        assertThat(replication.followers()).isZero();
    }

    @Test
    void shouldShowTheStatusOfEachSecondary() {
        start(0);
        node.append("a", 1);
        node.append("b", 1);
        answerHeartbeat(1);
        answer(one, 1);

        assertThat(replication.status())
                .extracting(Replication.SecondaryStatus::member)
                .containsExactly(secondary(1), secondary(2));
        Replication.SecondaryStatus status = replication.status(secondary(1)).orElseThrow();
        assertThat(status.health()).isEqualTo(HEALTHY);
        assertThat(status.acknowledged()).isEqualTo(1);
        assertThat(status.lag()).isEqualTo(1);
        assertThat(status.progress().state()).isEqualTo(ReplicationProgress.State.SENDING);
        assertThat(replication.status(secondary(2)).orElseThrow().lag()).isEqualTo(2);
    }

    @Test
    void shouldCallEachSecondaryOnceForALinearizableRead() {
        start(0);
        answer(one, 0);
        answer(two, 0);
        int calls = one.calls() + two.calls();

        CompletableFuture<ReadIndex> read = read();
        assertThat(List.of(one.isUnderWay(), two.isUnderWay())).containsExactly(true, true);
        answer(one, 0);
        assertThat(read).as("two of three").isCompletedWithValue(new ReadIndex(FIRST, 0));
        answer(two, 0);
        replication.wake();
        executor.run();

        assertThat(one.calls() + two.calls()).as("one call to each").isEqualTo(calls + 2);
    }

    @Test
    void shouldStartTheNextRoundOfReadsWhenTheLastOneEnds() {
        start(0);
        answer(one, 0);
        answer(two, 0);
        CompletableFuture<ReadIndex> first = read();
        CompletableFuture<ReadIndex> second = read();
        CompletableFuture<ReadIndex> third = read();
        int calls = one.calls() + two.calls();
        answer(two, 0);
        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
        assertThat(two.isUnderWay()).as("the secondary that ended the round").isTrue();

        answer(one, 0);
        assertThat(one.isUnderWay())
                .as("the secondary whose call was part of the last round")
                .isTrue();
        assertThat(second).isNotDone();
        answer(two, 0);

        assertThat(second).isCompleted();
        assertThat(third).isCompleted();
        assertThat(one.calls() + two.calls()).isEqualTo(calls + 2);
    }

    @Test
    void shouldStoreTheCommittedOffsetPeriodically() {
        start(0);
        node.append("a", 1);
        answerHeartbeat(1);
        answer(one, 1);
        assertThat(node.committed.get()).isEqualTo(1);
        node.time.advance(9_999);
        answerHeartbeat(1);
        assertThat(node.identity.load().committed()).isZero();

        node.time.advance(1);
        answerHeartbeat(1);

        assertThat(node.identity.load().committed()).isEqualTo(1);
    }

    @Test
    void shouldStoreTheCommittedOffsetWhenItStops() {
        start(0);
        node.append("a", 1);
        answer(one, 1);

        replication.stop();

        assertThat(node.identity.load().committed()).isEqualTo(1);
    }

    @Test
    void shouldIgnoreAHeartbeatThatEndsAfterItHasStopped() {
        start(0);
        node.time.advance(0);
        events.clear();

        replication.stop();
        missHeartbeat(1);
        answerHeartbeat(2);

        assertThat(events).isEmpty();
    }
}
