package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The answers that clients get when their node stops, as in every rolling update. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
class StoppedNodeIT {

    /** The server cuts connections 10 s after the signal to stop. */
    private static final Duration LIMIT = Duration.ofSeconds(8);

    private static LibertyCluster cluster;

    private final LibertyNode secondary = cluster.secondary(1);

    /** Down from the first test until the last one. */
    private final LibertyNode stopped = cluster.secondary(2);

    private final Queue<String> stored = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void startCluster() {
        cluster = LibertyCluster.start("stopped", 2, LibertyCluster.fixedPrimary(Map.of()));
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    @Order(1)
    void shouldAnswerEveryClientOfAStoppingNode() {
        List<CompletableFuture<Answer>> refusals = IntStream.range(0, 3)
                .mapToObj(client -> CompletableFuture.supplyAsync(
                        () -> appendUntilRefused("client " + client), Thread.ofPlatform()::start))
                .toList();
        LogClient patient = new LogClient(stopped.url(), LIMIT);
        CompletableFuture<Answer> reader = patient.sendAsync(
                patient.request("/api/v1/entries?from=1000000&waitMs=60000").build());
        await().atMost(Duration.ofSeconds(60)).until(() -> stored.size() > 30);

        stopped.stop();

        assertThat(refusals).allSatisfy(refusal -> {
            Answer answer = refusal.join();
            assertThat(answer.status()).as(answer.body()).isEqualTo(503);
            assertThat(answer.problem()).isEqualTo("stopping");
            assertThat(answer.json().getString("appended")).isEqualTo("no");
            assertThat(answer.headers().get("connection"))
                    .singleElement()
                    .asString()
                    .isEqualToIgnoringCase("close");
        });
        assertThat(reader.join().status()).isEqualTo(200);
        assertThat(cluster.primary().client().messages()).containsExactlyInAnyOrderElementsOf(stored);
    }

    /** Every append waits, because the second secondary is dead. */
    @Test
    @Order(2)
    void shouldAnswerAllWaitingClientsWithinTwoSeconds() throws IOException {
        stopped.close();
        for (LibertyNode node : List.of(secondary, cluster.primary())) {
            LogClient client = new LogClient(node.url(), LIMIT);
            long end = cluster.primary().client().end();
            CompletableFuture<Answer> append = client.appendAsync("waits", 3);
            CompletableFuture<Answer> ingest = client.postAsync("/api/v1/ingest/events?w=3", "{}");
            await().until(() -> client.cluster().getInt("committed") > end + 1);
            List<CompletableFuture<Answer>> readers = Stream.of("entries", "streams/quiet")
                    .map(path -> client.request("/api/v1/" + path + "?from=end&waitMs=60000"))
                    .map(request -> client.sendAsync(request.build()))
                    .toList();
            await().until(() -> Metrics.of(client).value("replicatedlog_waiting_readers") == 2);

            try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                CompletableFuture<Answer> command = client.postAsync(
                        "/api/v1/cluster/nodes", "{\"url\":\"http://127.0.0.1:" + silent.getLocalPort() + "\"}");
                silent.setSoTimeout((int) LIMIT.toMillis());
                try (Socket call = silent.accept()) {
                    assertThat(call.getInputStream().read()).isPositive();

                    Command.run("kill", String.valueOf(node.pid()));

                    assertThat(CompletableFuture.allOf(readers.get(0), readers.get(1), append, ingest, command))
                            .succeedsWithin(Duration.ofSeconds(2));
                }
                assertThat(command.join().problem()).isEqualTo("stopping");
            }
            assertThat(readers).extracting(reader -> reader.join().status()).containsOnly(200);
            assertThat(append.join().problem()).isEqualTo("outcome-unknown");
            assertThat(ingest.join().problem()).isEqualTo("outcome-unknown");
            node.stop();
            if (node == secondary) {
                secondary.launch().awaitReady();
                cluster.awaitLeader();
            }
        }
    }

    /** The server has closed its port and its executor by the time the successor can take the last entry. */
    @Test
    @Order(3)
    void shouldHandEveryEntryToASuccessorThatIsBehind() {
        LibertyNode primary = cluster.primary();
        for (LibertyNode node : cluster.nodes()) {
            node.close();
            node.configure(Map.of("REPLICATEDLOG_ELECTION_TIMEOUT_MS", "5000"));
        }
        primary.configure(Map.of(
                "REPLICATEDLOG_FAILOVER", "automatic",
                "HEALTHCHECK_PERIOD_MILLISECOND", "10000",
                "REQUEST_TIMEOUT_MILLISECONDS", "10000",
                "REPLICATEDLOG_MAX_BATCH_ENTRIES", "1"));
        cluster.heal();
        List<LibertyNode> followers = List.of(secondary, stopped);
        assertThat(primary.client().append("on all nodes", 3).status()).isEqualTo(200);
        followers.forEach(LibertyNode::freeze);
        for (String message : List.of("under way", "not sent yet")) {
            assertThat(primary.client().append(message, 1).status()).isEqualTo(200);
        }

        Command.run("kill", String.valueOf(primary.pid()));
        await().atMost(LIMIT).until(() -> primary.logSinceStart().contains("Stopping; "));
        followers.forEach(LibertyNode::thaw);
        primary.awaitExit();

        assertThat(primary.logSinceStart()).doesNotContain("Leadership transfer failed");
        assertThat(cluster.awaitLeader().client().messages()).endsWith("under way", "not sent yet");
    }

    /** Appends messages one after the other on a persistent connection. */
    private Answer appendUntilRefused(String name) {
        LogClient client = new LogClient(stopped.url(), LIMIT);
        for (int i = 0; ; i++) {
            String message = name + " " + i;
            Answer answer = client.append(message, 1);
            if (answer.status() != 200) {
                return answer;
            }
            stored.add(message);
        }
    }
}
