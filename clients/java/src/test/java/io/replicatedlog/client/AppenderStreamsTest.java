package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests with messages of streams. */
class AppenderStreamsTest extends AppenderFixture {

    private static final AppendOptions OPTIONS = new AppendOptions();

    private Sent first;

    /** Lets the next messages wait, so that they can share a request. */
    @BeforeEach
    void startRequest() {
        append("first");
        first = nodes.next();
    }

    @Test
    void shouldSendMessagesOfOneStreamAsAnArray() {
        append("x", "a", OPTIONS);
        append("y", "a", OPTIONS);
        first.stored(0);

        Sent sent = nodes.next();
        assertThat(sent.body())
                .isEqualTo("{\"messages\":[\"x\",\"y\"],\"stream\":\"a\",\"w\":\"majority\",\"timeoutMs\":3750}");
        assertThat(sent.request().type()).isEqualTo("application/json");
    }

    @Test
    void shouldSendMessagesOfSeveralStreamsInOneRequest() {
        List<CompletableFuture<Appended>> stages =
                List.of(append("x\\\"", "a", OPTIONS), append("plain"), append("y", "a", OPTIONS));
        first.stored(0);

        Sent sent = nodes.next();
        assertThat(sent.request().path()).startsWith("/api/v1/append?w=majority&timeoutMs=3750&redirect=true");
        assertThat(sent.request().type()).isEqualTo("application/x-ndjson");
        assertThat(sent.body())
                .isEqualTo(
                        "{\"stream\":\"a\",\"message\":\"x\\\"\"}\n\"plain\"\n{\"stream\":\"a\",\"message\":\"y\"}\n");
        sent.stored(5);
        assertThat(stages).extracting(stage -> stage.join().offset()).containsExactly(5L, 6L, 7L);
    }

    @Test
    void shouldCountTheNamesOfStreamsInTheSizeOfARequest() {
        appender = appender(new Appender.Limits(3, 450, 10, 500, TIMEOUT_MS, false), nodes.completions());
        append("first");
        append("x", "a".repeat(200), OPTIONS);
        append("y", "b".repeat(200), OPTIONS);
        append("z", "c".repeat(200), OPTIONS);
        nodes.next().stored(0);

        nodes.next().stored(1);
        assertThat(nodes.next().body()).startsWith("{\"messages\":[\"z\"]");
    }

    @Test
    void shouldRepeatARequestWithSeveralStreamsAfterAFailOver() {
        append("x", "a", OPTIONS);
        CompletableFuture<Appended> last = append("y", "b", OPTIONS);
        first.stored(0);
        Sent lost = nodes.next();
        lost.fail(new IOException("reset"));

        Sent again = nodes.awaitNext();

        assertThat(again.node()).isNotEqualTo(lost.node());
        assertThat(again.request().key()).isEqualTo(lost.request().key());
        assertThat(again.request().since()).hasValue(1);
        assertThat(again.body()).isEqualTo(lost.body());
        again.stored(1);
        assertThat(last.join().offset()).isEqualTo(2);
    }

    /** The first attempt may have stored the message, and so have moved the end itself. */
    @Test
    void shouldReportAnUnknownOutcomeIfAConditionFailsAfterAFailOver() {
        CompletableFuture<Appended> x = append("x", "a", OPTIONS.expectedEnd(0));
        first.stored(0);
        nodes.next().fail(new IOException("reset"));
        nodes.awaitNext().refuse(412, "end-moved", "no");

        assertThat(failure(x)).isInstanceOf(OutcomeUnknownException.class).hasCauseInstanceOf(RefusedException.class);
    }

    /** Messages of streams that exist, or without a stream, must not fail with the others. */
    @Test
    void shouldRefuseOnlyMessagesOfStreamsBeyondTheLimit() {
        CompletableFuture<Appended> created = append("x", "new", OPTIONS);
        CompletableFuture<Appended> plain = append("y");
        CompletableFuture<Appended> known = append("z", "old", OPTIONS);
        first.stored(0);
        for (int offset = 1; !nodes.isQuiet(); ) {
            Sent sent = nodes.next();
            if (sent.body().contains("new")) {
                sent.refuse(409, "too-many-streams", "no");
            } else {
                sent.stored(offset);
                offset += HttpNode.messages(sent.body()).size();
            }
        }

        assertThat(failure(created)).isInstanceOf(RefusedException.class);
        assertThat(plain.join().offset()).isEqualTo(1);
        assertThat(known.join().offset()).isEqualTo(2);
    }

    @Test
    void shouldRefuseOnlyMessagesOfStreamsThatTheTokenMayNotWrite() {
        CompletableFuture<Appended> before = append("x", "own", OPTIONS);
        CompletableFuture<Appended> forbidden = append("y", "foreign", OPTIONS);
        CompletableFuture<Appended> after = append("z", "own", OPTIONS);
        first.stored(0);
        for (int offset = 1; !nodes.isQuiet(); ) {
            Sent sent = nodes.next();
            if (sent.body().contains("foreign")) {
                sent.refuse(403, "forbidden", "no");
            } else {
                sent.stored(offset++);
            }
        }

        assertThat(failure(forbidden)).isInstanceOf(RefusedException.class);
        assertThat(List.of(before, after))
                .extracting(stage -> stage.join().offset())
                .containsExactly(1L, 2L);
    }
}
