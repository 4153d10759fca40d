package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.RawHttp;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Access control of nodes with a cluster secret and authenticated clients, attacked at every entry point from outside. */
@Alone
class AccessControlIT {

    private static final String SECRET = "a-secret-of-the-cluster";
    private static final Tokens TOKENS = new Tokens();
    private static final String ALLOWED_ORIGIN = "Access-Control-Allow-Origin: ";
    private static final String FRIEND = "https://console.example";
    private static final String HOST = "Host: localhost\r\n";
    private static final int MAX_MESSAGE_BYTES = 100_000;

    private static LibertyCluster cluster;
    private static LogClient writer;
    private static LogClient reader;
    private List<String> before;

    @BeforeAll
    static void start() {
        Path key = TOKENS.writePublicKey(
                Path.of("target", "system-tests", "access-control-key.pem").toAbsolutePath());
        cluster = LibertyCluster.prepare(
                "access-control",
                1,
                LibertyCluster.fixedPrimary(Map.of(
                        "REPLICATEDLOG_CLUSTER_SECRET",
                        SECRET,
                        "CLIENT_AUTHENTICATION",
                        "jwt",
                        "CORS_ALLOWED_ORIGINS",
                        FRIEND,
                        "MP_JWT_VERIFY_ISSUER",
                        Tokens.ISSUER,
                        "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
                        key.toString(),
                        "REPLICATEDLOG_ROLES_CLAIM",
                        "realm_access.roles",
                        "REPLICATEDLOG_SUBJECT_ROLES",
                        "system:serviceaccount:shop:orders=log-reader",
                        "REPLICATEDLOG_MAX_MESSAGE_BYTES",
                        Integer.toString(MAX_MESSAGE_BYTES))));
        cluster.restart();
        writer = cluster.primary().client().with(TOKENS.of("log-writer"));
        reader = cluster.primary().client().with(TOKENS.of("log-reader"));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> writer.append("first", 2).status() == 200);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void rememberMessages() {
        before = new ArrayList<>(reader.messages());
    }

    @AfterEach
    void assertMessagesUnchanged() {
        assertThat(reader.messages()).isEqualTo(before);
        assertThat(cluster.secondary(1).client().with(TOKENS.of("log-reader")).messages())
                .isEqualTo(before);
    }

    @Test
    void shouldRefuseRequestsWithoutAToken() {
        LogClient anonymous = cluster.primary().client();
        assertRefused(anonymous.append("x", 1), 401);
        assertRefused(anonymous.get("/api/v1/messages"), 401);
        assertRefused(anonymous.get("/api/v1/entries/0"), 401);
        assertRefused(anonymous.get("/api/v1/cluster"), 401);
        assertRefused(cluster.secondary(1).client().get("/api/v1/messages"), 401);
        assertThat(anonymous.append("x", 1).headers()).containsKey("www-authenticate");
    }

