package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleProgress.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.primary.ReplicationProgress.Answer;
import io.replicatedlog.primary.ReplicationProgress.Call;
import io.replicatedlog.time.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Replication to a secondary that fails. */
class ReplicationProgressFailureTest {

    private static final int MAX_BYTES = 64 * 1024;
    private static final Backoff BACKOFF = new Backoff(50, 2_000);

    private final ReplicationProgress progress = progress(MAX_BYTES, new Random(1));

    /** The virtual time, in milliseconds. */
    private long now = 1;

    private Call running;

    @Test
    void shouldBackOffAfterAFailureAndThenProbe() {
        catchUp(5);
        running = progress.reserveCall(2, 8).orElseThrow();
        progress.failed(3, running, "refused", false);
        long notBeforeMs = progress.notBeforeMs();

        assertThat(notBeforeMs).isBetween(3L, 53L);
        assertThat(progress.reserveCall(notBeforeMs - 1, 8)).isEmpty();
        assertThat(progress.reserveCall(notBeforeMs, 8)).contains(new Call(5, 0, 0));
    }

    @Test
    void shouldWaitLongerWithEachFailureUpToTheCap() {
        Seeds.each(200, random -> {
            ReplicationProgress failing = progress(MAX_BYTES, random);
            long now = 0;
            List<Long> delays = new ArrayList<>();
            for (int failures = 1; failures <= 30; failures++) {
                running = failing.reserveCall(now, 1).orElseThrow();
                failing.failed(now, running, "refused", false);
                long delayMs = failing.notBeforeMs() - now;
                assertThat(delayMs).isBetween(0L, BACKOFF.boundMs(failures));
                assertThat(failing.status(1).failures()).isEqualTo(failures);
                delays.add(delayMs);
                now = failing.notBeforeMs();
            }
            assertThat(delays.subList(10, 30)).as("in 20 draws up to 2 s").anyMatch(delayMs -> delayMs > 800);
        });
    }

    @Test
    void shouldResetFailuresOnceEntriesAreAcknowledged() {
        failTimes(10);
        Call probe = sendWhenAllowed(8);
        answer(progress, now, probe, 0, 0, 8);
        Call call = progress.reserveCall(now, 8).orElseThrow();
        answer(progress, now, call, 8, 8, 8);

        assertThat(progress.status(8))
                .isEqualTo(new ReplicationProgress.Status(ReplicationProgress.State.CAUGHT_UP, 0, null));
    }

    @Test
    void shouldBackOffFromASecondaryThatClaimsAnImpossibleEnd() {
        int failures = 0;
        for (long impossible : new long[] {-5, Long.MIN_VALUE, 9}) {
            Call call = sendWhenAllowed(8);
            assertThat(answer(progress, now, call, 0, impossible, 8)).isEqualTo(Answer.NOT_COUNTED);
            assertThat(progress.status(8).lastError()).contains("claims to hold " + impossible);
            assertThat(progress.status(8).failures()).isEqualTo(++failures);
        }
        assertThat(sendWhenAllowed(8)).isEqualTo(new Call(8, 0, 0));
    }

    @Test
    void shouldResetFailuresOnceTheSecondaryHoldsAllEntries() {
        failTimes(3);
        Call probe = sendWhenAllowed(8);
        answer(progress, now, probe, 0, 8, 8);

        assertThat(progress.status(8).failures()).isZero();
        assertThat(progress.status(8).lastError()).isNull();
    }

    /** A secondary that answers probes but fails on entries would be called without a pause. */
    @Test
    void shouldNotResetFailuresAfterASuccessfulProbe() {
        failTimes(5);
        Call probe = sendWhenAllowed(8);
        answer(progress, now, probe, 0, 0, 8);
        assertThat(progress.status(8).failures()).isEqualTo(5);
        assertThat(progress.status(8).lastError()).isEqualTo("refused");

        running = progress.reserveCall(now, 8).orElseThrow();
        progress.failed(now, running, "refused", false);
        assertThat(progress.status(8).failures()).isEqualTo(6);
    }

    @Test
    void shouldBackOffFromASecondaryThatAcceptsNoEntries() {
        catchUp(0);
        for (int failures = 1; failures <= 6; failures++) {
            Call call = progress.reserveCall(now, 8).orElseThrow();
            assertThat(answer(progress, now, call, 8, 0, 8)).isEqualTo(Answer.NOT_COUNTED);
            assertThat(progress.status(8).failures()).isEqualTo(failures);
            assertThat(progress.status(8).lastError()).contains("accepted none of the entries");
            assertThat(progress.notBeforeMs()).isBetween(now, now + BACKOFF.boundMs(failures));
            Call probe = sendWhenAllowed(8);
            assertThat(probe.maxEntries()).isZero();
            assertThat(answer(progress, now, probe, 0, 0, 8)).isEqualTo(Answer.COUNTED);
        }
    }

