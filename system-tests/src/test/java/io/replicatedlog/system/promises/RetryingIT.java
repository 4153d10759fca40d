package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SharedCluster;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retried appends with an idempotency key, and conditional appends that expect an end offset. {@link DurabilityIT} adds a lost disk. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class RetryingIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldStoreARetriedAppendOnce() {
        long end = primary.end();

        Answer first = append("order-1", "{\"message\":\"once\",\"w\":1}");
        Answer again = append("\"order-1\"", "{\"w\":3,\"message\":\"once\"}");

        assertThat(first.offset()).isEqualTo(end);
        assertThat(again.json().get("timestamp")).isEqualTo(first.json().get("timestamp"));
        assertThat(again.timeless()).isEqualTo("{\"offset\":" + end + ",\"w\":3,\"acks\":3}");
        assertThat(primary.end()).isEqualTo(end + 1);
    }

    @Test
    void shouldStoreAnAppendOnceThatIsSentManyTimesConcurrently() {
        long end = primary.end();

        List<CompletableFuture<Answer>> answers = IntStream.range(0, 50)
                .mapToObj(i -> primary.sendAsync(request("at-the-same-time", "{\"messages\":[\"a\",\"b\"],\"w\":3}")))
                .toList();

        assertThat(answers)
                .allSatisfy(answer -> assertThat(answer.join().timeless())
                        .isEqualTo("{\"offset\":" + end + ",\"count\":2,\"w\":3,\"acks\":3}"));
        assertThat(primary.end()).isEqualTo(end + 2);
    }

    @Test
    void shouldRefuseAnotherBodyWithTheSameKey() {
        append("reused", "{\"message\":\"one\"}");
        long end = primary.end();

        Answer other = append("reused", "{\"message\":\"another\"}");

        assertThat(other.status()).isEqualTo(422);
        assertThat(other.problem()).isEqualTo("key-reused");
        assertThat(other.json().getString("appended")).isEqualTo("no");
        assertThat(primary.end()).isEqualTo(end);
    }

    @Test
    void shouldKnowAKeyBehindManyMessagesUntilItIsTrimmed() {
        appendManyMessages(); // the primary ignores an offset that an earlier test's log may have had
        long known = primary.end();
        long offset = append("pushed-out", "{\"message\":\"once\"}").offset();
        appendManyMessages();
        long end = primary.end();
        assertThat(append("pushed-out", "{\"message\":\"once\"}").offset()).isEqualTo(offset);

        assertThat(primary.post("/api/v1/trim", "{\"before\":" + (offset + 1) + "}")
                        .status())
                .isEqualTo(200);

        for (LogClient node : List.of(primary, cluster.secondary(1).client())) {
            Answer again = node.send(repeated(node, "pushed-out", Long.toString(known)));

            assertProblem(again, 409, "key-forgotten");
            assertThat(again.json().getString("appended")).isEqualTo("unknown");
            assertThat(again.json().getString("detail")).contains("from offset " + known);
        }
        assertThat(primary.end()).isEqualTo(end);
        assertThat(primary.send(repeated(primary, "after", Long.toString(offset + 1)))
                        .offset())
                .as("the log knows all keys after the forgotten one")
                .isEqualTo(end);
    }

    @Test
    void shouldRefuseIdempotencySinceWithoutAKeyOnEveryNode() {
        for (LogClient node : List.of(primary, cluster.secondary(1).client())) {
            HttpRequest withoutKey = node.request("/api/v1/append")
                    .header("Content-Type", "application/json")
                    .header("Idempotency-Since", "0")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"x\"}"))
                    .build();

            assertProblem(node.send(withoutKey), 400, "invalid-condition");
            assertProblem(node.send(repeated(node, "k", "x")), 400, "invalid-condition");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"unfinished", "two words", ""})
    void shouldRefuseInvalidKeys(String key) {
        assertProblem(append(key, "{\"message\":\"x\"}"), 400, "invalid-condition");
    }

    @Test
    void shouldLimitTheLengthOfAKeyWithoutItsQuotes() {
        String longest = "k".repeat(200);

        assertThat(append("\"" + longest + "\"", "{\"message\":\"x\"}").status())
                .isEqualTo(200);
        assertProblem(append(longest + "k", "{\"message\":\"x\"}"), 400, "invalid-condition");
    }

    @Test
    void shouldAppendOnlyWhereTheLogEndsAsExpected() {
        long end = primary.end();

        assertThat(appendAt("\"" + end + "\"").offset()).isEqualTo(end);
        Answer late = appendAt("\"" + end + "\"");

        assertProblem(late, 412, "end-moved");
        assertThat(late.json().getJsonNumber("end").longValue()).isEqualTo(end + 1);
        assertThat(primary.end()).isEqualTo(end + 1);
        assertThat(appendAt("*").status()).isEqualTo(200);
        assertProblem(appendAt("17"), 400, "invalid-condition");
    }

    @Test
    void shouldAcceptOneOfManyAppendsThatExpectTheSameEnd() {
        long end = primary.end();

        List<Answer> answers =
                IntStream.range(0, 20)
                        .mapToObj(i -> primary.sendAsync(conditional("\"" + end + "\"")))
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .toList();

        assertThat(answers).filteredOn(answer -> answer.status() == 200).hasSize(1);
        assertThat(answers).filteredOn(answer -> answer.status() == 412).hasSize(19);
    }

    private void appendManyMessages() {
        String bulk = LogClient.bulk("of another client", 10_000, 2);
        for (int i = 0; i < 11; i++) {
            assertThat(primary.post("/api/v1/append", bulk).status()).isEqualTo(200);
        }
    }

    private static void assertProblem(Answer answer, int status, String type) {
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.problem()).isEqualTo(type);
    }

    private Answer append(String key, String body) {
        return primary.send(request(key, body));
    }

    private HttpRequest request(String key, String body) {
        return primary.request("/api/v1/append")
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", key)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    private static HttpRequest repeated(LogClient node, String key, String since) {
        return node.request("/api/v1/append")
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", key)
                .header("Idempotency-Since", since)
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"once\"}"))
                .build();
    }

    private Answer appendAt(String ifMatch) {
        return primary.send(conditional(ifMatch));
    }

    private HttpRequest conditional(String ifMatch) {
        return primary.request("/api/v1/append")
                .header("Content-Type", "application/json")
                .header("If-Match", ifMatch)
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"expected\"}"))
                .build();
    }
}
