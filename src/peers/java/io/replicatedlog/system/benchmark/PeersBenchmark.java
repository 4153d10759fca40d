package io.replicatedlog.system.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.system.fixture.Command;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Measures this log, JetStream and Kafka, one after the other: three nodes of each on this machine, and messages of 100 B that
 * a majority acknowledges. Not a test: only {@code ./lab brokers} runs it.
 */
class PeersBenchmark {

    private static final int SECONDS = Integer.getInteger("peers.seconds", 10);
    private static final int WARM_UP_SECONDS = 9 * SECONDS;
    private static final byte[] MESSAGE = "x".repeat(100).getBytes(UTF_8);

    @Test
    void shouldMeasureOneAfterTheOther() throws Exception {
        say("%-26s %-6s %21s %21s %21s %21s", "", "", "1 under way", "64", "512 or 4,000", "50,000");
        say("%-26s %-6s" + " %9s %5s %5s".repeat(4), Stream.concat(
                        Stream.of("", "forced"), Stream.generate(() -> List.of("per s", "p50", "p99"))
                                .limit(4)
                                .flatMap(List::stream))
                .toArray());
        thisLog();
        if (isInstalled("nats-server", "nats-server")) {
            withItsClient("JetStream, R3, file", "no", JetStreamCluster::new);
        }
        withItsClient("Kafka, acks=all", "no", KafkaCluster::new);
        thisLog();
    }

    private static void thisLog() throws Exception {
        try (ThisLog log = new ThisLog()) {
            Wrk.append(log.url(), 64, WARM_UP_SECONDS, MESSAGE.length, "majority");
            row(
                    "this log, HTTP",
                    "yes",
                    connections -> Wrk.append(log.url(), connections, SECONDS, MESSAGE.length, "majority"),
                    1,
                    64,
                    512);
            measure("this log, its Java client", "yes", log);
        }
    }

    private static void withItsClient(String name, String isForced, Callable<? extends PeerCluster> start)
            throws Exception {
        try (PeerCluster cluster = start.call()) {
            measure(name, isForced, cluster);
        }
    }

    private static void measure(String name, String isForced, PeerCluster cluster) throws Exception {
        Window.run(4_000, WARM_UP_SECONDS / 3, () -> cluster.append(MESSAGE));
        row(
                name,
                isForced,
                size -> Window.run(size, SECONDS, () -> cluster.append(MESSAGE)),
                1,
                64,
                4_000,
                50_000);
        long startedAt = System.nanoTime();
        cluster.killLeader();
        PeerCluster.within(
                Duration.ofSeconds(60),
                () -> cluster.append(MESSAGE).toCompletableFuture().get(60, TimeUnit.SECONDS));
        killed(name, Duration.ofNanos(System.nanoTime() - startedAt));
    }

    private static void row(String name, String isForced, IntFunction<Wrk.Result> run, int... sizes) {
        StringBuilder row = new StringBuilder("%-26s %-6s".formatted(name, isForced));
        for (int underWay : sizes) {
            Wrk.Result result = run.apply(underWay);
            row.append(" %9.0f %5.1f %5.1f".formatted(result.requestsPerSecond(), result.p50Ms(), result.p99Ms()));
            row.append(result.errors() > 0 ? " (%d errors)".formatted(result.errors()) : "");
        }
        say("%s", row);
    }

    private static void killed(String name, Duration gap) {
        say("%-26s %d ms from SIGKILL of the leader until the next acknowledgement", name, gap.toMillis());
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
