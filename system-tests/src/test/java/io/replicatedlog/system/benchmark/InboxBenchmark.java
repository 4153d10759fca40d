package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Compares the inbox with a hand-written {@code handled} table. Not a test: only {@code ./lab bench} runs it. */
class InboxBenchmark {

    private static final int RECORDED = Integer.getInteger("bench.recorded", 10_000_000);

    @Test
    void shouldMeasureBothWithEmptyAndFullTables() throws IOException {
        try (Postgres postgres = new Postgres();
                LibertyNode node = LibertyCluster.node("bench-inbox", "node", LibertyCluster.NO_OPTIONS)
                        .launch()
                        .awaitReady();
                Program rounds = new Program(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        InboxRounds.class.getName(),
                        node.url(),
                        "jdbc:postgresql://127.0.0.1:" + postgres.port + "/" + postgres.newDatabase().name,
                        "" + RECORDED)) {
            postgres.administer("GRANT pg_checkpoint TO app");
            rounds.start().handle().onExit().orTimeout(30, TimeUnit.MINUTES).join();
            assertThat(rounds.awaitStatus()).as(rounds.printed()).isZero();
            rounds.printed().lines().filter(line -> line.startsWith("inbox")).forEach(line -> say("%s", line));
        }
    }
}
