package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.ProcessUsage;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Measures how many messages one process appends with the Java client, held by a majority of three nodes with file storage. Not a
 * test: only {@code ./lab bench} runs it.
 */
class ClientBenchmark {

    private static final int STEPS = Integer.getInteger("bench.steps", 24);
    private static final int STEP_S = 5;
    private static final int MESSAGE_BYTES = 100;
    private static final int THREADS = 64;
    private static final long TURN_NANOS = 2_500_000_000L;

    @Test
    void shouldMeasureAppendsOfOneProcess() {
        LongAdder failed = new LongAdder();
        try (LibertyCluster cluster = LibertyCluster.start("bench-client", 2, LibertyCluster.NO_OPTIONS);
                LogClient log = LogClient.of(
                        cluster.nodes().stream().map(LibertyNode::url).toArray(String[]::new))) {
            for (int step = 1; step <= STEPS; step++) {
                List<Duration> before = cpu(cluster);
                long startedAt = System.nanoTime();
                long answered = append(log, startedAt + TimeUnit.SECONDS.toNanos(STEP_S), failed);
                double seconds = (System.nanoTime() - startedAt) / 1e9;
                List<Duration> after = cpu(cluster);
                List<String> each = Stream.iterate(0, i -> i < after.size(), i -> i + 1)
                        .map(i -> "%.2f"
                                .formatted(after.get(i).minus(before.get(i)).toNanos() / 1e3 / answered))
                        .toList();
                say(
                        "client, file, majority, %d B, after %d s: %.0f messages/s; CPU of each, client, primary, secondaries: %s µs",
                        MESSAGE_BYTES, step * STEP_S, answered / seconds, String.join(" ", each));
            }
        }
        assertThat(failed.sum()).as("appends that failed").isZero();
    }

    record Paid(String order, long cents, String note) {}

    /** The first half of the rounds warms up. Each round changes which kind runs first. */
    @Test
    void shouldCompareTypedAppendsWithStrings() {
        try (LibertyCluster cluster = LibertyCluster.start("bench-typed", 2, LibertyCluster.NO_OPTIONS);
                LogClient log = LogClient.of(cluster.primary().url())) {
            Events<Paid> events = log.events(Paid.class);
            Paid event = new Paid("17", 1200, "x".repeat(MESSAGE_BYTES / 2));
            String text = events.toMessage(event);
            List<Consumer<String>> kinds = List.of(
                    stream -> log.stream(stream)
                            .append(text)
                            .toCompletableFuture()
                            .join(),
                    stream -> events.append(stream, event));
            List<DoubleSummaryStatistics> rates = List.of(new DoubleSummaryStatistics(), new DoubleSummaryStatistics());
            for (int round = 0; round < STEPS; round++) {
                for (int kind : List.of(round % 2, 1 - round % 2)) {
                    double rate = rateOfThreads(kinds.get(kind));
                    if (round >= STEPS / 2) {
                        rates.get(kind).accept(rate);
                    }
                }
            }
            double strings = rates.get(0).getAverage();
            double typed = rates.get(1).getAverage();
            say(
                    "client, %d threads: %.0f strings/s, %.0f typed events/s, ratio %.2f",
                    THREADS, strings, typed, typed / strings);
            assertThat(typed / strings).isGreaterThanOrEqualTo(0.8);
        }
    }

    private static double rateOfThreads(Consumer<String> append) {
        LongAdder answered = new LongAdder();
        long startedAt = System.nanoTime();
        IntStream.range(0, THREADS)
                .mapToObj(number -> CompletableFuture.runAsync(
                        () -> {
                            while (System.nanoTime() - startedAt < TURN_NANOS) {
                                append.accept("order-" + number);
                                answered.increment();
                            }
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        return answered.sum() * 1e9 / (System.nanoTime() - startedAt);
    }

    /** @return the count of acknowledged appends */
    private static long append(LogClient log, long untilNs, LongAdder failed) {
        LongAdder answered = new LongAdder();
        String message = "x".repeat(MESSAGE_BYTES);
        while (System.nanoTime() < untilNs) {
            log.ready().toCompletableFuture().join();
            log.append(message).whenComplete((appended, failure) -> {
                (failure == null ? answered : failed).increment();
            });
        }
        return answered.sum();
    }

    /** Processor time of the client's process and of each node. */
    private static List<Duration> cpu(LibertyCluster cluster) {
        return Stream.concat(
                        Stream.of(ProcessHandle.current().pid()),
                        cluster.nodes().stream().map(LibertyNode::pid))
                .map(pid -> ProcessUsage.of(pid).cpu())
                .toList();
    }
}
