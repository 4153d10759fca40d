package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.time.RefusingExecutor;
import io.replicatedlog.time.RefusingExecutor.Refusal;
import io.replicatedlog.time.Scheduler;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The log continues after the system was once out of threads. */
class NoThreadTest {

    private final RefusingExecutor executor = new RefusingExecutor();

    @ParameterizedTest
    @EnumSource
    void shouldCallASecondaryAgainAfterABackoff(Refusal refusal) {
        SamplePrimary node = new SamplePrimary(new InMemoryLog(10_000)).establish(FIRST);
        FakePeer peer = new FakePeer(new UUID(9, 1));
        SecondaryReplicator replicator =
                node.replicator(secondary(1), peer, executor, new Listener(), SecondaryReplicator.Meters.NONE);
        node.append("a", 1);
        executor.refuseNext(refusal);
        replicator.wake();
        assertThat(peer.calls()).isZero();

        node.time.advance(50);
        executor.run();

        assertThat(peer.calls()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldEndWaitsAtTheirDeadlineAfterARefusedTask(Refusal refusal) {
        SamplePrimary node = new SamplePrimary(new InMemoryLog(10_000)).establish(FIRST);
        Scheduler scheduler = (delayMs, task) -> {
            executor.execute(() -> {}); // may refuse
            return node.time.after(delayMs, task);
        };
        AppendDeadlines deadlines = new AppendDeadlines(node.pending, scheduler, node.time);
        executor.refuseNext(refusal);
        CompletableFuture<Outcome> refused = append(node, deadlines, 500);
        CompletableFuture<Outcome> next = append(node, deadlines, 600);

        node.time.advance(500);
        assertThat(refused).isCompletedWithValue(new Outcome(0, 3, 1, false));
        assertThat(next).isNotDone();
        node.time.advance(100);

        assertThat(next).isCompletedWithValue(new Outcome(1, 3, 1, false));
    }

    private static CompletableFuture<Outcome> append(SamplePrimary node, AppendDeadlines deadlines, int timeoutMs) {
        Append.Accepted accepted =
                node.primary.append(keyed("", 3, "a"), node.time.nowMs() + timeoutMs, Optional.empty());
        deadlines.schedule();
        return accepted.outcome().toCompletableFuture();
    }

    private static final class Listener implements SecondaryReplicator.Listener {
        @Override
        public void acknowledged(Member member) {}

        @Override
        public void notFollowing(Member member) {}

        @Override
        public void fenced(Epoch over, ReplicationRefusedException by) {}
    }
}
