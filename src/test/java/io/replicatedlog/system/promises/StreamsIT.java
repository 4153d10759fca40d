package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Named streams on real nodes. The simulation checks which entries are in a stream, and conditions. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class StreamsIT extends SharedCluster.HealedBeforeEach {

    private static final String ORDER = "/api/v1/streams/order-17";

    @Test
    void shouldKeepStreamsAndConditionsThroughRestarts() {
        LogClient secondary = cluster.secondary(1).client();
        long start = secondary.end();
        assertThat(secondary.post(ORDER, "{\"message\":\"placed\",\"w\":3}").offset())
                .isEqualTo(start);
        assertThat(secondary
                        .post("/api/v1/append", "{\"message\":\"in no stream\"}")
                        .status())
                .isEqualTo(200);
        assertThat(secondary
                        .post(ORDER, "{\"messages\":[\"paid\",\"packed\"],\"w\":3}")
                        .offset())
                .isEqualTo(start + 2);

        cluster.nodes().forEach(LibertyNode::kill);
        cluster.heal();
        cluster.awaitAllCaughtUp();

        await().untilAsserted(() ->
                assertThat(appendIf(secondary, start + 3, "too late").problem()).endsWith("end-moved"));
        assertThat(appendIf(secondary, start + 4, "shipped").status()).isEqualTo(200);
        for (LibertyNode node : cluster.nodes()) {
            await().untilAsserted(() -> assertThat(messages(node.client(), ORDER + "?level=linearizable"))
                    .containsExactly("placed", "paid", "packed", "shipped"));
            assertThat(messages(node.client(), ORDER + "?from=last")).containsExactly("shipped");
        }
    }

    /** Nothing is stored, and the detail says what is allowed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            /api/v1/streams/a%20b        | {"message":"a"}                                                              | invalid-stream
            /api/v1/append               | {"message":"a","stream":".."}                                                | invalid-stream
            /api/v1/append               | {"message":"a","stream":7}                                                   | invalid-stream
            /api/v1/streams/a            | {"message":"a","stream":"b"}                                                 | invalid-stream
            /api/v1/streams/a            | {"entries":[{"stream":"b","message":"b"}]}                                   | invalid-stream
            /api/v1/append               | {"entries":[{"stream":"a","message":"a"},{"stream":"a","message":"b"}]}      | invalid-stream
            /api/v1/append               | {"entries":[{"stream":"a"}]}                                                 | invalid-message
            /api/v1/append               | {"entries":["a"]}                                                            | bad-request
            /api/v1/append               | {"entries":[],"expect":{"a":1}}                                              | invalid-message
            /api/v1/append               | {"message":"a","messages":["b"]}                                             | invalid-message
            /api/v1/append               | {"message":"a","stream":"a","expect":{"a":-1}}                               | invalid-condition
            /api/v1/append               | {"message":"a","stream":"a","expect":{"a":"5"}}                              | invalid-condition
            /api/v1/append               | {"message":"a","stream":"a","expect":[5]}                                    | invalid-condition
            """)
    void shouldRefuseInvalidAppends(String path, String body, String problem) {
        for (LibertyNode node : cluster.nodes()) {
            long end = cluster.primary().client().end();

            LogClient.Answer answer = node.client().post(path, body);

            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.problem()).endsWith(problem);
            assertThat(cluster.primary().client().end()).isEqualTo(end);
        }
    }

    @Test
    void shouldAppendToSeveralStreamsOrToNone() {
        LogClient client = cluster.secondary(1).client();
        String both =
                "{\"entries\":[{\"stream\":\"both-1\",\"message\":\"one\"},{\"stream\":\"both-2\",\"messages\":[\"two\",\"three\"]}],"
                        + "\"expect\":{\"both-1\":null,\"both-2\":null}}";

        assertThat(client.post("/api/v1/append", both).json().getInt("count")).isEqualTo(3);
        assertThat(client.post("/api/v1/append", both).problem()).endsWith("end-moved");

        assertThat(messages(client, "/api/v1/streams/both-1?level=linearizable"))
                .containsExactly("one");
        assertThat(messages(client, "/api/v1/streams/both-2?level=linearizable"))
                .containsExactly("two", "three");
        assertThat(client.get("/api/v1/streams?prefix=both-&after=both-1")
                        .json()
                        .getJsonArray("streams")
                        .getJsonObject(0)
                        .getString("name"))
                .isEqualTo("both-2");
    }

    @Test
    void shouldStoreARepeatedAppendOnceAndRefuseItsKeyForAnotherStream() {
        LogClient client = cluster.secondary(1).client();

        LogClient.Answer first = client.send(withKey(client, "/api/v1/streams/a"));
        LogClient.Answer repeated = client.send(withKey(client, "/api/v1/streams/a"));

        assertThat(first.status()).isEqualTo(200);
        assertThat(repeated.offset()).isEqualTo(first.offset());
        assertThat(client.send(withKey(client, "/api/v1/streams/b")).problem()).endsWith("key-reused");
    }

    private static HttpRequest withKey(LogClient client, String path) {
        return client.request(path)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", "of-one-stream")
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"once\"}"))
                .build();
    }

    @Test
    void shouldWakeTheReadersOfAStreamAlone() {
        LogClient client = cluster.secondary(1).client();
        CompletableFuture<LogClient.Answer> other = client.sendAsync(
                client.request("/api/v1/streams/quiet?waitMs=3000").build());
        try (EventClient events = EventClient.of(cluster.secondary(1).url() + "/api/v1/streams/followed")) {
            client.append("in no stream", 3);
            client.post("/api/v1/streams/another", "{\"message\":\"of another\"}");
            client.post("/api/v1/streams/followed", "{\"message\":\"placed\"}");

            assertThat(events.next().message()).isEqualTo("placed");
            assertThat(events.isEmpty()).isTrue();
            assertThat(other).isNotDone();
            assertThat(other.join().json().getJsonArray("entries")).isEmpty();
        }
    }

    @Test
    void shouldWaitForTheNewestEntryOfAnEmptyStream() {
        LogClient client = cluster.secondary(1).client();
        CompletableFuture<LogClient.Answer> newest = client.sendAsync(
                client.request("/api/v1/streams/late?from=last&waitMs=20000").build());
        await().during(Duration.ofMillis(500)).until(() -> !newest.isDone());

        client.post("/api/v1/streams/late", "{\"message\":\"placed\"}");

        assertThat(newest.join().body()).contains("\"message\":\"placed\"");
    }

    @Test
    void shouldFollowFromTheNewestEntry() {
        LogClient client = cluster.primary().client();
        String sensor = "/api/v1/streams/sensor";
        client.post(sensor, "{\"messages\":[\"cold\",\"warm\"],\"w\":3}");
        assertThat(client.messages("sensor")).hasSize(2);

        try (EventClient events = EventClient.of(cluster.primary().url() + sensor + "?from=last")) {
            assertThat(events.status()).contains("200");
            assertThat(events.next().message()).isEqualTo("warm");
            client.post(sensor, "{\"message\":\"hot\"}");

            assertThat(events.next().message()).isEqualTo("hot");
        }
    }

    /** Trimmed entries of other streams do not matter to a reader. */
    @Test
    void shouldContinueWhereAQuietStreamWasReadAfterATrim() {
        LogClient client = cluster.primary().client();
        String quiet = "/api/v1/streams/quiet-for-long";
        client.post(quiet, "{\"message\":\"placed\",\"w\":3}");
        long next = client.get(quiet).json().getInt("next");
        for (int i = 0; i < 3; i++) {
            client.append("other " + i, 3);
        }
        client.post("/api/v1/trim", "{\"before\":" + (next + 2) + "}");

        JsonObject page = client.get(quiet + "?from=" + next).json();

        assertThat(page.getJsonArray("entries")).isEmpty();
        assertThat(client.get(quiet + "?from=" + (next - 1)).problem()).endsWith("trimmed");
        client.post(quiet, "{\"message\":\"paid\",\"w\":3}");
        assertThat(messages(client, quiet + "?from=" + next)).containsExactly("paid");
    }

    private static LogClient.Answer appendIf(LogClient client, long expected, String message) {
        return client.send(client.request(ORDER)
                .header("Content-Type", "application/json")
                .header("If-Match", "\"" + expected + "\"")
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"" + message + "\"}"))
                .build());
    }

    private static List<String> messages(LogClient client, String path) {
        return client.get(path).json().getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                .map(entry -> entry.getJsonString("message"))
                .map(JsonString::getString)
                .toList();
    }
}
