package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.backup.Restore;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Named streams on real nodes. The simulation checks which entries are in a stream, and conditions. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Gate
class StreamsIT extends SharedCluster.HealedBeforeEach {

    private static final String STREAMS = "/api/v1/streams/";
    private static final String ORDER = STREAMS + "order-17";

    @Test
    void shouldAnswerTheSameAfterATrimOnEveryNodeAndAfterARestartARefillAndARestore(@TempDir Path folder)
            throws Exception {
        LogClient secondary = cluster.secondary(1).client();
        secondary.append("t-gone", "a", 3, 30_000);
        secondary.append("t-again", "b", 3, 30_000);
        long start = secondary.append("t-half", "+100", 3, 30_000).offset() + 1;
        secondary.append("t-half", "-30", 3, 30_000);
        secondary.post(ORDER, "{\"messages\":[\"placed\",\"paid\"],\"w\":3}");
        assertThat(secondary.post("/api/v1/trim", "{\"before\":" + start + "}").status())
                .isEqualTo(200);
        secondary.append("t-again", "anew", 3, 30_000);
        cluster.nodes().forEach(node -> assertTableOfTrims(node, start));
        String logId = secondary.get(ORDER).headers().get("log-id").get(0);
        Path backup = folder.resolve("backup");
        Command.run(
                "curl", "-fsS", "-o", backup.toString(), cluster.secondary(1).url() + "/api/v1/backup");

        await().until(() -> Files.exists(cluster.primary().data().resolve("stream-index/CURRENT")));
        cluster.nodes().forEach(LibertyNode::kill);
        Files.writeString(cluster.primary().data().resolve("stream-index/CURRENT"), "damaged");
        cluster.secondary(2).moveDataAway();
        try (LibertyNode restored = LibertyCluster.node("streams", "restored", Map.of())) {
            Restore.run(backup, restored.data());
            restored.launch();
            cluster.heal();
            assertTableOfTrims(restored.awaitReady(), start);
            assertRefusesAnotherLog(restored.client(), logId);
        }

        cluster.nodes().forEach(node -> assertTableOfTrims(node, start));
        assertThat(cluster.primary().logSinceStart()).contains("The index of streams is damaged");
        assertThat(appendIf(secondary, ORDER, "If-Match", "\"" + (start + 2) + "\"")
                        .json()
                        .getString("stream"))
                .isEqualTo("order-17");
        assertThat(appendIf(secondary, ORDER, "If-Match", "\"" + (start + 3) + "\"")
                        .status())
                .isEqualTo(200);
        assertThat(appendIf(secondary, ORDER, "Log-Id", logId).headers()).containsEntry("log-id", List.of(logId));
        assertRefusesAnotherLog(secondary, new UUID(1, 1).toString());
        assertThat(Stream.of("t-never", "t-gone", "t-half", "t-again")
                        .map(name -> appendIf(secondary, STREAMS + name, "If-None-Match", "*")
                                .status()))
                .containsExactly(200, 200, 412, 412);
    }

    private static void assertTableOfTrims(LibertyNode node, long start) {
        LogClient client = node.client();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> client.get("/api/v1/streams/t-again?level=linearizable")
                                .body()
                                .contains("anew")
                        && client.cluster().getInt("start") == start);
        Map<String, List<String>> whole = Map.of(
                "t-never",
                List.of(),
                "t-gone",
                List.of(),
                "t-again",
                List.of("anew"),
                "order-17",
                List.of("placed", "paid"));
        whole.forEach((name, messages) -> {
            assertThat(messages(client, STREAMS + name + "?from=0"))
                    .as("%s at %s", name, node.name())
                    .isEqualTo(messages);
            assertThat(client.get(STREAMS + name).json()).doesNotContainKey("trimmed");
        });
        String half = STREAMS + "t-half";
        assertThat(client.get(half + "?from=0").status()).isEqualTo(410);
        assertThat(client.get(half + "?from=" + (start - 1)).status()).isEqualTo(410);
        assertThat(client.get(half).body()).contains("-30", "\"trimmed\":true").doesNotContain("+100");
        assertThat(client.send(client.request(half)
                                .header("Accept", "application/x-ndjson")
                                .build())
                        .headers())
                .containsEntry("log-trimmed", List.of("true"));
        try (EventClient events = EventClient.of(node.url() + half)) {
            assertThat(events.next().name()).isEqualTo("trimmed");
            assertThat(events.next().message()).isEqualTo("-30");
            assertThat(events.headers())
                    .anyMatch(header -> header.toLowerCase(Locale.ROOT).startsWith("log-id"));
        }
    }

    private static void assertRefusesAnotherLog(LogClient client, String logId) {
        long end = client.end();
        assertThat(appendIf(client, ORDER, "Log-Id", logId).problem()).isEqualTo("log-replaced");
        assertThat(client.end()).isEqualTo(end);
        for (String path : List.of(ORDER, "/api/v1/entries", "/api/v1/messages", "/api/v1/streams", "/api/v1/backup")) {
            assertThat(client.get(path + "?logId=" + logId).problem()).as(path).isEqualTo("log-replaced");
            assertThat(client.send(client.request(path)
                                    .header("Log-Id", logId)
                                    .header("Accept", "text/event-stream, */*;q=0.1")
                                    .build())
                            .problem())
                    .as(path)
                    .isEqualTo("log-replaced");
        }
    }

    @Test
    void shouldReadWaitForAndFollowAPrefix() {
        LogClient client = cluster.secondary(1).client();
        String prefix = "/api/v1/entries?prefix=car-&from=" + primary.end();
        CompletableFuture<LogClient.Answer> waiting = client.sendAsync(
                client.request(prefix + "&waitMs=30000&limit=1").build());
        try (EventClient events = EventClient.of(cluster.secondary(1).url() + prefix)) {
            List.of("cart", "car-2", "", "car-1").forEach(name -> client.append(name, "of " + name, 3, 30_000));

            assertThat(List.of(events.next().message(), events.next().message()))
                    .containsExactly("of car-2", "of car-1");
        }
        assertThat(waiting.join().body()).contains("of car-2");
        assertThat(messages(client, prefix + "&level=linearizable")).containsExactly("of car-2", "of car-1");
        assertThat(client.get(prefix + "&level=local").status()).isEqualTo(400);
        assertThat(client.get("/api/v1/entries?prefix=car-*").problem()).isEqualTo("invalid-stream");
    }

    /** Nothing is stored, and the detail says what is allowed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            /api/v1/streams/a%20b        | {"message":"a"}                                                              | invalid-stream
            /api/v1/append               | {"message":"a","stream":".."}                                                | invalid-stream
            /api/v1/append               | {"message":"a","stream":7}                                                   | invalid-stream
            /api/v1/streams/a            | {"message":"a","stream":"b"}                                                 | invalid-stream
            /api/v1/streams/a            | {"entries":[{"stream":"b","message":"b"}]}                                   | invalid-stream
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

    private static LogClient.Answer appendIf(LogClient client, String path, String header, String value) {
        return client.send(client.request(path)
                .header("Content-Type", "application/json")
                .header(header, value)
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"on a condition\"}"))
                .build());
    }

    private static List<String> messages(LogClient client, String path) {
        return client.get(path).json().getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                .map(entry -> entry.getJsonString("message"))
                .map(JsonString::getString)
                .toList();
    }
}
