package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.RawHttp;
import jakarta.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Refused requests: a primary with narrow limits, whose only secondary never answers. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Gate
class LonePrimaryIT {

    private static final String APPEND = "/api/v1/append";
    private static final String HOST = "Host: localhost\r\n";
    private static final String POST = "POST /api/v1/append HTTP/1.1\r\n" + HOST + "Content-Type: application/json\r\n";
    private static final int MAX_WAITING = 5;
    private static final int MAX_MESSAGE_BYTES = 10_000;

    private static LibertyNode node;

    private final LogClient primary = node.client();

    @BeforeAll
    static void startNode() {
        node = LibertyCluster.node(
                "primary",
                "lone",
                Map.of(
                        "SECONDARY_URLS",
                        "http://127.0.0.1:1",
                        "REPLICATEDLOG_QUORUM",
                        "1",
                        "REPLICATEDLOG_RECOVERY_ANSWERS",
                        "0",
                        "REPLICATEDLOG_MAX_WAITING_APPENDS",
                        Integer.toString(MAX_WAITING),
                        "REPLICATEDLOG_MAX_MESSAGE_BYTES",
                        Integer.toString(MAX_MESSAGE_BYTES)));
        LogClient client = node.launch().awaitReady().client();
        await().atMost(Duration.ofSeconds(20)).until(client::mode, "READ_WRITE"::equals);
    }

    @Test
    void shouldSayWhichEntriesMayBeLost() {
        assertThat(node.client().cluster().getString("mayBeLost"))
                .startsWith("replicatedlog.recovery-answers allowed an election")
                .contains("http://127.0.0.1:1");
    }

    /** Stops the node while clients follow the log, one of which does not read; orchestrators kill a node after 45 s. */
    @AfterAll
    static void shouldStopInTimeWhileClientsFollowTheLog() throws IOException {
        assertThat(node.isRunning()).as(node::log).isTrue();
        String bulk = LogClient.bulk("x".repeat(MAX_MESSAGE_BYTES), 5, 1);
        for (int i = 0; i < 150; i++) { // more than the buffers between node and client hold
            assertThat(node.client().post(APPEND, bulk).status()).isEqualTo(200);
        }
        List<EventClient> followers = IntStream.range(0, 50)
                .mapToObj(i -> new EventClient(node.url(), "?from=end", "Connection: close\r\n"))
                .toList();
        try (Socket stalled = RawHttp.connect(node)) {
            stalled.getOutputStream()
                    .write("GET /api/v1/entries?level=local HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n"
                            .getBytes(US_ASCII));
            assertThat(stalled.getInputStream().read()).isEqualTo('H');
            long startedAt = System.nanoTime();

            node.stop();

            assertThat(Duration.ofNanos(System.nanoTime() - startedAt)).isLessThan(Duration.ofSeconds(25));
            followers.forEach(follower -> follower.awaitEnd(Duration.ofSeconds(1)));
        }
    }

