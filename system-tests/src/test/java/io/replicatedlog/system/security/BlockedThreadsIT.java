package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.ProcessUsage;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import io.replicatedlog.system.fixture.StalledClients;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each way to hold a thread of a node, against three nodes with TLS and tokens: heartbeats, replication and other
 * clients go on. A new route or call that can wait for something outside the node gets a row in {@link #ways}.
 */
@ExtendWith(SharedSecuredCluster.class)
@Alone
class BlockedThreadsIT {

    private static final int MAX_SLOW_SENDERS = 1_000;

    /** More than twice the normal number of threads. */
    private static final int MANY = 40;

    /** The platform threads of a node at rest, its pools, and the carriers of its virtual threads. Fewer than the slow senders. */
    private static final int MAX_THREADS = 900;

    /** A blocked node answers after 10 s or more, when the server gives a connection up. */
    private static final Duration PROMPT = Duration.ofSeconds(3);

    private static final Duration WATCHED = Duration.ofSeconds(3);

    private static SecuredCluster cluster;
    private static Member primary;
    private static Member secondary;
    private static Member other;

    /** Ends what a way has begun. */
    private static final List<AutoCloseable> HELD = new CopyOnWriteArrayList<>();

    private static final ScheduledExecutorService DRIPS = Executors.newSingleThreadScheduledExecutor();
    private static Socket endless;

    private interface Way {
        void begin() throws Exception;
    }

    @BeforeAll
    static void start(SecuredCluster shared) throws Exception {
        cluster = shared;
        Member first = cluster.awaitPrimary();
        endless = dripWithoutEnd(cluster.members.stream()
                .filter(member -> member != first)
                .findFirst()
                .orElseThrow());
        LogClient admin = first.admin();
        for (int megabytes = 0; megabytes < 8; megabytes++) {
            assertThat(admin.post("/api/v1/append", LogClient.bulk("x".repeat(10_000), 100, 3))
                            .status())
                    .isEqualTo(200);
        }
    }

    /** A body that never ends is checked last, because its limit is a minute. */
    @AfterAll
    static void stop() throws IOException {
        try (Socket socket = endless) {
            assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
                    .isEqualTo("HTTP/1.1 408");
        } finally {
            DRIPS.shutdownNow();
        }
    }

    /** Sends only the framing of a chunk, a byte at a time, and so never pauses. */
    private static Socket dripWithoutEnd(Member node) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(node.node().url()).getPort());
        socket.setSoTimeout(75_000);
        String head = post("/api/v1/append") + token()
                + "Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n10;";
        socket.getOutputStream().write(head.getBytes(UTF_8));
        DRIPS.scheduleWithFixedDelay(
                () -> {
                    try {
                        socket.getOutputStream().write('a');
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                2,
                2,
                TimeUnit.SECONDS);
        return socket;
    }

    @BeforeEach
    void findRoles() {
        primary = cluster.awaitPrimary();
        List<Member> others =
                cluster.members.stream().filter(member -> member != primary).toList();
        secondary = others.get(0);
        other = others.get(1);
    }

    @AfterEach
    void release() {
        Closing.all(HELD);
        HELD.clear();
    }

    static Stream<Named<Way>> ways() {
        String large = "Content-Type: application/json\r\nContent-Length: 100000\r\n\r\n{";
        String small = large.replace("100000", "1000"); // the heap for bodies has room for any number of these
        String lines = "{\"message\":\"x\",\"w\":1}\n".repeat(1_000);
        return Stream.of(
                Named.of("many streams of HTTP/2", BlockedThreadsIT::loadTheConsole),
                Named.of(
                        "slow readers of the server's files",
                        () -> stall(MANY, get(largeFile(), "").repeat(4))),
                Named.of("slow readers of the log", () -> stall(MANY, get("/api/v1/messages", token()))),
                Named.of(
                        "slow readers of events",
                        () -> stall(MANY, get("/api/v1/entries?from=0", token() + "Accept: text/event-stream\r\n"))),
                Named.of("slow readers of answers to appends", () -> stallAnswers(lines)),
                Named.of(
                        "more slow senders than the limit",
                        () -> connect(primary, MAX_SLOW_SENDERS + MANY, post("/api/v1/append") + token() + small)),
                Named.of("slow senders of large bodies", () -> stall(MANY, post("/api/v1/append") + token() + large)),
                Named.of("slow senders of events", () -> stall(MANY, post("/api/v1/ingest/t") + token() + large)),
                Named.of("slow senders without a token", () -> stall(MANY, post("/api/v1/append") + large)),
                Named.of("slow senders to the server's own paths", () -> {
                    stall(MANY, "GET /health/live HTTP/1.1\r\nHost: localhost\r\n" + large);
                    stall(MANY, post("/metrics") + large.replace("json", "x-www-form-urlencoded"));
                }),
                Named.of("a silent issuer", BlockedThreadsIT::silenceTheIssuer),
                Named.of("blocked replication", BlockedThreadsIT::blockReplication),
                Named.of(
                        "slow readers of channels",
                        () -> stall(
                                MANY,
                                post("/api/v1/internal/channel/acknowledgements?id=" + new UUID(1, 1))
                                        + "Authorization: Bearer a-secret-of-the-cluster\r\nContent-Length: 0\r\n\r\n")),
                Named.of("a frozen secondary", () -> {
                    HELD.add(other.node()::thaw);
                    other.node().freeze();
                    for (int i = 0; i < MANY; i++) {
                        secondary.admin().appendAsync("waits", 3);
                    }
                }));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void shouldGoOnDespite(Way way) throws Exception {
        long epoch = epoch(primary);
        int logged = primary.node().log().length();

        way.begin();
        long longestMs = 0;
        long mostThreads = 0;
        for (long end = System.nanoTime() + WATCHED.toNanos(); System.nanoTime() < end; Pause.ofMs(50)) {
            for (Member node : List.of(primary, secondary)) {
                longestMs = Math.max(longestMs, prompt(() -> node.admin().append("another client", 2)));
                longestMs = Math.max(longestMs, prompt(() -> node.admin().get("/health/live")));
                longestMs = Math.max(longestMs, prompt(() -> node.admin().get("/api/v1/entries?limit=1")));
                mostThreads =
                        Math.max(mostThreads, ProcessUsage.of(node.node().pid()).threads());
            }
        }

        System.out.println("The slowest answer took " + longestMs + " ms, with up to " + mostThreads + " threads");
        assertThat(mostThreads).as("the threads of a node's process").isLessThan(MAX_THREADS);
        assertThat(epoch(primary)).as("no election").isEqualTo(epoch);
        assertThat(primary.node().log().substring(logged)).doesNotContain(secondary.url() + " is UNHEALTHY");
    }

    /** The election is the point here. Requests that went to the frozen node must end, and hold up nothing else. */
    @Test
    void shouldAnswerCommandsThatWentToAFrozenPrimary() {
        HELD.add(primary.node()::thaw);
        primary.node().freeze();
        List<CompletableFuture<Answer>> trims = IntStream.range(0, MANY)
                .mapToObj(i -> secondary.admin().postAsync("/api/v1/trim", "{\"before\":0}"))
                .toList();

        await().atMost(Duration.ofSeconds(30)).until(() -> {
            prompt(() -> secondary.admin().get("/health/live"));
            return secondary.admin().append("after the election", 2).status() == 200;
        });

        assertThat(trims)
                .allSatisfy(trim -> assertThat(trim.join().problem()).isIn("outcome-unknown", "primary-unknown"));
    }

    @Test
    void shouldSayWhyItRefusesAToken() {
        LogClient client = secondary.admin();
        double before = Metrics.of(client).value("replicatedlog_refused_requests_total");

        Answer expired = client.with(cluster.tokens.of("log-writer", Tokens.ISSUER, Duration.ofHours(-1)))
                .post("/api/v1/ingest/t", "{}");
        Answer reader = client.with(cluster.tokens.of("log-reader")).append("x", 1);

        assertThat(expired.status()).isEqualTo(401);
        assertThat(expired.headers().get("www-authenticate"))
                .singleElement()
                .asString()
                .startsWith("Bearer error=\"invalid_token\", error_description=\"The token expired at 20");
        assertThat(reader.status()).isEqualTo(403);
        assertThat(reader.json().getString("detail")).contains("log-writer");
        assertThat(secondary.node().log())
                .contains("/api/v1/ingest/t of alice [log-writer] from groups, expired-token: The token expired at");
        assertThat(Metrics.of(client).value("replicatedlog_refused_requests_total"))
                .isEqualTo(before + 2);
    }

    @Test
    void shouldAcceptATokenWithManyGroupsAtASecondary() {
        String groups = IntStream.range(0, 200)
                .mapToObj(i -> "\"" + new UUID(i, i) + "\",")
                .reduce("", String::concat);
        String token =
                cluster.tokens.with("\"sub\":\"a\",\"realm\":\"/alpha\",\"groups\":[" + groups + "\"log-writer\"]");

        assertThat(secondary.admin().with(token).append("many groups", 2).status())
                .isEqualTo(200);
    }

    /** @return the time of the answer, in milliseconds */
    private static long prompt(Supplier<Answer> request) {
        long startNs = System.nanoTime();
        Answer answer = request.get();
        Duration took = Duration.ofNanos(System.nanoTime() - startNs);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(took).isLessThan(PROMPT);
        return took.toMillis();
    }

    private static long epoch(Member node) {
        return node.admin().cluster().getJsonNumber("epoch").longValue();
    }

    /** A client that offers HTTP/2 gets all files, over HTTP/1.1. */
    private static void loadTheConsole() {
        HttpClient browser = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_2)
                .sslContext(cluster.trust)
                .build();
        HttpRequest script = HttpRequest.newBuilder(URI.create(primary.url() + "/console/console.js"))
                .build();
        for (int round = 0; round < 5; round++) {
            List<CompletableFuture<HttpResponse<String>>> files = IntStream.range(0, MANY)
                    .mapToObj(i -> browser.sendAsync(script, HttpResponse.BodyHandlers.ofString()))
                    .toList();
            assertThat(files)
                    .allSatisfy(file -> assertThat(file)
                            .succeedsWithin(Duration.ofSeconds(20))
                            .returns(200, HttpResponse::statusCode)
                            .returns(HttpClient.Version.HTTP_1_1, HttpResponse::version));
        }
    }

    /** The script of the server's page for OpenAPI, which has more than a megabyte. */
    private static String largeFile() {
        Matcher script = Pattern.compile("[\\w-]*bundle[\\w-]*\\.js")
                .matcher(primary.admin().get("/openapi/ui/").body());
        assertThat(script.find()).isTrue();
        return "/openapi/ui/" + script.group();
    }

    private static void silenceTheIssuer() {
        HELD.add(cluster.issuer.silence());
        for (int i = 0; i < MANY; i++) {
            String unknown = new Tokens(cluster.tokens, "unknown-" + i).of("log-writer");
            assertThat(primary.admin().with(unknown).append("x", 1).status()).isEqualTo(503);
        }
        prompt(() -> primary.admin()
                .with(cluster.tokens.with("\"sub\":\"new\",\"groups\":[\"log-writer\"]"))
                .append("a new token of a known key", 2));
    }

    private static void blockReplication() {
        String path = "/api/test/replication_block";
        HELD.add(() -> other.admin().post(path, "{\"enable\":false}"));
        other.admin().post(path, "{\"enable\":true}");
        LogClient node = other.admin().with("a-secret-of-the-cluster");
        for (int i = 0; i < MANY; i++) {
            node.postAsync("/api/v1/internal/replicate", "{}");
        }
        prompt(() -> other.admin().get("/health/started"));
    }

    /** Sends appends whose answers are larger than the buffers of a connection, and reads none. */
    private static void stallAnswers(String lines) throws IOException {
        String request = post("/api/v1/appends") + token() + "Content-Type: application/x-ndjson\r\nContent-Length: "
                + lines.length() + "\r\n\r\n" + lines;
        connect(primary, 20, request.repeat(4));
    }

    private static void stall(int connections, String request) throws IOException {
        connect(primary, connections, request);
        connect(secondary, connections, request);
    }

    private static void connect(Member node, int connections, String text) {
        StalledClients clients = new StalledClients(cluster.trust);
        HELD.add(clients);
        clients.connect(node.url(), connections, text);
    }

    private static String get(String path, String headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
    }

    private static String post(String path) {
        return "POST " + path + " HTTP/1.1\r\nHost: localhost\r\n";
    }

    private static String token() {
        return "Authorization: Bearer " + cluster.tokens.of("log-admin") + "\r\n";
    }
}
