package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Offers multiples of the load that three shipped nodes can take, from more and more clients, and counts the committed appends. */
class OverloadBenchmark {

    private static final int WARM_UP_S = Integer.getInteger("bench.warmUpSeconds", 40);
    private static final int ROUND_S = Integer.getInteger("bench.seconds", 8);

    /**
     * @param connections enough for the peak, if they never pause
     * @param pauseMs of each client between its appends
     */
    private record Work(int bytes, Object w, int connections, int pauseMs) {}

    @Test
    void shouldMeasureThroughputUnderOverload() throws Exception {
        try (ShippedCluster nodes = new ShippedCluster(ShippedBenchmark.JAR, false)) {
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> IntStream.range(0, Contender.NODES).allMatch(nodes::stores));
            nodes.rate(16, WARM_UP_S);
            int leader = nodes.leader();
            for (Work work : List.of(
                    new Work(100, "majority", 64, 25),
                    new Work(100, 1, 64, 25),
                    new Work(1_000_000, "majority", 8, 500),
                    new Work(1_000_000, 1, 8, 500))) {
                if (work.bytes() >= Integer.getInteger("bench.minBytes", 0)) {
                    measure(nodes.client(leader), nodes.url(leader) + "/api/v1/append", work);
                }
            }
            assertThat(nodes.leader()).isEqualTo(leader);
        }
    }

    private static void measure(LogClient primary, String url, Work work) {
        String json = LogClient.body("x".repeat(work.bytes()), work.w());
        Supplier<Wrk.Result> normal = () -> Wrk.post(url, work.connections(), 3, json);
        normal.get();
        double peak = committedRate(primary, work + ", the peak", normal);
        for (int times : List.of(1, 2, 5)) {
            int clients = (int) Math.ceil(times * peak * work.pauseMs() / 1_000);
            committedRate(
                    primary,
                    "  %d times that, from %d clients".formatted(times, clients),
                    () -> Wrk.paced(url, clients, ROUND_S, json, work.pauseMs()));
        }
        Pause.ofMs(2_000);
        committedRate(primary, "  from 2 to 5 s after the end", normal);
    }

    private static double committedRate(LogClient primary, String name, Supplier<Wrk.Result> load) {
        long before = committed(primary);
        long startNs = System.nanoTime();
        Wrk.Result result = load.get();
        double rate = (committed(primary) - before) * 1e9 / (System.nanoTime() - startNs);
        say("%s: %.0f/s, p99 %.0f ms, %d rejected", name, rate, result.p99Ms(), result.errors());
        return rate;
    }

    private static long committed(LogClient primary) {
        return primary.cluster().getJsonNumber("committed").longValue();
    }
}