    @Test
    void shouldSendHalfAsMuchAfterATimeoutAndTwiceAsMuchAfterASuccess() {
        catchUp(0);
        running = sendEntries(8);
        progress.failed(now, running, "refused", false);
        running = sendEntries(8);
        assertThat(running.maxBytes()).as("after another failure").isEqualTo(MAX_BYTES);

        progress.failed(now, running, "timed out", true);
        Call half = sendEntries(8);
        assertThat(half.maxBytes()).isEqualTo(MAX_BYTES / 2);
        answer(progress, now, half, 1, 1, 8);

        assertThat(sendEntries(8).maxBytes()).isEqualTo(MAX_BYTES);
    }

    @Test
    void shouldPauseWhileTheSecondaryIsUnhealthy() {
        catchUp(5);
        failTimes(12);
        progress.health(Health.SUSPECTED);
        progress.health(Health.UNHEALTHY);
        assertThat(progress.reserveCall(now + 1_000_000, 8)).isEmpty();

        progress.health(Health.HEALTHY);
        assertThat(progress.reserveCall(now, 8))
                .as("at once, despite the backoff")
                .contains(new Call(5, 0, 0));
    }

    @Test
    void shouldContinueWhileTheSecondaryIsOnlySuspected() {
        catchUp(5);
        progress.health(Health.HEALTHY);
        progress.health(Health.SUSPECTED);

        assertThat(progress.reserveCall(2, 8)).isPresent();
    }

    @Test
    void shouldKeepTheBackoffWhileTheSecondaryStaysHealthy() {
        progress.health(Health.HEALTHY);
        failTimes(12);
        long notBeforeMs = progress.notBeforeMs();
        progress.health(Health.HEALTHY);

        assertThat(progress.notBeforeMs()).isEqualTo(notBeforeMs);
    }

    @Test
    void shouldProbeAgainAfterMissedHeartbeats() {
        progress.health(Health.HEALTHY);
        catchUp(5);
        progress.health(Health.SUSPECTED);
        progress.health(Health.HEALTHY);

        assertThat(progress.reserveCall(2, 8)).contains(new Call(5, 0, 0));
    }

    @Test
    void shouldStartAtOnceAfterAReset() {
        catchUp(5);
        failTimes(12);
        progress.reset();

        assertThat(progress.reserveCall(now, 2)).contains(new Call(2, 0, 0));
    }

    @Test
    void shouldProbeFurtherBackAtOnceIfTheLogsDiffer() {
        Call probe = progress.reserveCall(0, 8).orElseThrow();
        assertThat(probe.from()).as("the logs are usually the same").isEqualTo(8);

        progress.steppedBack(1, probe, 5);

        assertThat(progress.status(8).failures()).isZero();
        Call next = progress.reserveCall(1, 8).orElseThrow();
        assertThat(next).isEqualTo(new Call(5, 0, 0));
        answer(progress, 2, next, 0, 5, 8);
        assertThat(progress.reserveCall(2, 8)).hasValueSatisfying(call -> {
            assertThat(call.from()).isEqualTo(5);
            assertThat(call.maxEntries()).isPositive();
        });
    }

    @Test
    void shouldBackOffIfAMismatchNamesNoLowerOffset() {
        Call probe = progress.reserveCall(0, 8).orElseThrow();

        progress.steppedBack(1, probe, 8);

        assertThat(progress.status(8).failures()).isEqualTo(1);
        assertThat(progress.status(8).lastError()).contains("before offset 8");
    }

    private void catchUp(long end) {
        Call probe = progress.reserveCall(0, end).orElseThrow();
        assertThat(answer(progress, 1, probe, 0, end, end)).isEqualTo(Answer.CAUGHT_UP);
    }

    private void failTimes(int failures) {
        for (int i = 0; i < failures; i++) {
            running = sendWhenAllowed(8);
            progress.failed(now, running, "refused", false);
        }
    }

    private Call sendWhenAllowed(long end) {
        now = Math.max(now, progress.notBeforeMs());
        return progress.reserveCall(now, end).orElseThrow();
    }

    /** Starts a call with entries, after a probe if one is due. */
    private Call sendEntries(long end) {
        Call call = sendWhenAllowed(end);
        if (call.maxEntries() == 0) {
            answer(progress, now, call, 0, call.from(), end);
            call = progress.reserveCall(now, end).orElseThrow();
        }
        assertThat(call.maxEntries()).isPositive();
        return call;
    }

    private static ReplicationProgress progress(int maxBytes, Random random) {
        return new ReplicationProgress(new ReplicationProgress.Limits(100, maxBytes, 1_000, 6_000), BACKOFF, random);
    }
}
