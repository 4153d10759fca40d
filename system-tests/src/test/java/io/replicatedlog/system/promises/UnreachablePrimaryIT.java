package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.faults.FaultyLink;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A primary whose heartbeats arrive, but which the other nodes cannot call. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class UnreachablePrimaryIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** The relay in front of each node, by the node's own URL. */
    private final Map<String, FaultyLink> links = new HashMap<>();

    private final LibertyCluster cluster = LibertyCluster.prepare(
            "unreachable-primary",
            LibertyCluster.fixedPrimary(Map.of("REQUEST_TIMEOUT_MILLISECONDS", "500")),
            Collections.nCopies(3, Place.LOOPBACK),
            url -> link(url).url());

    private FaultyLink link(String url) {
        return links.computeIfAbsent(url, FaultyLink::new);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        for (FaultyLink link : links.values()) {
            link.close();
        }
    }

    @Test
    void shouldBeReplacedOnCommandAndByItselfWhereFailoverIsAutomatic() {
        LibertyNode manual = cluster.primary();
        LibertyNode automatic = cluster.secondary(1);
        manual.advertise(link(manual.url()).url());
        automatic.configure(Map.of("REPLICATEDLOG_FAILOVER", "automatic"));
        cluster.start();
        assertThat(automatic.client().append("first", 3).status()).isEqualTo(200);

        link(manual.url()).hold(true);
        await().atMost(SOON).until(() -> automatic.log().contains("Cannot call the primary"));
        assertThat(manual.leads()).isTrue();
        Answer promoted = automatic.client().promote(link(automatic.url()).url());
        assertThat(promoted.status()).as(promoted.body()).isEqualTo(200);
        link(manual.url()).hold(false);
        await().atMost(SOON).until(() -> !manual.leads());
        cluster.awaitAllCaughtUp();

        link(automatic.url()).hold(true);
        await().atMost(SOON).until(() -> manual.leads() || cluster.secondary(2).leads());

        assertThat(automatic.log()).contains("a majority of the members cannot call this node");
        LibertyNode next = cluster.awaitLeader();
        assertThat(next.client().append("second", 2).status()).isEqualTo(200);
        assertThat(next.client().messages()).containsExactly("first", "second");
    }
}
