package io.replicatedlog.client;

import static io.replicatedlog.client.ScriptedNodes.problem;
import static io.replicatedlog.client.ScriptedNodes.storedAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.UnavailableException.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Appends, erasures and the close take effect in the order of the calls, also when some of them fail. */
class OrderOfCallsTest extends AppenderFixture {

    private static final AppendOptions OPTIONS = new AppendOptions();
    private static final RefusedException REJECTION = new LogReplacedException("another log");

    private final CompletableFuture<Void> erased = new CompletableFuture<>();

    @Test
    void shouldStartACallOnceAllEarlierOnesHaveEnded() {
        append("a");
        append("b");
        CompletableFuture<Void> afterAppends = appender.turn();
        appender.inOrder(() -> erased);
        CompletableFuture<Void> afterErasure = appender.turn();
        append("later");

        nodes.next().stored(0);
        assertThat(afterAppends).isNotDone();
        nodes.next().stored(1);
        assertThat(afterAppends).isCompleted();
        assertThat(afterErasure).isNotDone();
        erased.complete(null);
        assertThat(afterErasure).isCompleted();
    }

    @Test
    void shouldGiveAnAppendItsWholeTimeoutAfterASlowErasure() {
        appender.inOrder(() -> erased);
        CompletableFuture<Appended> behind = append("behind");
        nodes.advance(2 * TIMEOUT_MS);

        erased.complete(null);
        nodes.advance(TIMEOUT_MS - 1);

        assertThat(behind).isNotDone();
    }

    @Test
    void shouldSendTheAppendsBehindARejectedErasure() {
        appender.inOrder(() -> erased);
        CompletableFuture<Appended> behind = append("behind");

        erased.completeExceptionally(REJECTION);
        nodes.next().stored(0);

        assertThat(behind).isCompleted();
    }

    @Test
    void shouldEndAfterAnErasureWithoutAResponseIfConfigured() {
        start(true);
        appender.inOrder(() -> erased);

        erased.completeExceptionally(new IOException("reset"));

        assertThat(reason(append("later"))).isEqualTo(Reason.EARLIER_APPEND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndAfterItsOwnRejectionOnlyIfConfigured(boolean endsAfterFailure) {
        start(endsAfterFailure);

        appender.refuse(REJECTION);

        assertThat(append("later").isCompletedExceptionally()).isEqualTo(endsAfterFailure);
    }

    @Test
    void shouldWaitAtTheCloseAlsoIfTheClientWasIdleBefore() {
        append("a");
        nodes.next().stored(0);
        append("b");

        CompletableFuture<Void> closed = appender.close();

        assertThat(closed).isNotDone();
        nodes.next().stored(1);
        assertThat(closed).isCompleted();
    }

    @Test
    void shouldFailAppendsInTheirOrderAtAnAbort() {
        List<String> failed = new ArrayList<>();
        for (String message : List.of("pending", "waiting")) {
            append(message).whenComplete((appended, failure) -> failed.add(message));
        }

        appender.abort("closed");

        assertThat(failed).containsExactly("pending", "waiting");
    }

    @Test
    void shouldNotResendALineThatALaterOneHasOvertaken() {
        start(false);
        append("first");
        List<CompletableFuture<Appended>> run = List.of(append("a"), append("b"));
        CompletableFuture<Appended> behind = append("c", OPTIONS.key("c"));
        nodes.next().stored(0);

        nodes.next().answerLines(problem(413, "too-large", "no"), storedAt(1));

        assertThat(run).allSatisfy(stage -> assertThat(failure(stage)).isInstanceOf(RefusedException.class));
        assertThat(behind).isCompleted();
        assertThat(nodes.isQuiet()).isTrue();
    }

    /** As a line before others, the large message would take its small neighbour with it. */
    @Test
    void shouldShareNoRequestWithARunOfSeveralStreamsThatMayHaveToBeSplit() {
        start(false);
        append("first");
        append("a", OPTIONS.key("a"));
        append("b", "s", OPTIONS);
        append("larger than any stored message", "s", OPTIONS);
        append("c", "t", OPTIONS);
        nodes.next().stored(0);

        Sent sent = nodes.next();

        assertThat(sent.body()).contains("\"a\"").doesNotContain("larger");
    }

    @Test
    void shouldSendAMessageThatExceedsTheSizeOfARequestAsItIs() {
        String large = "x".repeat(3 * LIMITS.requestBytes());

        append(large);

        assertThat(HttpNode.messages(nodes.next().body())).containsExactly(large);
    }

    private void start(boolean endsAfterFailure) {
        appender = appender(
                new Appender.Limits(100, 10_000, 100, 10_000, TIMEOUT_MS, endsAfterFailure), nodes.completions());
    }
}
