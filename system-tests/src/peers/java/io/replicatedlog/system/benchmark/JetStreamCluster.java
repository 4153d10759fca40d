package io.replicatedlog.system.benchmark;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three NATS servers with one stream in files, replicated to all of them. They acknowledge before their disks have forced. */
final class JetStreamCluster implements PeerCluster {

    private static final int NODES = 3;
    private static final int FIRST_PORT = 18_970;
    private static final String STREAM = "log";

    private final PeerProcesses processes = new PeerProcesses("jetstream");
    private final Connection connection;
    private final JetStreamManagement management;
    private final JetStream stream;

    JetStreamCluster() throws IOException, InterruptedException {
        String routes = IntStream.range(0, NODES)
                .mapToObj(node -> "nats://127.0.0.1:" + route(node))
                .collect(Collectors.joining(","));
        for (int node = 0; node < NODES; node++) {
            processes.start(
                    node,
                    List.of(
                            "nats-server",
                            "--jetstream",
                            "--store_dir=" + processes.directory(node),
                            "--server_name=" + node,
                            "--addr=127.0.0.1",
                            "--port=" + (FIRST_PORT + node),
                            "--cluster_name=peers",
                            "--cluster=nats://127.0.0.1:" + route(node),
                            "--routes=" + routes));
        }
        connection = PeerCluster.within(Duration.ofSeconds(60), JetStreamCluster::connect);
        management = connection.jetStreamManagement();
        stream = connection.jetStream();
        PeerCluster.within(
                Duration.ofSeconds(60),
                () -> management.addStream(StreamConfiguration.builder()
                        .name(STREAM)
                        .subjects(STREAM)
                        .storageType(StorageType.File)
                        .replicas(NODES)
                        .build()));
    }

    private static int route(int node) {
        return FIRST_PORT + NODES + node;
    }

    private static Connection connect() throws IOException, InterruptedException {
        return Nats.connect(new Options.Builder()
                .servers(IntStream.range(0, NODES)
                        .mapToObj(node -> "nats://127.0.0.1:" + (FIRST_PORT + node))
                        .toArray(String[]::new))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(10))
                .build());
    }

    @Override
    public CompletionStage<?> append(byte[] message) {
        return stream.publishAsync(STREAM, message);
    }

    @Override
    public void killLeader() throws IOException {
        try {
            processes.kill(Integer.parseInt(
                    management.getStreamInfo(STREAM).getClusterInfo().getLeader()));
        } catch (JetStreamApiException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        processes.close();
    }
}
