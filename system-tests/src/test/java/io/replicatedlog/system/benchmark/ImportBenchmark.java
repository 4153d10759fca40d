package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures {@code import} in a heap of 64 MB, with a stream for each event. Not a test: only {@code ./lab bench} runs it. */
class ImportBenchmark {

    private static final int EVENTS = Integer.getInteger("bench.events", 5_000_000);
    private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");
    private static final long STEP_MS = 20_001;

    @TempDir
    private Path folder;

    @Test
    void shouldMeasureAnImport() throws IOException {
        Path events = writeEvents();
        try (LibertyNode node = LibertyCluster.node("bench-import", "node", LibertyCluster.NO_OPTIONS)) {
            long startNs = System.nanoTime();
            String output = new Program(
                            "sh",
                            "-c",
                            "\"$0\" -Xmx64m -jar target/replicated-log.jar import \"$1\" \"$2\" && times",
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            events.toString(),
                            node.data().toString())
                    .output();
            double seconds = (System.nanoTime() - startNs) / 1e9;
            say(
                    "%,d events of %,d MB: %.1f s, %,.0f a second; user and system time %s; load %.1f",
                    EVENTS,
                    Files.size(events) / 1_000_000,
                    seconds,
                    EVENTS / seconds,
                    output.lines().toList().getLast(),
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());

            node.launch().awaitReady();
            await().atMost(Duration.ofMinutes(2)).until(node::leads);
            int middle = EVENTS / 2;
            assertThat(Program.jar("read", "--since", time(middle), "--until", time(middle + 1))
                            .with("REPLICATEDLOG_URL", node.url())
                            .output())
                    .isEqualTo(data(middle) + "\n");
        }
    }

    private Path writeEvents() throws IOException {
        Path file = folder.resolve("events.jsonl");
        try (Writer out = Files.newBufferedWriter(file)) {
            for (int n = 0; n < EVENTS; n++) {
                out.write("{\"timestamp\":\"" + time(n) + "\",\"stream\":\"order-" + n + "\",\"data\":" + data(n)
                        + "}\n");
            }
        }
        return file;
    }

    private static String time(int n) {
        return START.plusMillis(n * STEP_MS).toString();
    }

    private static String data(int n) {
        return "{\"type\":\"paid\",\"order\":" + n + ",\"customer\":{\"id\":" + n % 9_973
                + ",\"mail\":\"ada@example.org\"},\"amount\":12.50}";
    }
}
