package io.replicatedlog.cli.training;

import io.replicatedlog.cli.node.DevelopmentNode;
import io.replicatedlog.cli.node.NodeSettings;
import io.replicatedlog.cli.setup.ClusterFiles;
import io.replicatedlog.cli.setup.NodeAddress;
import io.replicatedlog.cli.setup.TokenKey;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.UUID;

/**
 * The files of {@code init} for two nodes on loopback, with new keys. Java records one node, and the other is its peer.
 *
 * @param plainPort the recorded node's second port, because many nodes run without TLS
 */
record ScratchCluster(Path files, NodeAddress recorded, NodeAddress peer, int plainPort, String token) {

    private static final String LOOPBACK = "127.0.0.1";

    static ScratchCluster create(Path files) throws IOException, GeneralSecurityException {
        SequencedSet<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < 3) {
            ports.add(DevelopmentNode.free(InetAddress.getByName(LOOPBACK), 0));
        }
        NodeAddress recorded = new NodeAddress(LOOPBACK, ports.removeFirst());
        NodeAddress peer = new NodeAddress(LOOPBACK, ports.removeFirst());
        new ClusterFiles(files, List.of()).create(List.of(recorded, peer));
        String token = new TokenKey(files)
                .sign(
                        UUID.randomUUID().toString(),
                        "training",
                        List.of("log-admin"),
                        Instant.now().plus(Duration.ofHours(1)));
        return new ScratchCluster(files, recorded, peer, ports.removeFirst(), token);
    }

    Map<String, String> settings(NodeAddress node, String javaOptions) throws IOException {
        return NodeSettings.environment(
                files.resolve(node.directory()).toString(),
                Map.of("JVM_ARGS", javaOptions, "HTTP_PORT", node.equals(recorded) ? Integer.toString(plainPort) : ""));
    }

    String plainUrl() {
        return "http://" + LOOPBACK + ":" + plainPort;
    }

    Path authority() {
        return files.resolve("ca.pem");
    }
}
