package io.replicatedlog.primary;

import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.primary.SampleNodes.nodeId;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static io.replicatedlog.primary.SamplePrimary.MAX_WAITING;
import static io.replicatedlog.primary.SamplePrimary.MEMBERS;
import static io.replicatedlog.primary.SamplePrimary.NODE;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static io.replicatedlog.primary.SamplePrimary.URL;
import static io.replicatedlog.primary.SamplePrimary.expecting;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static io.replicatedlog.tracing.SampleTraces.trace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The appends, acknowledgements and batches of a primary with an established epoch. */
class PrimaryLogTest {

    private final Log log = new InMemoryLog(10_000);
    private final SamplePrimary node = new SamplePrimary(log).establish(FIRST);
    private final PrimaryLog primary = node.primary;
    private final PendingAppends pending = node.pending;

    @Test
    void shouldStoreEntriesInTheOrderOfTheirAppends() {
        node.time.setWallClock(10);
        node.append(keyed("k", 1, "a"));
        node.time.setWallClock(0);
        node.append("b", 1);

        assertThat(list(log)).containsExactly(new Entry(0, 1, 10, "k", "a"), new Entry(1, 1, 10, "", "b"));
        assertThat(primary.end()).isEqualTo(2);
    }

    @Test
    void shouldAnswerOnceEnoughSecondariesAcknowledged() {
        CompletableFuture<Outcome> two = node.append("a", 2);
        CompletableFuture<Outcome> three = node.append("b", 3);

        assertThat(node.acknowledge(2, FIRST, 2)).isZero();
        assertThat(two).isCompletedWithValue(new Outcome(0, 2, 2, true));
        assertThat(three).isNotDone();
        node.acknowledge(1, FIRST, 2);
        assertThat(three).isCompletedWithValue(new Outcome(1, 3, 3, true));
    }

    @Test
    void shouldCommitAnAppendBeforeItAnswersForAMajority() {
        CompletableFuture<Long> committedAtTheAnswer = node.append("a", 2).thenApply(answer -> primary.committed());

        node.acknowledge(1, FIRST, 1);

        assertThat(committedAtTheAnswer).isCompletedWithValue(1L);
    }

    @Test
    void shouldCommitAnAppendBeforeItAnswersIfTheOwnDiskIsTheLast() throws Exception {
        SamplePrimary slow = new SamplePrimary(new SegmentedLog(new SimulatedDisk(), new SegmentedLog.Limits(1_000, 0)))
                .establish(FIRST);
        CompletableFuture<Long> committedAtTheAnswer =
                slow.append("a", 2).thenApply(answer -> slow.primary.committed());
        slow.acknowledge(1, FIRST, 1);
        assertThat(committedAtTheAnswer).isNotDone();

        slow.primary.force();

        assertThat(committedAtTheAnswer).isCompletedWithValue(1L);
    }

    @Test
    void shouldRefuseAnAppendIfTooManyWait() {
        for (int i = 0; i < MAX_WAITING; i++) {
            node.append("waits", 2);
        }

        RequestRefusedException refused =
                catchThrowableOfType(RequestRefusedException.class, () -> node.append("too many", 2));

        assertThat(refused.reason()).isEqualTo(Reason.TOO_MANY_WAITING);
        assertThat(primary.end()).isEqualTo(MAX_WAITING);
        assertThat(node.append("waits for no secondary", 1)).isDone();
        assertThat(node.append("waits for others than these", 3)).isNotDone();
        node.acknowledge(1, FIRST, 1);
        assertThat(node.append("may wait again", 2)).isNotDone();
    }

    @Test
    void shouldFailWaitingAppendsAndRefuseNewOnesOnceClosed() {
        CompletableFuture<Outcome> waiting = node.append("waits", 2);

        assertThat(primary.close()).isEqualTo(1);

        assertThat(waiting).isCompletedExceptionally();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(InDoubtException.class);
        RequestRefusedException refused =
                catchThrowableOfType(RequestRefusedException.class, () -> node.append("late", 1));
        assertThat(refused.reason()).isEqualTo(Reason.STOPPING);
        assertThat(primary.end()).isEqualTo(1);
        assertThat(primary.close()).isZero();
    }

    @Test
    void shouldKeepAcknowledgementsForATransferOfLeadershipOnceClosed() {
        node.append("held", 2);
        node.acknowledge(1, FIRST, 1);

        primary.close();

        assertThat(primary.held(SampleNodes.secondary(1))).isEqualTo(1);
    }

