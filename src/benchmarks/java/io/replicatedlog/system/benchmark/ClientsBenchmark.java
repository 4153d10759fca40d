package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Measures the clients for Python and Node at the primary of three nodes, after {@code .ci/clients build}. Not a test. */
class ClientsBenchmark {

    @Test
    void shouldMeasureBothClients() throws Exception {
        try (LibertyCluster cluster = LibertyCluster.start("bench-clients", 2, Map.of("JVM_ARGS", ""))) {
            for (int i = 0; i < 100; i++) {
                cluster.primary().client().post("/api/v1/streams/million", LogClient.bulk("x".repeat(100), 10_000, 2));
            }
            for (String command : List.of(
                    Program.python() + " -B src/benchmarks/clients/measure.py",
                    "node --max-old-space-size=64 src/benchmarks/clients/measure.mjs")) {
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
