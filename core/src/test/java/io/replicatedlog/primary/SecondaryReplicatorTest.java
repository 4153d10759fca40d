package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static java.util.logging.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotAcknowledgedException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Calls to one secondary and their answers. */
class SecondaryReplicatorTest extends SampleReplicator {

    @Test
    void shouldProbeTheSecondaryAndSendTheMissingEntries() {
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        node.append("b", 1);
        wake();
        assertThat(peer.last().records().isEmpty()).isTrue();
        assertThat(peer.last().records().first())
                .as("the secondary usually holds all entries")
                .isEqualTo(2);
        answer(1);
        assertThat(waiter).isCompletedWithValue(new Outcome(0, 2, 2, true));
        assertThat(peer.last().records().first()).isEqualTo(1);
        assertThat(peer.last().records().count()).isEqualTo(1);
        node.time.advance(7);

        answer(2);

        assertThat(peer.isUnderWay()).isFalse();
        assertThat(replicator.status())
                .isEqualTo(new ReplicationProgress.Status(ReplicationProgress.State.CAUGHT_UP, 0, null));
        assertThat(node.primary.held(secondary(1))).isEqualTo(2);
        assertThat(told).containsExactly("acknowledged by secondary1", "acknowledged by secondary1");
        assertThat(counted).containsExactly("1 entries in 7 ms");
    }

    @Test
    void shouldMakeOneCallAtATime() {
        wake();
        node.append("a", 1);
        wake();
        wake();
        assertThat(peer.calls()).isEqualTo(1);

        answer(0);

        assertThat(peer.calls()).isEqualTo(2);
        assertThat(peer.last().records().count()).isEqualTo(1);
    }

    @Test
    void shouldSendNoCallWithoutAnEpoch() {
        node.primary.stepDown("over");

        wake();

        assertThat(peer.calls()).isZero();
    }

    @Test
    void shouldIgnoreALateAcknowledgementOfTheLastEpochAndProbeAgain() {
        node.append("a", 1);
        wake();
        node.establish(SECOND);
        replicator.reset();

        answer(1);

        assertThat(node.primary.held(secondary(1))).isZero();
        assertThat(told).isEmpty();
        assertThat(peer.last().currentEpoch()).isEqualTo(SECOND);
    }

    @Test
    void shouldCountASecondaryOnlyUpToWhereItsLogMatches() {
        givenASecondaryThatHolds(3);
        CompletableFuture<Outcome> waiter = node.append("d", 2);
        wake();
        assertThat(peer.last().records().first()).isEqualTo(3);

        peer.fail(new MismatchException(1, 1));
        executor.run();

        assertThat(node.primary.held(secondary(1))).isEqualTo(1);
        assertThat(waiter).isNotDone();
        assertThat(peer.last().records().first()).as("probed again at once").isEqualTo(1);
        assertThat(peer.last().acknowledged()).containsValue(1L);
        answer(1);
        answer(4);
        assertThat(waiter).isCompletedWithValue(new Outcome(3, 2, 2, true));
        assertThat(counted).as("a mismatch is no failure").doesNotContain("failed");
    }

    @Test
    void shouldSendToAnIncompleteSecondaryWithoutCountingIt() {
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        wake();
        peer.answerIncomplete(0, 77);
        executor.run();
        assertThat(peer.last().records().count()).as("the refill").isEqualTo(1);

        peer.answerIncomplete(1, 77);
        executor.run();

        assertThat(waiter).isNotDone();
        assertThat(node.primary.held(secondary(1))).isEqualTo(1);
        assertThat(node.primary.isFollowedBy(secondary(1))).isFalse();
        assertThat(replicator.status())
                .isEqualTo(new ReplicationProgress.Status(ReplicationProgress.State.CAUGHT_UP, 0, null));
        node.time.advance(1_000);
        wake();
        answer(1);
        assertThat(waiter).as("the refill has ended").isCompletedWithValue(new Outcome(0, 2, 2, true));
    }

    /** An answer shows the epoch that the secondary followed at the time of the call, not of the answer. */
    @Test
    void shouldConfirmARefillOnlyByAnswersToLaterCalls() {
        FakePeer other = new FakePeer(new UUID(9, 2));
        SecondaryReplicator second = replicator(2, other);
        second.wake();
        executor.run();
        wake();
        peer.answerIncomplete(0, 77);
        executor.run();
        other.answer(0);
        executor.run();

        node.time.advance(1_000);
        wake();
        assertThat(peer.last().confirmed())
                .as("the other secondary was called before the refill")
                .isZero();
        second.wake();
        executor.run();
        other.answer(0);
        peer.answerIncomplete(0, 77);
        executor.run();
        node.time.advance(1_000);
        wake();

        assertThat(peer.last().confirmed()).isEqualTo(77);
    }

