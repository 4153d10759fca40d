package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Measures the commands of {@code audit} beside {@code read}, in a heap of 128 MB. Not a test: only {@code ./lab bench} runs it. */
class AuditBenchmark {

    private static final long ENTRIES = Long.getLong("bench.entries", 10_000_000);
    private static final int MESSAGE_BYTES = 100;
    private static final int NEW_ENTRIES = 100;
    private static final int ROUNDS = 5;
    private static final String SEAL = "audit seal evidence --key key";

    private final LibertyNode node = LibertyCluster.node("bench-audit", "node", LibertyCluster.NO_OPTIONS);

    /** Beside the node's files, because a temporary folder may be in memory. */
    private final Path folder = node.data().getParent().resolveSibling("auditor");

    @Test
    void shouldMeasureTheEvidenceOfALongLog() throws Exception {
        try (node) {
            Files.createDirectories(folder);
            PreparedLog.write(node, URI.create(node.url()), ENTRIES, MESSAGE_BYTES);
            node.launch().awaitReady();
            await().atMost(Duration.ofMinutes(5)).until(node::leads);
            seconds("read"); // compiles the node's code
            seconds("audit init evidence --key key");

            double read = seconds("read");
            say("read of %d entries: %.1f s, %.0f/s", ENTRIES, read, ENTRIES / read);
            sayRate("seal", seconds(SEAL), read);
            sayRate("verify", seconds("audit verify evidence"), read);
            say(
                    "evidence for each entry: %.1f bytes in files, %.1f on disk",
                    bytes("--bytes") / ENTRIES, bytes("--block-size=1") / ENTRIES);
            sayShortCommands();
        }
    }

    /** Of each ten entries, nine are in three streams {@code audit-…}, and one is in {@code ledger}. */
    @Test
    void shouldMeasureChosenStreamsAndTheWayBack() throws Exception {
        try (node) {
            Files.createDirectories(folder);
            PreparedLog.write(
                    node,
                    URI.create(node.url()),
                    ENTRIES,
                    MESSAGE_BYTES,
                    offset -> offset % 10 == 0 ? "ledger" : "audit-" + offset % 3);
            node.launch().awaitReady();
            await().atMost(Duration.ofMinutes(5)).until(node::leads);
            for (String streams : List.of("", " audit-*", " ledger")) {
                seconds("read" + streams); // compiles the node's code
            }

            int number = 0;
            for (String streams : List.of("", "audit-*", "ledger", "audit-0,audit-1,audit-2,ledger")) {
                String evidence = " chosen-" + ++number + " --key key-" + number;
                seconds("audit init" + evidence + (streams.isEmpty() ? "" : " --streams " + streams));
                say(
                        "%s: seal %.1f s, verify %.1f s",
                        streams.isEmpty() ? "the whole log" : streams,
                        seconds("audit seal" + evidence),
                        seconds("audit verify chosen-" + number + " --keep 7y"));
            }
            seconds("backup archive/");
            say("restore of all entries: %.1f s", seconds("restore archive all"));
            say("restore --until the last one: %.1f s", seconds("restore archive most --until " + (ENTRIES - 1)));
        }
    }

    private static void sayRate(String command, double seconds, double readSeconds) {
        say("%s: %.1f s, %.0f/s, %.2f of the rate of read", command, seconds, ENTRIES / seconds, readSeconds / seconds);
    }

    private void sayShortCommands() throws Exception {
        double[] seals = new double[ROUNDS];
        double[] proofs = new double[ROUNDS];
        Random random = new Random(1);
        for (int round = 0; round < ROUNDS; round++) {
            node.client().post("/api/v1/append", LogClient.bulk("x".repeat(MESSAGE_BYTES), NEW_ENTRIES, 1));
            seals[round] = seconds(SEAL);
            proofs[round] = seconds("audit prove evidence " + random.nextLong(ENTRIES));
        }
        assertThat(Files.readAllLines(folder.resolve("evidence/checkpoint")))
                .contains(Long.toString(ENTRIES + ROUNDS * NEW_ENTRIES));
        say("seal of %d new entries: %.2f s; prove: %.2f s (medians)", NEW_ENTRIES, median(seals), median(proofs));
    }

    /** Includes the start of Java. */
    private double seconds(String arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx128m",
                "-jar",
                Path.of("target/replicated-log.jar").toAbsolutePath().toString()));
        line.addAll(List.of(arguments.split(" ")));
        Path errors = folder.resolve("errors.txt");
        ProcessBuilder program = new ProcessBuilder(line)
                .directory(folder.toFile())
                .redirectOutput(Redirect.DISCARD)
                .redirectError(errors.toFile());
        program.environment().put("REPLICATEDLOG_URL", node.url());
        long startNanos = System.nanoTime();
        int status = program.start().waitFor();
        long tookNanos = System.nanoTime() - startNanos;
        assertThat(status).as(Files.readString(errors)).isZero();
        return tookNanos / 1e9;
    }

    private double bytes(String option) throws IOException {
        Process du = new ProcessBuilder("du", "-s", option, "evidence")
                .directory(folder.toFile())
                .start();
        return Long.parseLong(du.inputReader().readLine().split("\t")[0]);
    }
}
