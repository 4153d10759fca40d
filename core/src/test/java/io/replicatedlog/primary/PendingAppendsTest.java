package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondaries;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.reading.CommittedOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingAppendsTest {

    private static final long NEVER = Long.MAX_VALUE;

    private final PendingAppends pending = SampleNodes.pending(3);

    @Test
    void shouldAnswerAtOnceIfEnoughNodesHoldTheEntry() {
        pending.forced(5);
        pending.acknowledge(secondary(2), 5, true);

        assertThat(await(4, 1)).isCompletedWithValue(new Outcome(4, 1, 2, true));
        assertThat(await(4, 2)).isCompletedWithValue(new Outcome(4, 2, 2, true));
        assertThat(pending.size()).isZero();
    }

    @Test
    void shouldAnswerAllAppendsBelowTheAcknowledgedOffset() {
        pending.forced(10);
        List<CompletableFuture<Outcome>> waiters = new ArrayList<>();
        for (int offset = 9; offset >= 0; offset--) {
            waiters.add(await(offset, 2));
        }

        pending.acknowledge(secondary(1), 9, true);

        assertThat(waiters.get(0)).isNotDone();
        assertThat(waiters.subList(1, 10))
                .allSatisfy(waiter -> assertThat(waiter).isDone());
    }

    @Test
    void shouldNotAnswerBeforeThePrimaryHasForcedTheEntry() {
        CompletableFuture<Outcome> waiter = await(0, 2);
        pending.acknowledge(secondary(1), 1, true);
        pending.acknowledge(secondary(2), 1, true);
        assertThat(waiter).as("two nodes hold it, but not the primary").isNotDone();

        pending.forced(1);
        assertThat(waiter).isCompletedWithValue(new Outcome(0, 2, 3, true));
    }

    @Test
    void shouldWaitForTheSecondariesOfTheCurrentEpoch() {
        pending.forced(1);
        pending.acknowledge(secondary(1), 1, true);

        pending.start(secondaries(4), List.of());
        assertThat(pending.nodes()).isEqualTo(5);
        assertThat(pending.heldByPrimary()).isZero();
        pending.forced(1);
        CompletableFuture<Outcome> all = await(0, 5);
        for (int number = 1; number <= 4; number++) {
            assertThat(all).isNotDone();
            pending.acknowledge(secondary(number), 1, true);
        }
        assertThat(all).isCompletedWithValue(new Outcome(0, 5, 5, true));

        pending.start(List.of(), List.of());
        pending.forced(1);
        assertThat(await(0, 1)).isCompletedWithValue(new Outcome(0, 1, 1, true));
    }

    @Test
    void shouldNotMeetAWriteConcernOfMoreNodesThanRemain() {
        pending.start(secondaries(3), List.of());
        pending.forced(1);
        pending.acknowledge(secondary(1), 1, true);
        CompletableFuture<Outcome> three = await(0, 3);
        CompletableFuture<Outcome> four = await(0, 4);

        pending.change(secondaries(2), List.of());
        pending.acknowledge(secondary(2), 1, true);

        assertThat(three).isCompletedWithValue(new Outcome(0, 3, 3, true));
        assertThat(four).isNotDone();
        pending.expire(Long.MAX_VALUE);
        assertThat(four).isCompletedWithValue(new Outcome(0, 4, 3, false));
    }

    @Test
    void shouldWaitForAMajorityOfTheCurrentMembers() {
        pending.start(secondaries(2), List.of());
        pending.forced(2);
        CompletableFuture<Outcome> before =
                pending.await(0, WriteQuorum.majority(3), Long.MAX_VALUE).toCompletableFuture();
        pending.change(secondaries(3), List.of());
        CompletableFuture<Outcome> after =
                pending.await(1, WriteQuorum.majority(3), Long.MAX_VALUE).toCompletableFuture();

        pending.acknowledge(secondary(1), 2, true);
        assertThat(before).as("two of four are no majority").isNotDone();
        pending.acknowledge(secondary(2), 2, true);

        assertThat(before).isCompletedWithValue(new Outcome(0, 3, 3, true));
        assertThat(after).isCompletedWithValue(new Outcome(1, 3, 3, true));
    }

    @Test
    void shouldCountALearnerOnceItIsAMember() {
        pending.start(secondaries(1), List.of(secondary(2)));
        pending.forced(1);
        pending.acknowledge(secondary(2), 1, true);
        CompletableFuture<Outcome> two = await(0, 2);
        assertThat(two).isNotDone();

        pending.change(secondaries(2), List.of());

        assertThat(two).isCompletedWithValue(new Outcome(0, 2, 2, true));
    }

    /** The executor may be closed during shutdown. */
    @Test
    void shouldFailWaitingAppendsWithoutTheExecutor() {
        PendingAppends stopping = new PendingAppends(secondaries(1), new CommittedOffset(0), completions -> {
            throw new AssertionError("not by the executor");
        });
        CompletableFuture<Outcome> waiter =
                stopping.await(0, new WriteQuorum(2), NEVER).toCompletableFuture();

        stopping.fail(InDoubtException.ofAppend("stopped")).run();

        assertThat(waiter).isCompletedExceptionally();
    }

    @Test
    void shouldCompleteAppendsOnTheExecutorWithoutHoldingTheMonitor() {
        Deque<Runnable> submitted = new ArrayDeque<>();
        PendingAppends[] self = new PendingAppends[1];
        self[0] = new PendingAppends(secondaries(1), new CommittedOffset(0), completions -> {
            assertThat(Thread.holdsLock(self[0])).isFalse();
            submitted.add(completions);
        });
        CompletableFuture<Outcome> met =
                self[0].await(0, new WriteQuorum(1), NEVER).toCompletableFuture();
        CompletableFuture<Outcome> expired =
                self[0].await(0, new WriteQuorum(2), 10).toCompletableFuture();

        self[0].forced(1);
        self[0].expire(10);

        assertThat(met).isNotDone();
        assertThat(expired).isNotDone();
        assertThat(submitted).hasSize(2);
        submitted.forEach(Runnable::run);
        assertThat(met.join().satisfied()).isTrue();
        assertThat(expired.join().satisfied()).isFalse();
    }

    /** Tasks on the executor are expensive, and most acknowledgements complete no waiter. */
    @Test
    void shouldNotCallTheExecutorIfNoAppendWaits() {
        PendingAppends idle = new PendingAppends(secondaries(1), new CommittedOffset(0), completions -> {
            throw new AssertionError("no append waits");
        });

        idle.forced(5);
        idle.acknowledge(secondary(1), 5, true);
        idle.expire(NEVER);
        idle.fail(InDoubtException.ofAppend("stopped")).run();

        assertThat(idle.size()).isZero();
    }

    private CompletableFuture<Outcome> await(long offset, int w) {
        return await(offset, w, NEVER);
    }

    private CompletableFuture<Outcome> await(long offset, int w, long deadlineMs) {
        return pending.await(offset, new WriteQuorum(w), deadlineMs).toCompletableFuture();
    }
}
