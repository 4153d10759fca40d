package io.replicatedlog.system.promises;

import static io.replicatedlog.system.fixture.ChannelUse.APPENDS;
import static io.replicatedlog.system.fixture.ChannelUse.awaitChannels;
import static io.replicatedlog.system.fixture.ChannelUse.channels;
import static io.replicatedlog.system.fixture.ChannelUse.singleCalls;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Channels between real nodes open again after each fault. {@link ChannelTrafficIT} tests them without faults. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class ChannelIT {

    private static final String OLD_SECRET = "the-old-secret-of-the-cluster";
    private static final String NEW_SECRET = "the-new-secret-of-the-cluster";
    private static final Duration SOON = Duration.ofSeconds(60);

    private static LibertyCluster cluster;
    private static LogClient primary;
    private static LibertyNode secondary;

    @BeforeAll
    static void start() {
        cluster = LibertyCluster.start(
                "channel",
                2,
                LibertyCluster.fixedPrimary(Map.of(
                        "REPLICATEDLOG_TESTING_API_ENABLED", "true", "REPLICATEDLOG_CLUSTER_SECRET", OLD_SECRET)));
        primary = cluster.primary().client();
        secondary = cluster.secondary(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void heal() {
        cluster.heal();
        awaitChannels(primary, 3);
    }

    @Test
    void shouldStoreNothingUnderTheBlock() {
        block(true);
        try {
            assertThat(primary.append("blocked", 3, 300).status()).isEqualTo(202);
            assertThat(secondary.client().messages()).doesNotContain("blocked");
        } finally {
            block(false);
        }

        awaitChannels(primary, 3);
        assertThat(secondary.client().messages()).containsOnlyOnce("blocked");
    }

    private static void block(boolean isOn) {
        assertThat(secondary
                        .client()
                        .post("/api/test/replication_block", "{\"enable\":" + isOn + "}")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void shouldLoseNothingIfASecondaryHangsOrDiesUnderLoad() {
        try (Load load = Load.start(primary)) {
            awaitProgress();
            cluster.secondary(2).kill();
            awaitProgress();
            cluster.restart();
            cluster.awaitHealth(cluster.secondary(2), "HEALTHY");
            secondary.freeze();
            cluster.awaitHealth(secondary, "UNHEALTHY");
            awaitProgress();
            secondary.thaw();
            load.stop();
            cluster.heal();
            load.check(cluster.nodes());
        }
        awaitChannels(primary, 3);
    }

    @Test
    void shouldShowThatAPausedSecondaryHasNoChannelAndOpenOneSoon() {
        await().atMost(SOON).during(Duration.ofSeconds(6)).until(() -> channels(primary) == 2);
        int before = changes().size();

        secondary.freeze();
        await().atMost(SOON).until(() -> channels(primary) == 1);
        await().untilAsserted(() -> assertThat(changes()).last().asString().contains("uses single calls"));
        secondary.thaw();

        await().atMost(Duration.ofSeconds(15)).until(() -> channels(primary) == 2);
        await().untilAsserted(() ->
                assertThat(changes()).hasSize(before + 2).last().asString().endsWith("uses a channel"));
    }

    private static List<String> changes() {
        return cluster.primary()
                .logSinceStart()
                .lines()
                .filter(line -> line.contains(secondary.url() + " uses "))
                .toList();
    }

    private static void awaitProgress() {
        long committed = committed();
        await().atMost(SOON).until(() -> committed() > committed + 20);
    }

    private static long committed() {
        return primary.cluster().getJsonNumber("committed").longValue();
    }

    /** The server would wait 10 s for an open answer, and then warn. */
    @Test
    void shouldEndItsChannelsWhenANodeStops() {
        for (LibertyNode node : new LibertyNode[] {secondary, cluster.primary()}) {
            node.stop();
            assertThat(node.logSinceStart()).contains("Stopping; ").doesNotContain("CWWKE1102W", "CWWKE1106W", "FFDC");
            heal();
        }
    }

    /** With a secret that only one side accepts, the call back fails while single calls work. */
    @Test
    void shouldUseSingleCallsWhileTheSecondaryCannotCallBack() {
        restartSecondary(Map.of("REPLICATEDLOG_CLUSTER_SECRET", NEW_SECRET + "," + OLD_SECRET));
        try {
            assertSingleCalls("the secondary cannot call this node: status 401");
        } finally {
            restartSecondary(Map.of("REPLICATEDLOG_CLUSTER_SECRET", OLD_SECRET + "," + NEW_SECRET));
        }
        awaitChannels(primary, 3);
    }

    @Test
    void shouldUseSingleCallsToASecondaryWithoutChannels() {
        restartSecondary(Map.of("REPLICATEDLOG_CHANNELS", "off"));
        try {
            assertSingleCalls("status 404");
        } finally {
            restartSecondary(Map.of("REPLICATEDLOG_CHANNELS", "on"));
        }
    }

    @Test
    void shouldOpenNoChannelAtAPrimaryWithoutChannels() {
        restart(cluster.primary(), Map.of("REPLICATEDLOG_CHANNELS", "off"));
        try {
            await().during(Duration.ofSeconds(4))
                    .atMost(SOON)
                    .pollInSameThread()
                    .until(() -> singleCalls(primary, "alone", 3) >= 2L * APPENDS);
            assertThat(cluster.primary().logSinceStart()).doesNotContain("a channel");
        } finally {
            restart(cluster.primary(), Map.of("REPLICATEDLOG_CHANNELS", "on"));
        }
    }

    private static void restartSecondary(Map<String, String> settings) {
        restart(secondary, settings);
    }

    private static void restart(LibertyNode node, Map<String, String> settings) {
        node.stop();
        node.configure(settings);
        cluster.heal();
    }

    private static void assertSingleCalls(String cause) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(cluster.primary().logSinceStart())
                        .contains(secondary.url() + " uses single calls, which are slower; no channel: " + cause));
        assertThat(singleCalls(primary, "without a channel", 3)).isGreaterThanOrEqualTo(APPENDS);
    }
}
