package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Erasures in a log of ten million entries on three nodes, with default settings. */
class ErasureBenchmark {

    private static final int ENTRIES = Integer.getInteger("bench.entries", 10_000_000);
    private static final int ERASURES = ENTRIES / 100;
    private static final int AT_ONCE = 1_000;
    private static final int SAMPLES = 101;
    private static final String MESSAGE = "x".repeat(100);
    private static final String SECRET = "the address of customer 17";
    private static final Duration LIMIT = Duration.ofMinutes(15);

    private LibertyCluster cluster;
    private LogClient primary;

    @Test
    void shouldMeasureErasures() {
        Map<String, String> settings = LibertyCluster.NO_OPTIONS;
        try (LibertyCluster started = LibertyCluster.start("bench-erasure", 2, settings)) {
            cluster = started;
            primary = cluster.awaitLeader().client();
            fill();
            rewriteUnderLoad();
            measureHiding();
            applyErasures();
            measureRestart("without");
            eraseMany();
            measureRestart("with " + ERASURES);
        }
    }

    /** The stream "long" has the first tenth. The stream "customer-17" has entries in every file. */
    private void fill() {
        String bulk = LogClient.bulk(MESSAGE, AT_ONCE, "majority");
        inParallel(ENTRIES / 10 / AT_ONCE, 4, i -> primary.post("/api/v1/streams/long", bulk));
        inParallel(
                ERASURES / AT_ONCE,
                4,
                i -> primary.post(
                        "/api/v1/append",
                        IntStream.range(i * AT_ONCE, (i + 1) * AT_ONCE)
                                .mapToObj(number ->
                                        "{\"stream\":\"user-" + number + "\",\"message\":\"" + MESSAGE + "\"}")
                                .collect(joining(",", "{\"entries\":[", "]}"))));
        inParallel(
                (ENTRIES - ENTRIES / 10 - ERASURES) / AT_ONCE,
                4,
                i -> i % 100 == 0
                        ? primary.append("customer-17", SECRET, "majority", 60_000)
                        : primary.post("/api/v1/append", bulk));
        say("%d entries", primary.end());
    }

    private void rewriteUnderLoad() {
        String url = cluster.awaitLeader().url();
        Supplier<Long> appends =
                () -> Math.round(Wrk.append(url, 16, 5, 100, "majority").requestsPerSecond());
        Wrk.append(url, 4, 30, 100, "majority");
        long epoch = primary.cluster().getJsonNumber("epoch").longValue();
        List<Long> before = Stream.generate(appends).limit(3).toList();

        long startNs = System.nanoTime();
        erase("customer-17");
        List<Long> during = Stream.generate(appends).limit(3).toList();
        assertThat(pending()).as("the rewrite has lasted that long").isPositive();
        await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).until(() -> pending() == 0);
        say("until the bytes are gone from three disks: %d s", (System.nanoTime() - startNs) / 1_000_000_000);

