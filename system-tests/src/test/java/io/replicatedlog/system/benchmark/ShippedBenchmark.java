package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.Contender.NODES;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.ProcessUsage;
import io.replicatedlog.system.fixture.Program;
import jakarta.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Measures three nodes of the jar with its caches and without options, beside three of the last release and three of etcd. Not a test: only
 * {@code ./lab shipped} runs it. {@code -Dbench.otherJar=FILE} names the last release's jar, which is otherwise built from its commit.
 * {@code -Dbench.skipLastCold=true} measures that release only on warm nodes, and {@code -Dbench.systems=REGEX} selects among
 * the new ones.
 */
class ShippedBenchmark {

    static final Path JAR = Path.of("target/replicated-log.jar").toAbsolutePath();
    private static final String PRESENT = "this release";
    private static final String LAST = "the last one";
    private static final String ETCD = "etcd";

    private static final int STARTS = Integer.getInteger("bench.starts", 1);
    private static final int MINUTES = Integer.getInteger("bench.minutes", 10);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 7);
    private static final int FAILOVERS = Integer.getInteger("bench.failovers", 11);
    private static final int STEP_S = 15;
    private static final int ROUND_S = 2;
    private static final int IDLE_S = 30;
    private static final int PACE_MS = 50;
    private static final int MANY = 64;
    private static final int BATCH = 500;
    private static final int EVENTS = 500_000;

    /** The samples by row and column. */
    private final Map<String, Map<String, List<Double>>> table = new LinkedHashMap<>();

    /** One system at a time, because new nodes need the processors for their compilers. */
    @Test
    void shouldMeasureNewNodes() throws Exception {
        Map<String, Callable<Contender>> systems = new LinkedHashMap<>();
        systems.put(ETCD, EtcdCluster::new);
        systems.put(ETCD + ", TLS", () -> new EtcdCluster(true));
        systems.put(PRESENT, () -> new ShippedCluster(trainedJar(), false));
        systems.put(PRESENT + ", TLS and tokens", () -> new ShippedCluster(trainedJar(), true));
        if (!Boolean.getBoolean("bench.skipLastCold")) {
            Path last = lastJar();
            systems.put(LAST, () -> new ShippedCluster(last, false));
            systems.put(LAST + ", TLS and tokens", () -> new ShippedCluster(last, true));
        }
        systems.keySet().removeIf(name -> !name.matches(System.getProperty("bench.systems", ".*")));
        for (int start = 0; start < STARTS; start++) {
            for (Map.Entry<String, Callable<Contender>> system : systems.entrySet()) {
                try (Contender nodes = system.getValue().call()) {
                    measureFirstMinutes(system.getKey(), nodes);
                    if (nodes instanceof ShippedCluster log) {
                        IntStream.range(0, ROUNDS)
                                .forEach(_ -> note("status, s", system.getKey(), seconds(log.status()::output)));
                    }
                    measureFaults(system.getKey(), nodes);
                }
            }
        }
    }

    private void measureFirstMinutes(String system, Contender nodes) {
        note(
                "first start until each node has answered an append, s",
                system,
                seconds(() -> IntStream.range(0, NODES).forEach(node -> awaitAppend(nodes, node, 100))));
        note("its processor time for each node, s", system, cpuSeconds(nodes));
        note("the first 15 s, one connection, /s", system, nodes.rate(1, STEP_S));
        note("the next 15 s, 64 connections, /s", system, nodes.rate(MANY, STEP_S));
        Pause.ofMs(60_000 - 500 * IDLE_S);
        double before = cpuSeconds(nodes);
        Pause.ofMs(1_000 * IDLE_S);
        note("idle, a minute later, % of a core for each node", system, 100 * (cpuSeconds(nodes) - before) / IDLE_S);
        note("its memory, MB", system, ofEachNode(nodes, ProcessUsage::residentMb));
        note("then an append every 50 ms, median, ms", system, pacedMs(nodes));
        note("then one connection, /s", system, nodes.rate(1, STEP_S));
        note("then 64 connections, /s", system, nodes.rate(MANY, STEP_S));
    }

    private void measureFaults(String system, Contender nodes) throws IOException {
        int leader = nodes.leader();
        note("the first fail-over after SIGKILL, s", system, failoverSeconds(nodes, leader));
        nodes.kill(leader);
        nodes.launch(leader);
        note("start after a kill, s", system, seconds(() -> awaitAppend(nodes, leader, 100)));
        nodes.stop(leader);
        nodes.launch(leader);
        note("start after a stop, s", system, seconds(() -> awaitAppend(nodes, leader, 100)));
    }

    private static double failoverSeconds(Contender nodes, int leader) {
        Pause.ofMs(2_000);
        List<ProcessHandle> processes = nodes.processes(leader);
        return seconds(() -> {
            processes.get(processes.size() - 1).destroyForcibly();
            Pause.ofMs(5); // so that the leader answers no further append
            awaitAppend(nodes, (leader + 1) % NODES, 1);
        });
    }

    /** A single failover varies too much to compare two releases, so they take turns. */
    @Test
    void shouldMeasureRepeatedFailovers() throws Exception {
        try (ShippedCluster last = new ShippedCluster(lastJar(), true);
                ShippedCluster present = new ShippedCluster(trainedJar(), true)) {
            for (int round = 0; round < FAILOVERS; round++) {
                measureFailover(LAST + ", TLS and tokens", last);
                measureFailover(PRESENT + ", TLS and tokens", present);
            }
            Pause.ofMs(1_000 * IDLE_S);
            for (int round = 0; round < 3; round++) {
                measureIdle(Map.of(LAST + ", TLS and tokens", last, PRESENT + ", TLS and tokens", present));
            }
        }
    }

    private void measureIdle(Map<String, ShippedCluster> systems) {
        Map<String, Double> before = new LinkedHashMap<>();
        systems.forEach((system, nodes) -> before.put(system, cpuSeconds(nodes)));
        Pause.ofMs(1_000 * IDLE_S);
        systems.forEach((system, nodes) -> note(
                "idle after those, % of a core for each node",
                system, 100 * (cpuSeconds(nodes) - before.get(system)) / IDLE_S));
    }

    private void measureFailover(String system, ShippedCluster nodes) {
        IntStream.range(0, NODES).forEach(node -> awaitAppend(nodes, node, 100));
        int leader = nodes.leader();
        note("repeated failovers after SIGKILL, ms", system, 1_000 * failoverSeconds(nodes, leader));
        nodes.kill(leader);
        nodes.launch(leader);
        awaitAppend(nodes, leader, 100);
    }

    /** The releases take turns, also while they warm up: the speed of a machine drifts, and a node compiles while it is idle. */
    @Test
    void shouldMeasureWarmNodes() throws Exception {
        Map<String, Map<String, DoubleSupplier>> works = new LinkedHashMap<>();
        try (ShippedCluster present = new ShippedCluster(trainedJar(), false);
                ShippedCluster last = new ShippedCluster(lastJar(), false)) {
            works.put(LAST, kindsOfWork(last));
            works.put(PRESENT, kindsOfWork(present));
            long endNs = System.nanoTime()
                    + Duration.ofMinutes(MINUTES).multipliedBy(works.size()).toNanos();
            while (System.nanoTime() < endNs) {
                works.values().forEach(work -> work.values().forEach(DoubleSupplier::getAsDouble));
            }
            try (EtcdCluster etcd = new EtcdCluster()) {
                etcd.awaitPuts();
                works.put(ETCD, appends(etcd));
                IntStream.range(0, ROUNDS).forEach(round -> takeTurns(works));
            }
        }
    }

    private void takeTurns(Map<String, Map<String, DoubleSupplier>> works) {
        for (String row : works.get(PRESENT).keySet()) {
            works.forEach((system, work) -> {
                if (work.containsKey(row)) {
                    note(row, system, work.get(row).getAsDouble());
                }
            });
        }
    }

    private static Map<String, DoubleSupplier> appends(Contender nodes) {
        Map<String, DoubleSupplier> work = new LinkedHashMap<>();
        work.put("warm, one connection, /s", () -> nodes.rate(1, ROUND_S));
        work.put("warm, 64 connections, /s", () -> nodes.rate(MANY, ROUND_S));
        return work;
    }

    /** Stores the events for the reads, and returns each kind of work by its row. */
    private static Map<String, DoubleSupplier> kindsOfWork(ShippedCluster nodes) {
        awaitAppend(nodes, 0, 100);
        String batch = events();
        LogClient writer = new LogClient(nodes.url(nodes.leader()));
        long first = writer.end();
        for (int stored = 0; stored < EVENTS; stored += BATCH) {
            assertThat(writer.post("/api/v1/append", batch).status()).isEqualTo(200);
        }
        String range = "/api/v1/entries?from=" + first + "&before=" + (first + EVENTS);
        Map<String, DoubleSupplier> work = appends(nodes);
        work.put(
                "warm, batches of 500, messages/s",
                () -> BATCH * nodes.rate(nodes.leader(), "/api/v1/append", batch, 8, 1));
        work.put("warm, a replay, entries/s", () -> read(nodes, range, EVENTS));
        work.put("warm, a subscriber catching up, entries/s", () -> subscribe(nodes, first));
        work.put("warm, a search, entries/s", () -> read(nodes, range + "&where=type=refunded", EVENTS / 100));
        work.put("warm, a search that parses each entry, entries/s", () -> read(nodes, range + "&where=type=card", 0));
        return work;
    }

    /** A batch of events of about 100 B. One in 100 is a refund. */
    private static String events() {
        List<String> events = IntStream.range(0, BATCH)
                .mapToObj(i -> "{\"type\":\"%s\",\"order\":%d,\"cents\":%d,\"method\":\"card\",\"note\":\"%s\"}"
                        .formatted(i % 100 == 0 ? "refunded" : "paid", i, 17 * i, "x".repeat(32)))
                .toList();
        return Json.createObjectBuilder(Map.of("messages", events)).build().toString();
    }

    private static double read(ShippedCluster nodes, String path, int expected) {
        Program curl = new Program(
                "bash",
                "-c",
                "set -o pipefail; curl -sSf -H 'Accept: application/x-ndjson' \"$0\" | wc -l",
                nodes.url(nodes.leader()) + path);
        return EVENTS / seconds(() -> assertThat(curl.output().strip()).isEqualTo(Integer.toString(expected)));
    }

    private static double subscribe(ShippedCluster nodes, long first) {
        Program curl = new Program(
                "sh",
                "-c",
                "curl -s -H 'Accept: text/event-stream' \"$0\" | grep -c -m " + EVENTS + " '^event: entry'",
                nodes.url(nodes.leader()) + "/api/v1/entries?from=" + first);
        return EVENTS / seconds(() -> assertThat(curl.output().strip()).isEqualTo(Integer.toString(EVENTS)));
    }

    private static double pacedMs(Contender nodes) {
        int leader = nodes.leader();
        double[] times = new double[1_000 * STEP_S / PACE_MS];
        for (int i = 0; i < times.length; i++) {
            times[i] = 1_000 * seconds(() -> awaitAppend(nodes, leader, 1));
            Pause.ofMs(PACE_MS);
        }
        return median(times);
    }

    private static void awaitAppend(Contender nodes, int node, int pauseMs) {
        if (!nodes.stores(node)) {
            await().atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofMillis(pauseMs))
                    .until(() -> nodes.stores(node));
        }
    }

    private static double seconds(Runnable work) {
        long startNs = System.nanoTime();
        work.run();
        return (System.nanoTime() - startNs) / 1e9;
    }

    private static double cpuSeconds(Contender nodes) {
        return ofEachNode(nodes, usage -> usage.cpu().toMillis() / 1e3);
    }

    /** The mean of the nodes, each with all its processes. */
    private static double ofEachNode(Contender nodes, ToDoubleFunction<ProcessUsage> part) {
        return IntStream.range(0, NODES)
                        .boxed()
                        .flatMap(node -> nodes.processes(node).stream())
                        .map(process -> ProcessUsage.of(process.pid()))
                        .mapToDouble(part)
                        .sum()
                / NODES;
    }

    /** A copy of the jar, installed as the manual says: with its launcher and its caches. */
    static Path trainedJar() throws IOException {
        Path jar = Files.createDirectories(JAR.resolveSibling("trained")).resolve(JAR.getFileName());
        Path launcher = jar.resolveSibling(ShippedCluster.LAUNCHER);
        if (Files.notExists(launcher) || Files.mismatch(JAR, jar) >= 0) {
            Files.deleteIfExists(launcher);
            Files.copy(JAR, jar, StandardCopyOption.REPLACE_EXISTING);
            say("train: %.0f s", seconds(new Program("java", "-jar", jar.toString(), "train")::output));
            Files.writeString(launcher, new Program("java", "-jar", jar.toString(), "launcher").output());
        }
        return jar;
    }

    /** The jar that {@code -Dbench.otherJar} names, or else one that is built once from the last release's commit. */
    static Path lastJar() throws IOException {
        Path checkout = Path.of("target/last-release", Release.last() + "-checkout");
        Path built = checkout.resolve("target/replicated-log.jar");
        String given = System.getProperty("bench.otherJar");
        if (given == null && Files.notExists(built)) {
            String build = "git archive \"$0\" | tar -x -C \"$1\" && cd \"$1\" && mvn -B -q package -Dmaven.test.skip";
            new Program(
                            "sh",
                            "-c",
                            build,
                            Release.last().toString(),
                            Files.createDirectories(checkout).toString())
                    .output();
        }
        return (given == null ? built : Path.of(given)).toAbsolutePath();
    }

    private void note(String row, String system, double value) {
        table.computeIfAbsent(row, any -> new LinkedHashMap<>())
                .computeIfAbsent(system, any -> new ArrayList<>())
                .add(value);
    }

    @AfterEach
    void printTable() {
        table.forEach((row, systems) -> {
            say("%s", row);
            systems.forEach((system, samples) -> say(
                    "  %-30s %10s, of %s",
                    system,
                    rounded(median(
                            samples.stream().mapToDouble(Double::doubleValue).toArray())),
                    samples.stream().map(ShippedBenchmark::rounded).toList()));
        });
    }

    private static String rounded(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%.0f", value);
    }
}
