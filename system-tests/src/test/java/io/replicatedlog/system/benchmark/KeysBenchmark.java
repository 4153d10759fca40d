package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Appends with idempotency keys beside the last release, and a retry of the first of ten million. */
class KeysBenchmark {

    private static final int WARM_UP_S = Integer.getInteger("bench.warmUpSeconds", 30);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 5);
    private static final long KEYS = Long.getLong("bench.keys", 10_000_000);
    private static final int ROUND_S = 2;
    private static final int LINES = 500;

    private final Map<String, List<Long>> figures = new TreeMap<>();

    @Test
    void shouldCompareKeyedAppendsAndRememberTheFirst() throws Exception {
        try (ShippedCluster old = new ShippedCluster(ShippedBenchmark.lastJar(), false);
                ShippedCluster present = new ShippedCluster(ShippedBenchmark.JAR, false)) {
            Map<String, ShippedCluster> both = Map.of("the last release", old, "this one", present);
            both.values().forEach(KeysBenchmark::awaitAll);
            long first = append(present, present.leader(), "first").offset();
            for (ShippedCluster cluster : both.values()) {
                rate(cluster, 4, WARM_UP_S, 0);
                rate(cluster, 2, WARM_UP_S / 3, LINES);
            }
            for (int round = 0; round < ROUNDS; round++) {
                both.forEach(
                        (name, cluster) -> note("single appends a second, " + name, rate(cluster, 64, ROUND_S, 0)));
            }
            for (int round = 0; round < ROUNDS; round++) {
                both.forEach(
                        (name, cluster) -> note("batched appends a second, " + name, rate(cluster, 8, ROUND_S, LINES)));
            }
            while (present.client(present.leader()).end() < first + KEYS) {
                note("batched appends a second up to the last key, this one", rate(present, 8, 5, LINES));
            }
            for (int round = 0; round < 3; round++) {
                both.forEach((name, cluster) -> note("ms from a kill to a keyed append, " + name, failOver(cluster)));
                assertThat(append(present, present.leader(), "first").offset())
                        .as("after a failover")
                        .isEqualTo(first);
            }
            note("ms from the start to a retry, after a restart", restart(present, false, first));
            note("ms from the start to a retry, without the index", restart(present, true, first));
        }
        figures.forEach((name, rounds) -> say("%s: %.0f, of %s", name, median(rounds), rounds));
    }

    private void note(String name, long figure) {
        figures.computeIfAbsent(name, any -> new ArrayList<>()).add(figure);
    }

    private static long rate(ShippedCluster cluster, int connections, int seconds, int lines) {
        long before = cluster.client(cluster.leader()).end();
        Wrk.keyed(cluster.url(cluster.leader()), connections, seconds, lines);
        return (cluster.client(cluster.leader()).end() - before) / seconds;
    }

    private static long failOver(ShippedCluster cluster) {
        int leader = cluster.leader();
        long startNs = System.nanoTime();
        cluster.kill(leader);
        append(cluster, (leader + 1) % Contender.NODES, "at-" + startNs);
        long ms = (System.nanoTime() - startNs) / 1_000_000;
        cluster.launch(leader);
        awaitAll(cluster);
        return ms;
    }

    private static long restart(ShippedCluster cluster, boolean losesIndex, long first) {
        IntStream.range(0, Contender.NODES).forEach(cluster::kill);
        if (losesIndex) {
            IntStream.range(0, Contender.NODES)
                    .forEach(node -> Command.run("rm", "-r", cluster.data(node) + "/key-index"));
        }
        long startNs = System.nanoTime();
        IntStream.range(0, Contender.NODES).forEach(cluster::launch);
        assertThat(append(cluster, 0, "first").offset()).isEqualTo(first);
        long ms = (System.nanoTime() - startNs) / 1_000_000;
        awaitAll(cluster);
        return ms;
    }

    private static void awaitAll(ShippedCluster cluster) {
        await().atMost(Duration.ofMinutes(3))
                .until(() -> IntStream.range(0, Contender.NODES).allMatch(cluster::stores));
    }

    /** Retries until the append is acknowledged. */
    private static Answer append(ShippedCluster cluster, int node, String key) {
        LogClient client = cluster.client(node);
        HttpRequest request = client.request("/api/v1/append")
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", key)
                .POST(HttpRequest.BodyPublishers.ofString(LogClient.body(key, "majority")))
                .build();
        return await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptions()
                .until(() -> client.send(request), answer -> answer.status() == 200);
    }
}
