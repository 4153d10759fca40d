package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.KeyedWriter;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.Pause;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Measures the time from a fault of the primary to the next stored append, with default settings and beside etcd. A second
 * writer checks that no request with a key fails. Not a test: only {@code ./lab peers} runs it.
 */
class FailoverBenchmark {

    private static final int TIMES = Integer.getInteger("bench.times", 8);
    private static final boolean IS_WARM = !Boolean.getBoolean("bench.cold");
    private static final Map<String, String> DEFAULTS = LibertyCluster.NO_OPTIONS;

    /** The numbers below are those of etcd's nodes. */
    private static final int FIRST_CUT = 3;

    private final Map<String, List<Duration>> gaps = new LinkedHashMap<>();
    private final Random random = new Random(1);

    @Test
    void shouldMeasureSilentPrimaries() throws IOException {
        try (LibertyCluster cluster = start();
                EtcdCluster etcd = new EtcdCluster()) {
            cluster.nodes().forEach(node -> warmUp(cluster, node, 5));
            for (int i = 0; i < TIMES; i++) {
                note("SIGSTOP", measure(cluster, false, (primary, other) -> primary.freeze()));
                note("SIGSTOP, the Java client", measure(cluster, true, (primary, other) -> primary.freeze()));
                note("promote", measure(cluster, false, (primary, other) -> promote(other)));
                note("etcd: SIGSTOP", etcd.loseLeader("STOP"));
                if (NetworkCut.IS_POSSIBLE) {
                    note("a cut network", measure(cluster, false, null));
                    note("etcd: a cut network", etcd.loseLeader("CUT"));
                }
            }
        }
    }

    @Test
    void shouldMeasureEndedPrimaries() throws IOException {
        try (LibertyCluster cluster = start();
                EtcdCluster etcd = new EtcdCluster()) {
            cluster.nodes().forEach(node -> warmUp(cluster, node, 5));
            for (int i = 0; i < TIMES; i++) {
                note("SIGKILL", measure(cluster, false, (primary, other) -> primary.kill()));
                if (i % 4 == 0) {
                    note("SIGKILL, the Java client", measure(cluster, true, (primary, other) -> primary.kill()));
                } else if (i % 4 == 2) {
                    note(
                            "SIGTERM, until the process has ended",
                            measure(cluster, false, (primary, other) -> primary.stop()));
                }
                note("etcd: SIGKILL", etcd.loseLeader("KILL"));
            }
        }
    }

    @AfterEach
    void report() {
        gaps.forEach((fault, times) -> System.out.printf("peers: %-26s %s%n", fault, describe(times)));
    }

    private static LibertyCluster start() {
        List<Place> places = IntStream.range(0, 3)
                .mapToObj(node -> new Place("127.0.0.1", NetworkCut.launcher(FIRST_CUT + node), Map.of()))
                .toList();
        return LibertyCluster.prepare("bench-failover", DEFAULTS, places, url -> url)
                .start();
    }

    /** Lets a new process load and compile the code of a primary, and then makes it a secondary. */
    private static void warmUp(LibertyCluster cluster, LibertyNode node, int seconds) {
        cluster.awaitAllCaughtUp();
        promote(node);
        cluster.awaitAllCaughtUp();
        Wrk.append(node.url(), 4, seconds, 100, "majority");
        promote(cluster.nodes().get((cluster.nodes().indexOf(node) + 1) % 3));
        cluster.awaitAllCaughtUp();
        KeyedWriter.append(node.client(), "warm", "x");
        Pause.ofMs(2_000);
    }

    private void note(String fault, Duration gap) {
        gaps.computeIfAbsent(fault, any -> new ArrayList<>()).add(gap);
    }

    private static void promote(LibertyNode node) {
        assertThat(node.client().promote(node.url()).status()).isEqualTo(200);
    }

    /** @param fault receives the primary, and the node that the writers call; {@code null} cuts the primary off */
    private Duration measure(
            LibertyCluster cluster, boolean withJavaClient, BiConsumer<LibertyNode, LibertyNode> fault) {
        LibertyNode primary = cluster.awaitLeader();
        List<LibertyNode> others =
                cluster.nodes().stream().filter(node -> node != primary).toList();
        LibertyNode other = others.get(random.nextInt(others.size()));
        Duration gap;
        try (KeyedWriter writer = new KeyedWriter(other.client());
                LogClient log = LogClient.of(
                        cluster.nodes().stream().map(LibertyNode::url).toArray(String[]::new))) {
            log.append("finds the primary").toCompletableFuture().join();
            Pause.ofMs(500 + random.nextInt(250));
            assertThat(writer.answers()).isPositive();
            try (NetworkCut cut = fault == null ? cutOff(cluster, primary) : null) {
                long startedAt = System.nanoTime();
                if (cut == null) {
                    fault.accept(primary, other);
                }
                if (withJavaClient) {
                    log.append("x").toCompletableFuture().join();
                } else {
                    assertThat(KeyedWriter.append(other.client(), "timed", "x").status())
                            .isEqualTo(200);
                }
                gap = Duration.ofNanos(System.nanoTime() - startedAt);
            }
        }
        boolean isRestarted = !primary.isRunning();
        cluster.restart();
        Pause.ofMs(500); // the former primary learns of its successor
        cluster.awaitAllCaughtUp();
        if (isRestarted && IS_WARM) {
            warmUp(cluster, primary, 1);
        } else if (isRestarted) {
            Pause.ofMs(3_000);
        }
        return gap;
    }

    private static NetworkCut cutOff(LibertyCluster cluster, LibertyNode node) {
        return new NetworkCut(
                cluster.nodes().indexOf(node) + FIRST_CUT,
                Integer.toString(URI.create(node.url()).getPort()));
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
