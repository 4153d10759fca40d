package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Acknowledged entries survive when nodes are killed under load and restart with or without their files. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Gate
class DurabilityIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldKeepAcknowledgedEntriesWhenAllNodesAreKilledAtOnce() {
        long epoch = epoch();
        primary.append("held by all", 3);
        try (Load load = Load.start(primary)) {
            awaitMoreAcknowledged(load, 300);
            cluster.nodes().forEach(LibertyNode::kill);
            assertRemembersThePrimary(cluster.secondary(1), "held by all");
            cluster.restart();
            awaitMoreAcknowledged(load, 100);
            load.stop();
            cluster.awaitAllCaughtUp();
            load.check(cluster.nodes(), 1);
            assertThat(load.unknown())
                    .as("appends in progress when the primary was killed")
                    .isPositive();
        }
        assertThat(epoch()).isGreaterThan(epoch);
    }

    @Test
    void shouldWaitForAllSecondariesAndCopyTheirLogWithItsKeysWhenThePrimaryLosesItsDisk() {
        long keyed = appendWithAKey();
        List<String> before = primary.messages();
        try (Load load = Load.start(primary)) {
            awaitMoreAcknowledged(load, 300);
            cluster.primary().kill();
            cluster.secondary(2).kill();
            cluster.primary().moveDataAway();
            cluster.primary().launch().awaitReady();
            assertWaitsFor(cluster.secondary(2));
            cluster.restart();
            awaitMoreAcknowledged(load, 100);
            load.stop();
            cluster.awaitAllCaughtUp();

            load.check(cluster.nodes());
        }
        assertThat(cluster.primary().logSinceStart()).contains("Copying the log of");
        assertThat(sameOnEveryNode()).startsWith(before.toArray(String[]::new));
        assertThat(appendWithAKey()).isEqualTo(keyed);
    }

    private long appendWithAKey() {
        return primary.send(primary.request("/api/v1/append")
                        .header("Content-Type", "application/json")
                        .header("Idempotency-Key", "taken-over")
                        .POST(BodyPublishers.ofString(LogClient.body("with a key", 2)))
                        .build())
                .offset();
    }

    private void assertWaitsFor(LibertyNode absent) {
        // The first pre-vote of a new process may end before the running secondary has answered.
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(reason())
                        .contains(absent.url(), "replicatedlog.recovery-answers=1")
                        .doesNotContain(cluster.secondary(1).url()));
        LogClient.Answer refused = primary.append("too early", 1);
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.json().getString("appended")).isEqualTo("no");
        await().atMost(Duration.ofSeconds(10))
                .until(() -> cluster.primary().logSinceStart().contains(absent.url()));
    }

    /** Starts a secondary while the primary is down. */
    private static void assertRemembersThePrimary(LibertyNode alone, String message) {
        alone.launch().awaitReady();
        LogClient.Answer refused = alone.client().append("elsewhere", 1);
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.problem()).isEqualTo("primary-unknown");
        assertThat(refused.json().getString("detail"))
                .contains(cluster.primary().url());
        assertThat(alone.client().messages()).contains(message);
    }

    private long epoch() {
        return primary.cluster().getJsonNumber("epoch").longValue();
    }

    private String reason() {
        return primary.cluster().getString("readOnlyReason", "");
    }

    private static void awaitMoreAcknowledged(Load load, long more) {
        long wanted = load.acknowledged() + more;
        await("appends are acknowledged").atMost(Duration.ofSeconds(60)).until(() -> load.acknowledged() >= wanted);
    }

    private static List<String> sameOnEveryNode() {
        List<String> log = cluster.primary().client().messages();
        for (LibertyNode secondary : cluster.secondaries()) {
            assertThat(secondary.client().messages()).as(secondary.name()).isEqualTo(log);
        }
        return log;
    }
}
