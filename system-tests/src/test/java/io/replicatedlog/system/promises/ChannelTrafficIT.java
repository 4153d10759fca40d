package io.replicatedlog.system.promises;

import static io.replicatedlog.system.fixture.ChannelUse.APPENDS;
import static io.replicatedlog.system.fixture.ChannelUse.awaitChannels;
import static io.replicatedlog.system.fixture.ChannelUse.singleCalls;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.SharedCluster;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The normal replication path: small batches use replication streams. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class ChannelTrafficIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldSendOnlyLargeBatchesInSingleCalls() {
        LibertyNode secondary = cluster.secondary(1);

        awaitChannels(primary, 3);

        assertThat(singleCalls(primary, "x".repeat(20_000), 3)).isGreaterThanOrEqualTo(2L * APPENDS);
        assertThat(cluster.primary().log()).contains("Replication to " + secondary.url() + " uses a channel");
        assertThat(secondary.client().messages()).isEqualTo(primary.messages());
    }
}
