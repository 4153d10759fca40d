package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Malformed paths, large bodies, slow senders and foreign pages against nodes with tokens. {@link TokensIT} checks the tokens. */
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
                        "MP_JWT_VERIFY_AUDIENCES",
                        "ALL_AUDIENCES",
                        "MP_JWT_VERIFY_ISSUER",
                        Tokens.ISSUER,
                        "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
                        key.toString(),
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
