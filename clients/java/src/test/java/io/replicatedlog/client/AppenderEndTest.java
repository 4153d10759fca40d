package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.UnavailableException.Reason;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Failed appends, and the end of an appender. */
class AppenderEndTest extends AppenderFixture {

    @Test
    void shouldContinueAfterARefusedMessage() {
        append("a");
        CompletableFuture<Appended> refused = append("b", WriteConcern.of(9));
        CompletableFuture<Appended> next = append("c");
        nodes.next().stored(0);
        nodes.next().refuse(400, "invalid-write-concern", "no");
        nodes.next().stored(1);

        assertThat(failure(refused)).isInstanceOf(RefusedException.class);
        assertThat(next).isCompleted();
    }

    @Test
    void shouldFinishTheAppendsBehindASlowErasureAtTheClose() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        append("before");
        appender.inOrder(() -> answer);
        CompletableFuture<Appended> behind = append("behind");
        CompletableFuture<Void> closed = appender.close();
        nodes.next().stored(0);
        assertThat(nodes.isQuiet()).isTrue();
        assertThat(closed).isNotDone();

        nodes.advance(2 * TIMEOUT_MS);
        answer.complete(null);
        nodes.next().fail(new IOException("reset"));
        nodes.awaitNext().stored(1);

        assertThat(behind).isCompleted();
        assertThat(closed).isCompleted();
    }

    @Test
    void shouldFailTheCallsBehindAnErasureWithoutAnAnswer() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        appender.inOrder(() -> answer);
        CompletableFuture<Appended> behind = append("behind");
        CompletableFuture<String> second = appender.inOrder(() -> CompletableFuture.completedFuture("sent"));

        answer.completeExceptionally(new IOException("reset"));
        CompletableFuture<Appended> later = append("later");
        nodes.next().stored(0);

        assertThat(reason(behind)).isEqualTo(Reason.EARLIER_APPEND);
        assertThat(failure(second)).hasCauseInstanceOf(UnavailableException.class);
        assertThat(later).isCompleted();
    }

    @Test
    void shouldSendNoWaitingErasureAfterAnAbort() {
        append("before");
        CompletableFuture<String> erasure = appender.inOrder(() -> CompletableFuture.completedFuture("sent"));
        CompletableFuture<Appended> behind = append("behind");

        appender.abort("the time is over");

        assertThat(failure(erasure)).hasCauseInstanceOf(UnavailableException.class);
        assertThat(reason(behind)).isEqualTo(Reason.CLOSED);
    }

    @Test
    void shouldFailWaitingAppendsAfterAnUnknownOutcome() {
        CompletableFuture<Appended> a = append("a");
        CompletableFuture<Appended> b = append("b");
        CompletableFuture<Appended> c = append("c", WriteConcern.ALL);
        nodes.next().fail(new IOException("reset"));
        while (!a.isDone()) {
            nodes.awaitNext().refuse(503, "read-only", "no");
            nodes.advance(1_000);
        }

        assertThat(failure(a)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(reason(b)).isEqualTo(Reason.EARLIER_APPEND);
        assertThat(reason(c)).isEqualTo(Reason.EARLIER_APPEND);
        while (!nodes.isQuiet()) {
            assertThat(nodes.next().reply()).as("the last attempt").isCancelled();
        }
        CompletableFuture<Appended> later = append("later");
        nodes.awaitNext().stored(3);
        assertThat(later).isCompleted();
    }

    @Test
    void shouldReportAnUnknownOutcomeAfterAnInvalidAnswer() {
        CompletableFuture<Appended> a = append("a");
        nodes.next().answer(200, "<html>Welcome</html>");

        assertThat(failure(a)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void shouldEndAfterTheFirstFailureIfConfigured() {
        appender = appender(new Appender.Limits(3, 1_000, 10, 500, TIMEOUT_MS, true), nodes.completions());
        append("a");
        append("b", WriteConcern.of(9));
        CompletableFuture<Appended> waiting = append("c");
        nodes.next().stored(0);
        nodes.next().refuse(400, "invalid-write-concern", "no");

        assertThat(reason(waiting)).isEqualTo(Reason.EARLIER_APPEND);
        assertThat(reason(append("later"))).isEqualTo(Reason.EARLIER_APPEND);
        assertThat(nodes.isQuiet()).isTrue();
        assertThat(appender.close()).isCompleted();
    }

    @Test
    void shouldEndAfterARejectedAppendIfConfigured() {
        appender = appender(new Appender.Limits(3, 1_000, 1, 500, TIMEOUT_MS, true), nodes.completions());
        append("a");
        assertThat(append("b")).isCompletedExceptionally();

        nodes.next().stored(0);

        assertThat(append("c")).isCompletedExceptionally();
        assertThat(nodes.isQuiet()).isTrue();
    }

    @Test
    void shouldCloseAtOnceWithoutPendingAppends() {
        assertThat(appender.close()).isCompleted();
    }

    @Test
    void shouldCloseAfterThePendingAppends() {
        append("a");
        CompletableFuture<Appended> b = append("b");

        CompletableFuture<Void> closed = appender.close();

        assertThat(reason(append("c"))).isEqualTo(Reason.CLOSED);
        nodes.next().stored(0);
        assertThat(closed).isNotDone();
        nodes.next().stored(1);
        assertThat(closed).isCompleted();
        assertThat(b).isCompleted();
    }

    @Test
    void shouldCloseAfterTheCallbacksOfTheLastAnswer() {
        Deque<Runnable> application = new ArrayDeque<>();
        appender = appender(LIMITS, nodes.completions(application::add));
        List<String> ran = new ArrayList<>();
        append("a").thenApply(appended -> ran.add("callback")).thenRun(() -> ran.add("next callback"));
        appender.close().thenRun(() -> ran.add("closed"));
        nodes.next().stored(0);

        assertThat(ran).isEmpty();
        application.remove().run();

        assertThat(ran).containsExactly("callback", "next callback", "closed");
    }

    @Test
    void shouldFailPendingAppendsWhenAborted() {
        CompletableFuture<Appended> a = append("a");
        CompletableFuture<Appended> b = append("b");
        Sent first = nodes.next();
        CompletableFuture<Void> closed = appender.close();

        appender.abort("closed");
        first.refuse(400, "invalid-message", "no");

        assertThat(failure(a)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failure(b)).isInstanceOf(UnavailableException.class);
        assertThat(closed).isCompleted();
        assertThat(first.reply()).isCancelled();
        nodes.advance(TIMEOUT_MS);
        assertThat(nodes.isQuiet()).isTrue();
    }
}