    @Test
    void shouldNotWaitForAnEntryThatDidNotFit() {
        assertThatThrownBy(() -> node.append("x".repeat(10_000), 2)).isInstanceOf(LogFullException.class);

        assertThat(pending.size()).isZero();
        assertThat(pending.heldByPrimary()).isZero();
        assertThat(node.append("fits", 1)).isCompletedWithValue(new Outcome(0, 1, 1, true));
    }

    @Test
    void shouldReadABatchFromAnyOffset() {
        node.append("a", 1);
        node.append("b", 1);
        node.append("c", 1);
        node.acknowledge(1, FIRST, 2);

        Batch batch = node.read(new ReplicationProgress.Call(1, 10, 10_000));

        assertThat(batch.currentEpoch()).isEqualTo(FIRST);
        assertThat(batch.previousEpoch()).isEqualTo(1);
        assertThat(batch.committed()).isEqualTo(2);
        assertThat(batch.start()).isZero();
        assertThat(batch.end()).isEqualTo(3);
        assertThat(batch.confirmed()).isZero();
        assertThat(batch.acknowledged()).isEqualTo(Map.of(nodeId(1), 2L));
        assertThat(batch.node()).isEqualTo(NODE);
        assertThat(batch.primary()).isEqualTo(URL);
        assertThat(list(batch.records())).extracting(Entry::message).containsExactly("b", "c");
        assertThat(node.read(new ReplicationProgress.Call(0, 2, 10_000))
                        .records()
                        .count())
                .isEqualTo(2);
        assertThat(node.read(new ReplicationProgress.Call(0, 10, 1)).records().count())
                .isEqualTo(1);
        assertThat(node.read(new ReplicationProgress.Call(0, 10, 1)).previousEpoch())
                .isZero();
    }

    @Test
    void shouldReadAnEmptyBatchForAProbe() {
        node.append("a", 1);

        for (long from = 0; from <= 1; from++) {
            Batch probe = node.read(new ReplicationProgress.Call(from, 0, 0));
            assertThat(probe.records().isEmpty()).isTrue();
            assertThat(probe.records().first()).isEqualTo(from);
            assertThat(probe.previousEpoch()).isEqualTo(from);
        }
    }

    @Test
    void shouldReadNoBatchFromAnOffsetBehindTheEnd() {
        node.append("a", 1);
        node.append("b", 1);
        node.reset(new UUID(2, 2));

        assertThat(node.read(new ReplicationProgress.Call(2, 10, 10_000))).isNull();
        assertThat(node.read(new ReplicationProgress.Call(2, 0, 0))).isNull();
    }

    @Test
    void shouldStartANewLogInAHigherEpochOnReset() {
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        UUID next = new UUID(2, 2);

        assertThat(node.reset(next))
                .isEqualTo(new Epoch(next, 2))
                .isEqualTo(primary.currentEpoch().orElseThrow());
        assertThatThrownBy(waiter::join).hasCauseInstanceOf(InDoubtException.class);
        assertThat(pending.size()).isZero();
        assertThat(primary.end()).isZero();
        node.time.setWallClock(0);
        node.append("b", 1);
        assertThat(list(log)).containsExactly(new Entry(0, 2, 0, "", "b"));
        assertThat(node.reset(LOG_ID).number()).isEqualTo(3);
    }

    @Test
    void shouldIgnoreAcknowledgementsOfTheLastEpoch() {
        node.append("old", 1);
        Epoch currentEpoch = node.reset(new UUID(2, 2));
        CompletableFuture<Outcome> waiter = node.append("new", 2);

        assertThat(node.acknowledge(1, FIRST, 1)).isZero();
        assertThat(waiter).isNotDone();
        assertThat(pending.heldBy(secondary(1))).isZero();

        node.acknowledge(1, currentEpoch, 1);
        assertThat(waiter).isDone();
    }

    @Test
    void shouldCommitTheEntriesOfEarlierEpochsOnceEstablished() {
        node.append("of the first epoch", 1);
        node.append("as well", 1);
        node.start(SECOND, 1);

        node.acknowledge(1, SECOND, 2);
        assertThat(node.committed.get()).as("the epoch is not established").isZero();
        primary.establish();
        assertThat(node.committed.get()).as("without an entry of this epoch").isEqualTo(2);
        node.append("of this epoch", 1);
        assertThat(node.committed.get()).isEqualTo(2);
        node.acknowledge(1, SECOND, 3);
        assertThat(node.committed.get()).isEqualTo(3);
        node.acknowledge(1, SECOND, 0);
        assertThat(node.committed.get()).as("it never falls").isEqualTo(3);

        node.reset(new UUID(9, 9));
        assertThat(node.committed.get()).as("of a new log").isZero();
    }

