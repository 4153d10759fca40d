package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleasedPackages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the clients for Python and Node at the primary of three nodes, after {@code .ci/clients build}. Not a test. */
class ClientsBenchmark {

    private static final int READS = 1_000;
    private static final int ROUNDS = 5;

    private static final String BURST = "100000";

    @Test
    void shouldMeasureBurstsBesideTheLastRelease(@TempDir Path folder) throws IOException {
        assumeTrue(Files.isDirectory(Path.of("clients/node/dist")), "needs .ci/clients build");
        ReleasedPackages old = ReleasedPackages.unpack(folder.resolve("old"));
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("node_modules")).resolve("replicated-log"),
                Path.of("clients/node").toAbsolutePath());
        Path node = Path.of("system-tests/programs/benchmarks/burst.mjs");
        String python = "system-tests/programs/benchmarks/burst.py";
        Map<String, List<String>> programs = new LinkedHashMap<>();
        programs.put("Python", List.of(Program.python(), "-B", python, BURST));
        programs.put(
                "Node",
                List.of("node", Files.copy(node, folder.resolve("burst.mjs")).toString(), BURST));
        programs.put("Python, last release", old.python(python, BURST));
        programs.put("Node, last release", old.node(node, BURST));
        try (LibertyCluster cluster = LibertyCluster.start("bench-bursts", 2, LibertyCluster.NO_OPTIONS)) {
            for (int round = 0; round < ROUNDS; round++) {
                programs.forEach((name, command) -> say(
                        "%s: %s",
                        name,
                        new Program(command.toArray(String[]::new))
                                .with("PYTHONPATH", "clients/python/src")
                                .with("REPLICATEDLOG_URL", cluster.primary().url())
                                .output()
                                .strip()));
            }
        }
    }

    @Test
    void shouldMeasureABacklogBesideAPlainRead() {
        try (LibertyCluster cluster = LibertyCluster.start("bench-backlog", 2, LibertyCluster.NO_OPTIONS)) {
            new Program(
                            Program.python(),
                            "-B",
                            "system-tests/programs/benchmarks/backlog.py",
                            BURST,
                            Integer.toString(ROUNDS))
                    .with("PYTHONPATH", "clients/python/src")
                    .with("REPLICATEDLOG_URL", cluster.primary().url())
                    .output()
                    .lines()
                    .forEach(line -> say("Python, %s", line));
        }
    }

    @Test
    void shouldMeasureBothClients() throws Exception {
        try (LibertyCluster cluster = LibertyCluster.start("bench-clients", 2, LibertyCluster.NO_OPTIONS)) {
            for (int i = 0; i < 100; i++) {
                cluster.primary().client().post("/api/v1/streams/million", LogClient.bulk("x".repeat(100), 10_000, 2));
            }
            cluster.primary().client().post("/api/v1/streams/hundred", LogClient.bulk("x".repeat(100), 100, 2));
            for (String stream : List.of("hundred", "million", "hundred", "million")) {
                long startNs = System.nanoTime();
                for (int i = 0; i < READS; i++) {
                    assertThat(cluster.primary()
                                    .client()
                                    .get("/api/v1/streams/" + stream + "?order=newest&limit=20")
                                    .status())
                            .isEqualTo(200);
                }
                say("the newest 20 entries of a %s: %.2f ms", stream, (System.nanoTime() - startNs) / 1e6 / READS);
            }
            for (String command : List.of(
                    Program.python() + " -B system-tests/programs/benchmarks/measure.py",
                    "node --max-old-space-size=64 system-tests/programs/benchmarks/measure.mjs")) {
                String output = new Program(command.split(" "))
                        .with("PYTHONPATH", "clients/python/src")
                        .with("REPLICATEDLOG_URL", cluster.primary().url())
                        .output();
                assertThat(output).contains("until entry 1000000");
                output.lines().forEach(line -> say("%s: %s", command.split(" ")[0], line));
            }
        }
    }
}
