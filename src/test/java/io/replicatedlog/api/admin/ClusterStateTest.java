package io.replicatedlog.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.api.admin.ClusterDocuments.PrimaryDocument;
import io.replicatedlog.api.admin.ClusterDocuments.SlowNodeDocument;
import io.replicatedlog.api.append.SampleCluster;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.rules.NodeRules;
import io.replicatedlog.rules.SampleRules;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.storage.Storage;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterStateTest {

    private final SampleCluster cluster = new SampleCluster(Map.of("replicatedlog.failover", "manual"));

    @ParameterizedTest
    @ValueSource(strings = {"http://a:1", "http://b:1", "http://c:1"})
    void shouldListANodeOnlyWhileItIsSlow(URI node) {
        cluster.measureFsyncs(node, 200);
        assertThat(document().slowNodes()).containsExactly(new SlowNodeDocument(node, "disk", 200, 2));

        cluster.measureFsyncs(node, 2);
        assertThat(document().slowNodes()).as("left out of the JSON").isNull();
    }

    @Test
    void shouldSayForHowLongEntriesHaveWaitedWithoutProgress() {
        cluster.losesEntries = true;
        cluster.append("order-1", "{}");

        cluster.time.advance(4_000);
        assertThat(document().stalledSeconds()).as("left out of the JSON").isNull();
        cluster.time.advance(3_500);
        assertThat(document().stalledSeconds()).isEqualTo(7);
    }

    private PrimaryDocument document() {
        ReplicatedLogNode node = cluster.primary.node;
        return (PrimaryDocument) cluster.primary
                .beans
                .with(NodeRules.class, SampleRules.of(cluster.primary.beans.get(NodeConfig.class)))
                .with(PrimaryLog.class, node.primaryLog())
                .with(Replication.class, node.replication())
                .with(PendingAppends.class, node.pending())
                .with(NodeIds.class, node.ids())
                .with(Replica.class, node.replica())
                .with(Storage.class, node.storage())
                .with(CommittedOffset.class, node.storage().committed())
                .with(Log.class, node.storage().log())
                .get(ClusterState.class)
                .current(Permit.OPEN.caller());
    }
}
