package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.system.fixture.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Measures this log, JetStream and Kafka, one after the other: three nodes of each on this machine, and messages of 100 B that
 * a majority acknowledges. Each system uses its own Java client. Not a test: only {@code ./lab brokers} runs it.
 */
class PeersBenchmark {

    private static final int SECONDS = Integer.getInteger("peers.seconds", 3);
    private static final byte[] MESSAGE = "x".repeat(100).getBytes(UTF_8);
    private static final List<Integer> UNDER_WAY = List.of(1, 64, 4_000, 50_000);
    private static final int WARM_ROUNDS = Integer.getInteger("peers.warm", 12);
    private static final int ROUNDS = 3;

    /** This log runs between the others, because the machine's speed drifts. JetStream's server has no compiler to wait for. */
    @Test
    void shouldMeasureOneAfterTheOther() throws Exception {
        if (isInstalled("nats-server", "nats-server")) {
            measure("JetStream", JetStreamCluster::new, 0);
        }
        measure("this log", ThisLog::new, WARM_ROUNDS);
        measure("Kafka", KafkaCluster::new, WARM_ROUNDS);
    }

    private static void measure(String name, Callable<? extends PeerCluster> start, int warmRounds) throws Exception {
        try (PeerCluster cluster = start.call()) {
            warmUp(name, cluster, warmRounds);
            Map<Integer, List<Long>> rates = new TreeMap<>();
            for (int round = 0; round < ROUNDS; round++) {
                for (int size : UNDER_WAY) {
                    rates.computeIfAbsent(size, any -> new ArrayList<>()).add(rate(name, cluster, size, SECONDS));
                }
            }
            rates.forEach((size, rounds) ->
                    say("%-10s %6d under way: %7.0f/s, of %s", name, size, median(rounds), rounds));

            long startedAt = System.nanoTime();
            cluster.killLeader();
            PeerCluster.within(
                    Duration.ofSeconds(60),
                    () -> cluster.append(MESSAGE).toCompletableFuture().get(60, TimeUnit.SECONDS));
            say(
                    "%-10s %d ms from SIGKILL of the leader until the next acknowledgement",
                    name, Duration.ofNanos(System.nanoTime() - startedAt).toMillis());
        }
    }

    /** Most of the time has one append under way, which leaves Java's compiler its share of the processors. */
    private static void warmUp(String name, PeerCluster cluster, int rounds) {
        say(
                "%-10s new nodes, one under way, per second in steps of %d s: %s",
                name,
                5 * SECONDS,
                Stream.generate(() -> rate(name, cluster, 1, 5 * SECONDS))
                        .limit(4)
                        .toList());
        for (int round = 0; round < rounds; round++) {
            say(
                    "%-10s warming up, per second with %s under way: %s",
                    name,
                    UNDER_WAY,
                    UNDER_WAY.stream()
                            .map(size -> rate(name, cluster, size, size == 1 ? 5 * SECONDS : SECONDS))
                            .toList());
        }
    }

    private static long rate(String name, PeerCluster cluster, int underWay, int seconds) {
        Wrk.Result result = Window.run(underWay, seconds, () -> cluster.append(MESSAGE));
        if (result.errors() > 0) {
            say("%-10s %6d under way: %d appends have failed, and do not count", name, underWay, result.errors());
        }
        return Math.round(result.requestsPerSecond());
    }

    private static boolean isInstalled(String command, String debianPackage) {
        boolean isThere = Command.succeeds("which", command);
        if (!isThere) {
            say("%s is not installed, and not measured (on Debian: apt-get install %s)", command, debianPackage);
        }
        return isThere;
    }

    private static void say(String format, Object... values) {
        System.out.printf("peers: " + format + "%n", values);
    }
}
