package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node on a directory that {@code import} has built. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class ImportIT {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private Path folder;

    @Test
    void shouldFindAndExpireImportedEventsByTheirOldTimes() throws IOException {
        Path events = Files.writeString(
                folder.resolve("events.jsonl"),
                line(900, "order-1", "placed")
                        + line(400, "mail-1", "old")
                        + line(300, "order-1", "paid")
                        + line(10, "mail-1", "recent")
                        + line(0, "order-2", "placed"));
        Map<String, String> settings = Map.of("REPLICATEDLOG_EXPIRE", "mail-*=1y", "REPLICATEDLOG_KEEP", "100d");
        try (LibertyNode node = LibertyCluster.node("import", "node", settings)) {
            Program.jar("import", events.toString(), node.data().toString()).output();
            LogClient log = node.launch().awaitReady().client();
            await().atMost(PATIENCE).until(node::leads);

            assertThat(run(node, "read", "order-*", "--since", "350d", "--until", "1d"))
                    .endsWith("\npaid\n")
                    .doesNotContain("placed");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(log.messages("mail-1")).containsExactly("recent"));
            assertThat(log.post("/api/v1/trim", "{\"before\":4}").status()).isEqualTo(409);

            assertThat(appendTo(log, "{\"order-1\":2}").status()).isEqualTo(412);
            assertThat(appendTo(log, "{\"order-1\":3}").status()).isEqualTo(200);
            assertThat(log.messages("order-1")).containsExactly("placed", "paid", "shipped");
            assertThat(run(node, "trim", "2", "--yes")).contains("Deleted 2 entries");

            Answer backdated = log.send(log.request("/api/v1/append")
                    .header("Content-Type", "application/x-ndjson")
                    .POST(BodyPublishers.ofString(line(5, "order-3", "late")))
                    .build());
            assertThat(backdated.body()).contains("Line 1", "replicated-log import");
            assertThat(log.messages("order-3")).isEmpty();
        }
    }

    private static Answer appendTo(LogClient log, String expected) {
        return log.post(
                "/api/v1/append", "{\"stream\":\"order-1\",\"message\":\"shipped\",\"expect\":" + expected + "}");
    }

    private static String run(LibertyNode node, String... arguments) {
        return Program.jar(arguments).with("REPLICATEDLOG_URL", node.url()).output();
    }

    private static String line(int daysAgo, String stream, String message) {
        return "{\"timestamp\":\"%s\",\"stream\":\"%s\",\"message\":\"%s\"}%n"
                .formatted(Instant.now().minus(Duration.ofDays(daysAgo)), stream, message);
    }
}
