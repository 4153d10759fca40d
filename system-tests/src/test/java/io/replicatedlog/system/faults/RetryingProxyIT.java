package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A proxy between nodes retries forwarded appends that have no idempotency key. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Alone
class RetryingProxyIT {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Map<LibertyNode, RetryingProxy> PROXIES = new HashMap<>();

    private static LibertyCluster cluster;

    private LibertyNode primary;
    private LibertyNode forwarder;
    private LibertyNode third;

    @BeforeAll
    static void start() throws IOException {
        // With this timeout, a secondary that misses a change of the primary still forwards to the former one.
        Map<String, String> settings =
                Map.of("REPLICATEDLOG_CHANNELS", "off", "REPLICATEDLOG_ELECTION_TIMEOUT_MS", "10000");
        cluster = LibertyCluster.prepare("retrying-proxy", 2, settings);
        for (LibertyNode node : cluster.nodes()) {
            PROXIES.put(node, new RetryingProxy(node.url()));
            node.advertise(PROXIES.get(node).url());
        }
        cluster.start();
    }

    @AfterAll
    static void stop() {
        Closing.all(List.<AutoCloseable>of(cluster, () -> Closing.all(List.copyOf(PROXIES.values()))));
    }

    @BeforeEach
    void findRoles() {
        for (RetryingProxy proxy : PROXIES.values()) {
            proxy.isBlocked = false;
            proxy.retriesAfter = status -> status == 503;
            proxy.retried.clear();
        }
        cluster.awaitAllCaughtUp();
        primary = cluster.awaitLeader();
        List<LibertyNode> secondaries =
                cluster.nodes().stream().filter(node -> !node.equals(primary)).toList();
        forwarder = secondaries.get(0);
        third = secondaries.get(1);
    }

    @Test
    void shouldStoreAnAppendOnceIfThePrimaryStepsDownWith503() {
        PROXIES.get(forwarder).isBlocked = true;
        CompletableFuture<Answer> append = forwarder.client().appendAsync("in doubt", 3);
        await().atMost(SOON).until(() -> third.client().messages().contains("in doubt"));

        assertThat(primary.client().promote(PROXIES.get(third).url()).status()).isEqualTo(200);
        await().atMost(SOON).until(() -> PROXIES.get(primary).retried.contains(503));
        PROXIES.get(forwarder).isBlocked = false;

        Answer answer = append.join();
        cluster.awaitAllCaughtUp();
        assertThat(third.client().messages()).containsOnlyOnce("in doubt");
        assertThat(answer.problem()).isEqualTo("outcome-unknown");
    }

    @Test
    void shouldStoreAnAppendOnceIfTheProxyLosesTheResponse() {
        PROXIES.get(primary).retriesAfter = status -> status == 200;

        Answer answer = forwarder.client().append("response lost", 3);

        assertThat(primary.client().messages()).containsOnlyOnce("response lost");
        assertThat(answer.problem()).isEqualTo("outcome-unknown");
    }

    @Test
    void shouldKeepARejectionCertainIfTheProxyRetriesIt() {
        PROXIES.get(primary).retriesAfter = status -> true;
        LogClient client = forwarder.client();

        Answer answer = client.append("too many copies", 4);

        assertThat(PROXIES.get(primary).retried).containsExactly(400);
        assertThat(answer.problem()).isEqualTo("invalid-write-concern");
        assertThat(answer.json().getString("appended")).isEqualTo("no");
    }
}
