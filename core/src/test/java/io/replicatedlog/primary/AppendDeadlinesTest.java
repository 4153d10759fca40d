package io.replicatedlog.primary;

import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.MAX_WAITING;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The deadlines of waiting appends, with a simulated clock. */
class AppendDeadlinesTest {

    private final SamplePrimary node = new SamplePrimary(new InMemoryLog(10_000)).establish(FIRST);
    private final AppendDeadlines deadlines = new AppendDeadlines(node.pending, node.time, node.time);

    @Test
    void shouldEndAWaitAtItsDeadline() {
        CompletableFuture<Outcome> waiter = append(3, 500);
        node.acknowledge(1, FIRST, 1);

        node.time.advance(499);
        assertThat(waiter).isNotDone();
        node.time.advance(1);

        assertThat(waiter).isCompletedWithValue(new Outcome(0, 3, 2, false));
        assertThat(node.time.scheduled()).isZero();
    }

    @Test
    void shouldEndAWaitAtOnceIfItsTimeoutIsZero() {
        CompletableFuture<Outcome> waiter = append(2, 0);
        assertThat(waiter).isNotDone();

        node.time.advance(0);

        assertThat(waiter).isCompletedWithValue(new Outcome(0, 2, 1, false));
    }

    @Test
    void shouldScheduleOneCheckForAllWaitingAppends() {
        CompletableFuture<Outcome> late = append(2, 900);
        CompletableFuture<Outcome> early = append(2, 100);
        CompletableFuture<Outcome> between = append(3, 500);
        assertThat(node.time.scheduled()).isEqualTo(1);

        node.time.advance(100);
        assertThat(early).isDone();
        assertThat(between).isNotDone();
        assertThat(node.time.scheduled()).isEqualTo(1);
        node.time.advance(400);
        assertThat(between).isDone();
        node.time.advance(400);
        assertThat(late).isDone();

        assertThat(node.time.scheduled()).isZero();
    }

    @Test
    void shouldCompleteAnAppendThatIsHeldBeforeItsDeadline() {
        CompletableFuture<Outcome> waiter = append(2, 500);
        node.acknowledge(1, FIRST, 1);
        assertThat(waiter).isCompletedWithValue(new Outcome(0, 2, 2, true));

        node.time.advance(500);

        assertThat(waiter.join().satisfied()).isTrue();
        assertThat(node.time.scheduled()).as("the check that found nothing").isZero();
    }

    @Test
    void shouldAllowOtherAppendsToWaitAfterADeadline() {
        for (int i = 0; i < MAX_WAITING; i++) {
            append(2, 100);
        }
        assertThat(catchThrowableOfType(RequestRefusedException.class, () -> append(2, 100))
                        .reason())
                .isEqualTo(Reason.TOO_MANY_WAITING);

        node.time.advance(100);

        assertThat(append(2, 100)).isNotDone();
    }

    private CompletableFuture<Outcome> append(int w, int timeoutMs) {
        Append.Accepted accepted =
                node.primary.append(keyed("", w, "a"), node.time.nowMs() + timeoutMs, Optional.empty());
        deadlines.schedule();
        return accepted.outcome().toCompletableFuture();
    }
}
