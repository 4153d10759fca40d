package io.replicatedlog.system.producers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.RawHttp;
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Events through a secondary, and reads by time and as JSON. {@code EventFormatTest} has the forms of bodies. */
@Gate
class IngestIT extends SharedCluster.HealedBeforeEach {

    private static final String JSON = "application/json";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            kubernetes-audit | 2 | {"level":"Metadata","auditID":
            log4j2-pattern   | 1 | order-18 failed
            syslog-ng-plain  | 1 | Zoë paid "order-17" 100% a+b&c=d
            """)
    void shouldStoreACapturedRequest(String sender, int events, String start) throws IOException {
        String request =
                Files.readString(Path.of("system-tests/src/test/resources/producers", sender + ".http"), ISO_8859_1);

        String answer = RawHttp.send(
                cluster.secondary(1),
                request.replaceFirst("Connection: .*\r?\n", "").replaceFirst("(\r?\n)", "$1Connection: close$1"));

        assertThat(answer).startsWith("HTTP/1.1 200");
        assertThat(primary.messages(sender)).hasSize(events).allMatch(message -> message.startsWith(start));
    }

    @ParameterizedTest
    @CsvSource({"Idempotency-Key, \"a\\\"b\"", "webhook-id, 17", "X-GitHub-Delivery, 17"})
    void shouldStoreARepeatedDeliveryOnce(String header, String id) {
        String body = "0\n".repeat(15_000); // two appends

        for (LibertyNode node : cluster.nodes()) {
            Answer answer = send(node, header, body.getBytes(UTF_8), "Content-Type", JSON, header, id);
            assertThat(answer.json().getInt("count")).as(answer.body()).isEqualTo(15_000);
        }

        assertThat(lines("/api/v1/streams/" + header)).hasSize(15_000);
    }

    @Test
    void shouldStoreEqualBodiesWithoutAnIdEachTime() throws IOException {
        send(
                cluster.secondary(1),
                "equal?split=lines&w=all",
                gzip("a\r\nb".getBytes(UTF_8), 1),
                "Content-Encoding",
                "gzip");
        Answer answer = send(
                cluster.primary(), "equal?split=lines&w=all", "a\nb\n".getBytes(UTF_8), "Content-Type", "text/plain");

        assertThat(answer.json().getInt("acks")).isEqualTo(3);
        assertThat(primary.messages("equal")).containsExactly("a", "b", "a", "b");
        assertThat(send(cluster.secondary(1), "equal", "[]".getBytes(UTF_8), "Content-Type", JSON)
                        .body())
                .isEqualTo("{\"count\":0,\"keptAsText\":0,\"shortened\":0}");
    }

    @Test
    void shouldRefuseCountAndLogWhatWillNeverPass() throws IOException {
        LibertyNode node = cluster.secondary(2);
        long end = primary.end();
        byte[] valid = "{}".getBytes(UTF_8);
        byte[] packed = gzip("{}\n".repeat(1_000).getBytes(UTF_8), 1);

        assertRefused(
                send(node, "no?invalid=refuse", ("{}\n".repeat(20_000) + "{").getBytes(UTF_8), "Content-Type", JSON),
                "line 20001");
        assertRefused(
                send(node, "no", gzip("{}\n".repeat(100_000).getBytes(UTF_8), 200), "Content-Encoding", "gzip"),
                "16777216");
        assertRefused(
                send(node, "no", Arrays.copyOf(packed, packed.length - 9), "Content-Encoding", "gzip"), "incomplete");
        assertRefused(send(node, "no", valid, "Content-Type", "image/png"), "JSON or text");
        assertRefused(send(node, "no", valid, "Content-Type", "no type"), "Content-Type");
        assertRefused(send(node, "no?w=9", valid, "Content-Type", JSON), "members");
        assertRefused(send(node, "no?spilt=lines", valid, "Content-Type", JSON), "spilt");
        assertRefused(send(node, "n%20o", valid, "Content-Type", JSON), "name");
        assertThat(send(node, "no", valid, "Origin", "https://elsewhere.example")
                        .status())
                .isEqualTo(403);

        assertThat(primary.end()).isEqualTo(end);
        assertThat(send(node, "own-page", valid, "Origin", node.url()).status()).isEqualTo(200);
        assertThat(node.client().get("/metrics?scope=application").body())
                .containsPattern("replicatedlog_ingest_refused_total\\{.*problem=\"too-large\".*} 1.0");
        assertThat(node.log()).contains("Refused events for /v1/ingest/no with 422 bad-request: The JSON is cut off");
    }

    @Test
    void shouldKeepAndCountInvalidEvents() {
        LibertyNode node = cluster.secondary(1);
        byte[] body = ("{\"a\":1}\n{\"ratio\":nan}\n\"" + "x".repeat(1_100_000) + "\"\n{\"b\":2}").getBytes(UTF_8);
        List<Double> before = invalidEvents(node);

        assertRefused(send(node, "kept?invalid=refuse", body, "Content-Type", JSON), "line 2");
        assertRefused(send(node, "kept?invalid=yes", body, "Content-Type", JSON), "keep");
        Answer answer = send(node, "kept", body, "Content-Type", JSON);

        assertThat(answer.body()).contains("\"count\":5,", "\"keptAsText\":1,\"shortened\":1}");
        assertThat(answer.contentType()).isEqualTo(JSON);
        assertThat(answer.headers()).containsKey("log-id");
        List<String> entries = primary.messages("kept");
        assertThat(entries)
                .hasSize(5)
                .startsWith("{\"a\":1}", "{\"ratio\":nan}")
                .endsWith("{\"b\":2}");
        assertThat(entries.subList(2, 4).stream()
                        .map(piece -> Json.createReader(new StringReader(piece))
                                .readObject()
                                .getString("text"))
                        .collect(Collectors.joining()))
                .isEqualTo('"' + "x".repeat(1_100_000) + '"');
        assertThat(invalidEvents(node)).containsExactly(before.get(0) + 1, before.get(1) + 1);
    }

    @Test
    void shouldRejectAWebhookThatIsTooLarge() {
        String large = "x".repeat(1_200_000);
        String record = "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{\"eventName\":\"" + large + "\"}]}]}]}";
        LogClient node = cluster.secondary(1).client();

        assertRefused(node.post("/api/v1/ingest/large", "{\"diff\":\"" + large + "\"}"), "max-message-bytes");
        assertThat(node.post("/api/v1/ingest/large/v1/logs", record).status()).isEqualTo(413);

        assertThat(primary.messages("large")).isEmpty();
    }

    private static List<Double> invalidEvents(LibertyNode node) {
        return node.client()
                .get("/metrics?scope=application")
                .body()
                .lines()
                .filter(line -> line.matches("replicatedlog_ingest_invalid_events_total.*\"(text|shortened)\".*"))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' '))))
                .toList();
    }

    @Test
    void shouldStoreTheKindOfAWebhookBesideItsBody() {
        byte[] body = "{\"ref\":\"main\"}".getBytes(UTF_8);
        String[] headers = {"Content-Type", JSON, "X-GitHub-Event", "push", "Authorization", "Bearer secret"};

        assertRefused(send(cluster.secondary(1), "github?headers=authorization", body, headers), "Authorization");
        send(cluster.secondary(1), "github?headers=X-GitHub-Event,Absent", body, headers);

        assertThat(primary.messages("github"))
                .containsExactly("{\"headers\":{\"x-github-event\":\"push\"},\"body\":{\"ref\":\"main\"}}");
    }

    @Test
    void shouldFollowTheWebhookSpecificationOfCloudEvents() {
        LibertyNode node = cluster.secondary(1);
        String sender = "events.example.com";
        byte[] body = "{}".getBytes(UTF_8);

        assertThat(raw(node, "OPTIONS", "hook?invalid=keep", "WebHook-Request-Origin: " + sender + "\r\n"))
                .startsWith("HTTP/1.1 200")
                .contains("WebHook-Allowed-Origin: " + sender, "WebHook-Allowed-Rate: *", "POST");
        assertThat(raw(node, "OPTIONS", "hook", "")).doesNotContain("WebHook-Allowed");
        assertThat(send(node, "hook", body, "Origin", sender).status()).isEqualTo(200);
        assertThat(send(node, "hook", body, "Origin", "null").status()).isEqualTo(403);
        assertThat(send(node, "hook", body, "WebHook-Request-Origin", sender, "Content-Type", "application/avro")
                        .status())
                .isEqualTo(415);
        assertThat(primary.messages("hook")).hasSize(1);
    }

    @Test
    void shouldAnswerHeadAndRefuseAWrongStreamName() {
        LibertyNode node = cluster.secondary(1);

        assertThat(raw(node, "HEAD", "app?split=lines&invalid=keep", "")).startsWith("HTTP/1.1 200 OK");
        assertThat(raw(node, "HEAD", "n%20o", "")).startsWith("HTTP/1.1 400 Bad Request");
        assertThat(raw(node, "POST", "n%20o", "")).startsWith("HTTP/1.1 422 ");
    }

    private static String raw(LibertyNode node, String method, String target, String headers) {
        return RawHttp.send(
                node,
                method + " /api/v1/ingest/" + target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                        + "Content-Length: 0\r\n" + headers + "\r\n");
    }

    @ParameterizedTest
    @CsvSource({
        "'', application/x-protobuf, cut, 400, application/x-protobuf, ExportLogsServiceRequest",
        "'', application/json; charset=utf-8, '{\"resourceLogs\":[', 400, application/json, '{\"message\":\"The JSON is cut'",
        "?split=lines, application/json, {}, 400, application/json, '{\"message\":\"Unknown parameter'",
        "'', text/plain, {}, 415, application/json, '{\"message\":\"Send OTLP'",
        "'', application/x-protobuf, '', 200, application/x-protobuf, ''",
        "?invalid=keep, application/json, {}, 200, application/json, {}"
    })
    void shouldAnswerOtlpAsItsSpecificationSays(
            String query, String type, String body, int status, String answerType, String text) {
        Answer answer = send(cluster.secondary(1), "otlp/v1/logs" + query, body.getBytes(UTF_8), "Content-Type", type);

        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        assertThat(answer.contentType()).isEqualTo(answerType);
        assertThat(answer.body()).contains(text);
    }

    /** A busy secondary joins appends of JSON; an answer has a count only if its body was read as lines. */
    @ParameterizedTest
    @ValueSource(strings = {"application/*", "*/*"})
    void shouldReadAWildcardAsLinesAtThePrimaryAndAtABusySecondary(String type) {
        for (LogClient client : List.of(primary, cluster.secondary(1).client())) {
            HttpRequest append = client.request("/api/v1/append")
                    .header("Content-Type", type)
                    .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"x\"}"))
                    .build();

            assertThat(Stream.generate(() -> client.sendAsync(append)).limit(50).toList())
                    .allSatisfy(answer -> assertThat(answer.join().body()).contains("\"count\":1,"));
        }
    }

    @Test
    void shouldNotTakeAnEventForStoredThatTooFewNodesHave() {
        cluster.secondary(2).freeze();

        Answer answer =
                send(cluster.secondary(1), "late?w=all&timeoutMs=100", "{}".getBytes(UTF_8), "Content-Type", JSON);

        assertThat(answer.status()).as(answer.body()).isEqualTo(503);
        assertThat(answer.json().getString("appended")).isEqualTo("unknown");
        byte[] record = "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{}]}]}]}".getBytes(UTF_8);
        assertThat(send(cluster.secondary(1), "late/v1/logs?w=all&timeoutMs=100", record, "Content-Type", JSON)
                        .status())
                .isEqualTo(503);
    }

    @Test
    void shouldAnswerJsonAsDataOnOneLine() {
        List<String> messages = List.of("{\"a\":\r\n\n1.10}", "[]", "17", "{\"a\":1}\n\ndata: {}", "{},\"offset\":0");
        messages.forEach(message -> primary.append("data", message, 3, 10_000));
        cluster.awaitAllCaughtUp();
        List<String> members = List.of(
                "\"data\":{\"a\":   1.10}",
                "\"data\":[]",
                "\"message\":\"17\"",
                "\"message\":\"{\\\"a\\\":1}\\n\\ndata: {}\"",
                "\"message\":\"{},\\\"offset\\\":0\"");

        List<String> lines = lines("/api/v1/streams/data?as=json&level=linearizable");

        assertThat(lines).zipSatisfy(members, (line, member) -> assertThat(line).contains(member));
        assertThat(primary.get("/api/v1/entries?prefix=data&as=json").body()).contains(String.join(",", lines));
        try (EventClient events = EventClient.of(cluster.secondary(1).url() + "/api/v1/streams/data?as=json")) {
            assertThat(lines)
                    .allSatisfy(line -> assertThat(events.next().data()).isEqualTo(line));
        }
        assertThat(command("read", "data", "--as-json").lines())
                .zipSatisfy(members, (line, member) -> assertThat(line).contains(member));
    }

    @Test
    void shouldReadTheEntriesOfATime() {
        Instant first = appendLater("early");
        Instant second = appendLater("wanted");
        Instant third = appendLater("late");
        String range = "level=linearizable&since=" + second.atOffset(ZoneOffset.ofHours(2)) + "&until=" + third;

        for (String path : List.of("/api/v1/entries?", "/api/v1/entries?prefix=tim&", "/api/v1/streams/timed?")) {
            assertThat(cluster.secondary(1)
                            .client()
                            .get(path + range)
                            .json()
                            .getJsonArray("entries")
                            .getValuesAs(JsonObject.class))
                    .extracting(entry -> entry.getString("message"))
                    .containsExactly("wanted");
            assertThat(lines(path + range)).singleElement().asString().contains("wanted");
            try (EventClient events = EventClient.of(cluster.secondary(1).url() + path + "since=" + second)) {
                assertThat(events.next().data()).contains("wanted");
            }
            assertThat(primary.get(path + "since=yesterday").problem()).isEqualTo("bad-request");
        }
        assertThat(command("read", "timed", "--since", second.toString(), "--until", third.toString()))
                .isEqualTo("wanted\n");
        assertThat(command(
                        "read",
                        "timed",
                        "--since",
                        "2000-01-01T00:00:00+01:00",
                        "--until",
                        first.plusMillis(1).toString()))
                .isEqualTo("early\n");
        assertThat(command("read", "--until", "2000-01-01T00:00:00Z")).isEmpty();
    }

    /** Appends in a later millisecond than all earlier entries. */
    private Instant appendLater(String message) {
        long now = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > now);
        return Instant.ofEpochMilli(primary.append("timed", message, 3, 10_000)
                .json()
                .getJsonNumber("timestamp")
                .longValue());
    }

    /** Runs {@code replicated-log}. */
    private static String command(String... arguments) {
        return new EmbeddedCommand(arguments)
                .with("REPLICATEDLOG_URL", cluster.secondary(1).url())
                .output();
    }

    private static void assertRefused(Answer answer, String cause) {
        assertThat(answer.status()).as(answer.body()).isEqualTo(422);
        assertThat(answer.json().getInt("status")).isEqualTo(422);
        assertThat(answer.json().getString("detail")).contains(cause);
    }

    private List<String> lines(String path) {
        return primary.send(primary.request(path)
                        .header("Accept", "application/x-ndjson")
                        .build())
                .body()
                .lines()
                .toList();
    }

    private static byte[] gzip(byte[] part, int times) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            for (int i = 0; i < times; i++) {
                gzip.write(part);
            }
        }
        return packed.toByteArray();
    }

    private static Answer send(LibertyNode node, String target, byte[] body, String... headers) {
        LogClient client = node.client();
        return client.send(client.request("/api/v1/ingest/" + target)
                .headers(headers)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build());
    }
}
