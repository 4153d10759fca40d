package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import jakarta.json.Json;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Measures events as programs send them, and reads by time. Not a test: only {@code ./lab bench} runs it. */
class IngestBenchmark {

    private static final long ENTRIES = Long.getLong("bench.entries", 10_000_000);
    private static final int ROUNDS = 5;
    private static final int SECONDS = 2;
    private static final int CONNECTIONS = 4;
    private static final int SEARCHES = 1_000;
    private static final String LINES = "application/x-ndjson";
    private static final String EVENT =
            "{\"time\":\"2026-12-24T18:00:00Z\",\"level\":\"INFO\",\"order\":17,\"message\":\"the order has been paid in full\"}";

    @Test
    void shouldMeasureEventsAndTimes() {
        try (LibertyCluster cluster = LibertyCluster.start("bench-ingest", 2, LibertyCluster.NO_OPTIONS)) {
            String url = cluster.primary().url();
            String events = (EVENT + "\n").repeat(1_000);
            String messages = (Json.createValue(EVENT) + "\n").repeat(1_000);
            compare(
                    "ingest, against the same messages as lines at /append",
                    () -> post(url + "/api/v1/ingest/events", events),
                    () -> post(url + "/api/v1/append", messages));
            compare(
                    "as=json, against plain pages",
                    () -> get(url + "/api/v1/entries?as=json"),
                    () -> get(url + "/api/v1/entries"));
            while (cluster.primary().client().end() < ENTRIES) {
                post(url + "/api/v1/ingest/events", events);
            }
            search(cluster.primary().client());
            flood(cluster.primary());
            flood(cluster.secondary(1));
        }
    }

    /** The first half of the rounds warms the nodes. */
    private static void compare(String title, DoubleSupplier measured, DoubleSupplier reference) {
        List<double[]> rates = Stream.generate(() -> new double[] {measured.getAsDouble(), reference.getAsDouble()})
                .limit(2 * ROUNDS)
                .toList()
                .subList(ROUNDS, 2 * ROUNDS);
        double[] shares =
                rates.stream().mapToDouble(pair -> pair[0] / pair[1]).sorted().toArray();
        say(
                "%s: %.0f entries/s; share %.2f (median), %.2f to %.2f",
                title,
                1_000 * median(rates.stream().mapToDouble(pair -> pair[0]).toArray()),
                median(shares),
                shares[0],
                shares[ROUNDS - 1]);
    }

    private static double post(String url, String body) {
        return Wrk.post(url, CONNECTIONS, SECONDS, LINES, body).withoutErrors().requestsPerSecond();
    }

    private static double get(String url) {
        return Wrk.get(url, CONNECTIONS, SECONDS).withoutErrors().requestsPerSecond();
    }

    private static void search(LogClient node) {
        long end = node.end();
        Random random = new Random(1);
        double[] millis = DoubleStream.generate(() -> {
                    long time = node.get("/api/v1/entries/" + random.nextLong(end))
                            .json()
                            .getJsonNumber("timestamp")
                            .longValue();
                    long startNs = System.nanoTime();
                    String page = node.get("/api/v1/entries?limit=1&since=" + Instant.ofEpochMilli(time))
                            .body();
                    double took = (System.nanoTime() - startNs) / 1e6;
                    assertThat(page).contains("\"timestamp\":" + time);
                    return took;
                })
                .limit(SEARCHES)
                .sorted()
                .toArray();
        say("since in %d entries: p50 %.1f ms, p99 %.1f ms", end, median(millis), millis[SEARCHES * 99 / 100]);
    }

    /** Sends twenty bodies of the largest size at once. */
    private static void flood(LibertyNode node) {
        int events = (16 << 20) / (EVENT.length() + 1);
        byte[] body = (EVENT + "\n").repeat(events).getBytes(UTF_8);
        LogClient client = new LogClient(node.url(), Duration.ofMinutes(2));
        long before = client.end();
        List<CompletableFuture<LogClient.Answer>> answers = Stream.generate(
                        () -> client.sendAsync(client.request("/api/v1/ingest/large?w=all")
                                .header("Content-Type", LINES)
                                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                                .build()))
                .limit(20)
                .toList();
        Map<Integer, Long> statuses = answers.stream()
                .collect(Collectors.groupingBy(answer -> answer.join().status(), TreeMap::new, Collectors.counting()));
        say("twenty bodies of 16 MiB at %s: statuses %s", node.name(), statuses);
        assertThat(statuses.keySet()).contains(200).isSubsetOf(200, 503);
        assertThat(client.end() - before).isEqualTo(events * statuses.get(200));
    }
}
