package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.internal.json.ClientJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Requests: their order, size, key and condition. */
class AppenderTest extends AppenderFixture {

    @Test
    void shouldSendTheFirstMessageAtOnceAndBatchTheNextOnes() {
        CompletableFuture<Appended> a = append("a");
        Sent first = nodes.next();
        assertThat(first.body()).isEqualTo("{\"messages\":[\"a\"],\"w\":\"majority\",\"timeoutMs\":3750}");

        CompletableFuture<Appended> b = append("b");
        CompletableFuture<Appended> c = append("c");
        assertThat(nodes.isQuiet()).as("one request at a time").isTrue();
        first.stored(7);

        Sent second = nodes.next();
        assertThat(second.body()).contains("[\"b\",\"c\"]");
        assertThat(second.request().key()).isNotEqualTo(first.request().key());
        second.stored(20);
        assertThat(a).isCompletedWithValue(new Appended(7, 2, 3));
        assertThat(b).isCompletedWithValue(new Appended(20, 2, 3));
        assertThat(c).isCompletedWithValue(new Appended(21, 2, 3));
        assertThat(nodes.isQuiet()).isTrue();
    }

    @Test
    void shouldKeepTheOrderOfMessagesWithDifferentWriteConcerns() {
        append("a");
        append("b", WriteConcern.of(1));
        append("c", WriteConcern.of(1));
        append("d", WriteConcern.ALL);
        append("e", WriteConcern.of(1));

        List<String> bodies = new ArrayList<>();
        while (!nodes.isQuiet()) {
            Sent sent = nodes.next();
            bodies.add(sent.body().replaceFirst(",\"timeoutMs.*", ""));
            sent.stored(0);
        }

        assertThat(bodies)
                .containsExactly(
                        "{\"messages\":[\"a\"],\"w\":\"majority\"",
                        "{\"messages\":[\"b\",\"c\"],\"w\":1",
                        "{\"messages\":[\"d\"],\"w\":\"all\"",
                        "{\"messages\":[\"e\"],\"w\":1");
    }

    @Test
    void shouldFillARequestUpToItsLimits() {
        appender = appender(new Appender.Limits(3, 150, 100, 10_000, TIMEOUT_MS, false), nodes.completions());
        append("first");
        for (String message : List.of("a", "b", "c", "d", "x".repeat(90), "y".repeat(200), "z")) {
            append(message);
        }

        List<Integer> counts = new ArrayList<>();
        while (!nodes.isQuiet()) {
            Sent sent = nodes.next();
            counts.add(ClientJson.object(sent.body()).getJsonArray("messages").size());
            sent.stored(0);
        }

        assertThat(counts).containsExactly(1, 3, 2, 1, 1);
    }

    @Test
    void shouldSplitARequestThatIsTooLargeForTheLog() {
        append("first");
        List<CompletableFuture<Appended>> stages = List.of(append("a\\\""), append("b"), append("c"));
        append("d");
        nodes.next().stored(0);
        nodes.next().refuse(413, "", "no");

        Sent half = nodes.next();
        assertThat(half.body()).contains("[\"a\\\"\"]");
        half.stored(1);
        Sent rest = nodes.next();
        assertThat(rest.body()).contains("[\"b\",\"c\"]");
        rest.stored(2);

        assertThat(stages).extracting(stage -> stage.join().offset()).containsExactly(1L, 2L, 3L);
        nodes.next().refuse(413, "message-too-large", "no");
        assertThat(nodes.isQuiet()).as("a single message is refused").isTrue();
    }

    /** Uses the error document of a gateway. */
    @Test
    void shouldKeepTheRequestSizeAfterOneLargeMessage() {
        append("first");
        append("a");
        append("b");
        CompletableFuture<Appended> large = append("x".repeat(400));
        nodes.next().stored(0);
        nodes.next().answer(413, "{\"message\":\"Request size limit exceeded\"}");
        nodes.next().stored(1);
        nodes.next().answer(413, "{\"message\":\"Request size limit exceeded\"}");
        nodes.next().stored(2);
        nodes.next().answer(413, "{\"message\":\"Request size limit exceeded\"}");
        assertThat(failure(large)).isInstanceOf(RefusedException.class);

        append("c");
        append("d");
        append("e");
        nodes.next().stored(3);
        assertThat(nodes.next().body()).contains("[\"d\",\"e\"]");
    }

    @Test
    void shouldWaitAMomentForTheThreadsThatAnAnswerHasWoken() {
        append("first");
        List.of(append("a"), append("b")).forEach(AppenderTest::awaitBriefly);
        nodes.next().stored(0);
        awaitBriefly(append("c"));
        nodes.next().stored(1);

        awaitBriefly(append("a again"));
        assertThat(nodes.isQuiet()).isTrue();
        append("b again");
        Sent all = nodes.next();
        assertThat(all.body()).contains("[\"c\",\"a again\",\"b again\"]");

        all.stored(3);
        awaitBriefly(append("alone"));
        nodes.advance(1);
        nodes.next().stored(6);
        append("alone again");
        assertThat(nodes.isQuiet()).as("a lone writer waits").isFalse();
    }

    private static void awaitBriefly(CompletableFuture<?> stage) {
        assertThatThrownBy(() -> stage.get(0, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void shouldReportTheActualEndIfTheConditionFails() {
        CompletableFuture<Appended> a = append("a", new AppendOptions().expectedEnd(9));
        Sent sent = nodes.next();
        assertThat(sent.request().expectedEnd()).hasValue(9);

        sent.answer(
                412,
                "{\"type\":\"urn:replicated-log:problem:end-moved\",\"detail\":\"it moved\",\"appended\":\"no\",\"end\":12}");

        assertThat(failure(a)).isInstanceOfSatisfying(RefusedException.class, refused -> {
            assertThat(refused.type()).isEqualTo("end-moved");
            assertThat(refused.end()).hasValue(12);
            assertThat(refused.start()).isEmpty();
        });
    }

    /** Otherwise a node that no longer knows the key would store the message twice. */
    @Test
    void shouldSendTheCommittedEndWithARepeatedRequest() {
        append("a");
        append("one node", WriteConcern.of(1));
        CompletableFuture<Appended> b = append("b");
        nodes.next().stored(7);
        nodes.next().stored(8); // not committed: a fail-over may remove the message
        Sent first = nodes.next();
        assertThat(first.request().isRepeated()).isFalse();
        first.fail(new IOException("reset"));

        Sent again = nodes.awaitNext();
        assertThat(again.request().isRepeated()).isTrue();
        assertThat(again.request().since()).hasValue(8);
        again.refuse(409, "key-forgotten", "unknown");

        assertThat(failure(b))
                .isInstanceOfSatisfying(
                        OutcomeUnknownException.class,
                        unknown -> assertThat(unknown.since()).hasValue(8));
    }

    @Test
    void shouldMarkARepetitionByTheApplication() {
        append("a", new AppendOptions().key("payment-17").since(3));

        Sent sent = nodes.next();
        assertThat(sent.request().isRepeated()).isTrue();
        assertThat(sent.request().since()).hasValue(3);
    }
}
