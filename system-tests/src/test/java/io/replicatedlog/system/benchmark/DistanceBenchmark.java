package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.Contender.NODES;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Closing;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Measures appends to three distant nodes of this checkout, of the last release and of etcd. All run at once and take turns, because the
 * speed of a machine drifts. Only the packets between nodes are delayed. Not a test: only {@code ./lab distant} runs it.
 *
 * <ul>
 *   <li>{@code -Dbench.trips} (in ms), {@code -Dbench.rows} and {@code -Dbench.contenders} select by lists with commas.
 *   <li>{@code -Dbench.rounds} is the number of measurements for each figure, and {@code -Dbench.seconds} the length of each.
 *   <li>{@code -Dbench.warm} is the number of seconds for which each cluster of JVMs is warmed without delays.
 *   <li>{@code -Dbench.jvm} has options for the JVMs of this checkout's nodes. They then stop in order, and can write a recording.
 *   <li>{@code -Dbench.otherJar} names the last release's jar, which is otherwise built from its commit.
 * </ul>
 */
class DistanceBenchmark {

    private static final String LOG = "log";
    private static final String RELEASE = "release";
    private static final String ETCD = "etcd";

    private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);
    private static final int SECONDS = Integer.getInteger("bench.seconds", 5);
    private static final int WARM_S = Integer.getInteger("bench.warm", 45);
    private static final String JVM_OPTIONS = System.getProperty("bench.jvm", "");

    private static final Duration FSYNC = ofMillis(2);

    /** The longest step of the warm-up. Short steps show the compiler all kinds of load before it optimizes for one. */
    private static final int WARM_STEP_S = 3;

    /** Small messages take most of the time, because their code needs the most calls. */
    private static final List<DistanceRow> WARM_ROWS = List.of(
            DistanceRow.MANY,
            DistanceRow.SECONDARY_MANY,
            DistanceRow.LARGE,
            DistanceRow.ONE,
            DistanceRow.SECONDARY_MANY);

    /** Three copies of the longest run of large messages, at 200 MB/s. */
    private static final long MIN_FREE_BYTES = NODES * DistanceRow.MAX_LARGE_S * 200_000_000L;

    private final List<Integer> tripsMs = Stream.of(
                    System.getProperty("bench.trips", "2,30").split(","))
            .map(Integer::valueOf)
            .toList();
    private final List<DistanceRow> rows = selected("bench.rows", List.of(DistanceRow.values()));
    private final Map<String, SlowedCluster> clusters = new LinkedHashMap<>();

    /** Only the measurements without a failure. */
    private final Map<Cell, List<Wrk.Result>> results = new LinkedHashMap<>();

    private final List<String> failures = new ArrayList<>();

    private record Cell(int tripMs, DistanceRow row, String contender) {
        @Override
        public String toString() {
            return tripMs + " ms, " + row + ", " + contender;
        }
    }

    @Test
    void shouldMeasureDistantNodes() throws Exception {
        for (String contender : selected("bench.contenders", List.of(LOG, RELEASE, ETCD))) {
            start(contender);
            warm(contender);
        }
        for (int round = 1; round <= ROUNDS; round++) {
            for (int tripMs : tripsMs) {
                for (DistanceRow row : rows) {
                    takeTurns(round, tripMs, row);
                }
            }
        }
        sayTable();
        assertThat(failures).as("the runs that have failed").isEmpty();
    }

    @AfterEach
    void closeClusters() {
        try {
            if (!JVM_OPTIONS.isEmpty() && clusters.get(LOG) instanceof SlowedLog log) {
                log.stop();
            }
        } finally {
            Closing.all(List.copyOf(clusters.values()));
        }
    }

    private void start(String contender) throws IOException, GeneralSecurityException {
        SlowedCluster cluster = switch (contender) {
            case LOG -> new SlowedLog("bench-distant", ShippedBenchmark.JAR, JVM_OPTIONS);
            case RELEASE -> new SlowedLog("bench-distant-release", ShippedBenchmark.lastJar(), "");
            default -> new SlowedEtcd();
        };
        clusters.put(contender, cluster);
        cluster.start();
        say(
                "%s runs as the processes %s",
                contender, IntStream.range(0, NODES).mapToObj(cluster::pid).toList());
    }

    /** The last steps also warm {@link RandomAppends}, and the code that runs only with delays. */
    private void warm(String contender) {
        int seconds = ETCD.equals(contender) ? 0 : WARM_S;
        int stepS = Math.max(1, Math.min(WARM_STEP_S, seconds / WARM_ROWS.size()));
        for (int step = 0; step * stepS < seconds; step++) {
            warm(new Cell(0, WARM_ROWS.get(step % WARM_ROWS.size()), contender), Duration.ZERO, stepS);
        }
        for (int tripMs : tripsMs) {
            warm(new Cell(tripMs, DistanceRow.MANY, contender), FSYNC, 1);
            warm(new Cell(tripMs, DistanceRow.SECONDARY, contender), FSYNC, 1);
        }
    }

    private void warm(Cell cell, Duration fsync, int seconds) {
        run("warm-up", cell, fsync, seconds, 0);
    }

    /** Another contender begins in each round, so that none always follows the same one. All get the same random times. */
    private void takeTurns(int round, int tripMs, DistanceRow row) {
        List<String> contenders = List.copyOf(clusters.keySet());
        for (int turn = 0; turn < contenders.size(); turn++) {
            Cell cell = new Cell(tripMs, row, contenders.get((round - 1 + turn) % contenders.size()));
            run("round " + round, cell, FSYNC, SECONDS, round)
                    .ifPresent(results.computeIfAbsent(cell, any -> new ArrayList<>())::add);
        }
    }

    /** Prints the result, and leaves the cluster idle. Empty if a request has failed, or the primary has changed. */
    private Optional<Wrk.Result> run(String phase, Cell cell, Duration fsync, int seconds, long seed) {
        assertThat(new File("target").getUsableSpace()).as("free bytes").isGreaterThan(MIN_FREE_BYTES);
        SlowedCluster cluster = clusters.get(cell.contender());
        cluster.delayAll(fsync, ofMillis(cell.tripMs()));
        int primary = cluster.primary();
        Wrk.Result result = cell.row().run(cluster, primary, seconds, seed);
        boolean hasMoved = cluster.primary() != primary;
        if (cell.row() == DistanceRow.LARGE) {
            cluster.discardMessages();
        }
        if (result.errors() > 0 || result.requestsPerSecond() == 0 || hasMoved) {
            String failure = "%s, %s: FAILED with %d errors%s%s"
                    .formatted(
                            phase,
                            cell,
                            result.errors(),
                            result.requestsPerSecond() == 0 ? ", no response" : "",
                            hasMoved ? ", a new primary" : "");
            failures.add(failure);
            say("%s", failure);
            return Optional.empty();
        }
        say("%s, %s: %s", phase, cell, cell.row().describe(List.of(result)));
        return Optional.of(result);
    }

    private void sayTable() {
        say("medians of %d rounds of %d s, with fsyncs of %d ms", ROUNDS, SECONDS, FSYNC.toMillis());
        sayLine("round trip", "limit", "row", contender -> contender);
        for (int tripMs : tripsMs) {
            for (DistanceRow row : rows) {
                sayLine(
                        tripMs + " ms",
                        FSYNC.plusMillis(tripMs).toMillis() + " ms",
                        row.toString(),
                        contender -> describe(new Cell(tripMs, row, contender)));
            }
        }
    }

    private void sayLine(String trip, String limit, String row, Function<String, String> column) {
        String columns = clusters.keySet().stream()
                .map(contender -> " %-24s |".formatted(column.apply(contender)))
                .collect(Collectors.joining());
        say("| %10s | %6s | %-14s |%s", trip, limit, row, columns);
    }

    private String describe(Cell cell) {
        List<Wrk.Result> passed = results.get(cell);
        if (passed.isEmpty()) {
            return "FAILED";
        }
        return cell.row().describe(passed)
                + (passed.size() < ROUNDS ? "; " + (ROUNDS - passed.size()) + " FAILED" : "");
    }

    /** Those that a property names; all without the property. */
    private static <T> List<T> selected(String property, List<T> all) {
        List<String> known = all.stream().map(Object::toString).toList();
        List<String> names =
                List.of(System.getProperty(property, String.join(",", known)).split(","));
        assertThat(names).as(property).isSubsetOf(known);
        return all.stream().filter(one -> names.contains(one.toString())).toList();
    }
}
