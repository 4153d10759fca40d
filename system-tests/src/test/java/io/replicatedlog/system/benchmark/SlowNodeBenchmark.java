package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.Contender.NODES;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.benchmark.RetryingClients.Outcome;
import io.replicatedlog.system.faults.Starvation;
import io.replicatedlog.system.fixture.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how long a slow primary slows the appends, beside the last release and etcd, and whether the primary stays when a change would not help. Not a
 * test: only {@code ./lab slow} runs it. {@code -Dbench.only=REGEX} selects the cases whose printed names contain a match, and
 * {@code -Dbench.busySeconds} is the length of the busy primary's case.
 */
class SlowNodeBenchmark {

    private static final Pattern ONLY = Pattern.compile(System.getProperty("bench.only", ""));
    private static final int BUSY_S = Integer.getInteger("bench.busySeconds", 300);

    private static final Duration USUAL_FSYNC = ofMillis(2);
    private static final Duration USUAL_ROUND_TRIP = ofMillis(2);
    private static final int CLIENTS = 20;
    private static final int BUSY_CONNECTIONS = 64;

    /** New clients open their connections in this time, which is not measured. */
    private static final int CONNECT_S = 1;

    private static final int WINDOW_S = 5;
    private static final int FAULT_S = 25;

    private static final List<Fault> FAULTS = List.of(
            new Fault("fsyncs of 2 s", (cluster, node) -> slowDisk(cluster, node, ofSeconds(2))),
            new Fault("fsyncs of 200 ms", (cluster, node) -> slowDisk(cluster, node, ofMillis(200))),
            new Fault("a round trip of 200 ms", (cluster, node) -> slowLinks(cluster, node, ofMillis(200))),
            new Fault(
                    "20 ms in every 200",
                    (cluster, node) -> new Starvation(cluster.pid(node), ofMillis(20), ofMillis(200))::close));

    private final List<Outcome> outcomes = new ArrayList<>();

    @TempDir
    Path backups;

    /** @param begin slows a node, and returns what ends the fault */
    private record Fault(String name, BiFunction<SlowedCluster, Integer, Runnable> begin) {}

    /** Something that must not unseat the primary. */
    private interface Disturbance {
        void happenTo(int primary) throws IOException;
    }

    /** One system at a time, because they would compete for the processors. */
    @Test
    void shouldMeasureSlowPrimaries() throws Exception {
        try (SlowedLog log = new SlowedLog("bench-slow", ShippedBenchmark.JAR, "")) {
            start(log);
            int primary = log.primary();
            int primariesAtStart = log.primariesSeenBy(primary);
            if (isSelected(log, "new nodes")) {
                observe(log, "new nodes", primary, CLIENTS, any -> pause(60));
            }
            measureFaults(log);
            observeDisturbances(log);
            say("%s: %d changes of the primary in all", log, log.primariesSeenBy(primary) - primariesAtStart);
        }
        try (SlowedLog last = new SlowedLog("bench-slow-last", ShippedBenchmark.lastJar(), "")) {
            measureFaultsIfSelected(last);
        }
        try (SlowedEtcd etcd = new SlowedEtcd()) {
            measureFaultsIfSelected(etcd);
        }
        assertThat(outcomes).as("the cases that bench.only selects").isNotEmpty();
        assertThat(outcomes)
                .as("no acknowledged append is lost or doubled")
                .allMatch(outcome -> outcome.missing() == 0 && outcome.doubled() == 0);
    }

    private void measureFaultsIfSelected(SlowedCluster cluster) {
        if (FAULTS.stream().anyMatch(fault -> isSelected(cluster, fault.name()))) {
            start(cluster);
            measureFaults(cluster);
        }
    }

    private void measureFaults(SlowedCluster cluster) {
        for (Fault fault : FAULTS) {
            if (isSelected(cluster, fault.name())) {
                measure(cluster, fault);
            }
        }
    }

    private void measure(SlowedCluster cluster, Fault fault) {
        int primary = cluster.awaitSettledPrimary(ofSeconds(CONNECT_S + WINDOW_S));
        int witness = others(primary).get(0);
        int primariesBefore = cluster.primariesSeenBy(witness);
        try (RetryingClients clients = new RetryingClients(cluster, others(primary), CLIENTS)) {
            pause(CONNECT_S);
            long healthyNanos = System.nanoTime();
            pause(WINDOW_S);
            Latencies healthy = clients.latenciesSince(healthyNanos);
            int changes;
            List<String> diagnosis;
            Runnable end = fault.begin().apply(cluster, primary);
            long faultNanos = System.nanoTime();
            try {
                pause(FAULT_S);
                changes = cluster.primariesSeenBy(witness) - primariesBefore;
                diagnosis = cluster.diagnosis();
            } finally {
                end.run();
            }
            Outcome outcome = finish(clients);
            Latencies slowed = clients.latenciesSince(faultNanos);
            OptionalInt recovery = slowed.secondsUntilWithin(2 * healthy.medianMs(0, WINDOW_S), FAULT_S);
            say(
                    "%s, %s: before %s; %s; from %d to %d s %s; primary changes %d; %s",
                    cluster,
                    fault.name(),
                    healthy.describe(0, WINDOW_S),
                    recovery.isPresent() ? "within twice that after " + recovery.getAsInt() + " s" : "no recovery",
                    FAULT_S - WINDOW_S,
                    FAULT_S,
                    slowed.describe(FAULT_S - WINDOW_S, FAULT_S),
                    changes,
                    outcome);
            diagnosis.forEach(line -> say("    %s", line));
        }
    }

