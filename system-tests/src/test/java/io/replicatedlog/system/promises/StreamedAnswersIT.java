package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.BitFlip;
import io.replicatedlog.system.fixture.Download;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every streamed answer against every reason to give it up: the client gets everything, or sees a failure. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
class StreamedAnswersIT {

    private static final int TLS_PORT = 18_453;

    /** The log has 30 MB: much more than the buffers of a connection, also after a first page of 16 MiB. */
    private static final int ENTRIES = 600;

    private static final String MESSAGE = "m".repeat(50_000);

    private static final String JSON = "application/json";
    private static final String LINES = "application/x-ndjson";
    private static final String EVENTS = "text/event-stream";
    private static final String CSV = "text/csv";

    record Answer(String path, String type) {}

    private static final Answer BACKUP = new Answer("/api/v1/backup", "application/octet-stream");
    private static final Answer LOG_LINES = new Answer("/api/v1/entries", LINES);
    private static final Answer LOG_EVENTS = new Answer("/api/v1/entries", EVENTS);

    /** The node reads this page before it sends the first byte, so only a stop can interrupt it. */
    private static final Answer STREAM_PAGE = new Answer("/api/v1/streams/{name}", JSON);

    static final List<Answer> STREAMED = List.of(
            BACKUP,
            LOG_LINES,
            LOG_EVENTS,
            STREAM_PAGE,
            new Answer("/api/v1/messages", JSON),
            new Answer("/api/v1/entries", JSON),
            new Answer("/api/v1/entries", CSV),
            new Answer("/api/v1/streams/{name}", CSV),
            new Answer("/api/v1/streams/{name}", LINES),
            new Answer("/api/v1/streams/{name}", EVENTS));

    /** Documents that are complete before the node sends them. */
    static final Set<String> NOT_STREAMED = Set.of(
            "/api/v1/entries/{offset}",
            "/api/v1/streams",
            "/api/v1/cluster",
            "/api/v1/cluster/primary",
            "/api/v1/ready",
            "/api/v1/ages",
            "/api/v1/history",
            "/api/v1/rules",
            "/api/v1/consumers",
            "/api/v1/consumers/{name}");

    private record Protocol(String option, boolean isTls) {}

    private static final Protocol USUAL = new Protocol("--http1.1", false);

    private static final List<Protocol> OTHERS = List.of(
            new Protocol("--http1.0", false),
            new Protocol("-HConnection:close", false),
            new Protocol("--http1.0", true),
            new Protocol("--http1.1", true));

    private enum Reason {
        TRIM("event: trimmed"),
        REPLACED_LOG("event: cut"),
        DAMAGE(null),
        STOP(null);

        /** The line with which server-sent events report the loss and continue; {@code null} if they break off. */
        private final String event;

        Reason(String event) {
            this.event = event;
        }
    }

    private record Case(Answer answer, Protocol protocol) {}

    private static KeyStores stores;
    private static LibertyNode node;
    private static LogClient client;

    private final List<Download> downloads = new ArrayList<>();

    @BeforeAll
    static void prepare() {
        stores =
                new KeyStores(Path.of("target", "system-tests", "streamed-keys").toAbsolutePath());
        node = LibertyCluster.node(
                "streamed",
                "node",
                Map.of(
                        "TLS",
                        "on",
                        "HTTPS_PORT",
                        Integer.toString(TLS_PORT),
                        "TLS_KEY_STORE",
                        stores.node("node", "ip:127.0.0.1").toString(),
                        "TLS_TRUST_STORE",
                        stores.trust().toString(),
                        "TLS_KEY_STORE_PASSWORD",
                        KeyStores.PASSWORD,
                        "REPLICATEDLOG_TESTING_API_ENABLED",
                        "true",
                        "REPLICATEDLOG_RETENTION_BYTES",
                        "31000000"));
        node.advertise("https://127.0.0.1:" + TLS_PORT);
        client = node.client();
    }

    @BeforeEach
    void fillANewLog() {
        if (!node.isRunning()) {
            if (Files.exists(node.data())) {
                node.moveDataAway();
            }
            node.launch().awaitReady();
        }
        await().atMost(Duration.ofSeconds(60)).until(node::leads);
        replaceLog();
    }

