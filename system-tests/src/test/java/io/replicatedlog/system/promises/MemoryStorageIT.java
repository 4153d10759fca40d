package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster that keeps its log only in memory: restarted nodes copy the log from the running nodes. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class MemoryStorageIT {

    @Test
    void shouldKeepTheLogWhenThePrimaryRestarts() {
        try (LibertyCluster cluster = LibertyCluster.start("memory", 2, Map.of("REPLICATEDLOG_STORAGE", "memory"))) {
            LogClient primary = cluster.primary().client();
            String logId = primary.cluster().getString("logId");
            primary.append("first", 3);
            primary.append("second", 2);

            cluster.primary().kill();
            cluster.heal();

            assertThat(primary.messages()).containsExactly("first", "second");
            assertThat(primary.cluster().getString("logId")).isEqualTo(logId);
            assertThat(primary.append("third", 3).offset()).isEqualTo(2);
            assertThat(cluster.primary().data()).doesNotExist();

            // A restarted secondary is empty, and an empty primary needs both secondaries.
            cluster.secondary(1).kill();
            cluster.primary().kill();
            cluster.primary().launch().awaitReady();
            await().atMost(Duration.ofSeconds(20))
                    .until(() ->
                            primary.cluster().getString("readOnlyReason", "").contains("votes missing for epoch"));
            cluster.heal();

            assertThat(primary.messages()).containsExactly("first", "second", "third");
            assertThat(cluster.secondary(1).client().messages()).isEqualTo(primary.messages());

            assertThat(primary.post("/api/v1/trim", "{\"before\":2}").status()).isEqualTo(200);
            await("every node has trimmed")
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> cluster.nodes().stream()
                            .allMatch(node -> node.client().messages().equals(List.of("third"))));
        }
    }
}