        say(
                "appends/s before the rewrite: %s; during it: %s; afterwards: %s",
                before, during, Stream.generate(appends).limit(3).toList());
        assertThat(primary.cluster().getJsonNumber("epoch").longValue())
                .as("the epoch")
                .isEqualTo(epoch);
        for (LibertyNode node : cluster.nodes()) {
            Command.run(
                    "sh",
                    "-c",
                    "grep -rq \"$0\" \"$1\"; [ $? = 1 ]",
                    SECRET,
                    node.data().toString());
        }
    }

    private void measureHiding() {
        long[] shown = new long[SAMPLES];
        long[] hidden = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            String stream = "quick-" + i;
            primary.append(stream, SECRET, "majority", 10_000);
            shown[i] = microsUntilAll(stream, true);
            erase(stream);
            hidden[i] = microsUntilAll(stream, false);
        }
        Arrays.sort(shown);
        Arrays.sort(hidden);
        say(
                "from the answer until three nodes show an append: %d us; hide an erased one: %d us (p50)",
                shown[SAMPLES / 2], hidden[SAMPLES / 2]);
    }

    private long microsUntilAll(String stream, boolean shows) {
        long startNs = System.nanoTime();
        for (LibertyNode node : cluster.nodes()) {
            while (node.client().get("/api/v1/streams/" + stream).body().contains(SECRET) != shows) {
                Thread.onSpinWait();
            }
        }
        return (System.nanoTime() - startNs) / 1_000;
    }

    private void eraseMany() {
        long startNs = System.nanoTime();
        inParallel(ERASURES, 32, i -> primary.post("/api/v1/erase", "{\"streams\":\"user-" + i + "\"}"));
        say("%d erasures: %d s", ERASURES, (System.nanoTime() - startNs) / 1_000_000_000);
        erase("long");
        for (String stream : List.of("long", "short")) {
            primary.post("/api/v1/streams/" + stream, LogClient.bulk(MESSAGE, 100, "all"));
        }
        applyErasures();
        String url = cluster.awaitLeader().url() + "/api/v1/streams/";
        Wrk.get(url + "long?limit=100", 2, 15);
        for (int round = 0; round < 7; round++) {
            say(
                    "reads/s of 100 entries: behind %d erased ones %.0f; behind none %.0f",
                    ENTRIES / 10,
                    Wrk.get(url + "long?limit=100", 4, 2).withoutErrors().requestsPerSecond(),
                    Wrk.get(url + "short?limit=100", 4, 2).withoutErrors().requestsPerSecond());
        }
    }

    /** The first pass after a start waits for no period. A rewrite at any node would disturb the next figures. */
    private void applyErasures() {
        cluster.nodes().forEach(LibertyNode::stop);
        cluster.restart();
        primary = cluster.awaitLeader().client();
        await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).until(() -> pending() == 0);
    }

    private void measureRestart(String erasures) {
        LibertyNode leader = cluster.awaitLeader();
        LibertyNode node = cluster.nodes().stream()
                .filter(other -> !other.equals(leader))
                .findFirst()
                .orElseThrow();
        List<Long> startsMs = Stream.generate(() -> {
                    node.stop();
                    long startNs = System.nanoTime();
                    node.launch().awaitReady();
                    return (System.nanoTime() - startNs) / 1_000_000;
                })
                .limit(3)
                .toList();
        String url = node.url() + "/api/v1/entries?from=" + ENTRIES / 2 + "&limit=100";
        Wrk.get(url, 1, 30);
        List<Long> reads = Stream.generate(
                        () -> Math.round(Wrk.get(url, 2, 2).withoutErrors().requestsPerSecond()))
                .limit(5)
                .toList();
        say(
                "%s erasures: starts %s ms, %s reads/s of 100 entries, live heap %d kB",
                erasures, startsMs, reads, Allocations.liveBytes(node.pid()) / 1_000);
    }

    private void erase(String streams) {
        assertThat(primary.post("/api/v1/erase", "{\"streams\":\"" + streams + "\"}")
                        .status())
                .isEqualTo(200);
    }

    private int pending() {
        return cluster.nodes().stream().mapToInt(ErasureBenchmark::pending).sum();
    }

    private static int pending(LibertyNode node) {
        return node.client().cluster().getJsonObject("storage").getInt("pendingErasures");
    }

    private static void inParallel(int requests, int threads, IntFunction<LogClient.Answer> request) {
        AtomicInteger next = new AtomicInteger();
        Runnable sender = () -> {
            for (int i = next.getAndIncrement(); i < requests; i = next.getAndIncrement()) {
                LogClient.Answer answer = request.apply(i);
                assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            }
        };
        Stream.generate(() -> CompletableFuture.runAsync(sender, task -> new Thread(task).start()))
                .limit(threads)
                .toList()
                .forEach(CompletableFuture::join);
    }
}
