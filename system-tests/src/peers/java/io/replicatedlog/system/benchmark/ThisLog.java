package io.replicatedlog.system.benchmark;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import java.util.concurrent.CompletionStage;

/** Three nodes of this log with file storage, and its Java client. */
final class ThisLog implements PeerCluster {

    private final LibertyCluster cluster = LibertyCluster.start(
            "peers", 2, LibertyCluster.NO_OPTIONS);
    private final LogClient client = LogClient.of(
            cluster.nodes().stream().map(LibertyNode::url).toArray(String[]::new));

    @Override
    public CompletionStage<?> append(byte[] message) {
        return client.append(new String(message));
    }

    @Override
    public void killLeader() {
        cluster.awaitLeader().kill();
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
