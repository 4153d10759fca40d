package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.KeyedWriter;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogApi;
import io.replicatedlog.system.fixture.LogApi.Append;
import io.replicatedlog.system.fixture.LogApi.Appended;
import io.replicatedlog.system.fixture.LogClient;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.microshed.testing.jaxrs.RestClientBuilder;

/** Automatic fail-over: any node can become the primary. The nodes have the configuration of releases without fail-over. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
@Gate
class FailoverIT {

    private static final Duration SOON = Duration.ofSeconds(30);

    private static LibertyCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = LibertyCluster.start("failover", 2, Map.of());
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void healCluster() {
        cluster.restart();
        awaitSameLogs();
    }

    @Test
    void shouldAcceptAppendsOnEveryNode() {
        for (LibertyNode node : cluster.nodes()) {
            LogClient.Answer answer = node.client().append("sent to " + node.name(), 3);

            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        }
        LogClient.Answer bad = cluster.secondary(1).client().append("bad", 9);
        assertThat(bad.status()).isEqualTo(400);
        assertThat(bad.problem()).isEqualTo("invalid-write-concern");
    }

    /** Calls the nodes through the typed REST client of MicroShed Testing, without a container engine. */
    @Test
    @Order(0)
    void shouldStoreARetriedAppendOnceOnEveryNode() {
        LogApi[] nodes = cluster.nodes().stream()
                .map(node -> new RestClientBuilder()
                        .withAppContextRoot(node.url())
                        .withJaxrsPath("/")
                        .build(LogApi.class))
                .toArray(LogApi[]::new);

        Appended first = nodes[1].appendOnce("payment-17", new Append("paid", 3));
        Appended retried = nodes[2].appendOnce("payment-17", new Append("paid", 3));

        assertThat(first.acks).isEqualTo(3);
        assertThat(retried.offset).isEqualTo(first.offset);
        assertThat(nodes)
                .hasSize(3)
                .allSatisfy(node -> assertThat(
                                node.read(first.offset, 10, "linearizable").messages())
                        .containsExactly("paid"));
    }

    @Test
    void shouldShowALinearizableReadOnEachNodeWhatAMajorityHolds() {
        for (LibertyNode node : cluster.nodes()) {
            String message = "by way of " + node.name();
            assertThat(node.client().append(message, 2).status()).isEqualTo(200);

            for (LibertyNode any : cluster.nodes()) {
                LogClient.Answer answer = any.client().send(linearizable(any));
                assertThat(answer.status()).as(answer.body()).isEqualTo(200);
                assertThat(answer.body()).as(any.name()).contains(message);
            }
        }
    }

    private static HttpRequest linearizable(LibertyNode node) {
        return node.client()
                .request("/api/v1/entries?level=linearizable&order=newest")
                .GET()
                .build();
    }

    /** Runs once in a build, or as often as {@code -Dfailovers=100} says. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void shouldElectANewPrimaryWhenThePrimaryIsKilledUnderLoad() {
        List<LogClient> clients =
                cluster.nodes().stream().map(LibertyNode::client).toList();
        for (int times = Integer.getInteger("failovers", 1); times > 0; times--) {
            LibertyNode killed = leader();
            LibertyNode other = other(killed);
            List<String> held = other.client().messages();
            try (Load load = Load.start(clients, 4)) {
                load.history().isThere(held);
                await().atMost(SOON).until(() -> load.acknowledgedByMajority() >= 50);

                assertUnnoticed(other, killed::kill, load);
                awaitAppend(other, "after " + times, 2);

                LibertyNode next = leader();
                assertThat(next).isNotEqualTo(killed);
                killed.launch().awaitReady();
                load.stop();
                assertThat(awaitSameLogs()).contains("after " + times);
                assertThat(leader()).as("the new primary stays the primary").isEqualTo(next);
                load.history().isThere(List.of("after " + times));
                load.check(cluster.nodes());
            }
        }
    }

    @Test
    void shouldReplaceAFrozenPrimary() {
        LibertyNode frozen = leader();
        LibertyNode other = other(frozen);
        frozen.freeze();
        CompletableFuture<LogClient.Answer> read;
        try {
            awaitAppend(other, "while it is frozen", 2);
            read = frozen.client().sendAsync(linearizable(frozen));
        } finally {
            frozen.thaw();
        }

        LogClient.Answer answer = read.join();
        assertThat(answer.status() == 503 || answer.body().contains("while it is frozen"))
                .as("the first answer after the freeze: " + answer)
                .isTrue();

        assertThat(awaitSameLogs()).contains("while it is frozen");
        assertThat(leader()).isNotEqualTo(frozen);
        assertThat(frozen.log()).contains("No longer primary");
    }

    @Test
    void shouldFailNoRequestWithAKeyThroughAHangAndAPromotion() {
        LibertyNode frozen = leader();
        CompletableFuture<LogClient.Answer> late;
        try {
            assertUnnoticed(other(frozen), frozen::freeze);
            late = frozen.client().appendAsync("sent to the frozen primary", 2);
        } finally {
            frozen.thaw();
        }
        assertThat(late.join().status()).as(late.join().body()).isEqualTo(200);

        awaitSameLogs();
        LibertyNode before = leader();
        LibertyNode next = other(before);
        assertUnnoticed(
                before,
                () -> assertThat(before.client().promote(next.url()).status()).isEqualTo(200));
    }

    private static void assertUnnoticed(LibertyNode asked, Runnable fault, Load beside) {
        beside.history().isThere(assertUnnoticed(asked, fault));
    }

    /** Checks that no append with a key fails because of the fault, and returns their messages. */
    private static List<String> assertUnnoticed(LibertyNode asked, Runnable fault) {
        KeyedWriter writer = new KeyedWriter(asked.client());
        try (writer) {
            await().atMost(SOON).until(() -> writer.answers() > 5);
            fault.run();
            int answers = writer.answers();
            await().atMost(SOON).until(() -> writer.answers() > answers + 5);
        }
        return writer.sent();
    }

    @Test
    void shouldNotCreateANewLogOnAWipedNode() {
        LibertyNode first = cluster.primary();
        assertThat(other(first).client().append("kept", 3).status()).isEqualTo(200);

        first.kill();
        first.moveDataAway();
        awaitAppend(other(first), "meanwhile", 2);
        first.launch().awaitReady();

        assertThat(awaitSameLogs()).contains("kept", "meanwhile");
        assertThat(other(first).client().append("by all", 3).status()).isEqualTo(200);
    }

    /** Only two nodes had acknowledged the last entry: the dead primary, and a node whose disk was replaced by an old copy. */
    @Test
    void shouldNotElectAPrimaryWhileOneOfTwoNodesHasAnOldCopyOfItsDisk() {
        LibertyNode primary = leader();
        LibertyNode restored = other(primary);
        LibertyNode behind = third(primary, restored);
        assertThat(primary.client().append("copied", 3).status()).isEqualTo(200);
        Path copy = restored.copyData();
        for (int i = 0; i < 10; i++) {
            assertThat(primary.client().append("by all", 3).status()).isEqualTo(200);
        }
        behind.freeze();
        try {
            assertThat(primary.client().append("by two", 2).status()).isEqualTo(200);
            primary.kill();
            restored.kill();
        } finally {
            behind.thaw();
        }
        restored.restore(copy);
        restored.launch().awaitReady();

        await("the third node has noticed the old copy")
                .atMost(SOON)
                .until(() -> behind.client().cluster().toString(), text -> text.contains("an old copy"));
        assertThat(cluster.leader()).isEmpty();
        primary.launch().awaitReady();
        assertThat(awaitSameLogs()).contains("by two");
    }

    @Test
    void shouldTransferLeadershipToThePromotedNode() {
        LibertyNode before = leader();
        LibertyNode next = other(before);
        LibertyNode third = third(before, next);

        LogClient.Answer promoted = third.client().promote(next.url());

        assertThat(promoted.status()).as(promoted.body()).isEqualTo(200);
        assertThat(promoted.json().getString("primary")).isEqualTo(next.url());
        assertThat(leader()).isEqualTo(next);
        assertThat(third.client().append("after the transfer", 3).status()).isEqualTo(200);
        assertThat(third.client().promote("http://127.0.0.1:1").status()).isEqualTo(404);
        assertThat(third.client().promote("nobody").status()).isEqualTo(404);
        assertThat(third.client().post("/api/v1/cluster/primary", "{}").status())
                .isEqualTo(400);
        assertThat(leader()).isEqualTo(next);
    }

    @Test
    void shouldKeepAcknowledgedEntriesWhenThePrimaryStopsUnderLoad() {
        LibertyNode stopped = leader();
        LibertyNode other = other(stopped);
        try (Load load = Load.start(other.client())) {
            await().atMost(SOON).until(() -> load.acknowledged() >= 200);
            assertUnnoticed(other, stopped::stop, load);
            assertThat(stopped.log())
                    .as("the node does not wait for a completed leadership transfer")
                    .doesNotContain("Leadership transfer failed");
            long acknowledged = load.acknowledged();
            await().atMost(SOON).until(() -> load.acknowledged() >= acknowledged + 20);
            load.stop();
            stopped.launch().awaitReady();
            awaitSameLogs();
            load.check(cluster.nodes());
        }
    }

    /** Runs last, because it leaves two nodes dead. */
    @Test
    @Order(Order.DEFAULT + 1)
    void shouldNotPromoteADeadNodeAndBecomeReadOnlyWhenTwoOfThreeNodesAreDown() {
        LibertyNode alone = leader();
        LibertyNode asked = other(alone);
        LibertyNode dead = third(alone, asked);

        dead.kill();

        await().atMost(SOON).until(() -> asked.client().promote(dead.url()).status() == 409);
        assertThat(leader()).isEqualTo(alone);

        asked.kill();

        await().atMost(SOON).until(() -> alone.client().mode(), "READ_ONLY"::equals);
        assertThat(alone.client().append("refused", 1).status()).isEqualTo(503);
        assertThat(alone.client().get("/health/live").status()).isEqualTo(200);
    }

    @Test
    void shouldAnswerAForwardedAppendWhenAHangingPrimaryCanGetNoSuccessor() {
        LibertyNode primary = leader();
        LibertyNode asked = other(primary);
        third(primary, asked).freeze();
        primary.freeze();

        assertThat(asked.client().appendAsync("unanswered", 2))
                .succeedsWithin(SOON)
                .extracting(LogClient.Answer::status)
                .isEqualTo(503);
    }

    private static void awaitAppend(LibertyNode node, String message, int w) {
        await("an append is acknowledged")
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> node.client().append(message, w, 5_000).status() == 200);
    }

    private static LibertyNode other(LibertyNode one) {
        return cluster.nodes().stream()
                .filter(node -> node != one && node.isRunning())
                .findFirst()
                .orElseThrow();
    }

    private static LibertyNode third(LibertyNode one, LibertyNode two) {
        return cluster.nodes().stream()
                .filter(node -> node != one && node != two)
                .findFirst()
                .orElseThrow();
    }

    private static LibertyNode leader() {
        return cluster.awaitLeader();
    }

    private static List<String> awaitSameLogs() {
        return await("all logs are the same")
                .ignoreException(
                        UncheckedIOException.class) // a read breaks off while a former primary truncates its log
                .atMost(SOON)
                .until(
                        () -> cluster.nodes().stream()
                                .map(node -> node.client().messages())
                                .distinct()
                                .toList(),
                        logs -> logs.size() == 1 && cluster.leader().isPresent())
                .get(0);
    }
}
