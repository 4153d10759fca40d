package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;

import io.replicatedlog.system.fixture.Closing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Appends at random times, as many independent clients cause them: a Poisson process that does not wait for responses. Each latency
 * counts from the planned start, so an append that finds no free connection includes its wait.
 */
final class RandomAppends {

    /** At 200 appends a second, an append waits for a connection only if latencies approach 300 ms. */
    private static final int CONNECTIONS = 64;

    /** Not measured, because idle nodes first have to reopen connections to each other. */
    private static final long LEAD_IN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long THREAD_START_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final int seconds;

    /** Counted from the end of the lead-in, in ascending order. */
    private final long[] plannedNanos;

    /** For each planned append; NaN unless it was acknowledged. Only the thread that took an append writes its element. */
    private final double[] latenciesMs;

    private final AtomicInteger next = new AtomicInteger();

    private RandomAppends(int perSecond, int seconds, long seed) {
        this.seconds = seconds;
        Random random = new Random(seed);
        plannedNanos = LongStream.iterate(
                        -LEAD_IN_NANOS,
                        time -> time < TimeUnit.SECONDS.toNanos(seconds),
                        time -> time + (long) (random.nextExponential() * 1e9 / perSecond))
                .toArray();
        latenciesMs = new double[plannedNanos.length];
        Arrays.fill(latenciesMs, Double.NaN);
    }

    /** The same seed plans the same times. Every planned append that was not acknowledged is an error, also in the lead-in. */
    static Wrk.Result send(AppendTarget target, int perSecond, int seconds, long seed) {
        List<AppendConnection> connections = new ArrayList<>();
        try {
            while (connections.size() < CONNECTIONS) {
                connections.add(new AppendConnection(target));
            }
            return new RandomAppends(perSecond, seconds, seed).sendOver(connections);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Closing.all(connections);
        }
    }

    private Wrk.Result sendOver(List<AppendConnection> connections) {
        long originNanos = System.nanoTime() + THREAD_START_NANOS + LEAD_IN_NANOS;
        CompletableFuture.allOf(connections.stream()
                        .map(connection -> CompletableFuture.runAsync(
                                () -> takeTurns(connection, originNanos), task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
        double[] sortedMs = IntStream.range(0, plannedNanos.length)
                .filter(append -> plannedNanos[append] >= 0)
                .mapToDouble(append -> latenciesMs[append])
                .filter(Double::isFinite)
                .sorted()
                .toArray();
        return new Wrk.Result(
                (double) sortedMs.length / seconds,
                percentile(sortedMs, 50),
                percentile(sortedMs, 99),
                Arrays.stream(latenciesMs).filter(Double::isNaN).count());
    }

    /** Takes the next planned append whenever the connection is free. After a failure, the other connections take its share. */
    private void takeTurns(AppendConnection connection, long originNanos) {
        try {
            for (int append = next.getAndIncrement(); append < plannedNanos.length; append = next.getAndIncrement()) {
                long startNanos = originNanos + plannedNanos[append];
                while (startNanos - System.nanoTime() > 0) {
                    LockSupport.parkNanos(startNanos - System.nanoTime());
                }
                connection.append();
                latenciesMs[append] = (System.nanoTime() - startNanos) / 1e6;
            }
        } catch (IOException e) {
            say("an append has failed: %s", e);
        }
    }

    private static double percentile(double[] sorted, int percent) {
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length * percent / 100];
    }
}
