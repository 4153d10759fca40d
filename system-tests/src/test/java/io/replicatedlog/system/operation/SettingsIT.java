package io.replicatedlog.system.operation;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Effects of the settings. Two nodes store entries with the defaults, and restart with narrow limits for all settings at once. The
 * limits apply to new entries; the secondary, which has lost its files, still copies the old ones.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
class SettingsIT {

    private static final String APPEND = "/api/v1/append";
    private static final String OLD = "old ".repeat(4_000);
    private static final int RETENTION_BYTES = 50_000;
    private static final int SEGMENT_BYTES = 4096;
    private static final int MAX_WAIT_MS = 1_000;

    private static final Map<String, String> NARROW = Map.ofEntries(
            entry("REPLICATEDLOG_DEFAULT_WRITE_CONCERN", "1"),
            entry("REPLICATEDLOG_MAX_MESSAGE_BYTES", "1000"),
            entry("REPLICATEDLOG_MAX_BATCH_ENTRIES", "3"),
            entry("REPLICATEDLOG_MAX_BATCH_BYTES", "2000"),
            entry("REPLICATEDLOG_MAX_FORWARDED", "1"),
            entry("REPLICATEDLOG_SEGMENT_BYTES", String.valueOf(SEGMENT_BYTES)),
            entry("REPLICATEDLOG_RETENTION_BYTES", String.valueOf(RETENTION_BYTES)),
            entry("REPLICATEDLOG_IDEMPOTENCY_ENTRIES", "3"),
            entry("REPLICATEDLOG_MAX_WAIT_MS", String.valueOf(MAX_WAIT_MS)),
            entry("REPLICATEDLOG_MAX_READ_WAIT_MS", "5000"),
            entry("REPLICATEDLOG_MAX_READERS", "1"));

    private static LibertyCluster cluster;

    private final LogClient primary = cluster.primary().client();

