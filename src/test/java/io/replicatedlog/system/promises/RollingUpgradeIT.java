package io.replicatedlog.system.promises;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LastRelease;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rolling upgrade: nodes of the last release and of this one form a cluster, with either of them as the primary. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class RollingUpgradeIT {

    private static final List<String> WATCHED =
            List.of("/", "/health", "/health/started", "/health/live", "/health/ready", "/metrics", "/openapi");

    private static final String ORDER = "/api/v1/streams/order-17";
    private static final Duration ELECTION = Duration.ofMinutes(1);

    @Test
    void shouldFormAClusterWithANodeOfTheLastReleaseInEitherRole() throws IOException {
        String released = LastRelease.build().toString();
        try (LibertyNode updated = LibertyCluster.node("upgrade", "updated", Map.of("APP_MODE", "SECONDARY"));
                LibertyNode old = LibertyCluster.coldNode(
                        "upgrade",
                        "old",
                        Map.of("APP_MODE", "PRIMARY", "SECONDARY_URLS", updated.url(), "WLP_USER_DIR", released))) {
            updated.launch();
            old.launch().awaitReady();
            updated.awaitReady();
            awaitAppends(old, updated);
            List<String> messages = new ArrayList<>();

            assertBecomesPrimary(old, updated, messages);
            assertBecomesPrimary(updated, old, messages);
            assertThat(updated.client()
                            .post(ORDER, "{\"message\":\"placed\",\"w\":2}")
                            .status())
                    .isEqualTo(200);
            messages.add("placed");
            assertBecomesPrimary(old, updated, messages);
            assertSameMonitoring(updated, old);
            assertThat(updated.client()
                            .post(ORDER, "{\"message\":\"unknown to the primary\"}")
                            .json()
                            .getString("appended"))
                    .isEqualTo("no");

            upgrade(old);
            awaitEitherAsPrimary(old, updated);
            assertBecomesPrimary(updated, old, messages);
            assertBecomesPrimary(old, updated, messages);
            for (LibertyNode node : List.of(old, updated)) {
                assertThat(node.client().messages("order-17")).containsExactly("placed");
            }
        }
    }

    /** Restarts a node of the last release with this version, on the same data. */
    private static void upgrade(LibertyNode node) {
        node.stop();
        node.configure(Map.of(
                "WLP_USER_DIR",
                Path.of("target/liberty/wlp/usr").toAbsolutePath().toString()));
        node.launch().awaitReady();
    }

    /**
     * Waits for the election after a restart, which either of two members may win. A stopping primary can transfer its
     * leadership only with its own vote, and may close its port before it is asked for that vote.
     */
    private static void awaitEitherAsPrimary(LibertyNode one, LibertyNode other) {
        await("either node is the primary").atMost(ELECTION).until(() -> leads(one, other) || leads(other, one));
    }

    private static void awaitAppends(LibertyNode primary, LibertyNode secondary) {
        await(primary.name() + " is the primary").atMost(ELECTION).until(() -> leads(primary, secondary));
    }

    /** Returns whether the primary accepts appends and the secondary knows the primary's URL. */
    private static boolean leads(LibertyNode primary, LibertyNode secondary) {
        return primary.leads()
                && secondary.client().cluster().getString("primary", "").equals(primary.url());
    }

    /** Checks that monitoring finds the same paths and metrics on both nodes, each of which has been the primary. */
    private static void assertSameMonitoring(LibertyNode updated, LibertyNode old) {
        assertThat(metrics(old)).isNotEmpty();
        assertThat(metrics(updated)).containsAll(metrics(old));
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
    private static void assertBecomesPrimary(LibertyNode primary, LibertyNode secondary, List<String> messages) {
        assertThat(secondary
                        .client()
                        .post("/api/v1/cluster/primary", "{\"node\":\"" + primary.url() + "\"}")
                        .status())
                .isEqualTo(200);
        awaitAppends(primary, secondary);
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
