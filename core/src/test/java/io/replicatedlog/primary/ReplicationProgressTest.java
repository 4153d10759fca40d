package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleProgress.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.primary.ReplicationProgress.Answer;
import io.replicatedlog.primary.ReplicationProgress.Call;
import io.replicatedlog.primary.ReplicationProgress.State;
import io.replicatedlog.time.Backoff;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Replication to a secondary that answers. */
class ReplicationProgressTest {

    private static final int MAX_ENTRIES = 100;
    private static final int MAX_BYTES = 64 * 1024;
    private static final Call PROBE = new Call(0, 0, 0);

    private final ReplicationProgress progress = new ReplicationProgress(
            new ReplicationProgress.Limits(MAX_ENTRIES, MAX_BYTES, 1_000, 6_000),
            new Backoff(50, 2_000),
            new Random(1));

    private Call running;

    @Test
    void shouldStartWithAProbeAtTheEndOfTheLog() {
        assertThat(progress.reserveCall(0, 0)).contains(PROBE);

        ReplicationProgress another =
                new ReplicationProgress(new ReplicationProgress.Limits(1, 1, 1, 1), new Backoff(1, 1), new Random(1));
        assertThat(another.reserveCall(0, 7)).as("with entries to send").contains(new Call(7, 0, 0));
    }

    @Test
    void shouldSendEntriesFromTheAcknowledgedOffset() {
        Call probe = progress.reserveCall(0, 7).orElseThrow();
        answer(progress, 1, probe, 0, 4, 7);

        assertThat(progress.reserveCall(1, 7)).contains(new Call(4, MAX_ENTRIES, MAX_BYTES));
    }

    @Test
    void shouldSendEntriesAppendedDuringACallAsOneBatch() {
        catchUp(0);
        Call first = progress.reserveCall(10, 1).orElseThrow();
        assertThat(progress.reserveCall(11, 50)).as("one call at a time").isEmpty();

        answer(progress, 12, first, 1, 1, 50);

        Call second = progress.reserveCall(12, 50).orElseThrow();
        assertThat(second).isEqualTo(new Call(1, MAX_ENTRIES, MAX_BYTES));
        answer(progress, 13, second, 49, 50, 50);
        assertThat(progress.reserveCall(13, 50)).as("no entries are left").isEmpty();
    }

    @Test
    void shouldProbeACaughtUpSecondaryAfterTheIdleTime() {
        catchUp(5);

        assertThat(progress.reserveCall(1_000, 5)).isEmpty();
        assertThat(progress.reserveCall(1_001, 5)).contains(new Call(5, 0, 0));
    }

    @Test
    void shouldProbeAtOnceAndOnceForEachRequestedRound() {
        catchUp(5);
        progress.want(3);
        Call probe = progress.reserveCall(2, 5).orElseThrow();
        assertThat(probe).isEqualTo(new Call(5, 0, 0));

        progress.want(3);
        answer(progress, 3, probe, 0, 5, 5);
        assertThat(progress.reserveCall(3, 5)).isEmpty();

        progress.want(4);
        assertThat(progress.reserveCall(3, 5)).isPresent();
    }

    @Test
    void shouldProbeAgainForARoundThatStartedDuringACall() {
        catchUp(5);
        Call call = progress.reserveCall(2, 6).orElseThrow();
        progress.want(1);
        assertThat(progress.reserveCall(2, 6)).as("one call at a time").isEmpty();

        answer(progress, 3, call, 1, 6, 6);

        assertThat(progress.reserveCall(3, 6)).contains(new Call(6, 0, 0));
    }

    @Test
    void shouldUseACallWithEntriesForTheRequestedRound() {
        catchUp(5);
        progress.want(1);
        Call call = progress.reserveCall(2, 6).orElseThrow();
        assertThat(call.maxEntries()).isPositive();

        answer(progress, 3, call, 1, 6, 6);

        assertThat(progress.reserveCall(3, 6)).isEmpty();
    }

    @Test
    void shouldNotProbeAnUnhealthySecondaryOrDuringABackoffForARound() {
        catchUp(5);
        progress.health(Health.UNHEALTHY);
        progress.want(1);
        assertThat(progress.reserveCall(2, 5)).isEmpty();

        progress.health(Health.HEALTHY);
        running = progress.reserveCall(2, 5).orElseThrow();
        progress.failed(3, running, "no answer in time", false);
        progress.want(2);
        assertThat(progress.reserveCall(progress.notBeforeMs() - 1, 5)).isEmpty();
        assertThat(progress.reserveCall(progress.notBeforeMs(), 5)).isPresent();
    }

    @Test
    void shouldStepBackToTheEndOfASecondaryThatLostEntries() {
        catchUp(5);
        Call call = progress.reserveCall(2, 8).orElseThrow();

        assertThat(answer(progress, 3, call, 3, 0, 8))
                .as("the secondary is empty")
                .isEqualTo(Answer.COUNTED);

        assertThat(progress.reserveCall(3, 8)).contains(new Call(0, MAX_ENTRIES, MAX_BYTES));
    }

