package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Checks the primary of a cluster that has recovered, while calls fail in one direction only. */
final class OneWayPartitions {

    /** The duration of each partition, in election time-outs. */
    private static final int TIME_OUTS = 20;

    private final Cluster cluster;
    private final Run run;

    OneWayPartitions(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    void check() {
        Node primary = cluster.primary().orElseThrow();
        Optional<Epoch> epoch = primary.process().primaryLog().currentEpoch();
        Node secondary = cluster.nodes.get(cluster.nodes.get(0) == primary ? 1 : 0);

        partition((caller, called) -> caller == secondary && called == primary);
        assertThat(primary.process().primaryLog().currentEpoch())
                .as("the epoch while a minority cannot call the primary")
                .isEqualTo(epoch);

        partition((caller, called) -> caller != primary);
        assertThat(primary.process().primaryLog().currentEpoch())
                .as("the epoch while only the primary can call, so that no other node can win an election")
                .isEqualTo(epoch);

        partition((caller, called) -> called == primary);
        assertThat(cluster.primaries())
                .as("the primaries after no node could call %s", primary)
                .hasSize(1)
                .doesNotContain(primary);

        partition((caller, called) -> false);
    }

    private void partition(BiPredicate<Node, Node> isBlocked) {
        for (Node caller : cluster.nodes) {
            cluster.nodes.forEach(called -> cluster.wire(caller, called).block(isBlocked.test(caller, called)));
        }
        run.time.runFor((long) TIME_OUTS * run.kind.electionTimeoutMs());
    }
}
