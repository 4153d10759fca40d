package io.replicatedlog.system.alerts;

import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.OutsidePrograms;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A site that does not answer raises the alert at the other one. */
@Timeout(300)
@Alone
@OutsidePrograms
class StandbyAlertsIT {

    @RegisterExtension
    static final Prometheus PROMETHEUS = new Prometheus();

    @Test
    @Raises("StandbyBehind")
    void shouldAlertAtEitherSite() {
        try (LibertyNode active = LibertyCluster.node("standby-alerts", "active", Map.of());
                LibertyNode standby =
                        LibertyCluster.node("standby-alerts", "standby", Map.of("REPLICATEDLOG_CREATE_LOG", "false"))) {
            Map<LibertyNode, LibertyNode> others = Map.of(active, standby, standby, active);
            others.forEach((node, other) -> {
                node.configure(Map.of("REPLICATEDLOG_NODES", node.url(), "REPLICATEDLOG_OTHER_SITE", other.url()));
                node.launch();
            });
            others.keySet().forEach(LibertyNode::awaitReady);

            others.forEach((node, other) -> {
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> node.client().get("/api/v1/cluster").body().matches(".*\"lagSeconds\":0\\..*"));
                PROMETHEUS.watch(node.url(), node.client());
                Scrape healthy = PROMETHEUS.scrape();
                other.freeze();
                PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "StandbyBehind", Duration.ofMinutes(5));
                other.thaw();
                PROMETHEUS.forget(node.url());
            });
        }
    }
}
