package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.benchmark.Latencies.Sample;
import io.replicatedlog.system.fixture.Pause;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Clients that each append one message after another. After a failure, a client repeats the append with its key at the next node. */
final class RetryingClients implements AutoCloseable {

    private static final Duration RETRY_LIMIT = Duration.ofSeconds(30);
    private static final long FIRST_BACKOFF_MS = 50;
    private static final long MAX_BACKOFF_MS = 1_000;

    private final SlowedCluster cluster;
    private final List<Integer> nodes;
    private final String stream = UUID.randomUUID().toString();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final AtomicLong failed = new AtomicLong();
    private final List<CompletableFuture<Void>> running;
    private volatile boolean isStopped;

    /**
     * @param failed appends that their client has given up
     * @param missing acknowledged appends that are not stored
     * @param doubled appends that are stored more than once
     */
    record Outcome(long acknowledged, long failed, long missing, long doubled) {

        @Override
        public String toString() {
            return "%d acknowledged, %d failed for good, %d missing, %d doubled"
                    .formatted(acknowledged, failed, missing, doubled);
        }
    }

    RetryingClients(SlowedCluster cluster, List<Integer> nodes, int clients) {
        this.cluster = cluster;
        this.nodes = nodes;
        running = IntStream.range(0, clients)
                .mapToObj(client -> CompletableFuture.runAsync(() -> run(client), task -> new Thread(task).start()))
                .toList();
    }

    private void run(int client) {
        for (long number = 0; !isStopped; number++) {
            String key = stream + "-" + client + "-" + number;
            long startNanos = System.nanoTime();
            if (append(client, key, startNanos + RETRY_LIMIT.toNanos())) {
                samples.add(new Sample(startNanos, System.nanoTime()));
                acknowledged.add(key);
            } else {
                failed.incrementAndGet();
            }
        }
    }

    private boolean append(int client, String key, long deadlineNanos) {
        long backoffMs = FIRST_BACKOFF_MS;
        for (int attempt = 0; System.nanoTime() - deadlineNanos < 0; attempt++) {
            if (cluster.append(nodes.get((client + attempt) % nodes.size()), stream, key)) {
                return true;
            }
            Pause.ofMs(backoffMs);
            backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
        }
        return false;
    }

    /** Of the appends so far that began after this value of {@link System#nanoTime}. */
    Latencies latenciesSince(long originNanos) {
        return new Latencies(samples, originNanos);
    }

    /** Stops the clients, and compares their acknowledgements with what the cluster has stored. */
    Outcome finish() {
        close();
        Map<String, Long> copies = cluster.storedKeys(stream).stream()
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        return new Outcome(
                acknowledged.size(),
                failed.get(),
                acknowledged.stream().filter(key -> !copies.containsKey(key)).count(),
                copies.values().stream().filter(count -> count > 1).count());
    }

    /** Waits for the appends that have begun. */
    @Override
    public void close() {
        isStopped = true;
        running.forEach(CompletableFuture::join);
    }
}
