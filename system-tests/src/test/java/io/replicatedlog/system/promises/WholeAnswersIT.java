package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Download;
import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups, lines and events leave out no entry, also at a secondary. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Alone
class WholeAnswersIT extends SharedCluster.HealedBeforeEach {

    @TempDir
    private Path directory;

    @Test
    void shouldFinishASlowBackupAtASecondaryWhileThePrimaryTrims() throws IOException {
        LibertyNode secondary = cluster.secondary(1);
        for (int i = 0; i < 4; i++) {
            assertThat(primary.post("/api/v1/append", LogClient.bulk("m".repeat(500_000), 10, 3))
                            .status())
                    .isEqualTo(200);
        }
        long end = primary.end();
        try (Download backup =
                Download.curl(List.of("-f", secondary.url() + "/api/v1/backup")).awaitBegin()) {
            assertThat(primary.post("/api/v1/trim", "{\"before\":" + end + "}").status())
                    .isEqualTo(200);
            assertThat(primary.append("brings the new start", 3).status()).isEqualTo(200);

            Download.Result result = backup.finish();

            assertThat(result.status()).as(result.errors()).isZero();
            Path file = Files.writeString(directory.resolve("backup"), result.output(), ISO_8859_1);
            assertThat(Download.command("check", file.toString()).finish().output())
                    .contains("to before " + end);
        }
        await().atMost(Duration.ofSeconds(20))
                .until(() -> secondary.client().cluster().getInt("start") == end);
    }

    @Test
    void shouldBackUpALoneNodeOnlyOnRequest() {
        primary.append("a", 3);
        LibertyNode lone = cluster.secondary(1);
        long end = primary.end();
        String file = directory.resolve("backup").toString();
        assertThat(lone.client().get("/api/v1/backup").headers().get("Log-End")).containsExactly(Long.toString(end));
        assertThat(lone.client().get("/api/v1/backup?level=local").status()).isEqualTo(400);
        cluster.primary().freeze();
        try {
            Download.Result refused =
                    Download.command("backup", "--url", lone.url(), file).finish();
            Download.Result rescued = Download.command("backup", "--level=committed", "--url", lone.url(), file)
                    .finish();

            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.errors()).contains("503", "--level=committed");
            assertThat(rescued.status()).as(rescued.errors()).isZero();
            assertThat(rescued.output()).contains("to before " + end);
        } finally {
            cluster.primary().thaw();
        }
    }

    @Test
    void shouldSendAllLinesOfAStream() {
        long first = primary.end();
        for (int i = 0; i < 5; i++) {
            primary.post("/api/v1/streams/long", LogClient.bulk("m", 2_500, 2));
            primary.append("between", 2);
        }

        LogClient.Answer all = lines("");
        LogClient.Answer limited = lines("&limit=11000");

        assertThat(all.body().lines()).hasSize(12_500).doesNotHaveDuplicates();
        assertThat(all.headers().get("Log-End")).containsExactly(Long.toString(first + 12_505));
        assertThat(limited.body().lines().toList())
                .isEqualTo(all.body().lines().limit(11_000).toList());
        assertThat(limited.headers().get("Log-End")).containsExactly(Long.toString(first + 11_004));
        assertThat(lines("&limit=3").body().lines()).hasSize(3);
        assertThat(lines("&from=last").body().lines()).hasSize(1);
        assertThat(lines("&from=end").body()).isEmpty();
    }

    private LogClient.Answer lines(String query) {
        return cluster.secondary(1)
                .client()
                .send(cluster.secondary(1)
                        .client()
                        .request("/api/v1/streams/long?level=linearizable" + query)
                        .header("Accept", "application/x-ndjson")
                        .build());
    }

    @Test
    void shouldResumeEventsFromTheEndAfterABreakBeforeTheFirstEntry() {
        for (String path : List.of("/api/v1/entries", "/api/v1/streams/quiet")) {
            String url = cluster.primary().url() + path + "?from=end";
            String id;
            try (EventClient events = EventClient.of(url)) {
                id = events.nextPosition().id();
            }
            primary.append("quiet", "meanwhile", 2, 10_000);

            try (EventClient events = EventClient.of(url + "&lastEventId=" + id)) {
                assertThat(events.next().json().getInt("offset")).isEqualTo(primary.end() - 1);
            }
        }
    }
}
