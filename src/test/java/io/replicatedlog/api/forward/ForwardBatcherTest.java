package io.replicatedlog.api.forward;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.append.AppendResult;
import io.replicatedlog.api.forward.SharedAppend.Kind;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardBatcherTest {

    private static final Kind PLAIN = new Kind(Map.of(), "majority");
    private static final String STORED = "{\"offset\":7,\"timestamp\":50,\"w\":2,\"acks\":3}";

    private record Sent(String body, CompletableFuture<Answer> answer) {}

    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private ForwardBatcher batcher = batcher(any -> Duration.ofDays(1));

    @Test
    void shouldGiveEachAppendOfASharedRequestItsOwnResponse() {
        List<CompletableFuture<Answer>> answers = collect("a", "b", "c");
        String refused = "{\"type\":\"end-moved\",\"status\":412,\"appended\":\"no\"}";
        String late = "{\"offset\":8,\"timestamp\":50,\"count\":2,\"w\":3,\"acks\":2,\"satisfied\":false}";
        assertThat(bodies()).containsExactly("first alone", "second alone", "a\nb\nc\n");

        answer(2, 200, STORED + "\n" + refused + "\n" + late + "\n");

        assertThat(answers.stream().map(ForwardBatcherTest::text))
                .containsExactly("200 " + STORED, "412 " + refused, "202 " + late);
        assertThat(header(answers.get(0), "Log-Id")).isEqualTo("id");
        assertThat(header(answers.get(1), "Content-Type")).isEqualTo("application/problem+json");
        assertThat(header(answers.get(2), "Location")).isEqualTo("/api/v1/entries/9");
    }

    @Test
    void shouldSendASkippedAppendAgain() {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        answer(2, 200, "{\"status\":503,\"appended\":\"no\"}\n{\"status\":424,\"appended\":\"no\"}\n");
        answer(3, 200, STORED);

        assertThat(header(answers.get(0), "Retry-After")).isEqualTo("1");
        assertThat(bodies()).hasSize(4).endsWith("b alone");
        assertThat(text(answers.get(1))).isEqualTo("200 " + STORED);
    }

    /** The primary has lower limits. */
    @Test
    void shouldSendAppendsSeparatelyIfThePrimaryRefusesThemTogether() {
        collect("a", "b");

        answer(2, 413, "");

        assertThat(bodies()).endsWith("a alone", "b alone");
    }

    @Test
    void shouldNotDelayAppendsBehindRequestsThatWaitForANode() {
        batcher = batcher(ForwardBatcher::slowAfter);
        List.of("a", "b", "c").forEach(message -> append(PLAIN, message));

        await().untilAsserted(() -> assertThat(bodies()).hasSize(3).endsWith("c alone"));
    }

    @Test
    void shouldWaitLongerTheMoreRequestsAreInProgress() {
        List<Integer> inProgress = new ArrayList<>();
        batcher = batcher(requests -> {
            inProgress.add(requests);
            return Duration.ofDays(1);
        });

        collect("a");

        assertThat(inProgress).as("one has ended before the third").containsExactly(1, 2, 2);
        assertThat(ForwardBatcher.slowAfter(40))
                .isGreaterThan(ForwardBatcher.slowAfter(2).multipliedBy(5));
        assertThat(ForwardBatcher.slowAfter(2_000)).isEqualTo(Duration.ofMillis(100));
    }

    @Test
    void shouldNotCountASlowRequestAfterItsEnd() {
        List<Integer> inProgress = new CopyOnWriteArrayList<>();
        batcher = batcher(requests -> {
            inProgress.add(requests);
            return Duration.ZERO;
        });
        List.of("a", "b", "c").forEach(message -> append(PLAIN, message));
        await().until(() -> sent.size() == 3);

        List.of(0, 1, 2).forEach(request -> answer(request, 200, STORED));
        append(PLAIN, "d");

        await().untilAsserted(() -> assertThat(inProgress).containsExactly(1, 2, 3, 1));
    }

    @Test
    void shouldSeparateAppendsWithDifferentOptions() {
        collect("a");

        append(new Kind(Map.of(), "all"), "with another w");
        append(new Kind(Map.of("Authorization", List.of("Bearer t")), "majority"), "with a token");

        assertThat(bodies()).endsWith("with another w alone", "with a token alone");
    }

    @Test
    void shouldLimitTheSizeOfARequest() {
        collect("1", "2", "3", "4", "0123456789", "5");

        Stream.of(1, 2, 3).forEach(request -> answer(request, 503, ""));

        assertThat(bodies()).endsWith("1\n2\n3\n", "4 alone", "0123456789 alone", "5 alone");
    }

    @Test
    void shouldReturnARefusalOfTheRequestToAllAppends() {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        answer(2, 503, "read-only");

        assertThat(answers).allSatisfy(one -> assertThat(text(one)).isEqualTo("503 read-only"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFailAllAppendsIfTheRequestFailsOrItsAnswerIsInvalid(boolean fails) {
        List<CompletableFuture<Answer>> answers = collect("a", "b");

        if (fails) {
            sent.get(2).answer().completeExceptionally(new IOException("the connection broke"));
        } else {
            answer(2, 200, "{}");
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

    private ForwardBatcher batcher(IntFunction<Duration> slow) {
        return new ForwardBatcher((kind, lines) -> send(new String(lines, UTF_8)), Runnable::run, 3, 12, slow);
    }

    /** Starts two requests, collects these messages meanwhile, and then answers one of the requests. */
    private List<CompletableFuture<Answer>> collect(String... messages) {
        append(PLAIN, "first");
        append(PLAIN, "second");
        List<CompletableFuture<Answer>> answers =
                Stream.of(messages).map(message -> append(PLAIN, message)).toList();
        answer(0, 200, STORED);
        return answers;
    }

    private CompletableFuture<Answer> append(Kind kind, String message) {
        return batcher.append(new SharedAppend(kind, message.getBytes(UTF_8), 1), () -> send(message + " alone"));
    }

    private CompletableFuture<Answer> send(String body) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        sent.add(new Sent(body, answer));
        return answer;
    }

    private void answer(int request, int status, String body) {
        sent.get(request).answer().complete(new Answer(status, Map.of("Log-Id", "id"), body.getBytes(UTF_8)));
    }

    private List<String> bodies() {
        return sent.stream().map(Sent::body).toList();
    }

    private static String text(CompletableFuture<Answer> answer) {
        return response(answer).getStatus() + " " + new String(answer.join().body(), UTF_8);
    }

    private static String header(CompletableFuture<Answer> answer, String name) {
        return String.valueOf(response(answer).getHeaders().getFirst(name));
    }

    /** The response that the client gets. */
    private static Response response(CompletableFuture<Answer> answer) {
        return AppendResult.of(answer.join()).response();
    }
}
