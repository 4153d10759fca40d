package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Pause;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that default settings cause no election on a busy machine. Not a test: only {@code ./lab bench} runs it. */
class CalmBenchmark {

    private static final int MINUTES = Integer.getInteger("bench.minutes", 30);
    private static final Map<String, String> DEFAULTS =
            Map.of("JVM_ARGS", "", "REPLICATEDLOG_RETENTION_BYTES", "500000000");

    @Test
    void shouldKeepThePrimary() throws IOException {
        List<Process> busy = new ArrayList<>();
        try (LibertyCluster cluster = LibertyCluster.start("bench-calm", 2, DEFAULTS)) {
            LibertyNode primary = cluster.awaitLeader();
            LibertyNode secondary = cluster.nodes().get(primary == cluster.primary() ? 1 : 0);
            JsonValue epoch = primary.client().cluster().get("epoch");
            for (int pause = 0; pause < 20; pause++) {
                primary.freeze();
                Pause.ofMs(500);
                primary.thaw();
                Pause.ofMs(600 + 20 * pause);
            }
            assertThat(primary.client().cluster()).as("after pauses").containsEntry("epoch", epoch);
            for (int i = 0; i < 2; i++) {
                busy.add(new ProcessBuilder("timeout", (MINUTES + 5) + "m", "sha256sum", "/dev/zero").start());
            }
            for (int minute = 1; minute <= MINUTES; minute++) {
                if (minute == (MINUTES + 1) / 2) {
                    secondary.kill();
                    secondary.launch();
                }
                say(
                        "minute %d: %.0f appends/s",
                        minute,
                        Wrk.append(primary.url(), 64, 60, 100, "majority").requestsPerSecond());
                assertThat(primary.client().cluster()).containsEntry("epoch", epoch);
            }
        } finally {
            busy.forEach(Process::destroy);
        }
    }
}