    private void observeDisturbances(SlowedLog log) throws IOException {
        observeSettled(log, "all disks at 200 ms", CLIENTS, any -> {
            IntStream.range(0, NODES).forEach(node -> log.disk(node).delay(ofMillis(200)));
            pause(FAULT_S);
        });
        observeSettled(log, "one stall of 2 s", CLIENTS, primary -> {
            log.disk(primary).stall(ofSeconds(2));
            pause(15);
        });
        observeSettled(log, "three regions", CLIENTS, primary -> {
            List<Integer> others = others(primary);
            log.roundTrip(others.get(0), others.get(1), ofMillis(30));
            log.roundTrip(primary, others.get(0), ofMillis(40));
            log.roundTrip(primary, others.get(1), ofMillis(60));
            pause(FAULT_S);
        });
        // wrk makes the load. The two clients beside it would notice a lost append.
        observeSettled(log, "busy with backups", 2, primary -> keepBusy(log, primary));
    }

    private void keepBusy(SlowedLog log, int primary) throws IOException {
        CompletableFuture<Wrk.Result> load = CompletableFuture.supplyAsync(
                () -> Wrk.afterLeadIn(log.target(primary, 100), BUSY_CONNECTIONS, BUSY_S),
                task -> new Thread(task).start());
        int count = 0;
        try {
            for (; !load.isDone(); count++) {
                log.backUp(primary, backups.resolve("log.backup"));
            }
        } finally {
            Wrk.Result result = load.join();
            say(
                    "%s, %d connections for %d s: %.1f ms at %.0f/s; %d errors; %d backups",
                    log, BUSY_CONNECTIONS, BUSY_S, result.p50Ms(), result.requestsPerSecond(), result.errors(), count);
        }
    }

    private void observeSettled(SlowedLog log, String name, int clients, Disturbance disturbance) throws IOException {
        if (isSelected(log, name)) {
            observe(log, name, log.awaitSettledPrimary(Duration.ZERO), clients, disturbance);
        }
    }

    private void observe(SlowedLog log, String name, int primary, int clientCount, Disturbance disturbance)
            throws IOException {
        int witness = others(primary).get(0);
        int primariesBefore = log.primariesSeenBy(witness);
        long startNanos = System.nanoTime();
        try (RetryingClients clients = new RetryingClients(log, others(primary), clientCount)) {
            disturbance.happenTo(primary);
            int seconds = (int) Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
            List<String> diagnosis = log.diagnosis();
            heal(log);
            Outcome outcome = finish(clients);
            say(
                    "%s, %s: primary changes %d, expected none; %s for %d s; %s",
                    log,
                    name,
                    log.primariesSeenBy(witness) - primariesBefore,
                    clients.latenciesSince(startNanos).describe(0, seconds),
                    seconds,
                    outcome);
            diagnosis.forEach(line -> say("    %s", line));
        }
    }

    private Outcome finish(RetryingClients clients) {
        Outcome outcome = clients.finish();
        outcomes.add(outcome);
        return outcome;
    }

    private static boolean isSelected(SlowedCluster cluster, String name) {
        return ONLY.matcher(cluster + ", " + name).find();
    }

    private static void start(SlowedCluster cluster) {
        heal(cluster);
        cluster.start();
    }

    private static void heal(SlowedCluster cluster) {
        cluster.delayAll(USUAL_FSYNC, USUAL_ROUND_TRIP);
    }

    private static Runnable slowDisk(SlowedCluster cluster, int node, Duration fsync) {
        cluster.disk(node).delay(fsync);
        return () -> heal(cluster);
    }

    private static Runnable slowLinks(SlowedCluster cluster, int node, Duration time) {
        others(node).forEach(other -> cluster.roundTrip(node, other, time));
        return () -> heal(cluster);
    }

    private static List<Integer> others(int node) {
        return List.of((node + 1) % NODES, (node + 2) % NODES);
    }

    private static void pause(int seconds) {
        Pause.ofMs(1_000L * seconds);
    }
}