    @BeforeAll
    static void storeWithTheDefaults() {
        cluster = LibertyCluster.start("settings", 1, LibertyCluster.fixedPrimary(Map.of("REPLICATEDLOG_QUORUM", "1")));
        for (int i = 0; i < 3; i++) {
            assertThat(cluster.primary().client().append(OLD, 2).json().getInt("w"))
                    .isEqualTo(2);
        }
        cluster.primary().stop();
        cluster.nodes().forEach(node -> node.configure(NARROW));
        cluster.heal();
        cluster.secondary(1).kill();
        cluster.secondary(1).moveDataAway();
        cluster.heal();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void shouldKeepAndCopyEntriesAboveNewLimits() {
        cluster.nodes()
                .forEach(node -> assertThat(messagesOfClients(node.client())).containsExactly(OLD, OLD, OLD));
    }

    @Test
    @Order(2)
    void shouldRefuseRequestsAboveALimit() {
        long end = primary.end();

        assertThat(primary.append("x".repeat(1001), 1).status()).isEqualTo(413);
        assertThat(primary.post(APPEND, LogClient.bulk("m", 4, 1)).status()).isEqualTo(413);
        assertThat(primary.append("m", 1, MAX_WAIT_MS + 1).problem()).isEqualTo("invalid-timeout");
        assertThat(primary.get("/api/v1/entries?waitMs=5001").status()).isEqualTo(400);
        assertThat(primary.end()).isEqualTo(end);

        assertThat(primary.append("x".repeat(1000), 1).status()).isEqualTo(200);
        assertThat(primary.post(APPEND, LogClient.bulk("m", 3, 1)).status()).isEqualTo(200);
        assertThat(primary.append("m", 1, MAX_WAIT_MS).status()).isEqualTo(200);
    }

    @Test
    void shouldLimitWaitingReaders() {
        String next = "/api/v1/entries?level=local&waitMs=4000&from=" + primary.end();
        CompletableFuture<Answer> first =
                primary.sendAsync(primary.request(next).GET().build());
        CompletableFuture<Answer> second =
                primary.sendAsync(primary.request(next).GET().build());

        Answer refused = (Answer) CompletableFuture.anyOf(first, second).join();
        primary.append("for the one that waits", 1);

        assertThat(refused.problem()).isEqualTo("too-many-readers");
        assertThat(List.of(first.join().status(), second.join().status())).containsExactlyInAnyOrder(200, 429);
    }

    @Test
    void shouldMoveKeysToTheDiskAfterThreeOfThem() {
        long first = appendWithKey("a-key");

        for (int i = 0; i < 3; i++) {
            appendWithKey("later-" + i);
        }

        await().until(() -> Files.exists(cluster.primary().data().resolve("key-index/CURRENT")));
        assertThat(appendWithKey("a-key")).isEqualTo(first);
    }

    private long appendWithKey(String key) {
        return primary.send(primary.request(APPEND)
                        .header("Content-Type", "application/json")
                        .header("Idempotency-Key", key)
                        .POST(BodyPublishers.ofString(LogClient.body("once", 1)))
                        .build())
                .offset();
    }

    @Test
    void shouldWaitForAFrozenNodeAsLongAsConfigured() {
        LibertyNode secondary = cluster.secondary(1);
        secondary.freeze();
        try {
            Answer byDefault = primary.post(APPEND, "{\"message\":\"for one node\"}");
            assertThat(byDefault.json().getInt("w")).isEqualTo(1);

            long startNs = System.nanoTime();
            Answer byTwo = primary.append("for two nodes", 2);
            assertThat(byTwo.json().getBoolean("satisfied")).isFalse();
            assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                    .isBetween(Duration.ofMillis(MAX_WAIT_MS), Duration.ofMillis(MAX_WAIT_MS + 3_000));
        } finally {
            secondary.thaw();
        }
        cluster.awaitAllCaughtUp();
    }

    @Test
    void shouldForwardOneAppendAtATime() {
        LogClient secondary = cluster.secondary(1).client();
        cluster.primary().freeze();
        CompletableFuture<Answer> first;
        try {
            first = secondary.appendAsync("first", 1);
            CompletableFuture<Answer> second = secondary.appendAsync("second", 1);
            Answer refused = (Answer) CompletableFuture.anyOf(first, second).join();
            assertThat(refused.problem()).isEqualTo("too-many-waiting");
        } finally {
            cluster.primary().thaw();
        }
        cluster.awaitAllCaughtUp();
    }

    /** Runs last, because it trims the entries of the other tests. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldRetainTheConfiguredSizeOnEveryNode() {
        String message = "x".repeat(1000);
        for (int i = 0; i < 100; i++) {
            assertThat(primary.append(message, 2).status()).isEqualTo(200);
        }

        await("the oldest entries are trimmed, and their files deleted")
                .atMost(Duration.ofSeconds(30))
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> bytes(node) < RETENTION_BYTES + 2 * SEGMENT_BYTES + 2_000));

        for (LibertyNode node : cluster.nodes()) {
            assertThat(node.client().messages().size() * (message.length() + 60L))
                    .as(node.name())
                    .isGreaterThanOrEqualTo(RETENTION_BYTES);
            assertThat(messagesOfClients(node.client())).containsOnly(message);
        }
    }

    @Test
    void shouldTrimByAgeAndLeaveTheReserveFree() {
        int retentionMs = 3_000;
        try (LibertyNode forgets = alone("forgets", "REPLICATEDLOG_RETENTION", retentionMs / 1_000 + "s");
                LibertyNode full = alone("full", "REPLICATEDLOG_DISK_RESERVE_BYTES", Long.MAX_VALUE / 4)) {
            LogClient client = forgets.awaitReady().client();
            long startNs = System.nanoTime();
            long old = client.append("old", 1).offset();

            await("the entry is trimmed")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> client.cluster().getInt("start") > old);
            assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(retentionMs));
            assertThat(client.append("new", 1).offset()).isGreaterThan(old);
            assertThat(messagesOfClients(client)).containsExactly("new");

            assertThat(full.awaitReady().client().append("refused", 1).problem())
                    .isEqualTo("log-full");
            assertThat(full.client().messages()).isEmpty();
        }
    }

    /** Without the entries that record the retention. */
    private static List<String> messagesOfClients(LogClient client) {
        return client.messages().stream()
                .filter(message -> !message.contains("\"setting\":true"))
                .toList();
    }

    private static LibertyNode alone(String name, String variable, Object value) {
        return LibertyCluster.node("settings", name, Map.of(variable, String.valueOf(value)))
                .launch();
    }

    private static long bytes(LibertyNode node) {
        return node.segments().stream()
                .mapToLong(segment -> segment.toFile().length()) // 0 for a file that the node has deleted since
                .sum();
    }
}