    @ParameterizedTest
    @CsvSource({"'', 200", "'bearer  ', 200", "'Digest ', 401"})
    void shouldTakeATokenWithAndWithoutItsScheme(String scheme, int status) {
        String authorization = "Authorization: " + scheme + TOKENS.of("log-reader") + "\r\n";

        assertThat(RawHttp.get(cluster.primary(), "/api/v1/cluster", HOST + authorization))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void shouldRefuseInvalidTokens() {
        String group = "log-admin";
        List<String> invalid = List.of(
                "no-token",
                SECRET,
                TOKENS.of(group) + "x",
                TOKENS.of(group, Tokens.ISSUER, Duration.ofHours(-1)),
                TOKENS.of(group, "https://somebody.else", Duration.ofHours(1)),
                new Tokens().of(group));
        for (String token : invalid) {
            LogClient client = cluster.primary().client().with(token);
            assertRefused(client.append("x", 1), 401);
            assertRefused(client.get("/api/v1/messages"), 401);
        }
    }

    @Test
    void shouldRefuseRequestsThatTheRoleDoesNotAllow() {
        assertRefused(reader.append("x", 1), 403);
        assertRefused(writer.get("/api/v1/messages"), 403);
        assertRefused(
                cluster.primary().client().with(TOKENS.of("another-group")).get("/api/v1/cluster"), 403);
        LogClient admin = cluster.primary().client().with(TOKENS.of("log-admin"));
        assertThat(admin.get("/api/v1/messages").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | "sub":"1","preferred_username":"bob","realm_access":{"roles":["offline_access","log-reader"]}
            200 | "preferred_username":"bob","groups":["/log-reader"]
            200 | "sub":"system:serviceaccount:shop:orders","aud":["log"],"kubernetes.io":{"namespace":"shop"}
            200 | "upn":"bob","groups":["log-reader"]
            200 | "upn":"bob","groups":"log-reader"
            403 | "upn":"bob","groups":"others"
            403 | "sub":"system:serviceaccount:shop:default"
            403 | "sub":"1","upn":"system:serviceaccount:shop:orders"
            403 | "sub":"log-reader","roles":["log-reader"],"groups":["/team/log-reader"]
            401 | "groups":["log-reader"]
            """)
    void shouldFindTheRolesInTokensOfOtherShapes(int status, String claims) {
        LogClient client = cluster.secondary(1).client().with(TOKENS.with(claims));

        assertThat(client.get("/api/v1/entries?waitMs=1").status()).isEqualTo(status);
        assertThat(client.get("/api/v1/cluster/primary").status()).isEqualTo(status);
        assertRefused(client.append("x", 1), status == 401 ? 401 : 403);
    }

    @Test
    void shouldAcceptInternalCallsOnlyFromNodes() {
        LogClient stranger = cluster.secondary(1).client();
        String entry = "{\"order\":%d,\"message\":\"forged\"}".formatted(before.size());
        String vote = "{\"epoch\":9999999999999,\"candidate\":\"%s\",\"url\":\"http://stranger:8080\"}"
                .formatted(new UUID(1, 1));
        List<LogClient> strangers =
                List.of(stranger, stranger.with("a-secret-of-another-cluster"), stranger.with(TOKENS.of("log-admin")));
        for (LogClient client : strangers) {
            assertRefused(client.post("/api/v1/internal/replicate", entry), 401);
            assertRefused(client.post("/api/v1/internal/promise", vote), 401);
            assertRefused(client.get("/api/v1/internal/records?from=0"), 401);
            assertRefused(client.post("/api/v1/internal/channel/acknowledgements?id=" + new UUID(1, 1), ""), 401);
            assertRefused(client.post("/api/v1/internal/channel/batches?id=" + new UUID(1, 1), ""), 401);
        }
        assertThat(stranger.with(SECRET).get("/api/v1/internal/records?from=0").status())
                .isEqualTo(200);
    }

    @Test
    void shouldServeHealthAndMetricsWithoutAToken() {
        for (String check :
                List.of("/health", "/health/live", "/health/ready", "/health/started", "/api/v1/ready", "/metrics")) {
            assertThat(cluster.primary().client().get(check).status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "//api/v1/messages",
                "/api//v1/messages",
                "/api/v1/messages/",
                "/api/v1/messages;x",
                "/api/v1/messages;x=/api/v1/internal/",
                "/api;x/v1/messages",
                "/api/v1/internal/../messages",
                "/api/v1/internal/%2e%2e/messages",
                "/api/v1/%6dessages",
                "/api/v1/messages?/api/v1/internal/",
                "/API/v1/messages",
                "/api/v1/internal/records",
                "//api/v1/internal/records",
                "/api/v1/internal;x/records",
                "/api/v1/./internal/records",
                "/api/v1/internal%2frecords",
                "/api/test/clean",
                "/WEB-INF/web.xml",
                "/WEB-INF/classes/META-INF/microprofile-config.properties",
                "/..%2fserver.xml",
                "/console/..%2f..%2fserver.xml"
            })
    void shouldRefuseManipulatedPaths(String path) {
        for (LibertyNode node : cluster.nodes()) {
            String answer = RawHttp.get(node, path, HOST);
            assertThat(answer).matches("(?s)HTTP/1.1 (400|401|404) .*");
            assertLeaksNothing(answer);
        }
    }

    /** The token was valid when the client opened the stream or started to wait. */
    @Test
    void shouldNotSendNewEntriesAfterTheTokenHasExpired() {
        String token = TOKENS.of("log-reader", Tokens.ISSUER, Duration.ofSeconds(5));
        String authorization = "Authorization: Bearer " + token + "\r\nConnection: close\r\n";
        CompletableFuture<Answer> waits = cluster.primary()
                .client()
                .with(token)
                .sendAsync(cluster.primary()
                        .client()
                        .with(token)
                        .request("/api/v1/entries?from=end&waitMs=60000")
                        .GET()
                        .build());
        try (EventClient events = new EventClient(cluster.primary().url(), "?from=end", authorization)) {
            assertThat(events.status()).contains(" 200 ");
            events.awaitEnd(Duration.ofSeconds(20));
            assertThat(waits).succeedsWithin(Duration.ofSeconds(20)).satisfies(answer -> {
                assertThat(answer.status()).isEqualTo(200);
                assertThat(answer.json().getJsonArray("entries")).isEmpty();
            });
        }
        try (EventClient again = new EventClient(cluster.primary().url(), "?from=end", authorization)) {
            assertThat(again.status())
                    .as("also while the platform still accepts the token")
                    .contains(" 401 ");
        }
    }

    /** The page contains no data; it must request all data with a token. */
    @Test
    void shouldServeTheEmptyConsoleWithoutAToken() {
        Answer page = cluster.primary().client().get("/");

        assertThat(page.status()).isEqualTo(200);
        assertThat(page.body())
                .contains("requires a bearer token")
                .doesNotContain(cluster.primary().url());
    }

    @Test
    void shouldRefuseLargeRequestsAndOtherMediaTypes() {
        assertRefused(writer.append("x".repeat(MAX_MESSAGE_BYTES + 1), 1), 413);
        assertRefused(writer.append("x".repeat(10 * MAX_MESSAGE_BYTES), 1), 413);
        assertRefused(
                writer.send(writer.request("/api/v1/append")
                        .header("Content-Type", "text/xml")
                        .POST(HttpRequest.BodyPublishers.ofString("<message/>"))
                        .build()),
                415);
        String many = IntStream.range(0, 200)
                .mapToObj(i -> "X-Header-" + i + ": x\r\n")
                .collect(joining());
        String large = "X-Header: " + "x".repeat(33_000) + "\r\n";
        for (String headers : List.of(many, large)) {
            String answer = RawHttp.get(cluster.primary(), "/health/live", HOST + headers);
            assertThat(answer).doesNotStartWith("HTTP/1.1 2");
            assertLeaksNothing(answer);
        }
    }

    /** Half of the senders declare the length of the body, half send it in chunks. */
    @Test
    void shouldServeOtherClientsDespiteSlowSenders() throws IOException {
        List<SlowSender> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 200; i++) {
                slow.add(new SlowSender("Content-Length: 1000", "{", " "));
                slow.add(new SlowSender("Transfer-Encoding: chunked", "1\r\n{\r\n", "1\r\n \r\n"));
            }
            for (int second = 0; second < 15; second++) {
                slow.forEach(SlowSender::drip);
                long startedAt = System.nanoTime();
                for (int i = 0; i < 20; i++) {
                    String message = "good " + second + " " + i;
                    assertThat(writer.append(message, 2).status()).isEqualTo(200);
                    before.add(message);
                }
                Duration took = Duration.ofNanos(System.nanoTime() - startedAt);
                assertThat(took).as("20 appends of a good client").isLessThan(Duration.ofSeconds(5));
                Pause.ofMs(1_000 - took.toMillis());
            }
            // The node has answered every slow sender and closed its connection: no sender keeps its place forever.
            assertThat(slow).allSatisfy(sender -> {
                assertThat(sender.answer()).startsWith("HTTP/1.1 408").contains("problem:too-slow");
                assertLeaksNothing(sender.answer());
            });
        } finally {
            for (SlowSender sender : slow) {
                sender.close();
            }
        }
    }

    /** Starts an append, and sends a little more of it now and then. */
    private static final class SlowSender implements AutoCloseable {

        private final Socket socket;
        private final byte[] drop;
        private String answer;

        private SlowSender(String framing, String first, String drop) throws IOException {
            this.drop = drop.getBytes(US_ASCII);
            socket = RawHttp.connect(cluster.primary());
            String head = "POST /api/v1/append HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                    + "Authorization: Bearer " + TOKENS.of("log-writer") + "\r\n" + framing + "\r\n\r\n";
            socket.getOutputStream().write((head + first).getBytes(US_ASCII));
        }

        private void drip() {
            try {
                socket.getOutputStream().write(drop);
            } catch (IOException e) {
                // The node has closed the connection.
            }
        }

        private String answer() throws IOException {
            if (answer == null) {
                answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
            }
            return answer;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    void shouldNotRevealTheServerSoftware() {
        Answer answer = reader.get("/api/v1/cluster");
        assertThat(answer.headers()).doesNotContainKeys("server", "x-powered-by", "set-cookie");
    }

    @Test
    void shouldLetOnlyPagesOfConfiguredSitesReadAnswers() {
        assertThat(fromPageOf(FRIEND)).startsWith("HTTP/1.1 200").contains(ALLOWED_ORIGIN + FRIEND + "\r\n");
        assertThat(fromPageOf("https://elsewhere.example")).doesNotContainIgnoringCase(ALLOWED_ORIGIN);
        assertThat(fromPageOf("null")).doesNotContainIgnoringCase(ALLOWED_ORIGIN);
    }

    private static String fromPageOf(String origin) {
        return RawHttp.get(
                cluster.primary(),
                "/api/v1/cluster",
                HOST + "Authorization: Bearer " + TOKENS.of("log-reader") + "\r\nOrigin: " + origin + "\r\n");
    }

    private static void assertRefused(Answer answer, int status) {
        assertThat(answer.status()).isEqualTo(status);
        assertLeaksNothing(answer.body());
    }

    private static void assertLeaksNothing(String answer) {
        assertThat(answer)
                .doesNotContain("Exception", "\tat ", "com.ibm", "openliberty", "io.replicatedlog", "first", SECRET);
    }
}
