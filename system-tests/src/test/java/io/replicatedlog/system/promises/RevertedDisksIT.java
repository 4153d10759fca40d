package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Disks go back to a snapshot, and other programs harm files. The log has a trim and an erasure. In each test, A is the first primary. */
@Alone
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RevertedDisksIT {
    private static final String ORDERS = "order-1";
    private static final String ADMIN = "log-admin";
    private static final String LAST_ENTRY = "Log-Last-Entry";
    private static final Duration SEVERAL_ELECTIONS = Duration.ofSeconds(7);

    private static SecuredCluster cluster;

    @TempDir
    private Path folder;

    private final List<Program> programs = new ArrayList<>();

    /** The orders that the log must have. */
    private final List<String> orders = new ArrayList<>();

    private Member a;
    private Member b;
    private Member c;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = new SecuredCluster(
                "reverted",
                Map.of(
                        "REPLICATEDLOG_SEGMENT_BYTES",
                        "4096",
                        "REPLICATEDLOG_ERASE_PERIOD_MS",
                        "100",
                        "REPLICATEDLOG_ELECTION_TIMEOUT_MS",
                        "2000"));
        cluster.start();
        LogClient primary = cluster.awaitPrimary().admin();
        for (int i = 0; i < 30; i++) {
            succeeds(primary.append("customer-" + i % 3, "x".repeat(1_000), "all", 30_000));
        }
        succeeds(primary.post("/api/v1/trim", "{\"before\":5}"));
        erase("customer-0");
        assertThat(cluster.members).noneMatch(member -> member.node().log().contains("another program"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void nameTheNodes() {
        cluster.start();
        a = cluster.awaitPrimary();
        int first = cluster.members.indexOf(a);
        b = cluster.members.get((first + 1) % 3);
        c = cluster.members.get((first + 2) % 3);
        orders.addAll(a.admin().messages(ORDERS));
        orders.addAll(append("common", 2, "all"));
    }

    @AfterEach
    void endPrograms() {
        programs.forEach(Program::close);
    }

    @Test
    @Order(1)
    void shouldRefuseToPrepareTheDirectoryOfARunningNode() {
        assertThat(command("reverted " + b.node().data() + " --new-log").output(1))
                .contains("another process uses");
    }

    @Test
    @Order(2)
    void shouldWriteBackWhatACleanerDeletesOnAllNodes() {
        Map<Member, Path> newest = new HashMap<>();
        for (Member member : cluster.members) {
            newest.put(member, member.node().lastSegment());
            Command.run("find", member.node().data().toString(), "-type", "f", "-delete");
        }

        newest.forEach((member, file) -> awaitLine(member, "Wrote " + file + " back"));

        assertNothingLost();
        succeeds(a.admin().post("/api/v1/trim", "{\"before\":10}"));
        assertThat(cluster.members).allSatisfy(member -> {
            assertThat(member.node().log()).contains("another program has deleted");
            patiently().until(() -> Files.exists(member.node().data().resolve("identity")));
        });
    }

    @Test
    @Order(3)
    void shouldFetchShortenedFilesAndTrimThem() throws IOException {
        Command.run("truncate", "--size=10", a.node().lastSegment().toString());
        awaitLine(a, "another program has shortened");
        assertNothingLost();

        Path oldest = Files.write(b.node().segments().get(0), new byte[0]);
        awaitLine(b, "another program has shortened");
        assertNothingLost();

        succeeds(a.admin().post("/api/v1/trim", "{\"before\":16}"));
        patiently().until(() -> Files.notExists(oldest));
    }

    @Test
    @Order(4)
    void shouldNameARotatedFileThatNoErasureReaches() throws IOException {
        Path file = c.node().segments().get(1);
        Path rotated = Files.move(file, Path.of(file + ".1"));
        Command.run("touch", file.toString());
        patiently().until(() -> Files.size(file) > 0);
        assertNothingLost();

        erase("customer-1");

        patiently()
                .untilAsserted(() -> assertThat(storage(c).toString())
                        .contains(rotated.getFileName().toString()));
    }

    @Test
    @Order(5)
    void shouldAcknowledgeNothingWhileItsDirectoryIsGone() throws IOException {
        Path moved = Files.move(b.node().data(), b.node().data().resolveSibling("moved"));
        awaitLine(b, "was moved, deleted or replaced");

        assertThat(a.admin().append("not on B", "all", 1_000).status()).isEqualTo(202);
        command("backup rescued --level committed --url " + b.url()).output();
        assertThat(command("read --backup rescued").output()).contains(orders.get(0));

        Files.move(moved, b.node().data());
        assertNothingLost();
    }

    @Test
    @Order(6)
    void shouldElectNoPrimaryWithAHarmedOrAMarkedDirectory() throws IOException {
        kill(c);
        Path snapshot = snapshot(b);
        orders.addAll(append("without-c", 4, "majority"));
        kill(b, a);

        Command.run("truncate", "--size=-40", b.node().lastSegment().toString());
        Files.write(b.node().data().resolve("durable"), new byte[0]);
        launch(b, c);
        awaitLine(b, "durable is missing or damaged");
        assertNoPrimary();

        kill(b);
        b.node().restore(snapshot);
        Path link = Files.createSymbolicLink(folder.resolve("link"), b.node().data());
        command("reverted " + link + " --refill").output();
        launch(b);
        assertNoPrimary();

        assertNothingLost();
    }

    @Test
    @Order(7)
    void shouldRememberAnOldCopyAfterItsWitnessHasRestarted() {
        Path snapshot = snapshot(b);
        orders.addAll(append("witnessed", 3, "all"));
        c.node().freeze();
        orders.addAll(append("c-lags", 10, "majority"));
        a.node().freeze();
        kill(b);
        c.node().thaw();

        b.node().restore(snapshot);
        launch(b);
        awaitLine(b, "storage is an old copy");
        kill(c);
        launch(c);

        assertNoPrimary();
        assertNothingLost();
        awaitLine(b, "and counts towards majorities");
    }

    @Test
    @Order(8)
    void shouldTellEachClientOfARevertOfAllNodes() {
        assumeTrue(Files.exists(Path.of("clients/node/dist/index.js")), "needs .ci/clients");
        String python = "env PYTHONPATH=clients/python/src " + Program.python() + " -Bu ";
        String witness = "system-tests/programs/witness/witness";
        List<Program> followers = List.of(
                run(command("read order-* --follow")),
                run(python + witness + ".py follow"),
                run("node " + witness + ".js follow"));
        List<Program> consumers = List.of(
                run(command("consume java order-* -- cat")),
                run(python + witness + ".py consume"),
                run("node " + witness + ".js consume"));
        Program example = run(python + "examples/python/consumer.py example order-*");
        awaitPrinted(programs, orders);
        Map<Member, Path> snapshots = Map.of(a, snapshot(a), b, snapshot(b), c, snapshot(c));
        awaitPrinted(programs, append("forgotten", 4, "all"));
        String last = a.admin()
                .get("/api/v1/entries?from=end&level=linearizable")
                .headers()
                .get(LAST_ENTRY)
                .get(0);
        List<String> backups = List.of("backup file", "backup archive/");
        backups.forEach(backup -> command(backup).output());
        long end = a.admin().end();

        signalPrograms("-STOP"); // until the log is longer than before
        kill(a, b, c);
        snapshots.forEach((member, snapshot) -> member.node().restore(snapshot));
        cluster.start();
        List<String> fresh = append("fresh", (int) (end - a.admin().end()) + 10, "all");
        signalPrograms("-CONT");

        awaitPrinted(followers, List.of("replaced"));
        patiently().until(() -> followers.stream().noneMatch(Program::isAlive));
        assertThat(followers).noneMatch(follower -> follower.printed().contains("fresh"));
        awaitPrinted(consumers, List.of("starts over"));
        awaitPrinted(consumers, fresh);
        awaitPrinted(List.of(example), fresh);
        backups.forEach(backup -> assertThat(command(backup).output(1)).contains("was replaced"));
        cluster.members.forEach(member -> assertRefusesAppendsAfter(member.admin(), last));
        orders.addAll(fresh);
        assertNothingLost();
    }

    private static void assertRefusesAppendsAfter(LogClient node, String last) {
        String body = "{\"stream\":\"" + ORDERS + "\",\"message\":\"refused\"}";
        Map.of("/api/v1/append", body, "/api/v1/appends", "[" + body + "]").forEach((path, json) -> {
            Answer answer = node.send(node.request(path)
                    .header(LAST_ENTRY, last)
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(json))
                    .build());
            assertThat(answer.status()).as(answer.body()).isEqualTo(409);
            assertThat(answer.problem()).isEqualTo("log-replaced");
        });
    }

    @Test
    @Order(9)
    void shouldSaveADivergedNodesEntriesWithTheStepsOfTheManual() throws IOException {
        List<String> lost = continueWithoutB(messages -> kill(b));
        orders.addAll(append("other", 3, "majority"));
        b.node().launch();
        assertBDiverged();

        b.node().stop();
        assertThat(command("reverted " + b.node().data() + " --refill").output(1))
                .contains("has diverged");
        String steps = Files.readString(Path.of("docs/operate/troubleshooting.md"))
                .split("## A diverged node")[1]
                .split("\n## ")[0]
                .lines()
                .filter(line -> line.startsWith("       "))
                .collect(Collectors.joining("\n"));
        cluster.connect(new Program("bash", "-ec", "replicated-log() { java -jar \"$JAR\" \"$@\"; }\n" + steps), ADMIN)
                .with(
                        "JAR",
                        Path.of("target/replicated-log.jar").toAbsolutePath().toString())
                .with("DATA", b.node().data().toString())
                .in(folder)
                .output();

        assertThat(Files.readString(folder.resolve("lost.ndjson")))
                .contains(lost)
                .doesNotContain(orders);
        assertNothingLost();
        assertThat(command("status").output()).doesNotContain("diverged");
        assertThat(Metrics.of(b.admin()).value("replicatedlog_diverged")).isZero();
    }

    @Test
    @Order(10)
    void shouldRefuseReadsAtAPausedNodeAndBeginANewLogFromItsEntries() throws IOException {
        String logId = a.admin().cluster().getString("logId");
        run(command("read " + ORDERS + " --follow").with("REPLICATEDLOG_URL", b.url() + "," + a.url()));
        orders.addAll(continueWithoutB(messages -> {
            awaitPrinted(programs, messages);
            signalPrograms("-STOP"); // so that the follower stays with B
            b.node().freeze();
        }));
        append("dropped", 25, "majority");
        b.node().thaw();
        assertThat(b.admin().get("/api/v1/entries?level=linearizable").status()).isEqualTo(503);
        signalPrograms("-CONT");
        assertBDiverged();
        awaitPrinted(programs, List.of("replaced"));

        kill(a, b, c);
        Path kept = b.node().copyData();
        cluster.members.forEach(member -> member.node().moveDataAway());
        command("reverted " + Files.move(kept, cluster.members.get(0).node().data()) + " --new-log")
                .output();

        assertNothingLost();
        assertThat(a.admin().get("/api/v1/entries?logId=" + logId).problem()).isEqualTo("log-replaced");
        assertThat(a.admin().messages("customer-0")).isEmpty();
        assertThat(a.admin().messages("customer-2")).isNotEmpty();
        command("status").output();
    }

    /** Lets A and C elect a primary without some acknowledged messages, and returns those. */
    private List<String> continueWithoutB(Consumer<List<String>> stopB) {
        kill(c);
        Path snapshot = snapshot(a);
        List<String> lost = append("only-on-b", 20, "majority");
        stopB.accept(lost);
        kill(a);
        a.node().restore(snapshot);
        launch(a, c);
        patiently()
                .ignoreExceptions()
                .until(() -> a.admin().append("ready", "majority", 1_000).status() == 200);
        return lost;
    }

    private void assertBDiverged() {
        patiently().ignoreExceptions().until(() -> storage(b).containsKey("diverged"));
        assertThat(b.admin().isReady()).isFalse();
        assertThat(b.admin().get("/api/v1/ready").status()).isEqualTo(503);
        assertThat(b.admin().get("/api/v1/entries?level=linearizable").body()).contains("Diverged");
        assertThat(Metrics.of(b.admin()).value("replicatedlog_diverged")).isOne();
        assertThat(command("status").output(1)).contains("Their last copy may be on " + b.url() + ".");
    }

    private void assertNoPrimary() {
        patiently()
                .during(SEVERAL_ELECTIONS)
                .failFast(() -> Stream.of(b, c)
                        .anyMatch(member ->
                                "PRIMARY".equals(member.admin().cluster().getString("role"))))
                .until(() -> !c.admin().cluster().containsKey("primary"));
    }

    private void assertNothingLost() {
        cluster.start();
        for (Member member : cluster.members) {
            patiently().until(() -> member.admin().get("/api/v1/ready").status() == 200);
            // A node that has found no primary for long is ready too.
            patiently()
                    .until(() -> member.admin()
                                    .get("/api/v1/entries?from=end&level=linearizable")
                                    .status()
                            == 200);
            assertThat(member.admin().messages(ORDERS)).isEqualTo(orders);
        }
    }

    private List<String> append(String kind, int count, String w) {
        List<String> messages = Stream.generate(() -> kind + "-" + UUID.randomUUID())
                .limit(count)
                .toList();
        messages.forEach(message -> succeeds(a.admin().append(ORDERS, message, w, 30_000)));
        return messages;
    }

    private static void erase(String stream) {
        long offset = succeeds(cluster.awaitPrimary().admin().post("/api/v1/erase", "{\"streams\":\"" + stream + "\"}"))
                .offset();
        patiently()
                .until(() -> cluster.members.stream()
                        .allMatch(member -> storage(member).getInt("erasedBefore") > offset));
    }

    private static Answer succeeds(Answer answer) {
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer;
    }

    private static JsonObject storage(Member member) {
        return member.admin().cluster().getJsonObject("storage");
    }

    private static Path snapshot(Member member) {
        member.node().freeze();
        try {
            return member.node().copyData();
        } finally {
            member.node().thaw();
        }
    }

    private static void kill(Member... members) {
        Stream.of(members).forEach(member -> member.node().kill());
    }

    private static void launch(Member... members) {
        Stream.of(members).forEach(member -> member.node().launch());
        Stream.of(members).forEach(member -> member.node().awaitReady());
    }

    private Program command(String line) {
        return cluster.command(line, ADMIN).in(folder);
    }

    private Program run(String line) {
        return run(cluster.connect(new Program(line.split(" ")), ADMIN));
    }

    private Program run(Program program) {
        programs.add(program.start());
        return program;
    }

    private void signalPrograms(String signal) {
        programs.forEach(program ->
                Command.run("kill", signal, Long.toString(program.handle().pid())));
    }

    private static void awaitPrinted(List<Program> printers, List<String> texts) {
        printers.forEach(program ->
                patiently().untilAsserted(() -> assertThat(program.printed()).contains(texts)));
    }

    private static void awaitLine(Member member, String text) {
        patiently().alias(text).until(() -> member.node().logSinceStart().contains(text));
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(250));
    }
}
