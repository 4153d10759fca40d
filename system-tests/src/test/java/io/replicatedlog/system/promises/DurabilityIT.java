package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Acknowledged entries survive when nodes are killed under load and restart with or without their files. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
@Gate
class DurabilityIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldKeepAcknowledgedEntriesWhenAllNodesAreKilledAtOnce() {
        long epoch = epoch();
        try (Load load = Load.start(primary)) {
            awaitMoreAcknowledged(load, 300);
            cluster.nodes().forEach(LibertyNode::kill);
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
    void shouldCopyTheLogOfTheSecondariesWhenThePrimaryLosesItsDisk() {
        try (Load load = Load.start(primary)) {
            awaitMoreAcknowledged(load, 300);
            cluster.primary().kill();
            cluster.primary().moveDataAway();
            cluster.restart();
            awaitMoreAcknowledged(load, 100);
            load.stop();
            cluster.awaitAllCaughtUp();
            load.check(cluster.nodes());
        }
        assertThat(cluster.primary().logSinceStart()).contains("Copying the log of");
    }

    @Test
    void shouldNameTheDeadPrimaryAndThenTheSecondariesThatItWaitsFor() {
        primary.append("held by two", 3);
        cluster.primary().kill();
        assertRemembersThePrimary(cluster.secondary(1), "held by two");

        cluster.secondary(2).kill();
        cluster.primary().moveDataAway();
        cluster.primary().launch().awaitReady();

        String waits = cluster.secondary(2).url();
        // The first pre-vote of a new process may end before the running secondary has answered.
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(reason())
                        .contains(waits, "replicatedlog.recovery-answers=1")
                        .doesNotContain(cluster.secondary(1).url()));
        LogClient.Answer refused = primary.append("too early", 1);
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.json().getString("appended")).isEqualTo("no");
        await().atMost(Duration.ofSeconds(10))
                .until(() -> cluster.primary().logSinceStart().contains(waits));

        cluster.heal();

        assertThat(sameOnEveryNode()).endsWith("held by two");
    }

    /** Restarts a secondary while the primary is down. */
    private static void assertRemembersThePrimary(LibertyNode alone, String lastMessage) {
        alone.kill();
        alone.launch().awaitReady();

        LogClient.Answer refused = alone.client().append("elsewhere", 1);

        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.problem()).isEqualTo("primary-unknown");
        assertThat(refused.json().getString("detail"))
                .contains(cluster.primary().url());
        assertThat(alone.client().messages()).endsWith(lastMessage);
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
