package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the time from {@code java -jar} to the first stored append, after an orderly stop. With {@code -Dbench.otherJar=FILE}, the
 * jar of another release takes turns with this one.
 */
class RestartBenchmark {

    private static final int ROUNDS = Integer.getInteger("bench.rounds", 7);
    private static final String PORT = "18098";

    private final LogClient client = new LogClient("http://127.0.0.1:" + PORT);

    @Test
    void shouldMeasureRestarts(@TempDir Path folder) throws IOException {
        List<Path> jars = Stream.concat(
                        Stream.of("target/replicated-log.jar"), Stream.ofNullable(System.getProperty("bench.otherJar")))
                .map(jar -> Path.of(jar).toAbsolutePath())
                .toList();
        for (int jar = 0; jar < jars.size(); jar++) {
            Path directory = Files.createDirectory(folder.resolve("node-" + jar));
            say("%s: first start %.1f s", jars.get(jar), seconds(jars.get(jar), directory, 0));
        }
        double[][] times = new double[jars.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (int jar = 0; jar < jars.size(); jar++) {
                times[jar][round] = seconds(jars.get(jar), folder.resolve("node-" + jar), round + 1);
            }
        }
        for (int jar = 0; jar < jars.size(); jar++) {
            say("%s: restart %.1f s (median of %d)", jars.get(jar), median(times[jar]), ROUNDS);
        }
    }

    /** @param earlierStarts each has stored one entry */
    private double seconds(Path jar, Path directory, int earlierStarts) {
        long startNs = System.nanoTime();
        try (Program node = new Program(System.getProperty("java.home") + "/bin/java", "-jar", jar.toString())
                .with("HTTP_HOST", "127.0.0.1")
                .with("HTTP_PORT", PORT)
                .with("WLP_JAR_EXTRACT_ROOT", directory.resolve("server").toString())
                .with("REPLICATEDLOG_DATA_DIRECTORY", directory.resolve("data").toString())
                .in(directory)
                .start()) {
            LogClient.Answer stored = await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> client.append("m", 1), answer -> answer.status() == 200);
            double seconds = (System.nanoTime() - startNs) / 1e9;
            assertThat(stored.offset()).isEqualTo(earlierStarts);
            node.terminate();
            node.awaitStatus();
            return seconds;
        }
    }
}