    @Test
    void shouldRefuseBadInputWithAProblemAndStoreNothing() {
        long end = primary.end();
        List<String> bodies = List.of(
                "",
                "{",
                "[]",
                "null",
                "{\"message\":\"a\"} x",
                "[".repeat(100_000),
                "{\"x\":" + "[".repeat(100_000),
                "{}",
                "{\"message\":null}",
                "{\"message\":3}",
                "{\"message\":\"\\ud800\"}",
                "{\"message\":\"a\",\"w\":0}",
                "{\"message\":\"a\",\"w\":-1}",
                "{\"message\":\"a\",\"w\":3}",
                "{\"message\":\"a\",\"w\":1099511627776}",
                "{\"message\":\"a\",\"w\":2.5}",
                "{\"message\":\"a\",\"w\":\"most\"}",
                "{\"message\":\"a\",\"w\":[1]}",
                "{\"message\":\"a\",\"timeoutMs\":-1}");

        for (String body : bodies) {
            assertProblem(primary.post(APPEND, body), 400);
        }
        byte[] invalid = "{\"message\":\"é\"}".getBytes(StandardCharsets.ISO_8859_1);
        assertProblem(
                primary.send(primary.request(APPEND)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(invalid))
                        .build()),
                400);
        assertThat(primary.end()).isEqualTo(end);
    }

    @Test
    void shouldAnswerEveryErrorWithAProblem() {
        assertProblem(primary.get("/api/v1/nothing"), 404);
        assertProblem(primary.get("/nothing"), 404);
        assertProblem(primary.get("/console/"), 404);
        assertProblem(primary.get("/WEB-INF/web.xml"), 404);
        assertProblem(primary.get("/api/v1/entries/999999"), 404);
        assertProblem(primary.get("/api/v1/entries/first"), 404);
        assertProblem(primary.get(APPEND), 405);
        assertProblem(primary.post("/api/v1/messages", "{}"), 405);
        assertProblem(primary.post("/api/test/clean", "{}"), 404);
        assertProblem(primary.post("/api/test/replication_block", "{\"enable\":true}"), 404);
        assertProblem(primary.post("/api/v1/internal/replicate", "{\"order\":0,\"message\":\"x\"}"), 409);
        assertProblem(
                primary.send(primary.request(APPEND)
                        .header("Content-Type", "text/xml")
                        .POST(HttpRequest.BodyPublishers.ofString("<message/>"))
                        .build()),
                415);
    }

    @Test
    void shouldAnswerJsonForEveryAcceptHeader() {
        HttpRequest append = primary.request(APPEND)
                .header("Content-Type", "application/json")
                .header("Accept", "text/plain")
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"plain\",\"w\":1}"))
                .build();
        HttpRequest read = primary.request("/api/v1/messages")
                .header("Accept", "text/plain")
                .GET()
                .build();

        assertThat(primary.send(append)).satisfies(answer -> {
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.contentType()).isEqualTo("application/json");
        });
        assertThat(primary.send(read).contentType()).isEqualTo("application/json");
    }

    @Test
    void shouldRefuseMessagesThatAreTooLarge() {
        long end = primary.end();

        assertProblem(primary.append("x".repeat(MAX_MESSAGE_BYTES + 1), 1), 413);
        assertProblem(primary.append("é".repeat(MAX_MESSAGE_BYTES / 2 + 1), 1), 413);
        assertProblem(primary.append("x".repeat(2_000_000), 1), 413);

        assertThat(primary.end()).isEqualTo(end);
        assertThat(primary.append("x".repeat(MAX_MESSAGE_BYTES), 1).status()).isEqualTo(200);
    }

    @Test
    void shouldLimitWaitingAppendsAndFreeTheirPlaces() {
        // The appends' own deadline frees their places again.
        List<CompletableFuture<Answer>> waiting = IntStream.range(0, MAX_WAITING)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> primary.append("waiting " + i, 2, 3_000), Thread.ofPlatform()::start))
                .toList();
        await().until(() -> primary.cluster().getInt("waitingAppends") == MAX_WAITING);
        long end = primary.end();

        Answer refused = primary.append("one too many", 2);

        assertProblem(refused, 429);
        assertThat(refused.headers()).containsKey("Retry-After");
        assertThat(primary.end()).isEqualTo(end);
        assertThat(primary.append("needs no secondary", 1).status()).isEqualTo(200);
        assertThat(waiting)
                .allSatisfy(one -> assertThat(one)
                        .succeedsWithin(Duration.ofSeconds(20))
                        .extracting(Answer::status)
                        .isEqualTo(202));
        assertThat(primary.cluster().getInt("waitingAppends")).isZero();
    }

    /** The message stays in the log, although its client no longer waits for the answer. */
    @Test
    void shouldFreeThePlacesOfDisconnectedClients() throws IOException {
        long end = primary.end();
        List<Socket> clients = new ArrayList<>();
        String body = "{\"message\":\"left alone\",\"w\":2}";
        for (int i = 0; i < MAX_WAITING; i++) {
            Socket client = RawHttp.connect(node);
            clients.add(client);
            client.getOutputStream()
                    .write((POST + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(US_ASCII));
        }
        await().until(() -> primary.cluster().getInt("waitingAppends") == MAX_WAITING);
        assertProblem(primary.append("one too many", 2), 429);

        for (Socket client : clients) {
            client.close();
        }

        await("the places of closed connections are free")
                .atMost(Duration.ofSeconds(40))
                .until(() -> primary.cluster().getInt("waitingAppends") == 0);
        assertThat(primary.end()).isEqualTo(end + MAX_WAITING);
    }

    /** A client would believe that an ignored option took effect. */
    @Test
    void shouldRefuseUnknownOptions() {
        long end = primary.end();

        Answer append = primary.post(APPEND + "?w=3", "{\"message\":\"x\"}");
        assertProblem(append, 400);
        assertThat(append.json().getString("detail")).contains("\"w\"", "body");
        assertProblem(primary.post(APPEND, "{\"message\":\"x\",\"timeout\":3}"), 400);
        assertProblem(primary.post("/api/v1/trim", "{\"before\":0,\"forced\":true}"), 400);
        for (String read : List.of("messages?order=newest", "entries?offset=3", "entries/0?w=1", "cluster?verbose")) {
            assertProblem(primary.get("/api/v1/" + read), 400);
        }
        assertThat(RawHttp.get(node, "/api/v1/entries?limit=1", HOST + "Accept: text/event-stream\r\n"))
                .startsWith("HTTP/1.1 400 ")
                .contains("limit");

        assertThat(primary.end()).isEqualTo(end);
    }

    @Test
    void shouldAcceptOnlyCompleteGzipBodies() throws IOException {
        long end = primary.end();
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(compressed, true)) {
            gzip.write("\"one\"\n\"two\"\n".getBytes(UTF_8));
            gzip.flush();
            byte[] flushed = compressed.toByteArray();
            assertProblem(appendLines("gzip", flushed), 400);
        }
        byte[] whole = compressed.toByteArray();

        assertProblem(appendLines("gzip", Arrays.copyOf(whole, whole.length - 8)), 400);
        assertProblem(appendLines("gzip", "\"plain\"".getBytes(UTF_8)), 400);
        Answer other = appendLines("br", "\"plain\"".getBytes(UTF_8));
        assertProblem(other, 415);
        assertThat(other.headers().get("accept-encoding")).containsExactly("gzip");
        assertThat(primary.end()).isEqualTo(end);

        assertThat(appendLines("gzip", whole).status()).isEqualTo(200);
        assertThat(primary.end()).isEqualTo(end + 2);
    }

    private Answer appendLines(String encoding, byte[] body) {
        return primary.send(primary.request(APPEND + "?w=1")
                .header("Content-Type", "application/x-ndjson")
                .header("Content-Encoding", encoding)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build());
    }

    /** A malformed request is the client's fault and must not fill the node's log with stack traces. */
    @Test
    void shouldAnswerMalformedHeadersAndUrlsWithoutLoggingExceptions() {
        long end = primary.end();
        List<String> malformed = List.of(
                "Accept:",
                "Accept: ,",
                "Accept: ;;/",
                "Accept: a",
                "Accept: text/plain;q=x",
                "Accept-Language: ;;q=x",
                "Accept-Charset: ;",
                "Cookie: ;;==",
                "If-Modified-Since: never",
                "Range: bytes=9-1",
                "Origin: ?");
        for (String header : malformed) {
            assertAnswered(header, RawHttp.get(node, "/api/v1/entries", HOST + header + "\r\n"));
        }
        for (String header :
                List.of("Content-Type: a", "Content-Type: ;", "Content-Language: ##", "Host: a b", "Host: %zz")) {
            String host = header.startsWith("Host") ? "" : HOST;
            String request = "POST /api/v1/append HTTP/1.1\r\nConnection: close\r\n" + host + header
                    + "\r\nContent-Length: 15\r\n\r\n{\"message\":\"x\"}";
            assertAnswered(header, RawHttp.send(node, request));
        }
        for (String path :
                List.of("/api/v1/entries?from=%zz", "/api/v1/entries/%zz", "/a%2fb", "/..;/x", "/%zz", "/../x")) {
            assertAnswered(path, RawHttp.get(node, path, HOST));
        }

        assertThat(primary.end()).isEqualTo(end);
        assertThat(node.log()).doesNotContain("\tat ");
    }

    private static void assertAnswered(String what, String answer) {
        assertThat(answer).as(what).matches("(?s)HTTP/1.1 (200|400|406|415) .*").doesNotContain("$WSEP", "\tat ");
    }

    /** A proxy that does not know this API could otherwise send one client's answer to another client. */
    @Test
    void shouldForbidCachesToStoreAnswers() {
        for (String path : List.of(
                "/api/v1/entries",
                "/api/v1/messages",
                "/api/v1/cluster",
                "/api/v1/entries/999999",
                "/health",
                "/metrics",
                "/openapi",
                "/nothing")) {
            Map<String, List<String>> headers = primary.get(path).headers();
            assertThat(headers.get("cache-control")).as(path).containsExactly("no-store");
            assertThat(headers.get("vary")).as(path).contains("Accept");
        }
    }

    @Test
    void shouldNotLetPagesOfOtherSitesReadAnswers() {
        for (String path : List.of("/metrics", "/health", "/openapi", "/api/v1/cluster")) {
            assertThat(RawHttp.get(node, path, HOST + "Origin: https://evil.example\r\n"))
                    .startsWith("HTTP/1.1 200 ")
                    .doesNotContainIgnoringCase("Access-Control-")
                    .doesNotContainIgnoringCase("Set-Cookie");
        }
    }

    @Test
    void shouldAcceptEntityTagsThatProxiesHaveChanged() {
        assertThat(primary.append("first", 1).status()).isEqualTo(200);
        HttpRequest head = primary.request("/api/v1/entries?level=local")
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .build();
        String end = primary.send(head).headers().get("log-end").get(0);

        assertThat(appendIfMatch("W/\"" + end + "\"").status()).isEqualTo(200);
        for (String moved : List.of("W/\"" + end + "\"", "\"" + end + "-gzip\"")) {
            Answer answer = appendIfMatch(moved);
            assertProblem(answer, 412);
            assertThat(answer.json().getInt("end")).isEqualTo(Integer.parseInt(end) + 1);
        }
    }

    private Answer appendIfMatch(String tag) {
        return primary.send(primary.request(APPEND)
                .header("Content-Type", "application/json")
                .header("If-Match", tag)
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"next\",\"w\":1}"))
                .build());
    }

    @Test
    void shouldAnswerWithTheTimestampOfTheEntry() {
        long before = System.currentTimeMillis();
        Answer answer = primary.append("now", 1);
        Answer late = primary.append("late", 2, 0);

        assertThat(late.status()).isEqualTo(202);
        for (Answer accepted : List.of(answer, late)) {
            long timestamp = accepted.json().getJsonNumber("timestamp").longValue();
            assertThat(timestamp).isBetween(before, System.currentTimeMillis());
            assertThat(primary.get("/api/v1/entries/" + accepted.offset())
                            .json()
                            .getJsonNumber("timestamp")
                            .longValue())
                    .isEqualTo(timestamp);
        }
    }

    /** Java's client asks for HTTP/2 by default. */
    @Test
    void shouldServeAClientThatOffersHttp2() {
        HttpClient http2 =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build();
        HttpRequest append = primary.request(APPEND)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"stream\",\"w\":1}"))
                .build();
        assertThat(http2.sendAsync(append, HttpResponse.BodyHandlers.discarding())
                        .join()
                        .version())
                .isEqualTo(HttpClient.Version.HTTP_1_1);
        long end = primary.end();

        List<CompletableFuture<Integer>> answers = IntStream.range(0, 100)
                .mapToObj(i -> http2.sendAsync(append, HttpResponse.BodyHandlers.discarding())
                        .thenApply(HttpResponse::statusCode))
                .toList();
        List<Integer> statuses = answers.stream().map(CompletableFuture::join).toList();

        assertThat(statuses).as("this node lets few appends wait").contains(200).isSubsetOf(200, 429);
        assertThat(primary.end()).isEqualTo(end + Collections.frequency(statuses, 200));
    }

    @Test
    void shouldServeTheOpenApiDescription() {
        String openapi = primary.get("/openapi").body();

        assertThat(openapi)
                .contains("/api/v1/append", "/api/v1/messages", "/api/v1/cluster", "/api/v1/entries/{offset}")
                .doesNotContain("/api/test", "/internal/");
        assertThat(primary.get("/openapi/ui/").status()).isEqualTo(200);
    }

    @Test
    void shouldDescribeRetriesAndReadsInTheOpenApiDescription() {
        JsonObject served = primary.get("/openapi?format=JSON").json();
        JsonObject paths = served.getJsonObject("paths");
        JsonObject append = paths.getJsonObject("/api/v1/append").getJsonObject("post");
        JsonObject entries = paths.getJsonObject("/api/v1/entries").getJsonObject("get");
        JsonObject answer = entries.getJsonObject("responses").getJsonObject("200");

        assertThat(parameters(served, append))
                .contains("Idempotency-Key", "Idempotency-Since", "If-Match", "w", "timeoutMs", "redirect");
        assertThat(append.getJsonObject("responses"))
                .containsKeys(
                        "200", "202", "307", "400", "408", "409", "412", "413", "415", "422", "429", "500", "503",
                        "507");
        assertThat(ApiDescription.resolved(served, append.getValue("/responses/307"))
                        .getJsonObject("headers"))
                .containsKey("Location");
        assertThat(parameters(served, entries))
                .contains("from", "limit", "level", "waitMs", "Last-Event-ID", "lastEventId");
        assertThat(answer.getJsonObject("content")).containsOnlyKeys("application/json");
        assertThat(answer.getJsonObject("x-streamed-content"))
                .containsOnlyKeys("application/x-ndjson", "text/event-stream", "text/csv");
        assertThat(answer.getJsonObject("headers")).containsKey("ETag");
        assertThat(served.toString()).as("the levels").contains("#/components/schemas/level");
    }

    /** The names of the parameters that have a description. */
    private static List<String> parameters(JsonObject served, JsonObject operation) {
        return operation.getJsonArray("parameters").stream()
                .map(parameter -> ApiDescription.resolved(served, parameter))
                .filter(parameter -> parameter.containsKey("description"))
                .map(parameter -> parameter.getString("name"))
                .toList();
    }

    private static void assertProblem(Answer answer, int status) {
        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        assertThat(answer.contentType()).startsWith("application/problem+json");
        assertThat(answer.json().getInt("status")).isEqualTo(status);
        assertThat(answer.json().getString("type")).startsWith("urn:replicated-log:problem:");
        assertThat(answer.json().getString("title")).isNotBlank();
        assertThat(answer.json().getString("detail")).isNotBlank();
        assertThat(answer.json().getString("appended")).isEqualTo("no");
        assertThat(answer.body()).doesNotContain("Exception", "io.replicatedlog", "\tat ");
    }
}
