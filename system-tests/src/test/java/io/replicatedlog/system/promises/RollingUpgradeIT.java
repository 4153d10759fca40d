package io.replicatedlog.system.promises;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.released.ReleasedList;
import io.replicatedlog.system.fixture.ChannelUse;
import io.replicatedlog.system.fixture.LastRelease;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rolling upgrade: nodes of the last release and of this one form a cluster, with either of them as the primary. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Gate
class RollingUpgradeIT {

    private static final List<String> WATCHED =
            List.of("/", "/health", "/health/started", "/health/live", "/health/ready", "/metrics", "/openapi");

    private static final String ORDER = "order-17";
    private static final String STOCK = "stock-3";
    private static final Duration ELECTION = Duration.ofMinutes(1);

    /** Beside other tests, a cold primary can be silent for longer than the default, and would lose its role. */
    private static final Map<String, String> PATIENT = Map.of("REPLICATEDLOG_ELECTION_TIMEOUT_MS", "4000");

    /** The expected messages of the log. */
    private final List<String> messages = new ArrayList<>();

    /** The expected messages of each stream. */
    private final Map<String, List<String>> streams = Map.of(ORDER, new ArrayList<>(), STOCK, new ArrayList<>());

    @Test
    void shouldFormAClusterWithANodeOfTheLastReleaseInEitherRole() throws IOException {
        Map<String, String> released = LastRelease.build();
        String cluster = "upgrade";
        try (LibertyNode updated = LibertyCluster.node(
                        cluster,
                        "updated",
                        LibertyCluster.with(
                                PATIENT, Map.of("APP_MODE", "SECONDARY", "REPLICATEDLOG_PROTECT", "audit-*")));
                LibertyNode old = LibertyCluster.node(
                        cluster,
                        "old",
                        LibertyCluster.with(
                                released, Map.of("APP_MODE", "PRIMARY", "SECONDARY_URLS", updated.url())))) {
            old.configure(PATIENT);
            updated.launch();
            old.launch().awaitReady();
            updated.awaitReady();
            awaitEitherAsPrimary(old, updated);
            List<LibertyNode> both = List.of(old, updated);

            assertBecomesPrimary(old, updated);
            awaitChannel(old);
            assertServeStreams(both);
            assertBecomesPrimary(updated, old);
            await("the node of the release has no protection")
                    .until(() -> updated.client().cluster().toString().contains("\"otherRules\":[\"protect\"]"));
            assertThat(updated.client()
                            .post("/api/v1/rules", "{\"add\":[\"hold a\"]}")
                            .body())
                    .contains("runs release 0.11.0");
            awaitChannel(updated);
            assertServeStreams(both);
            assertBecomesPrimary(old, updated);
            assertSameMonitoring(updated, old);
            assertServeStreams(both);

            await().untilAsserted(() ->
                    assertThat(old.data().resolve("stream-index/CURRENT")).exists());
            upgradeUnderLoad(old, updated);
            promote(updated, old);
            awaitRecordedSetting(updated);
            assertBecomesPrimary(updated, old);
            assertBecomesPrimary(old, updated);
            assertServeStreams(both);
        }
    }

    /** Waits until a series of appends needs no single call. */
    private void awaitChannel(LibertyNode primary) {
        String message = "through the channel of " + primary.name();
        await(message)
                .atMost(ELECTION)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .until(() -> {
                    messages.addAll(Collections.nCopies(ChannelUse.APPENDS, message));
                    return ChannelUse.singleCalls(primary.client(), message, 2) == 0;
                });
    }

    /** Appends to streams at each of the nodes, and checks that each of them reads the streams whole. */
    private void assertServeStreams(List<LibertyNode> nodes) {
        nodes.forEach(this::appendToStreams);
        for (LibertyNode node : nodes) {
            streams.forEach((stream, expected) -> assertThat(node.client().messages(stream))
                    .as("%s at %s", stream, node.name())
                    .isEqualTo(expected));
        }
    }

    /** Appends to one stream, then to two at once under a key and a condition. Repeats that with the same key, and with another one. */
    private void appendToStreams(LibertyNode node) {
        String message = "message " + messages.size();
        Answer first = node.client().append(ORDER, message, 2, 30_000);
        assertThat(first.status()).as(first.body()).isEqualTo(200);
        long end = first.offset() + 1;
        String atomic = """
                {"entries":[{"stream":"%1$s","message":"%3$s"},{"stream":"%2$s","message":"%3$s"}],"expect":{"%1$s":%4$d},"w":2}""".formatted(ORDER, STOCK, message, end);

        Answer stored = await("a new primary has read the keys in its log")
                .atMost(ELECTION)
                .until(
                        () -> append(node, "key-" + end, atomic),
                        answer -> !answer.body().contains("still reading"));
        assertThat(stored.status()).as(stored.body()).isEqualTo(200);
        assertThat(stored.offset()).isEqualTo(end);
        assertThat(append(node, "key-" + end, atomic).offset()).isEqualTo(end);
        assertThat(append(node, "other-" + end, atomic).problem()).isEqualTo("end-moved");
        for (String stream : List.of(ORDER, ORDER, STOCK)) {
            streams.get(stream).add(message);
            messages.add(message);
        }
    }

