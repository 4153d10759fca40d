package io.replicatedlog.system.benchmark;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** The same load and the same measurement of the lag for each {@link StandbyPair}. Any failed append fails it. */
record StandbyLoad(StandbyPair pair) {

    static final int CONNECTIONS = 32;

    /** The pause between two probes, and between two reads at the standby. */
    static final long PERIOD_MS = 10;

    private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(2);

    /** @param rate the appends per second that were stored meanwhile */
    record Lag(double p50Ms, double p99Ms, double rate) {}

    /** Appends per second, without pauses. */
    double peak(int connections, int seconds) {
        return rate(connections, seconds, 0);
    }

    /** A connection that has fallen behind its schedule catches up. */
    private double rate(int connections, int seconds, long periodNs) {
        List<CompletableFuture<Long>> counts = IntStream.range(0, connections)
                .mapToObj(i -> inThread(() -> write(seconds, periodNs * i / connections, periodNs)))
                .toList();
        return counts.stream().mapToLong(CompletableFuture::join).sum() / (double) seconds;
    }

    private long write(int seconds, long firstNs, long periodNs) throws IOException, SQLException {
        try (StandbyPair.Writer writer = pair.connect()) {
            long startNs = System.nanoTime();
            long count = 0;
            while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds)) {
                LockSupport.parkNanos(startNs + firstNs + count * periodNs - System.nanoTime());
                writer.append();
                count++;
            }
            return count;
        }
    }

    /** The time from the acknowledgement of a probe to the end of the first read at the standby that shows it. */
    Lag lag(double offeredRate, int seconds) throws SQLException {
        CompletableFuture<Double> load =
                inThread(() -> rate(CONNECTIONS, seconds, (long) (1e9 * CONNECTIONS / offeredRate)));
        CompletableFuture<NavigableMap<Long, Long>> acknowledgedNs = inThread(() -> probeDuring(load));
        NavigableMap<Long, Long> shownNs = new TreeMap<>();
        long deadlineNs =
                System.nanoTime() + CATCH_UP_LIMIT.plusSeconds(seconds).toNanos();
        while (!acknowledgedNs.isDone()
                || shownNs.ceilingKey(acknowledgedNs.join().lastKey()) == null) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new AssertionError("the standby has not caught up");
            }
            shownNs.putIfAbsent(pair.readableAtStandby(), System.nanoTime());
            pause();
        }
        List<Double> ms = new ArrayList<>();
        for (Map.Entry<Long, Long> probe : acknowledgedNs.join().entrySet()) {
            ms.add(Math.max(0, shownNs.ceilingEntry(probe.getKey()).getValue() - probe.getValue()) / 1e6);
        }
        ms.sort(null);
        return new Lag(ms.get(ms.size() / 2), ms.get(ms.size() * 99 / 100), load.join());
    }

    private NavigableMap<Long, Long> probeDuring(CompletableFuture<?> load) throws SQLException {
        NavigableMap<Long, Long> acknowledgedNs = new TreeMap<>();
        do {
            acknowledgedNs.put(pair.appendProbe(), System.nanoTime());
            pause();
        } while (!load.isDone());
        return acknowledgedNs;
    }

    void awaitCaughtUp() throws SQLException {
        long last = pair.appendProbe();
        await("the standby catches up").atMost(CATCH_UP_LIMIT).until(() -> pair.readableAtStandby() >= last);
    }

    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PERIOD_MS));
    }

    private static <T> CompletableFuture<T> inThread(Callable<T> task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return task.call();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                Thread.ofPlatform()::start);
    }
}
