package io.replicatedlog.simulation;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Cuts connections between nodes. Each {@link Wire} also loses, repeats and delays single calls. */
final class NetworkFaults {

    private final Cluster cluster;
    private final Run run;

    NetworkFaults(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    /** Cuts one connection. Requests, answers or both are lost. */
    void cutOne() {
        Node from = cluster.randomNode();
        Node to = cluster.randomNode();
        if (from != to) {
            long forMs = run.random.nextLong(Run.MAX_FAULT_MS);
            boolean requests = run.random.nextBoolean();
            cluster.wire(from, to).cut(forMs, requests, !requests || run.random.nextBoolean());
        }
    }

    /** Isolates a node in one direction or both. Chooses the primary as often as all other nodes together. */
    void isolateOne() {
        Node node = run.random.nextBoolean() ? cluster.primary().orElse(cluster.randomNode()) : cluster.randomNode();
        long forMs = run.random.nextLong(3 * Run.MAX_FAULT_MS);
        boolean out = run.random.nextInt(3) > 0;
        boolean in = !out || run.random.nextBoolean();
        cluster.nodes.stream().filter(other -> other != node).forEach(other -> {
            cluster.wire(node, other).cut(forMs, out, in);
            cluster.wire(other, node).cut(forMs, in, out);
        });
    }

    /** Loses all requests to the primary, mostly for so long that it transfers its leadership. */
    void deafenPrimary() {
        cluster.primary().ifPresent(primary -> {
            long forMs = run.random.nextLong(8 * Run.MAX_FAULT_MS);
            cluster.nodes.forEach(other -> cluster.wire(other, primary).cut(forMs, true, false));
        });
    }

    /** Splits the nodes into two partitions. */
    void partition(long forMs) {
        Map<Boolean, List<Node>> sides =
                cluster.nodes.stream().collect(Collectors.partitioningBy(any -> run.random.nextBoolean()));
        for (Node here : sides.get(true)) {
            for (Node there : sides.get(false)) {
                cluster.wire(here, there).cut(forMs, true, true);
                cluster.wire(there, here).cut(forMs, true, true);
            }
        }
    }
}
