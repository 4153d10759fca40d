package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.BitFlip;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Repair of flipped bits in the files of each node, each at a different position, while the cluster runs. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
class RepairIT {

    @Test
    void shouldRepairEveryNodeAutomatically(LibertyCluster cluster) {
        LogClient any = cluster.secondary(1).client();
        for (int i = 0; i < 60; i++) {
            assertThat(any.append(i + " " + "x".repeat(2_000), 3).status()).isEqualTo(200);
        }
        List<String> written = any.messages();

        int number = 0;
        for (LibertyNode node : List.of(cluster.secondary(1), cluster.secondary(2), cluster.primary())) {
            assertThat(node.segments()).hasSizeGreaterThan(4);
            int before = node.repairs();
            BitFlip.in(node.segments().get(number++), 700);
            await("the node has repaired its segment")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> node.repairs() > before);
            await("the node is healthy")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> node.client().get("/health/live").status() == 200);
            assertThat(node.client().messages()).isEqualTo(written);
            assertThat(node.client().get("/metrics").body()).contains("replicatedlog_repaired_segments");
        }
        cluster.awaitAllCaughtUp();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> any.append("after the repair", 3).status() == 200);
    }
}
