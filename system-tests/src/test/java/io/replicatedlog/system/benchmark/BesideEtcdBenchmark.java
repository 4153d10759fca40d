package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.StorageBenchmark.median;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Appended;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;

/**
 * Measures where an application waits, beside etcd: three nodes of each on this machine, messages of 100 B, a majority on
 * disk. All rows are measured in turn, several times, because the speed of a machine drifts. Not a test: only
 * {@code ./lab peers} runs it.
 */
class BesideEtcdBenchmark {

    private static final int SECONDS = Integer.getInteger("peers.seconds", 3);
    private static final int WARM_ROUNDS = Integer.getInteger("peers.warm", 8);
    private static final int ROUNDS = Integer.getInteger("peers.rounds", 5);
    private static final int THREADS = 64;
    private static final int EVENTS = 3 * SECONDS;
    private static final String MESSAGE = "x".repeat(100);

    private final AtomicLong numbers = new AtomicLong();
    private final List<Row> rows = new ArrayList<>();
    private final List<Long> pids = new ArrayList<>();

    /** @param value a rate, or a time in milliseconds */
    private record Sample(double value, double processorUs, double switches) {}

    private record Row(String title, boolean isRate, Callable<Double> work, List<Sample> samples) {}

    @Test
    void shouldMeasureInTurn() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (LibertyCluster cluster = LibertyCluster.start("peers", 2, LibertyCluster.NO_OPTIONS);
                LogClient log = LogClient.of(cluster.primary().url())) {
            cluster.nodes().forEach(node -> pids.add(node.pid()));
            addRows(cluster, log, threads);
            for (int round = 0; round < WARM_ROUNDS; round++) {
                for (Row row : rows) {
                    row.work().call();
                }
            }
            try (EtcdCluster etcd = new EtcdCluster()) {
                etcd.awaitPuts();
                pids.addAll(etcd.pids());
                addRows(etcd);
                for (int round = 0; round < ROUNDS; round++) {
                    for (Row row : rows) {
                        measure(row);
                    }
                }
            }
        } finally {
            threads.shutdownNow();
        }
        rows.forEach(BesideEtcdBenchmark::say);
    }

    private void addRows(LibertyCluster cluster, LogClient log, ExecutorService threads) {
        String primary = cluster.primary().url();
        rate("one HTTP connection", () -> http(primary, 1));
        rate("64 HTTP connections", () -> http(primary, THREADS));
        rate(
                "64 HTTP connections to a secondary",
                () -> http(cluster.secondary(1).url(), THREADS));
        rate("64 threads, one Java client", () -> inThreads(threads, number -> log.append(MESSAGE)));
        rate(
                "the same, each with a key",
                () -> inThreads(threads, number -> log.append(MESSAGE, new AppendOptions().key("k" + number))));
        rate(
                "the same, each with a condition",
                () -> inThreads(
                        threads,
                        number -> log.stream("s" + number).append(MESSAGE, new AppendOptions().expectedEmpty())));
        time("event at a secondary", () -> eventMs(cluster, cluster.secondary(1)));
        time("event at the primary", () -> eventMs(cluster, cluster.primary()));
    }

    private void addRows(EtcdCluster etcd) {
        rate("etcd: one connection", () -> etcd.rate(1, SECONDS));
        rate("etcd: 64 connections", () -> etcd.rate(THREADS, SECONDS));
        rate(
                "etcd: 64, transactions",
                () -> etcd.createOnCondition(THREADS, SECONDS).withoutErrors().requestsPerSecond());
        time("etcd: event at a follower", () -> etcd.watchMs(false, EVENTS));
        time("etcd: event at the leader", () -> etcd.watchMs(true, EVENTS));
    }

    private void rate(String title, Callable<Double> work) {
        rows.add(new Row(title, true, work, new ArrayList<>()));
    }

    private void time(String title, Callable<Double> work) {
        rows.add(new Row(title, false, work, new ArrayList<>()));
    }

    private static double http(String url, int connections) {
        return Wrk.append(url, connections, SECONDS, MESSAGE.length(), "majority")
                .requestsPerSecond();
    }

    /** Each thread waits for the answer to its append. */
    private double inThreads(ExecutorService threads, LongFunction<CompletionStage<Appended>> append) throws Exception {
        long first = numbers.get();
        long startNs = System.nanoTime();
        Callable<Void> loop = () -> {
            while (System.nanoTime() - startNs < SECONDS * 1e9) {
                append.apply(numbers.getAndIncrement()).toCompletableFuture().join();
            }
            return null;
        };
        for (Future<Void> ended : threads.invokeAll(Collections.nCopies(THREADS, loop))) {
            ended.get();
        }
        return (numbers.get() - first) * 1e9 / (System.nanoTime() - startNs);
    }

    private static double eventMs(LibertyCluster cluster, LibertyNode reader) throws IOException {
        HttpRequest follow = HttpRequest.newBuilder(URI.create(reader.url() + "/api/v1/entries?level=committed&from="
                        + cluster.primary().client().end()))
                .header("Accept", "text/event-stream")
                .build();
        String body = "{\"message\":\"" + MESSAGE + "\"}";
        return EventDelay.medianMs(
                follow, MESSAGE, () -> EventDelay.post(cluster.primary().url() + "/api/v1/append", body), EVENTS);
    }

    private void measure(Row row) throws Exception {
        Duration processor = processorTime();
        long switches = switches();
        long startNs = System.nanoTime();
        double value = row.work().call();
        double appends = row.isRate() ? value * (System.nanoTime() - startNs) / 1e9 : EVENTS;
        row.samples()
                .add(new Sample(
                        value,
                        processorTime().minus(processor).toNanos() / 1e3 / appends,
                        (switches() - switches) / appends));
    }

    /** Of the nodes of both systems. */
    private Duration processorTime() {
        return pids.stream()
                .map(pid -> ProcessHandle.of(pid)
                        .orElseThrow()
                        .info()
                        .totalCpuDuration()
                        .orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** The thread switches of the whole machine. */
    private static long switches() throws IOException {
        return Files.readAllLines(Path.of("/proc/stat")).stream()
                .filter(line -> line.startsWith("ctxt "))
                .mapToLong(line -> Long.parseLong(line.substring("ctxt ".length())))
                .sum();
    }

    private static void say(Row row) {
        double[] values =
                row.samples().stream().mapToDouble(Sample::value).sorted().toArray();
        System.out.printf(
                row.isRate()
                        ? "peers: %-36s %7.0f/s (%.0f to %.0f); for each: %.0f us of the nodes' processors, %.1f thread switches%n"
                        : "peers: %-36s %6.1f ms (%.1f to %.1f)%n",
                row.title(),
                median(values),
                values[0],
                values[values.length - 1],
                medianOf(row, Sample::processorUs),
                medianOf(row, Sample::switches));
    }

    private static double medianOf(Row row, ToDoubleFunction<Sample> part) {
        return median(row.samples().stream().mapToDouble(part).toArray());
    }
}