    @Test
    void shouldNotCountOneNodeUnderTwoUrls() {
        FakePeer alias = new FakePeer(FIRST_NODE);
        SecondaryReplicator second = replicator(2, alias);
        CompletableFuture<Outcome> waiter = node.append("a", 3);
        wake();
        answer(1);
        second.wake();
        executor.run();

        alias.answer(1);
        executor.run();

        assertThat(second.status().state()).isEqualTo(ReplicationProgress.State.BACKING_OFF);
        assertThat(second.status().lastError())
                .contains(secondary(1).toString())
                .contains(secondary(2).toString())
                .contains("same node");
        assertThat(node.primary.held(secondary(2))).isZero();
        assertThat(node.primary.isFollowedBy(secondary(2))).isFalse();
        assertThat(waiter).isNotDone();
        assertThat(told).containsExactly("acknowledged by secondary1", "not followed by secondary2");
        assertThat(lines.at(WARNING)).as("the log line").hasSize(1);
    }

    /** Replication to this secondary must not stop for ever. */
    @Test
    void shouldRetryAfterAnError() {
        peer.throwNext(new NoClassDefFoundError("of the client"));
        wake();
        assertThat(replicator.status().failures()).isEqualTo(1);
        assertThat(counted).containsExactly("failed");

        node.time.advance(2_000);
        executor.run();
        assertThat(peer.calls()).isEqualTo(2);
        peer.fail(new StackOverflowError());
        assertThat(replicator.status().failures()).isEqualTo(2);
        node.time.advance(2_000);
        executor.run();
        answer(0);

        assertThat(replicator.status().failures()).isZero();
        assertThat(lines.at(WARNING)).as("one line for failures in a row").hasSize(1);
    }

    @Test
    void shouldNotCountAnEndBehindThePrimarysLog() {
        node.append("a", 1);
        wake();

        answer(2);

        assertThat(node.primary.held(secondary(1))).isZero();
        assertThat(told).isEmpty();
        assertThat(replicator.status().lastError()).contains("claims to hold 2");
    }

    @Test
    void shouldLogThatASecondaryHasLostData() {
        givenASecondaryThatHolds(3);
        node.append("d", 1);
        wake();

        answer(1);

        assertThat(node.primary.held(secondary(1))).isEqualTo(1);
        assertThat(lines.at(WARNING)).singleElement().asString().contains("lost data");
    }

    @Test
    void shouldSendLessAfterACallThatWasTooLarge() {
        for (int i = 0; i < 100; i++) {
            node.append("x".repeat(900), 1);
        }
        wake();
        answer(0);
        int sent = peer.last().records().count();

        peer.fail(new NotAcknowledgedException("it answered with status 413", true));
        node.time.advance(2_000);
        executor.run();
        answer(0);

        assertThat(peer.last().records().count()).isBetween(1, 60).isLessThan(sent);
    }

    @Test
    void shouldPauseWhileTheSecondaryIsUnhealthy() {
        node.append("a", 1);
        replicator.health(Health.SUSPECTED, Health.UNHEALTHY);
        executor.run();
        assertThat(peer.calls()).isZero();
        assertThat(replicator.status().state()).isEqualTo(ReplicationProgress.State.STOPPED);

        replicator.health(Health.UNHEALTHY, Health.HEALTHY);
        executor.run();

        assertThat(peer.calls()).isEqualTo(1);
    }

    @Test
    void shouldAbortACallThatHangs() {
        wake();
        node.time.advance(6_000);
        replicator.health(Health.HEALTHY, Health.HEALTHY);
        assertThat(peer.aborts()).isZero();

        node.time.advance(1);
        replicator.health(Health.HEALTHY, Health.HEALTHY);

        assertThat(peer.aborts()).isEqualTo(1);
    }

    @Test
    void shouldSendNoCallOnceStopped() {
        wake();
        peer.fail(new NotAcknowledgedException("it stops", false));
        replicator.stop();

        node.time.advance(LONG_MS);
        executor.run();

        assertThat(peer.calls()).isEqualTo(1);
        assertThat(node.time.scheduled()).isZero();
    }
}
