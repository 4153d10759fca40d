package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.Follower;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures {@code replicated-log} in a heap of 128 MB, beside the Java client. Not a test: only {@code ./lab bench} runs it. */
class CommandBenchmark {

    private static final int ENTRIES = Integer.getInteger("bench.entries", 10_000_000);
    private static final String MESSAGE = "x".repeat(100);
    private static final int ROUNDS = 5;

    @TempDir
    private Path folder;

    private String url;

    @Test
    void shouldMeasureTheCommands() throws Exception {
        Files.write(folder.resolve("lines"), Collections.nCopies(ENTRIES, MESSAGE));
        try (LibertyCluster cluster = LibertyCluster.start("bench-commands", 2, LibertyCluster.NO_OPTIONS);
                LogClient log = LogClient.of(cluster.primary().url())) {
            url = cluster.primary().url();
            appendSeconds(log, "warm");
            followSeconds(log, "warm");
            compare("append", seconds("append", "command"), appendSeconds(log, "client"));
            assertThat(cluster.primary().client().end()).isEqualTo(3L * ENTRIES);
            compare("read", seconds("read", "command"), followSeconds(log, "client"));
            for (String command : List.of("--version", "status")) {
                double[] times = new double[ROUNDS];
                for (int round = 0; round < ROUNDS; round++) {
                    times[round] = seconds(command);
                }
                say("%s: %.2f s (median)", command, median(times));
            }
        }
    }

    private static void compare(String command, double seconds, double clientSeconds) {
        say("%s: %.0f entries/s, %.2f of the Java client's rate", command, ENTRIES / seconds, clientSeconds / seconds);
    }

    private static double appendSeconds(LogClient log, String stream) {
        long startNs = System.nanoTime();
        for (int i = 1; i < ENTRIES; i++) {
            log.stream(stream).append(MESSAGE);
            log.ready().toCompletableFuture().join();
        }
        log.stream(stream).append(MESSAGE).toCompletableFuture().join();
        return (System.nanoTime() - startNs) / 1e9;
    }

    private static double followSeconds(LogClient log, String stream) throws InterruptedException {
        CountDownLatch left = new CountDownLatch(ENTRIES);
        long startNs = System.nanoTime();
        Follower follower = log.feed(stream).follow(Bookmark.START, event -> {
            if (event instanceof FeedEvent.Entry) {
                left.countDown();
            }
        });
        left.await();
        follower.close();
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Includes the start of Java. */
    private double seconds(String... arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java", "-Xmx128m", "-jar", "target/replicated-log.jar"));
        line.addAll(List.of(arguments));
        Path errors = folder.resolve("errors");
        ProcessBuilder program = new ProcessBuilder(line)
                .redirectInput(folder.resolve("lines").toFile())
                .redirectOutput(Redirect.DISCARD)
                .redirectError(errors.toFile());
        program.environment().put("REPLICATEDLOG_URL", url);
        long startNs = System.nanoTime();
        int status = program.start().waitFor();
        long tookNs = System.nanoTime() - startNs;
        assertThat(status).as(Files.readString(errors)).isZero();
        return tookNs / 1e9;
    }
}
