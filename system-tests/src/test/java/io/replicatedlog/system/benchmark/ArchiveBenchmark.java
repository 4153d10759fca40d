package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the commands for an archive, each in a heap of 128 MB. Not a test: only {@code ./lab bench} runs it. */
class ArchiveBenchmark {

    private static final int MEGABYTES = Integer.getInteger("bench.megabytes", 10_000);

    @TempDir
    private Path folder;

    private String url;

    @Test
    void shouldMeasureAnArchive() {
        try (LibertyNode node = LibertyCluster.node("bench-archive", "node", LibertyCluster.NO_OPTIONS)) {
            LogClient log = node.launch().awaitReady().client();
            url = node.url();
            String megabyte = LogClient.bulk("x".repeat(1_000), 1_000, 1);
            Instant middle = Instant.now();
            for (int i = 0; i < MEGABYTES; i++) {
                middle = i == MEGABYTES / 2 ? Instant.now() : middle;
                assertThat(log.post("/api/v1/append", megabyte).status()).isEqualTo(200);
            }
            measure("backup file");
            Command.run("rm", folder.resolve("file").toString());
            measure("backup archive/");
            measure("read >/dev/null");
            measure("read --backup archive >/dev/null");
            assertThat(measure("read --backup archive --since " + middle + " | head -n 1"))
                    .hasLineCount(1);
            assertThat(log.post("/api/v1/append", LogClient.bulk("x", 100, 1)).status())
                    .isEqualTo(200);
            measure("backup archive/");
        }
    }

    private String measure(String line) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        long startNs = System.nanoTime();
        String output = new Program(
                        "sh",
                        "-c",
                        "\"$0\" -Xmx128m -jar \"$1\" " + line,
                        java,
                        Path.of("target/replicated-log.jar").toAbsolutePath().toString())
                .with("REPLICATEDLOG_URL", url)
                .in(folder)
                .output();
        say("%d MB, %s: %.1f s", MEGABYTES, line, (System.nanoTime() - startNs) / 1e9);
        return output;
    }
}
