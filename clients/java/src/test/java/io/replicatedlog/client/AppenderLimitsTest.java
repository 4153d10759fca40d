package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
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
    void shouldNotBeReadyWhileTooManyCallbacksWait() {
        Deque<Runnable> application = new ArrayDeque<>();
        appender = appender(LIMITS, nodes.completions(application::add));
        for (int i = 0; i < 10; i++) {
            append("m" + i).thenRun(() -> {});
        }
        while (!nodes.isQuiet()) {
            nodes.next().stored(0);
        }
        CompletableFuture<Void> ready = appender.ready();
        assertThat(ready).isNotDone();
        nodes.advance(100);
        assertThat(ready).as("a caller on the executor's only thread").isCompleted();
        ready = appender.ready();
        assertThat(ready).isNotDone();

        application.remove().run();

        assertThat(ready).isCompleted();
    }

    /** A proxy rejects shared requests, and the nodes take 2 or 20 ms for each append. */
    @Test
    void shouldNotBeReadyForAppendsThatWouldExpire() {
        appender = appender(
                new Appender.Limits(10_000, 4 << 20, 100_000, 64 << 20, TIMEOUT_MS, false), nodes.completions());
        List<CompletableFuture<Appended>> stages = new ArrayList<>();
        CompletableFuture<Void> ready = appender.ready();
        for (int offset = 0; offset < 10_000; ) {
            for (; ready.isDone() && stages.size() < 10_000; ready = appender.ready()) {
                stages.add(append("m", new AppendOptions().key("k" + stages.size())));
            }
            Sent sent = nodes.awaitNext();
            nodes.advance(offset % 2 == 0 ? 2 : 20);
            if (sent.isShared()) {
                sent.refuse(404, "not-found", "no");
            } else {
                sent.stored(offset++);
            }
        }

        assertThat(stages).hasSize(10_000).allMatch(stage -> stage.isDone() && !stage.isCompletedExceptionally());
    }

    /** The link transfers 500 kB/s, and the client cannot see a request move. */
    @Test
    void shouldSendRequestsThatASlowLinkTransfersInTime() {
        appender = appender(
                new Appender.Limits(10_000, 4 << 20, 100_000, 64 << 20, TIMEOUT_MS, false), nodes.completions());
        CompletableFuture<Appended> last = append("first");
        for (int i = 0; i < 6_000; i++) {
            last = append("x".repeat(1_000));
        }

        for (int offset = 0; !last.isDone(); ) {
            Sent sent = nodes.next();
            nodes.advance(sent.request().body().length / 500 + 1);
            assertThat(sent.reply()).isNotCancelled();
            sent.stored(offset);
            offset += HttpNode.messages(sent.body()).size();
        }

        assertThat(last.join().offset()).isEqualTo(6_000);
    }
}