    private static Answer append(LibertyNode node, String key, String json) {
        return node.client()
                .send(node.client()
                        .request("/api/v1/append")
                        .header("Content-Type", "application/json")
                        .header("Idempotency-Key", key)
                        .POST(BodyPublishers.ofString(json))
                        .build());
    }

    /** A client appends to a stream all the time. */
    private void upgradeUnderLoad(LibertyNode old, LibertyNode updated) {
        AtomicBoolean isOver = new AtomicBoolean();
        try (LogClient log = LogClient.of(old.url(), updated.url())) {
            Runnable append = () -> {
                String message = "under load " + messages.size();
                log.stream(STOCK).append(message).toCompletableFuture().join();
                streams.get(STOCK).add(message);
                messages.add(message);
            };
            append.run();
            CompletableFuture<Void> load = CompletableFuture.runAsync(
                    () -> {
                        do {
                            append.run();
                        } while (!isOver.get());
                    },
                    Thread.ofPlatform()::start);
            try {
                upgrade(old);
                awaitEitherAsPrimary(old, updated);
            } finally {
                isOver.set(true);
            }
            load.join();
        }
    }

    /** The entry can lie anywhere among the appends that have run during the upgrade. */
    private void awaitRecordedSetting(LibertyNode primary) {
        String rule = "{\"add\":[\"protect audit-*\"],\"setting\":true}";
        int place = await("the primary records its setting, now that no member ignores it")
                .atMost(ELECTION)
                .until(() -> primary.client().messages().indexOf(rule), found -> found >= 0);
        messages.add(place, rule);
    }

    /** Restarts a node of the last release with this version, on the same data. */
    private static void upgrade(LibertyNode node) {
        node.stop();
        node.configure(Map.of("WLP_USER_DIR", ""));
        node.launch().awaitReady();
    }

    /**
     * Waits for the election after a start, which either of two members may win. A stopping primary can transfer its
     * leadership only with its own vote, and may close its port before it is asked for that vote.
     */
    private static void awaitEitherAsPrimary(LibertyNode one, LibertyNode other) {
        await("either node is the primary").atMost(ELECTION).until(() -> leads(one, other) || leads(other, one));
    }

    private static void promote(LibertyNode primary, LibertyNode secondary) {
        assertThat(secondary.client().promote(primary.url()).status()).isEqualTo(200);
        await(primary.name() + " is the primary").atMost(ELECTION).until(() -> leads(primary, secondary));
    }

    /** Returns whether the primary accepts appends and the secondary knows the primary's URL. */
    private static boolean leads(LibertyNode primary, LibertyNode secondary) {
        return primary.leads()
                && secondary.client().cluster().getString("primary", "").equals(primary.url());
    }

    /** Checks that monitoring finds the same paths and metrics on both nodes, each of which has been the primary. */
    private static void assertSameMonitoring(LibertyNode updated, LibertyNode old) {
        Set<String> broken = ReleasedList.excused("metrics.txt").stream()
                .map(line -> line.split(" ")[0])
                .collect(toSet());
        assertThat(metrics(old))
                .filteredOn(line -> broken.stream().noneMatch(line::contains))
                .isNotEmpty()
                .isSubsetOf(metrics(updated));
        assertThat(WATCHED)
                .allSatisfy(path -> assertThat(updated.client().get(path).status())
                        .as(path)
                        .isEqualTo(old.client().get(path).status())
                        .isEqualTo(200));
    }

    /** The types of the metrics, and their names with the names of their labels. */
    private static Set<String> metrics(LibertyNode node) {
        return node.client()
                .get("/metrics?scope=application")
                .body()
                .lines()
                .filter(line -> !line.startsWith("# HELP"))
                .map(line -> line.startsWith("#") ? line : line.replaceAll("=\"[^\"]*\"| [^ ]*$", ""))
                .collect(toSet());
    }

    /** Makes a node the primary, and checks that the secondary follows it and forwards appends. */
    private void assertBecomesPrimary(LibertyNode primary, LibertyNode secondary) {
        promote(primary, secondary);
        for (LibertyNode node : List.of(primary, secondary)) {
            String message = node.name() + ", with the primary " + primary.name();
            assertThat(node.client().append(message, 2).status()).isEqualTo(200);
            messages.add(message);
        }
        for (LibertyNode node : List.of(primary, secondary)) {
            assertThat(node.client().get("/api/v1/entries?level=linearizable").status())
                    .isEqualTo(200);
            assertThat(node.client().messages()).isEqualTo(messages);
        }
    }
}