    @AfterEach
    void endDownloads() {
        downloads.forEach(Download::close);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Runs last, because its last reason leaves the node stopped. */
    @ParameterizedTest
    @EnumSource
    @Order(Order.DEFAULT + 1)
    void shouldSendEverythingOrFail(Reason reason) throws IOException, InterruptedException {
        Download command =
                started(Download.command("backup", "--url", node.url(), "-")).awaitBegin();
        Map<Case, Download> cases = new LinkedHashMap<>();
        Stream.concat(
                        STREAMED.stream().map(answer -> new Case(answer, USUAL)),
                        OTHERS.stream()
                                .flatMap(other -> Stream.of(new Case(LOG_LINES, other), new Case(LOG_EVENTS, other))))
                .forEach(one -> cases.put(one, curl(one)));
        InputStream javaPage = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(client.request("/api/v1/entries").build(), HttpResponse.BodyHandlers.ofInputStream())
                .body();
        cases.values().forEach(Download::awaitBegin);

        cause(reason);

        SoftAssertions softly = new SoftAssertions();
        cases.forEach((one, download) -> {
            if (one.answer().type().equals(EVENTS) && reason.event != null) {
                softly.assertThat(download.reaches(reason.event))
                        .as("%s reports the loss", one)
                        .isTrue();
                return;
            }
            Download.Result result = download.finish();
            if (one.answer().equals(STREAM_PAGE) && reason != Reason.STOP) {
                softly.assertThat(result.status()).as("%s", one).isZero();
                softly.assertThat(tail(result)).as("%s", one).contains("\"next\":");
            } else {
                // curl: a partial file, or a failure of the connection
                softly.assertThat(result.status())
                        .as("%s: %s", one, result.errors())
                        .isIn(18, 56);
            }
        });
        softly.assertThatIOException().isThrownBy(() -> javaPage.transferTo(OutputStream.nullOutputStream()));
        softly.assertThat(command.finish().status()).as("the backup command").isEqualTo(1);
        softly.assertThat(node.logSinceStart()).doesNotContain("cannot break connections", "FFDC1015I", "SRVE0777E");
        if (reason == Reason.DAMAGE) {
            softly.assertThat(client.get("/api/v1/messages").status()).isEqualTo(503);
            node.kill();
        }
        softly.assertAll();
    }

    private static void cause(Reason reason) {
        switch (reason) {
            case TRIM ->
                assertThat(client.post("/api/v1/trim", "{\"before\":" + (ENTRIES - 1) + "}")
                                .status())
                        .isEqualTo(200);
            case REPLACED_LOG -> replaceLog();
            case DAMAGE -> {
                BitFlip.in(node.lastSegment(), 500L * MESSAGE.length());
                assertThat(client.get("/api/v1/entries?from=498&limit=10").status())
                        .isEqualTo(503);
            }
            case STOP -> node.stop();
        }
    }

    @Test
    void shouldFinishInEveryProtocol() {
        for (Protocol protocol : OTHERS) {
            Download.Result result = curl(new Case(LOG_LINES, protocol)).finish();

            assertThat(result.status()).as("%s: %s", protocol, result.errors()).isZero();
            assertThat(result.output()
                            .lines()
                            .filter(line -> !line.contains("log:rules"))
                            .count())
                    .as("%s", protocol)
                    .isEqualTo(ENTRIES);
        }
    }

    @Test
    void shouldFinishASlowBackupOfALogAtItsRetentionLimit(@TempDir Path directory) throws IOException {
        Download backup = curl(new Case(BACKUP, USUAL)).awaitBegin();
        fill();
        await("retention has trimmed what the backup has read")
                .atMost(Duration.ofSeconds(20))
                .until(() -> client.cluster().getInt("start") > 0);

        Download.Result result = backup.finish();

        assertThat(result.status()).as(result.errors()).isZero();
        Path file = Files.writeString(directory.resolve("backup"), result.output(), ISO_8859_1);
        assertThat(Download.command("check", file.toString()).finish().output())
                .containsPattern("from offset 0 to before " + ENTRIES / 10 + "[0-9] "); // with the entries of the rules
        await("retention catches up")
                .atMost(Duration.ofSeconds(20))
                .until(() -> client.cluster().getInt("start") > 550);
    }

    private static void replaceLog() {
        assertThat(client.post("/api/test/clean", "").status()).isEqualTo(200);
        fill();
    }

    private static void fill() {
        for (int i = 0; i < ENTRIES / 100; i++) {
            assertThat(client.post("/api/v1/streams/s", LogClient.bulk(MESSAGE, 100, 1))
                            .status())
                    .isEqualTo(200);
        }
    }

    private Download curl(Case one) {
        return started(Download.curl(List.of(
                "-f",
                one.protocol().option().equals("--http1.0")
                        ? "--no-alpn"
                        : "--alpn", // Liberty does not negotiate HTTP/1.0
                one.protocol().option(),
                "--cacert",
                stores.directory().resolve("authority.pem").toString(),
                "-HAccept:" + one.answer().type(),
                (one.protocol().isTls() ? "https://127.0.0.1:" + TLS_PORT : node.url())
                        + one.answer().path().replace("{name}", "s")
                        + (one.answer().type().equals(CSV) ? "?as=csv" : ""))));
    }

    private Download started(Download download) {
        downloads.add(download);
        return download;
    }

    private static String tail(Download.Result result) {
        return result.output().substring(Math.max(0, result.output().length() - 100));
    }
}
