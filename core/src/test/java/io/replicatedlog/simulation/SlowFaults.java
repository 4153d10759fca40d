package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** Makes disks and links slow. Unlike the other faults, slowness outlasts the end of the faults, until {@link #checkProgressAndEnd}. */
final class SlowFaults {

    /** In election timeouts. An election takes about a dozen fsyncs, each of up to half a timeout, and may follow the longest backoff. */
    private static final int TIMEOUTS_UNTIL_PRIMARY = 30;

    private final Cluster cluster;
    private final Run run;

    SlowFaults(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    /** Draws the speeds of all nodes now, and those of single nodes again at random times. */
    void start() {
        cluster.nodes.forEach(this::slowDown);
        for (int change = 0; change < cluster.nodes.size(); change++) {
            run.time.after(run.random.nextLong(run.kind.faultsMs()), () -> slowDown(cluster.randomNode()));
        }
    }

    private void slowDown(Node node) {
        node.machine.slowDisk.setFsyncMs(run.random.nextInt(1 + run.random.nextInt(run.pace.electionTimeoutMs() / 2)));
        node.machine.uplink.limit(run.random.nextBoolean() ? 0 : 10_000 + run.random.nextInt(40_000));
        run.count(Fault.SLOWNESS);
    }

    /** Checks that a majority that can still store and talk gets a primary in bounded time: with all nodes, and without that primary. */
    void checkProgressAndEnd() {
        Node first = awaitPrimary(cluster.nodes);
        first.kill();
        awaitPrimary(cluster.nodes.stream().filter(node -> !node.equals(first)).toList());
        first.startIfDown();
        for (Node node : cluster.nodes) {
            node.machine.slowDisk.setFsyncMs(0);
            node.machine.uplink.limit(0);
        }
    }

    /** The limit does not cover the copying of entries, which takes as long as the link needs. */
    private Node awaitPrimary(List<Node> among) {
        long limitMs = (long) TIMEOUTS_UNTIL_PRIMARY * run.pace.electionTimeoutMs();
        long stored = storedEntries(among);
        while (!run.time.runUntil(() -> among.stream().anyMatch(Node::acceptsAppends), limitMs)) {
            assertThat(storedEntries(among))
                    .as(() -> "the entries of nodes without a primary: "
                            + cluster.nodes.stream().map(Node::describe).toList())
                    .isGreaterThan(stored);
            stored = storedEntries(among);
        }
        return among.stream().filter(Node::acceptsAppends).findFirst().orElseThrow();
    }

    private static long storedEntries(List<Node> nodes) {
        return nodes.stream()
                .filter(Node::isUp)
                .mapToLong(node -> node.log().durable())
                .sum();
    }
}