    @Test
    void shouldDetectByAProbeThatACaughtUpSecondaryLostEntries() {
        catchUp(5);
        Call probe = progress.reserveCall(1_001, 5).orElseThrow();

        answer(progress, 1_002, probe, 0, 2, 5);

        assertThat(progress.status(5).state()).isEqualTo(State.SENDING);
        assertThat(progress.reserveCall(1_002, 5)).contains(new Call(2, MAX_ENTRIES, MAX_BYTES));
    }

    @Test
    void shouldReportOnceThatTheSecondaryCaughtUp() {
        Call probe = progress.reserveCall(0, 2).orElseThrow();
        assertThat(answer(progress, 1, probe, 0, 0, 2)).isEqualTo(Answer.COUNTED);
        Call one = progress.reserveCall(1, 2).orElseThrow();
        assertThat(answer(progress, 2, one, 1, 1, 2)).isEqualTo(Answer.COUNTED);
        Call two = progress.reserveCall(2, 2).orElseThrow();
        assertThat(answer(progress, 3, two, 1, 2, 2)).isEqualTo(Answer.CAUGHT_UP);
        Call three = progress.reserveCall(3, 3).orElseThrow();
        assertThat(answer(progress, 4, three, 1, 3, 3))
                .as("the secondary never fell behind")
                .isEqualTo(Answer.COUNTED);

        running = progress.reserveCall(5, 4).orElseThrow();
        progress.failed(6, running, "refused", false);
        Call again = progress.reserveCall(10_000, 4).orElseThrow();
        assertThat(answer(progress, 10_001, again, 0, 4, 4)).isEqualTo(Answer.CAUGHT_UP);
    }

    @Test
    void shouldShowItsState() {
        assertThat(progress.status(0).state()).isEqualTo(State.SENDING);
        catchUp(3);
        assertThat(progress.status(3)).isEqualTo(new ReplicationProgress.Status(State.CAUGHT_UP, 0, null));
        assertThat(progress.status(4).state()).isEqualTo(State.SENDING);
        running = progress.reserveCall(2, 4).orElseThrow();
        progress.failed(3, running, "refused", false);
        assertThat(progress.status(4)).isEqualTo(new ReplicationProgress.Status(State.BACKING_OFF, 1, "refused"));
        progress.health(Health.UNHEALTHY);
        assertThat(progress.status(4)).isEqualTo(new ReplicationProgress.Status(State.STOPPED, 1, "refused"));
    }

    @Test
    void shouldReportACallThatTakesTooLong() {
        assertThat(progress.isOverdue(1_000_000)).as("no call is running").isFalse();
        Call probe = progress.reserveCall(10, 1).orElseThrow();

        assertThat(progress.isOverdue(6_010)).isFalse();
        assertThat(progress.isOverdue(6_011)).isTrue();
        answer(progress, 7_000, probe, 0, 1, 1);
        assertThat(progress.isOverdue(1_000_000)).isFalse();
    }

    @Test
    void shouldWorkWithANegativeClock() {
        long now = -5_000_000;
        Call probe = progress.reserveCall(now, 1).orElseThrow();
        answer(progress, now + 1, probe, 0, 1, 1);

        assertThat(progress.reserveCall(now + 2, 1)).isEmpty();
        assertThat(progress.isOverdue(now + 2)).isFalse();
        assertThat(progress.reserveCall(now + 1_001, 1)).isPresent();
    }

    @Test
    void shouldRestartAtTheStartOfAReplacedLog() {
        catchUp(5);
        progress.reset();

        Call probe = progress.reserveCall(2, 0).orElseThrow();
        assertThat(probe).isEqualTo(PROBE);
        answer(progress, 3, probe, 0, 0, 2);
        assertThat(progress.reserveCall(3, 2)).contains(new Call(0, MAX_ENTRIES, MAX_BYTES));
    }

    /** The next epoch starts without the health of the last one, because heartbeats had stopped meanwhile. */
    @Test
    void shouldCallASecondaryThatWasUnhealthyInTheLastEpoch() {
        catchUp(5);
        progress.health(Health.UNHEALTHY);
        assertThat(progress.reserveCall(2, 6)).isEmpty();

        progress.reset();

        assertThat(progress.status(6).state()).isEqualTo(State.SENDING);
        assertThat(progress.reserveCall(2, 6)).contains(new Call(6, 0, 0));
    }

    @Test
    void shouldWaitForTheRunningCallWhenTheLogIsReplaced() {
        catchUp(5);
        running = progress.reserveCall(2, 6).orElseThrow();
        progress.reset();
        assertThat(progress.reserveCall(3, 2)).isEmpty();

        progress.abandoned(running);
        assertThat(progress.reserveCall(4, 2)).contains(new Call(2, 0, 0));
        assertThat(progress.status(2).failures())
                .as("a replaced log is no failure")
                .isZero();
    }

    @Test
    void shouldNotProbeBeyondTheEndOfTheLog() {
        catchUp(5);
        running = progress.reserveCall(2, 6).orElseThrow();
        progress.abandoned(running);

        assertThat(progress.reserveCall(3, 2)).contains(new Call(2, 0, 0));
    }

    /** Reports at time 1 that the secondary holds everything below {@code end}, the end of the log. */
    private void catchUp(long end) {
        Call probe = progress.reserveCall(0, end).orElseThrow();
        assertThat(answer(progress, 1, probe, 0, end, end)).isEqualTo(Answer.CAUGHT_UP);
    }
}
