package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.append.ForwardBatcher.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardBatcherTest {

    private static final Kind PLAIN = new Kind(List.of(), "");
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    private record Sent(Kind kind, String body, CompletableFuture<Answer> answer) {}

    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private final ForwardBatcher batcher = new ForwardBatcher(this::send, Runnable::run, 3, 60, Duration.ofDays(1));

    @Test
    void shouldSendAppendsTogetherWhileTwoRequestsAreRunning() {
        CompletableFuture<Answer> a = append(PLAIN, "a");
        CompletableFuture<Answer> b = append(PLAIN, "b");
        CompletableFuture<Answer> c = append(PLAIN, "c");
        CompletableFuture<Answer> d = append(PLAIN, "d");
        assertThat(bodies()).containsExactly("{\"message\":\"a\"}", "{\"message\":\"b\"}");

        Answer first = new Answer(200, JSON, bytes("as it is"));
        answer(0, first);

        assertThat(a).isCompletedWithValue(first);
        assertThat(bodies()).hasSize(3).last().isEqualTo("{\"messages\":[\"c\",\"d\"]}");
        answer(2, new Answer(200, JSON, bytes("{\"offset\":7,\"timestamp\":50,\"count\":2,\"w\":2,\"acks\":3}")));
        assertThat(text(c)).isEqualTo("200 {\"offset\":7,\"timestamp\":50,\"w\":2,\"acks\":3}");
        assertThat(text(d)).isEqualTo("200 {\"offset\":8,\"timestamp\":50,\"w\":2,\"acks\":3}");
        assertThat(b).isNotDone();
    }

    @Test
    void shouldReturnTheOffsetOfEachEntryAfterATimeout() {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        answer(
                2,
                new Answer(
                        202,
                        Map.of("Location", "/api/v1/entries/7"),
                        bytes("{\"offset\":7,\"timestamp\":50,\"count\":2,\"w\":3,\"acks\":2,\"satisfied\":false}")));

        assertThat(answers.get(1).join().headers()).containsEntry("Location", "/api/v1/entries/8");
        assertThat(text(answers.get(1)))
                .isEqualTo("202 {\"offset\":8,\"timestamp\":50,\"w\":3,\"acks\":2,\"satisfied\":false}");
    }

    @Test
    void shouldNotDelayAppendsBehindRequestsThatWaitForANode() {
        ForwardBatcher impatient = new ForwardBatcher(this::send, Runnable::run, 3, 60, Duration.ofMillis(1));

        List.of("a", "b", "c").forEach(message -> impatient.append(PLAIN, new SimpleAppend(message, "", "")));

        await().untilAsserted(() -> assertThat(bodies()).hasSize(3).last().isEqualTo("{\"message\":\"c\"}"));
    }

    @Test
    void shouldSeparateAppendsWithDifferentOptions() {
        collect("a");
        append(new Kind(List.of(), ",\"w\":3"), "with another write concern");
        append(new Kind(List.of("Bearer t"), ""), "with a token");

        assertThat(bodies().subList(3, 5))
                .containsExactly(
                        "{\"message\":\"with another write concern\",\"w\":3}", "{\"message\":\"with a token\"}");
    }

    @Test
    void shouldLimitTheSizeOfARequest() {
        collect("1", "2", "3", "4", "0123456789", "5");

        answer(1, new Answer(200, JSON, bytes("")));
        answer(2, new Answer(503, JSON, bytes("")));
        answer(3, new Answer(503, JSON, bytes("")));
        answer(4, new Answer(503, JSON, bytes("")));

        assertThat(bodies().subList(2, 6))
                .containsExactly(
                        "{\"messages\":[\"1\",\"2\",\"3\"]}",
                        "{\"message\":\"4\"}",
                        "{\"message\":\"0123456789\"}",
                        "{\"message\":\"5\"}");
    }

    @Test
    void shouldSendTheMessagesOfEachStreamTogetherInTheirOrder() {
        append(PLAIN, "one before");
        append(PLAIN, "another before");
        CompletableFuture<Answer> first = batcher.append(PLAIN, new SimpleAppend("1", "b", ""));
        CompletableFuture<Answer> other = batcher.append(PLAIN, new SimpleAppend("2", "a", ""));
        CompletableFuture<Answer> second = batcher.append(PLAIN, new SimpleAppend("3", "b", ""));
        answer(0, new Answer(200, JSON, bytes("")));

        assertThat(bodies())
                .last()
                .isEqualTo(
                        "{\"entries\":[{\"stream\":\"a\",\"messages\":[\"2\"]},{\"stream\":\"b\",\"messages\":[\"1\",\"3\"]}]}");
        answer(2, new Answer(200, JSON, bytes("{\"offset\":7,\"timestamp\":50,\"count\":3,\"w\":2,\"acks\":3}")));
        assertThat(List.of(text(other), text(first), text(second)))
                .containsExactly(
                        "200 {\"offset\":7,\"timestamp\":50,\"w\":2,\"acks\":3}",
                        "200 {\"offset\":8,\"timestamp\":50,\"w\":2,\"acks\":3}",
                        "200 {\"offset\":9,\"timestamp\":50,\"w\":2,\"acks\":3}");
    }

    /** Each append may fit alone. */
    @Test
    void shouldSendAppendsSeparatelyIfTheyAreTooLargeTogether() {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        answer(2, new Answer(413, JSON, bytes("")));

        assertThat(bodies().subList(3, 5)).containsExactly("{\"message\":\"a\"}", "{\"message\":\"b\"}");
        answer(3, new Answer(200, JSON, bytes("accepted")));
        answer(4, new Answer(413, JSON, bytes("too large")));
        assertThat(text(answers.get(0))).isEqualTo("200 accepted");
        assertThat(text(answers.get(1))).isEqualTo("413 too large");
    }

    @Test
    void shouldReturnARefusalToAllAppends() {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        answer(2, new Answer(503, JSON, bytes("read-only")));

        assertThat(answers).allSatisfy(one -> assertThat(text(one)).isEqualTo("503 read-only"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFailAllAppendsIfTheRequestFailsOrItsAnswerIsInvalid(boolean fails) {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        if (fails) {
            sent.get(2).answer().completeExceptionally(new IOException("the connection broke"));
        } else {
            answer(2, new Answer(200, JSON, bytes("{}")));
        }

        assertThat(answers).allSatisfy(one -> assertThat(one).isCompletedExceptionally());
    }

    @Test
    void shouldCancelARequestOnceAllItsClientsHaveGone() {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        answers.get(0).cancel(true);
        assertThat(sent.get(2).answer()).isNotDone();
        answers.get(1).cancel(true);
        assertThat(sent.get(2).answer()).isCancelled();
    }

    /** Starts two requests, collects these messages meanwhile, and then answers one of the requests. */
    private List<CompletableFuture<Answer>> collect(String... messages) {
        append(PLAIN, "one before");
        append(PLAIN, "another before");
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (String message : messages) {
            answers.add(append(PLAIN, message));
        }
        answer(0, new Answer(200, JSON, bytes("")));
        return answers;
    }

    private CompletableFuture<Answer> append(Kind kind, String message) {
        return batcher.append(kind, new SimpleAppend(message, "", kind.options()));
    }

    private CompletableFuture<Answer> send(Kind kind, String body) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        sent.add(new Sent(kind, body, answer));
        return answer;
    }

    private void answer(int request, Answer answer) {
        sent.get(request).answer().complete(answer);
    }

    private List<String> bodies() {
        return sent.stream().map(Sent::body).toList();
    }

    private static String text(CompletableFuture<Answer> answer) {
        return answer.join().status() + " " + new String(answer.join().body(), UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
