package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NodeTimes;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several calls in flight to one secondary. After the probe, call {@code n} carries the entry at offset {@code n - 1}. */
class OverlappingCallsTest extends SampleReplicator {

    private static final int TRIP_MS = 30;

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            a distant secondary,  30,   2, 3
            a near one,            0,   0, 1
            a slow disk,           2,   9, 1
            a disk that keeps up,  2,   8, 3
            """)
    void shouldOverlapCallsOnlyWhereTheyWaitForTheNetwork(String name, int tripMs, int fsyncMs, int calls) {
        wake();
        node.time.advance(tripMs + fsyncMs);
        answer(0, acknowledgement(0, 0).with(new NodeTimes(fsyncMs, fsyncMs)));

        send(3);

        assertThat(peer.calls() - 1).isEqualTo(calls);
    }

    @Test
    void shouldGatherEntriesBetweenCallsAndSendThemWithoutAnotherAppend() {
        givenCallsInFlight(0);
        for (int i = 0; i < 5; i++) {
            node.append("entry", 1);
            wake();
        }
        assertThat(peer.last().records().count()).isEqualTo(1);

        advance(LinkPace.MIN_GAP_MS);

        assertThat(peer.last().records().first()).isEqualTo(1);
        assertThat(peer.last().records().count()).isEqualTo(4);
    }

    @Test
    void shouldSendNoMoreThanItsWindowToASecondaryThatStalls() {
        givenCallsInFlight(100);

        assertThat(peer.calls() - 1).isEqualTo(LinkPace.MAX_CALLS);
        assertThat(node.handedOver).as("the calls that block no task").isEqualTo(LinkPace.MAX_CALLS - 1);
    }

    @Test
    void shouldKeepBufferedBatchesInTheWindow() {
        givenCallsInFlight(LinkPace.MAX_CALLS);
        IntStream.rangeClosed(2, LinkPace.MAX_CALLS).forEach(call -> answer(call, acknowledgement(0, 0)));
        send(3);
        assertThat(peer.calls() - 1).isEqualTo(LinkPace.MAX_CALLS);

        answer(1, acknowledgement(LinkPace.MAX_CALLS, 0));

        assertThat(held()).isEqualTo(LinkPace.MAX_CALLS);
        assertThat(peer.last().records().count()).isEqualTo(3);
    }

    /** A full batch has 100 kB, but a single message can be larger. */
    @ParameterizedTest
    @CsvSource({"10000, 4", "200000, 2"})
    void shouldBoundLargeCallsAndTheirBytesOnAnyLink(int messageBytes, int calls) {
        givenCallsInFlight(0);
        node.append("x".repeat(200_000), 1);
        wake();
        advance(TRIP_MS);
        answer(1, acknowledgement(1, 0));

        for (int i = 0; i < calls + 1; i++) {
            node.append("x".repeat(messageBytes), 1);
            wake();
            advance(TRIP_MS);
        }

        assertThat(peer.calls() - 2).isEqualTo(calls);
    }

    @Test
    void shouldIgnoreAnOvertakenAnswer() {
        givenCallsInFlight(2);

        answer(2, acknowledgement(2, 0));
        answer(1, acknowledgement(1, 0));

        assertThat(held()).isEqualTo(2);
        assertThat(lines.at(Level.WARNING)).isEmpty();
        assertThat(peer.calls() - 1).as("nothing is sent again").isEqualTo(2);
    }

    @Test
    void shouldRepeatTheRoundOfAnOvertakenAnswer() {
        givenCallsInFlight(1);
        CompletableFuture<ReadIndex> read = node.primary.readIndex(LONG_MS).toCompletableFuture();
        send(1);

        answer(1, acknowledgement(2, 0));
        answer(2, acknowledgement(0, 0));
        node.answers.run();
        assertThat(read).as("only a call from before the read has counted").isNotDone();
        answer(3, acknowledgement(2, 0));
        node.answers.run();

        assertThat(read).isCompleted();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"fewer entries than before the call, 0, 0", "a refill, 1, 7"})
    void shouldNotLetAnOlderAnswerUndoALoss(String name, long end, long refill) {
        givenCallsInFlight(1);
        answer(1, acknowledgement(1, 0));
        send(3);
        answer(2, acknowledgement(2, 0));

        answer(4, acknowledgement(end, refill));
        answer(3, acknowledgement(3, 0));

        assertThat(held()).isEqualTo(end);
        assertThat(node.primary.isFollowedBy(secondary(1))).isEqualTo(refill == 0);
        assertProbeAt(end);
    }

    @Test
    void shouldNotLetAnOlderAnswerUndoARefusalOrAMismatch() {
        givenCallsInFlight(2);
        fail(2, refused(Reason.DIVERGED, Optional.empty(), 0));
        answer(1, acknowledgement(1, 0));
        assertThat(node.primary.isFollowedBy(secondary(1))).isFalse();
        advance(50); // the backoff
        advance(TRIP_MS);
        answer(3, acknowledgement(2, 0));
        send(2);

        fail(5, new MismatchException(0, 0));
        answer(4, acknowledgement(3, 0));

        assertThat(held()).isZero();
    }

    @Test
    void shouldStepDownEvenIfTheFencedCallIsOutdated() {
        givenCallsInFlight(2);
        fail(1, new IOException("reset"));

        fail(2, refused(Reason.FENCED, Optional.empty(), 5));

        assertThat(node.primary.currentEpoch()).isEmpty();
    }

    @Test
    void shouldCountTheFailuresOfOneWindowOnceAndProbeAfterTheLast() {
        givenCallsInFlight(5);

        IntStream.rangeClosed(1, 4).forEach(call -> fail(call, new IOException("reset")));
        send(100);
        assertThat(peer.calls() - 1).isEqualTo(5);
        fail(5, new IOException("reset"));

        assertThat(replicator.status().failures()).isEqualTo(1);
        assertProbeAt(0);
    }

    @Test
    void shouldProbeWithoutAFailureIfTheSecondaryHasDroppedABatch() {
        givenCallsInFlight(3);
        answer(2, acknowledgement(0, 0));
        answer(1, acknowledgement(1, 0));
        send(1);

        answer(3, acknowledgement(1, 0));

        assertThat(replicator.status().failures()).isZero();
        assertProbeAt(1);
    }

    /** A secondary with a full disk would refuse the first batch of each window, and buffer the second. */
    @Test
    void shouldNotOverlapCallsUntilASingleOneHasStoredEntries() {
        givenCallsInFlight(1);
        fail(1, new IOException("the disk is full"));
        advance(50); // the backoff
        advance(TRIP_MS);
        answer(2, acknowledgement(0, 0));

        send(2);
        assertThat(peer.calls() - 1).isEqualTo(3);

        answer(3, acknowledgement(1, 0));
        send(1);
        assertThat(peer.calls() - 1).isEqualTo(5);
    }

    /** The listener stores the members when a learner has caught up, which fails as long as the primary's disk does. */
    @Test
    void shouldBackOffWhileTheListenerFails() {
        SecondaryReplicator.Listener failing = new SecondaryReplicator.Listener() {
            @Override
            public void acknowledged(Member member) {
                throw StorageException.failed("The members are not stored", new IOException("no space"));
            }

            @Override
            public void notFollowing(Member member) {}

            @Override
            public void fenced(Epoch over, ReplicationRefusedException by) {}
        };
        SecondaryReplicator other =
                node.replicator(secondary(1), peer, executor, failing, SecondaryReplicator.Meters.NONE);
        other.wake();
        executor.run();

        for (int call = 0; call < 5; call++) {
            answer(call, acknowledgement(0, 0));
            advance(2_000); // the backoff
        }

        assertThat(lines.at(Level.WARNING)).hasSize(1);
        assertThat(other.status().failures()).isEqualTo(5);
    }

    @Test
    void shouldNeitherCallNorCountOnceItsSecondaryIsRemoved() {
        givenCallsInFlight(2);
        replicator.retire();

        send(2);
        answer(1, acknowledgement(1, 0));

        assertThat(peer.calls() - 1).isEqualTo(2);
        assertThat(held()).isZero();
    }

    private void givenCallsInFlight(int calls) {
        wake();
        node.time.advance(TRIP_MS);
        answer(0, acknowledgement(0, 0));
        send(calls);
    }

    private void send(int entries) {
        for (int i = 0; i < entries; i++) {
            node.append("entry", 1);
            wake();
            advance(TRIP_MS);
        }
    }

    private void advance(long ms) {
        node.time.advance(ms);
        executor.run();
    }

    private void answer(int call, Acknowledgement answer) {
        peer.answerOf(call).complete(answer);
        executor.run();
    }

    private void fail(int call, Exception failure) {
        peer.answerOf(call).completeExceptionally(failure);
        executor.run();
    }

    private void assertProbeAt(long offset) {
        assertThat(peer.last().records().isEmpty()).isTrue();
        assertThat(peer.last().records().first()).isEqualTo(offset);
    }

    private long held() {
        return node.primary.held(secondary(1));
    }

    private static Acknowledgement acknowledgement(long end, long refill) {
        return new Acknowledgement(FIRST_NODE, end, refill);
    }
}
