package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.UnavailableException.Reason;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Reply;
import java.io.IOException;
import java.net.ConnectException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallTest {

    private static final long TIMEOUT_MS = 60_000;

    private static final NodeRequest APPEND = new NodeRequest(
            "/api/v1/append",
            "key",
            OptionalLong.empty(),
            false,
            OptionalLong.empty(),
            "",
            "application/json",
            new byte[0]);

    private ScriptedNodes nodes = new ScriptedNodes(3);
    private Call call;
    private CompletableFuture<Reply> answer;

    @BeforeEach
    void append() {
        start(APPEND);
    }

    private void start(NodeRequest request) {
        call = new Call(nodes.nodes(), request, nodes.nowMs() + TIMEOUT_MS);
        answer = call.send();
    }

    @Test
    void shouldRepeatAnAppendOnAnotherNodeWithTheSameKey() {
        Sent first = nodes.next();
        first.fail(new IOException("reset"));

        Sent second = nodes.next();
        second.stored(17);

        assertThat(second.node()).isNotEqualTo(first.node());
        assertThat(second.request().key()).isEqualTo("key");
        assertThat(answer.join().body()).contains("17");
    }

    @Test
    void shouldCancelTheRequestToASilentNodeAndTryAnother() {
        Sent silent = nodes.next();
        nodes.advance(ScriptedNodes.ANSWER_TIMEOUT_MS - 1);
        assertThat(nodes.isQuiet()).isTrue();

        nodes.advance(1);

        assertThat(silent.reply()).isCancelled();
        nodes.next().stored(1);
        assertThat(answer).isCompleted();
    }

    @Test
    void shouldLetASecondaryHoldTheAppendOnceANodeIsLost() {
        nodes.next().fail(new ConnectException());

        assertThat(nodes.next().request().path()).doesNotContain("redirect");
    }

    @Test
    void shouldTurnToTheSuccessorOfASilentPrimaryOnceForEachEpoch() {
        String leads = "{\"role\":\"PRIMARY\",\"epoch\":7}";
        Sent silent = nodes.next();
        nodes.advance(1_000);
        nodes.searches.remove().answer(200, "{\"role\":\"SECONDARY\",\"epoch\":7}");
        assertThat(silent.reply()).isNotDone();

        Sent search = nodes.searches.remove();
        search.answer(200, leads);

        assertThat(silent.reply()).isCancelled();
        Sent repeated = nodes.next();
        assertThat(repeated.node()).isEqualTo(search.node());
        nodes.advance(1_000);
        nodes.searches.remove().answer(200, leads); // another URL of the same node
        assertThat(repeated.reply()).isNotDone();
    }

    @Test
    void shouldWaitForALargeAnswerWhilePartsArrive() {
        nodes.next().stored(0);
        start(NodeRequest.read("/api/v1/entries"));
        Sent large = nodes.next();
        for (int part = 0; part < 10; part++) {
            nodes.advance(ScriptedNodes.ANSWER_TIMEOUT_MS - 1);
            large.progress().run();
        }
        assertThat(large.reply()).isNotDone();

        nodes.advance(ScriptedNodes.ANSWER_TIMEOUT_MS);

        assertThat(large.reply()).isCancelled();
    }

    /** The buffers of the network can hide that a request still moves. */
    @Test
    void shouldWaitLongerForALargeRequestAfterEachSilence() {
        nodes.next().stored(0);
        OptionalLong none = OptionalLong.empty();
        start(new NodeRequest("/api/v1/append", "key", none, false, none, "", "", new byte[1 << 20]));
        nodes.next();
        nodes.advance(ScriptedNodes.ANSWER_TIMEOUT_MS);

        Sent second = nodes.next();
        nodes.advance(2 * ScriptedNodes.ANSWER_TIMEOUT_MS - 1);
        second.stored(0);

        assertThat(answer).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"301,redirect", "308,redirect", "401,token", "403,permission", "413,too large"})
    void shouldExplainTheRefusalOfAProxy(int status, String reason) {
        nodes.next().answer(status, "<html></html>");

        assertThat(failure()).isInstanceOf(RefusedException.class).hasMessageContainingAll("Status " + status, reason);
    }

    @Test
    void shouldFailAfterARedirectThatItHasNotAskedFor() {
        for (int i = 0; i < 4; i++) {
            nodes.awaitNext().answer(307, "");
        }

        assertThat(failure()).isInstanceOf(RefusedException.class).hasMessageContaining("redirect");
    }

    @Test
    void shouldRetryDuringTheGracePeriodOfAToken() {
        nodes.next().stored(0);
        nodes = new ScriptedNodes(3, true);
        start(APPEND);
        long expiredMs = nodes.nowMs();
        while (nodes.nowMs() - expiredMs < 9_000) {
            nodes.awaitNext().answer(401, "");
        }
        Sent renewed = nodes.awaitNext();
        assertThat(renewed.request().isRepeated()).as("nothing was stored").isFalse();
        renewed.stored(3);
        assertThat(answer).isCompleted();

        start(APPEND);
        long startedMs = nodes.nowMs();
        while (!answer.isDone()) {
            nodes.awaitNext().answer(401, "");
        }
        assertThat(failure()).isInstanceOf(RefusedException.class);
        assertThat(nodes.nowMs() - startedMs).isBetween(10_000L, 15_000L);
    }

    @Test
    void shouldRequestRedirectsBeforeForwarding() {
        for (int i = 0; i < 3; i++) {
            Sent sent = nodes.awaitNext();
            assertThat(sent.request().path()).isEqualTo("/api/v1/append?redirect=true");
            sent.answer(307, "");
        }

        Sent forwarded = nodes.next();

        assertThat(forwarded.request().path()).isEqualTo("/api/v1/append");
    }

    @Test
    void shouldWaitForTheRetryAfterTimeOfANode() {
        for (int i = 0; i < 3; i++) {
            nodes.next().reply().complete(new Reply(503, 1_000, "", "{\"appended\":\"no\"}"));
        }

        nodes.advance(999);
        assertThat(nodes.isQuiet()).isTrue();
        nodes.advance(1);
        assertThat(nodes.isQuiet()).isFalse();
    }

    @Test
    void shouldRepeatTheRequestOnTheSameNodeWhileAcknowledgementsAreMissing() {
        Sent first = nodes.next();
        first.answer(202, "{\"offset\":5,\"w\":3,\"acks\":2,\"satisfied\":false}");

        Sent again = nodes.next();
        again.stored(5);

        assertThat(again.node()).isEqualTo(first.node());
        assertThat(answer).isCompleted();
    }

    @Test
    void shouldRetryWhileAServerIsStarting() {
        nodes.next().answer(404, "<html>Context Root Not Found</html>");

        nodes.next().stored(0);

        assertThat(answer).isCompleted();
    }

    @Test
    void shouldFailAfterAFinalRefusal() {
        nodes.next().refuse(400, "invalid-write-concern", "no");

        assertThat(failure()).isInstanceOfSatisfying(RefusedException.class, refused -> {
            assertThat(refused.status()).isEqualTo(400);
            assertThat(refused.type()).isEqualTo("invalid-write-concern");
            assertThat(refused).hasMessage("says why");
        });
    }

    @Test
    void shouldReportAnUnknownOutcomeIfOnlyTheLastAttemptWasRefused() {
        nodes.next().fail(new IOException("reset"));
        nodes.next().answer(401, "");

        assertThat(failure()).isInstanceOf(OutcomeUnknownException.class).hasCauseInstanceOf(RefusedException.class);
    }

    @Test
    void shouldReportUnavailableIfNoAttemptCanBeStored() {
        long until = nodes.nowMs() + TIMEOUT_MS;
        while (!answer.isDone()) {
            if (nodes.isQuiet()) {
                nodes.advance(1);
            } else if (nodes.nowMs() % 2 == 0) {
                nodes.next().fail(new ConnectException("refused"));
            } else {
                nodes.next().refuse(503, "read-only", "no");
            }
        }

        assertThat(nodes.nowMs()).isEqualTo(until);
        assertThat(failure()).isInstanceOf(UnavailableException.class).hasMessageContaining("http://n");
    }

    @Test
    void shouldReportTheLastAnswerWhileOtherNodesAreDown() {
        nodes.next().refuse(503, "read-only", "no");
        nodes.next().fail(new ConnectException("refused"));

        call.abort(Reason.CLOSED, "closed");

        assertThat(failure()).hasMessageContainingAll("says why", "refused");
    }

    @Test
    void shouldReportAnUnknownOutcomeIfAnAttemptMayBeStored() {
        nodes.next().refuse(503, "outcome-unknown", "unknown");
        while (!answer.isDone()) {
            if (nodes.isQuiet()) {
                nodes.advance(1);
            } else {
                nodes.next().refuse(503, "read-only", "no");
            }
        }

        assertThat(failure()).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void shouldReportAnAbortedReadAsUnavailable() {
        nodes.next().stored(0);
        start(NodeRequest.read("/api/v1/cluster"));
        Sent sent = nodes.next();
        assertThat(sent.request().path()).isEqualTo("/api/v1/cluster");

        call.abort(Reason.CLOSED, "closed");

        assertThat(failure()).isInstanceOf(UnavailableException.class);
        assertThat(sent.reply()).isCancelled();
        nodes.advance(TIMEOUT_MS);
        assertThat(nodes.isQuiet()).as("no further attempt").isTrue();
    }

    @Test
    void shouldReportWhyACallIsLate() {
        nodes.next().refuse(503, "read-only", "no");
        assertThat(call.failure()).isEmpty();

        nodes.advance(ScriptedNodes.ANSWER_TIMEOUT_MS + 1);
        assertThat(call.failure().orElseThrow()).contains("no answer in time");

        while (!answer.isDone()) {
            nodes.awaitNext().stored(0);
        }
        assertThat(call.failure()).isEmpty();
    }

    private Throwable failure() {
        assertThat(answer).isDone();
        Throwable thrown = catchThrowable(answer::join);
        return thrown instanceof CompletionException ? thrown.getCause() : thrown;
    }
}
