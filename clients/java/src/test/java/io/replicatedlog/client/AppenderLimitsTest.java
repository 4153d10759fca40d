package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.UnavailableException.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Limits of pending appends. */
class AppenderLimitsTest extends AppenderFixture {

    @Test
    void shouldRejectAppendsBeyondTheLimitUntilReady() {
        for (int i = 0; i < 10; i++) {
            assertThat(appender.ready()).isCompleted();
            append("m" + i);
        }
        CompletableFuture<Void> ready = appender.ready();
        assertThat(ready).isNotDone();
        assertThat(reason(append("one more"))).isEqualTo(Reason.FULL);

        nodes.next().stored(0);

        assertThat(ready).isCompleted();
        assertThat(append("one more")).isNotDone();
    }

    @Test
    void shouldLimitTheBytesOfPendingMessages() {
        append("x".repeat(499));
        append("y".repeat(300));
        assertThat(reason(append("z"))).isEqualTo(Reason.FULL);
        assertThat(appender.ready()).isNotDone();

        nodes.next().stored(0);
        assertThat(append("z")).isNotDone();
    }

    /** Simulates many threads that share a client. */
    @Test
    void shouldAcceptAnAppendForEachCompletedReady() {
        List<CompletableFuture<Appended>> accepted = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            appender.ready().thenRun(() -> accepted.add(append("m")));
        }
        assertThat(accepted).as("limit of pending appends").hasSize(10);

        for (int i = 0; accepted.size() < 2_000 || !nodes.isQuiet(); i++) {
            nodes.next().stored(i);
        }

        assertThat(accepted).allSatisfy(stage -> assertThat(stage).isCompleted());
    }

    @Test
    void shouldKeepNoPermitsForCallersThatDoNotAppend() {
        for (int i = 0; i < 100; i++) {
            assertThat(appender.ready()).isCompleted();
        }
    }

    /** Otherwise answers would fill the memory if callbacks are slower than the log. */
    @Test
    void shouldReleaseAPermitWhenTheCallbacksStart() {
        Deque<Runnable> application = new ArrayDeque<>();
        Callbacks slow = new Callbacks(application::add, application::add);
        appender = appender(LIMITS, slow);
        for (int i = 0; i < 10; i++) {
            append("m" + i);
        }
        while (!nodes.isQuiet()) {
            nodes.next().stored(0);
        }
        assertThat(appender.ready()).isNotDone();

        application.remove().run();

        assertThat(appender.ready()).isCompleted();
    }
}
