package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Measures the time without acknowledgements after the primary is killed, and while it transfers its leadership; also with three nodes
 * of etcd if that is installed. Not a test: only {@code ./lab bench} runs it.
 */
class FailoverBenchmark {

    private static final int TIMES = Integer.getInteger("bench.times", 20);
    private static final Duration BETWEEN_APPENDS = Duration.ofMillis(10);

    @Test
    void shouldMeasureFailover() {
        for (String electionTimeoutMs : List.of("1500", "500")) {
            Map<String, String> environment = Map.of(
                    "REPLICATEDLOG_FAILOVER", "automatic", "REPLICATEDLOG_ELECTION_TIMEOUT_MS", electionTimeoutMs);
            try (LibertyCluster cluster = LibertyCluster.start("bench-failover", 2, environment)) {
                say(
                        "SIGKILL of the primary until a majority acknowledges, election-timeout-ms=%s: %s",
                        electionTimeoutMs, describe(killEachPrimary(cluster)));
            }
        }
        EtcdCluster.measure(TIMES)
                .ifPresent(gaps ->
                        say("etcd with its defaults, SIGKILL of the leader until the next put: %s", describe(gaps)));
    }

    /** As many entries as a node searches for idempotency keys. */
    @Test
    void shouldMeasureFailoverWithALongLog() {
        Map<String, String> environment = Map.of("REPLICATEDLOG_FAILOVER", "automatic");
        try (LibertyCluster cluster = LibertyCluster.start("bench-long-log", 2, environment)) {
            say("SIGKILL of the primary, an empty log: %s", describe(killEachPrimary(cluster)));
            LogClient primary = cluster.awaitLeader().client();
            String bulk = LogClient.bulk("x".repeat(10_000), 100, "all");
            for (int i = 0; i < 1_000; i++) {
                assertThat(primary.post("/api/v1/append", bulk).status()).isEqualTo(200);
            }
            say("SIGKILL of the primary, a log with 100,000 entries of 10 kB: %s", describe(killEachPrimary(cluster)));
        }
    }

    private static List<Duration> killEachPrimary(LibertyCluster cluster) {
        List<Duration> gaps = new ArrayList<>();
        for (int i = 0; i < TIMES; i++) {
            LibertyNode killed = cluster.awaitLeader();
            List<LogClient> others = cluster.nodes().stream()
                    .filter(node -> node != killed)
                    .map(node -> new LogClient(node.url(), Duration.ofSeconds(5)))
                    .toList();
            others.forEach(FailoverBenchmark::append);
            long startedAt = System.nanoTime();
            killed.kill();
            awaitAppend(others);
            gaps.add(Duration.ofNanos(System.nanoTime() - startedAt));
            cluster.heal();
        }
        return gaps;
    }

    @Test
    void shouldMeasureLeadershipTransfer() {
        Map<String, String> environment = Map.of("REPLICATEDLOG_FAILOVER", "automatic");
        try (LibertyCluster cluster = LibertyCluster.start("bench-hand-over", 2, environment)) {
            List<Duration> gaps = new ArrayList<>();
            for (int i = 0; i < TIMES; i++) {
                LibertyNode before = cluster.awaitLeader();
                LibertyNode next = cluster.nodes().stream()
                        .filter(node -> node != before)
                        .findFirst()
                        .orElseThrow();
                try (Load load = Load.start(next.client())) {
                    Pause.ofMs(2_000);
                    load.forgetLongestUnavailability();
                    next.client().post("/api/v1/cluster/primary", "{\"node\":\"" + next.url() + "\"}");
                    Pause.ofMs(1_000);
                    gaps.add(load.longestUnavailability());
                }
                cluster.awaitAllCaughtUp();
            }
            say("hand-over under load, the longest time without an acknowledgement: %s", describe(gaps));
        }
    }

    private static void awaitAppend(List<LogClient> nodes) {
        for (int i = 0; !append(nodes.get(i % nodes.size())); i++) {
            Pause.ofMs(BETWEEN_APPENDS.toMillis());
        }
    }

    private static boolean append(LogClient node) {
        try {
            return node.append("x", "majority", 2_000).status() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private static String describe(List<Duration> gaps) {
        List<Duration> sorted = gaps.stream().sorted().toList();
        return String.format(
                "p50 %d ms, max %d ms, %d times; in order %s",
                sorted.get(sorted.size() / 2).toMillis(),
                sorted.get(sorted.size() - 1).toMillis(),
                sorted.size(),
                gaps.stream().map(Duration::toMillis).toList());
    }
}