    @Test
    void shouldStoreTheCommittedOffsetWhenAnEpochStarts() {
        node.append("a", 1);
        node.acknowledge(1, FIRST, 1);
        assertThat(node.committed.get()).isEqualTo(1);

        node.start(SECOND, 2);

        assertThat(new SamplePrimary(log, node.identity).committed.get()).isEqualTo(1);
    }

    @Test
    void shouldSendTheMembersUntilASecondaryHasStoredThem() {
        node.append("a", 1);
        assertThat(node.read(new ReplicationProgress.Call(0, 0, 0)).members()).contains(MEMBERS);

        node.acknowledge(1, FIRST, 0);
        assertThat(node.read(new ReplicationProgress.Call(0, 0, 0)).members()).contains(MEMBERS);
        primary.acknowledge(
                secondary(1),
                FIRST,
                primary.round(),
                new Acknowledgement(nodeId(1), 0, 0, Optional.of(MEMBERS.version())));
        assertThat(node.read(new ReplicationProgress.Call(0, 0, 0)).members()).isEmpty();
        primary.refused(secondary(1), FIRST);
        assertThat(node.read(new ReplicationProgress.Call(0, 0, 0)).members()).contains(MEMBERS);
    }

    @Test
    void shouldSendTheStartOffsetOfTheEpoch() {
        node.append("a", 1);
        node.append("b", 1);

        node.establish(SECOND);
        node.append("of the second epoch", 1);

        assertThat(node.read(new ReplicationProgress.Call(0, 10, 10_000)).start())
                .isEqualTo(2);
    }

    @Test
    void shouldForceTheEntriesThatAnInterruptedStartHasLeft() throws Exception {
        SegmentedLog left = new SegmentedLog(new SimulatedDisk(), new SegmentedLog.Limits(1_000, 0));
        left.append(1, 0, new byte[0], List.of(new byte[1]));
        SamplePrimary durable = new SamplePrimary(left);

        durable.start(SECOND, 1);

        assertThat(left.durable()).isEqualTo(1);
        assertThat(durable.committed.get())
                .as("no secondary is known to hold the entry")
                .isZero();
        durable.acknowledge(1, SECOND, 1);
        durable.primary.establish();
        assertThat(durable.committed.get()).isEqualTo(1);
    }

    @Test
    void shouldWaitForTheLastEntryOfAnAppend() {
        CompletableFuture<Outcome> three = node.append(keyed("", 2, "a", "b", "c"));

        node.acknowledge(1, primary.currentEpoch().orElseThrow(), 2);
        assertThat(three).isNotDone();
        node.acknowledge(1, primary.currentEpoch().orElseThrow(), 3);
        assertThat(three).isCompletedWithValue(new Outcome(2, 2, 2, true));
    }

    @Test
    void shouldReturnTheTracesOfTheAppendsInABatch() {
        node.append("not traced", 1);
        node.append(traced(1, "a", "b"));
        node.append(traced(2, "c"));

        assertThat(primary.traces(node.read(new ReplicationProgress.Call(0, 2, 10_000))))
                .as("the last entry of the first append is missing")
                .isEmpty();
        assertThat(primary.traces(node.read(new ReplicationProgress.Call(1, 10, 10_000))))
                .containsExactly(trace(1), trace(2));
        assertThat(primary.traces(node.read(new ReplicationProgress.Call(4, 0, 0))))
                .isEmpty();
    }

    @Test
    void shouldForgetTheTracesOfAnotherEpoch() {
        node.append(traced(1, "a"));
        Batch before = node.read(new ReplicationProgress.Call(0, 10, 10_000));

        node.reset(new UUID(2, 2));
        node.append(traced(2, "b"));

        assertThat(primary.traces(before)).isEmpty();
        assertThat(primary.traces(node.read(new ReplicationProgress.Call(0, 10, 10_000))))
                .containsExactly(trace(2));
    }

    @Test
    void shouldAppendOnlyAtTheExpectedEnd() {
        node.append(expecting(0, "a"));

        assertThat(catchThrowableOfType(EndMovedException.class, () -> node.append(expecting(0, "b")))
                        .end())
                .isEqualTo(1);
        assertThatThrownBy(() -> node.append(expecting(2, "b"))).isInstanceOf(EndMovedException.class);
        assertThat(log.end()).isEqualTo(1);
        assertThat(node.append(expecting(1, "b")).join().offset()).isEqualTo(1);
    }

    private static Append traced(long trace, String... messages) {
        Append plain = keyed("", 1, messages);
        return new Append(plain.key(), plain.since(), plain.messages(), plain.w(), plain.expectedEnds(), trace(trace));
    }
}
