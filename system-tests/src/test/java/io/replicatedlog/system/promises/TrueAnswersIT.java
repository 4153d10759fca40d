package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.backup.Restore;
import io.replicatedlog.released.Release;
import io.replicatedlog.system.faults.Cuts;
import io.replicatedlog.system.faults.FaultyLink;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleasedPackages;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A primary that is cut off from the other nodes, but not from its clients, states nothing about the log. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Alone
@Gate
class TrueAnswersIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int MAX_STREAMS = 30;
    private static final int YOUNG_ENTRIES = 500;
    private static final String OTHER_LOG = new UUID(1, 1).toString();
    private static final String ERASE = "POST /api/v1/erase";
    private static final String TRIM = "POST /api/v1/trim";
    private static final String APPEND = "POST /api/v1/streams/account";
    private static final String LINES = "POST /api/v1/appends";
    private static final String MESSAGE = "{\"message\":\"never stored\",\"timeoutMs\":2000}";

    /**
     * A request whose answer follows from the log. In its texts, {@code PRIMARY} and {@code ABSENT} stand for the URLs of the
     * primary and of a member that is cut off, and {@code STRANGER} for one at which no node listens.
     *
     * @param type of the problem; {@code null} for a success
     */
    record Row(String type, String route, String body, String... headers) {}

    /** {@link TrueAnswersTableTest} checks that no type of problem is missing. */
    static final List<Row> TABLE = List.of(
            new Row("end-moved", APPEND, MESSAGE, "If-None-Match", "*"),
            new Row("end-moved", APPEND, MESSAGE.replace("{", "{\"w\":1,"), "If-Match", "\"999999\""),
            new Row("end-moved", "POST /api/v1/append", MESSAGE, "If-Match", "\"1\""),
            new Row("end-moved", LINES, MESSAGE.replace("{", "{\"stream\":\"account\",\"expect\":{\"account\":null},")),
            new Row("key-reused", APPEND, MESSAGE, "Idempotency-Key", "used"),
            new Row("key-reused", "POST /api/v1/ingest/account", "{\"other\":1}", "Idempotency-Key", "ingested"),
            new Row("key-forgotten", APPEND, MESSAGE, "Idempotency-Key", "old", "Idempotency-Since", "0"),
            new Row("too-many-streams", "POST /api/v1/streams/one-too-many", MESSAGE),
            new Row("log-replaced", APPEND, MESSAGE, "Log-Id", OTHER_LOG),
            new Row("log-replaced", "GET /api/v1/entries?level=linearizable", "", "Log-Id", OTHER_LOG),
            new Row("log-replaced", "GET /api/v1/backup", "", "Log-Id", OTHER_LOG),
            new Row("trimmed", "GET /api/v1/entries?level=linearizable&from=0", ""),
            new Row("trimmed", ERASE, "{\"offset\":0}"),
            new Row("nothing-to-erase", ERASE, "{\"streams\":\"customer-17\"}"),
            new Row("cannot-erase", ERASE, "{\"streams\":\"audit\"}"),
            new Row("beyond-committed", ERASE, "{\"offset\":999999}"),
            new Row("cannot-trim", TRIM, "{\"before\":" + YOUNG_ENTRIES + "}"),
            new Row("cannot-change-rules", "POST /api/v1/rules", "{\"remove\":[\"hold account\"]}"),
            new Row(null, "POST /api/v1/rules", "{\"add\":[\"protect audit\"]}"),
            new Row(null, "GET /api/v1/rules", ""),
            new Row("beyond-committed", TRIM, "{\"before\":999999}"),
            new Row("beyond-committed", "GET /api/v1/backup?from=999999", ""),
            new Row("members-unchanged", "POST /api/v1/cluster/nodes", "{\"url\":\"STRANGER\"}"),
            new Row("not-found", "DELETE /api/v1/cluster/nodes?url=STRANGER", ""),
            new Row("not-found", "POST /api/v1/cluster/primary", "{\"node\":\"STRANGER\"}"),
            new Row("cannot-lead", "POST /api/v1/cluster/primary", "{\"node\":\"ABSENT\"}"),
            new Row(null, ERASE, "{\"streams\":\"account\",\"dryRun\":true}"),
            new Row(null, TRIM, "{\"before\":0}"),
            new Row(null, "GET /api/v1/consumers", ""),
            new Row(null, "POST /api/v1/consumers/c/rewind", "{\"to\":\"end\",\"streams\":\"a\",\"dryRun\":true}"),
            new Row("no-such-consumer", "GET /api/v1/consumers/c", ""),
            new Row("no-such-consumer", "DELETE /api/v1/consumers/c", ""),
            new Row("no-such-consumer", "POST /api/v1/consumers/c/set-aside", "{\"offset\":1}"),
            new Row("no-such-consumer", "POST /api/v1/consumers/c/retry", "{}"),
            new Row("no-such-consumer", "POST /api/v1/consumers/c/dismiss", "{}"),
            new Row("cannot-change-consumer", "POST /api/v1/consumers/c/rewind", "{\"to\":999999}"),
            new Row(null, "POST /api/v1/cluster/nodes", "{\"url\":\"ABSENT\"}"),
            new Row(null, "POST /api/v1/cluster/primary", "{\"node\":\"PRIMARY\"}"));

    private static final List<String> LANGUAGES = List.of("python", "node", "java");

    /** The nodes forbid trims, so their log begins with this backup. It lacks its first entries. */
    private static final Path TRIMMED_BACKUP = Release.WITH_CONSUMERS.file("data/continued.backup");

    private static SecuredCluster cluster;
    private static Cuts cuts;

    /** With a quorum of 1, a deposed primary never turns read-only, which would hide its answers. */
    @BeforeAll
    static void start() throws Exception {
        cluster = new SecuredCluster(
                "true-answers",
                Map.of(
                        "REPLICATEDLOG_QUORUM",
                        "1",
                        "REPLICATEDLOG_PROTECT",
                        "audit",
                        "REPLICATEDLOG_TESTING_API_ENABLED",
                        "true",
                        "REPLICATEDLOG_KEEP",
                        "forever",
                        "REPLICATEDLOG_MAX_STREAMS",
                        Integer.toString(MAX_STREAMS)));
        cuts = new Cuts(cluster);
        Restore.run(TRIMMED_BACKUP, cluster.members.get(0).node().data());
        cluster.start();
        LogClient log = cluster.awaitPrimary().admin();
        log.post("/api/v1/append", LogClient.bulk("too young to trim", YOUNG_ENTRIES, "all"));
        send(log, new Row(null, APPEND, "{\"message\":\"kept\"}", "Idempotency-Key", "used"))
                .join();
        send(log, new Row(null, "POST /api/v1/ingest/account", "{}", "Idempotency-Key", "ingested"))
                .join();
        LANGUAGES.forEach(language -> log.append(language, "opened", "all", 5_000));
        for (int stream = 0; stream < MAX_STREAMS; stream++) {
            log.append("filler-" + stream, "", "all", 5_000);
        }
    }

    @AfterEach
    void heal() {
        cuts.heal();
    }

    @AfterAll
    static void stop() {
        Closing.all(List.of(cluster, cuts));
    }

    @Test
    void shouldGiveEachAnswerWithAMajority() {
        Member primary = cluster.awaitPrimary();
        List<Member> others =
                cluster.members.stream().filter(other -> !other.equals(primary)).toList();
        Member absent = others.get(0);
        Map<String, String> urls = urls(primary, absent);
        cuts.cutOff(absent);
        await().atMost(SOON)
                .until(() -> primary.admin().secondaries().stream()
                        .anyMatch(seen -> "UNHEALTHY".equals(seen.get("health"))));
        // One at a time: with a TLS handshake for each row at once, a busy secondary may not reach its primary in time.
        for (Member node : List.of(primary, others.get(1))) {
            for (Row row : TABLE) {
                Answer answer = ask(node, row, urls).join();
                assertThat(outcome(row, answer))
                        .as("%s at %s: %s", row, node.url(), answer.body())
                        .isEqualTo(row.type() == null ? "200" : "urn:replicated-log:problem:" + row.type());
            }
        }
    }

    @Test
    void shouldGiveNoAnswerAtADeposedPrimary() {
        Member primary = cluster.awaitPrimary();
        Member successor = cuts.depose(primary);
        successor.admin().append("account", "unknown to the former primary", "majority", 5_000);
        long end = primary.admin().end();
        long start = primary.admin().cluster().getInt("start");
        Answer trim = primary.admin().post("/api/v1/trim", "{\"before\":" + (start + 1) + "}");

        askAllAtOnce(primary, urls(primary, successor))
                .forEach((row, answer) -> assertThat(problem(row, answer))
                        .as("%s: %s", row, answer.body())
                        .containsEntry("status", Json.createValue(503))
                        .containsEntry("appended", Json.createValue("no")));
        assertThat(trim.status()).isEqualTo(503);
        assertThat(primary.admin().cluster())
                .containsEntry("role", Json.createValue("PRIMARY"))
                .containsEntry("mode", Json.createValue("READ_WRITE"))
                .containsEntry("start", Json.createValue(start))
                .containsEntry("end", Json.createValue(end));
        assertThat(primary.admin().post("/api/v1/append", "{}").status()).isEqualTo(400);
        assertThat(primary.admin()
                        .with(cluster.tokens.of("log-reader"))
                        .append("x", 2)
                        .status())
                .isEqualTo(403);
    }

    private static Map<String, String> urls(Member primary, Member absent) {
        return Map.of(
                "PRIMARY",
                primary.url(),
                "ABSENT",
                absent.url(),
                "STRANGER",
                "https://localhost:" + LibertyCluster.freePort());
    }

    private static Map<Row, Answer> askAllAtOnce(Member node, Map<String, String> urls) {
        Map<Row, CompletableFuture<Answer>> asked = new LinkedHashMap<>();
        TABLE.forEach(row -> asked.put(row, ask(node, row, urls)));
        Map<Row, Answer> answers = new LinkedHashMap<>();
        asked.forEach((row, answer) -> answers.put(row, answer.join()));
        return answers;
    }

    private static CompletableFuture<Answer> ask(Member node, Row row, Map<String, String> urls) {
        return send(node.admin(), new Row(row.type(), with(urls, row.route()), with(urls, row.body()), row.headers()));
    }

    private static String with(Map<String, String> urls, String text) {
        return urls.keySet().stream().reduce(text, (before, name) -> before.replace(name, urls.get(name)));
    }

    private static CompletableFuture<Answer> send(LogClient node, Row row) {
        String[] route = row.route().split(" ");
        HttpRequest.Builder request =
                node.request(route[1]).method(route[0], HttpRequest.BodyPublishers.ofString(row.body()));
        if (!row.body().isEmpty()) {
            request.header("Content-Type", LINES.equals(row.route()) ? "application/x-ndjson" : "application/json");
        }
        return node.sendAsync((row.headers().length == 0 ? request : request.headers(row.headers())).build());
    }

    /** The only line of {@code /api/v1/appends} is a document, too. */
    private static String outcome(Row row, Answer answer) {
        return row.type() == null
                ? Integer.toString(answer.status())
                : problem(row, answer).getString("type");
    }

    private static JsonObject problem(Row row, Answer answer) {
        assertThat(answer.body()).as("the answer to %s", row).contains("urn:replicated-log:problem:");
        return answer.json();
    }

    @Test
    void shouldRefuseALineForGoodIfALaterOneOutlastsACut() {
        Member primary = cluster.awaitPrimary();
        long end = primary.admin().end();
        cluster.members.forEach(cuts::cutOff);
        CompletableFuture<Answer> lines =
                send(primary.admin(), new Row(null, LINES, TABLE.get(3).body() + "\n{\"message\":\"later\"}"));
        await().atMost(SOON).until(() -> primary.admin().end() > end);

        Answer meanwhile = send(primary.admin(), TABLE.get(0)).join();
        cuts.heal();

        assertThat(meanwhile.status()).as(meanwhile.body()).isEqualTo(503);
        // An election may follow the cut. Then neither line has a final answer.
        assertThat(lines.join().body().lines())
                .satisfiesAnyOf(
                        both -> assertThat(both)
                                .satisfiesExactly(
                                        first -> assertThat(first).contains("end-moved"),
                                        second -> assertThat(second).contains("\"offset\":" + end)),
                        both -> assertThat(both)
                                .satisfiesExactly(
                                        first -> assertThat(first).contains("read-only"),
                                        second -> assertThat(second).contains("outcome-unknown")));
    }

    @Test
    void shouldNotLetTheTestingApiEmptyALogThatIsKept() {
        assertThat(cluster.members)
                .allSatisfy(member -> assertThat(
                                member.admin().post("/api/test/clean", "").body())
                        .contains("cannot be emptied", "keep=forever"));
    }

    @Test
    void shouldTellAClientWithoutTheRightToReadNoOffset() {
        LogClient writer = cluster.awaitPrimary().admin().with(cluster.tokens.named("bank", "log-writer:account"));

        JsonObject conflict = send(writer, TABLE.get(0)).join().json();

        assertThat(conflict.getInt("status")).isEqualTo(412);
        assertThat(conflict).doesNotContainKey("end");
    }

    /** Each client loses the answers of the successor, and so repeats its append at the former primary. */
    @Test
    void shouldLetTheClientsOfTheLastReleaseStoreEachDecisionOnce(@TempDir Path folder) throws IOException {
        ReleasedPackages packages = ReleasedPackages.unpack(folder);
        Map<Member, FaultyLink> links = new LinkedHashMap<>();
        cluster.members.forEach(node -> links.put(node, new FaultyLink("http://127.0.0.1:" + node.port())));
        Path step = Files.writeString(folder.resolve("step"), "0");
        Path programs = Path.of("system-tests/programs/deciding").toAbsolutePath();
        List<Program> clients = List.of(
                new Program(packages.python(programs + "/decide.py").toArray(String[]::new)),
                new Program(packages.node(programs.resolve("decide.js")).toArray(String[]::new)),
                Program.java(packages.classPath(), programs + "/Decide.java"));
        String urls = links.values().stream()
                .map(link -> "https://localhost:" + URI.create(link.url()).getPort())
                .collect(Collectors.joining(","));
        clients.forEach(client -> client.with("REPLICATEDLOG_URL", urls)
                .with("REPLICATEDLOG_CACERT", cluster.stores.directory() + "/authority.pem")
                .with("REPLICATEDLOG_TOKEN", cluster.tokens.named("bank", "log-reader", "log-writer"))
                .with("STEP", step.toString())
                .start());
        try {
            for (int decision = 2; decision <= 4; decision += 2) {
                Member former = cluster.awaitPrimary();
                LogClient successor = cuts.depose(former).admin();
                // The first decision opens the connection on which the second one reaches the successor.
                Files.writeString(step, Integer.toString(2 * decision - 3));
                awaitAll(clients, "deciding " + (decision - 1));
                Files.writeString(step, Integer.toString(2 * decision - 1));
                awaitAll(clients, "deciding " + decision);

                links.forEach((node, link) -> link.back.cut(!node.equals(former)));
                double answered = appendsAnswered(former);
                Files.writeString(step, Integer.toString(2 * decision));
                String stored = Integer.toString(decision);
                await().atMost(SOON)
                        .until(() -> LANGUAGES.stream()
                                .allMatch(
                                        language -> successor.messages(language).contains(stored)));
                await().atMost(SOON).until(() -> appendsAnswered(former) >= answered + 2 * clients.size());

                links.values().forEach(FaultyLink::heal);
                awaitAll(clients, "done " + decision);
                cuts.heal();
            }
            LogClient log = cluster.awaitPrimary().admin();
            assertThat(LANGUAGES)
                    .allSatisfy(language -> assertThat(log.messages(language))
                            .as(language)
                            .containsExactly("opened", "1", "2", "3", "4"));
        } finally {
            Closing.all(clients);
            Closing.all(List.copyOf(links.values()));
        }
    }

    private static double appendsAnswered(Member node) {
        return Metrics.of(node.admin()).value("replicatedlog_appends_total");
    }

    private static void awaitAll(List<Program> clients, String line) {
        await().atMost(SOON)
                .untilAsserted(() ->
                        clients.forEach(client -> assertThat(client.printed()).contains(line)));
    }
}
