package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Misconfigured clusters: a node that is not a member, and one node under two URLs. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class WrongClusterIT extends SharedCluster.HealedBeforeEach {

    /** Of the misconfigured primaries. */
    private static final Map<String, String> SETTINGS =
            Map.of("REQUEST_TIMEOUT_MILLISECONDS", "1000", "HEALTHCHECK_PERIOD_MILLISECOND", "300");

    private LibertyNode second;

    @BeforeEach
    void prepareSecondPrimary() {
        String urls = cluster.secondary(1).url() + "," + cluster.secondary(2).url();
        second = LibertyCluster.node(
                "wrong-cluster",
                "second-" + System.nanoTime(),
                LibertyCluster.with(SETTINGS, Map.of("SECONDARY_URLS", urls)));
    }

    @AfterEach
    void stopSecondPrimary() {
        second.close();
    }

    @Test
    void shouldIgnoreANodeThatIsNotAMember() {
        assertThat(primary.append("before", 3).status()).isEqualTo(200);
        long epoch = epoch();

        second.launch().awaitReady();
        await().atMost(Duration.ofSeconds(30)).until(() -> reason().contains("is not among the members"));
        cluster.primary().freeze();
        try {
            await("the stranger gets no votes while the primary is frozen")
                    .during(Duration.ofSeconds(5))
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> second.client().cluster().getString("role"), "SECONDARY"::equals);
        } finally {
            cluster.primary().thaw();
        }

        cluster.heal();
        assertThat(epoch()).as("no member voted for another epoch").isEqualTo(epoch);
        assertThat(primary.append("after", 3).status()).isEqualTo(200);
        assertThat(second.client().append("refused", 1).status()).isEqualTo(503);
        assertThat(second.client().messages()).isEmpty();
    }

    private static long epoch() {
        return cluster.primary().client().cluster().getJsonNumber("epoch").longValue();
    }

    private String reason() {
        return second.client().cluster().getString("readOnlyReason", "");
    }

    @Test
    void shouldCountOneNodeUnderTwoUrlsOnce() {
        LibertyNode only = LibertyCluster.node("wrong-cluster", "alias", Map.of("APP_MODE", "SECONDARY"));
        String again = only.url().replace("127.0.0.1", "localhost");
        LibertyNode misled = LibertyCluster.node(
                "wrong-cluster",
                "primary-of-alias",
                LibertyCluster.with(SETTINGS, Map.of("SECONDARY_URLS", only.url() + "," + again)));
        try (only;
                misled) {
            only.launch();
            misled.launch().awaitReady();
            only.awaitReady();
            LogClient client = misled.client();
            String reason = again + " (not counted: the same node as " + only.url() + ")";
            String other = only.url() + " (not counted: the same node as " + again + ")";

            await().atMost(Duration.ofSeconds(30))
                    .until(
                            () -> client.cluster().getString("readOnlyReason", ""),
                            why -> why.contains(reason) || why.contains(other));
            assertThat(client.append("refused", 1).status()).isEqualTo(503);
        }
    }
}
