package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.WriteQuorum;
import java.util.List;
import java.util.OptionalInt;

/** The operator's recovery after all nodes but one have lost their disks, and the outages that follow it. */
final class LostMajority {

    private static final long LIMIT_MS = 120_000;

    private final Cluster cluster;
    private final Run run;

    LostMajority(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    /** Recovers as the manual says, but never removes the setting. Sometimes all nodes share their settings. */
    void recover() {
        awaitEqualLogs();
        new AppendingClient(100, cluster, run).append(new WriteQuorum(1), OptionalInt.empty());
        run.time.runFor(5 * Run.MAX_FAULT_MS);
        awaitEqualLogs();
        Node survivor = cluster.randomNode();
        List<Node> lost =
                cluster.nodes.stream().filter(node -> node != survivor).toList();
        lost.forEach(Node::loseStorage);
        survivor.kill();
        survivor.permitRecovery();
        survivor.startIfDown();
        run.time.runFor(6L * run.kind.electionTimeoutMs());
        run.time.runUntil(survivor::isPrimary, 6L * run.kind.electionTimeoutMs()); // its events may be late
        assertThat(survivor.isPrimary())
                .as("the survivor leads:" + survivor.describe())
                .isTrue();
        if (run.random.nextBoolean()) {
            lost.forEach(Node::permitRecovery);
        }
        lost.forEach(Node::startIfDown);
        awaitEqualLogs();
        run.time.after(run.random.nextLong(run.kind.faultsMs() / 6), this::outage);
    }

    /** Stops one node, and later the others. The first node, which lacks entries by then, starts long before them. */
    private void outage() {
        Node first = cluster.randomNode();
        first.kill();
        run.time.after(2 * Run.MAX_FAULT_MS, () -> {
            cluster.nodes.forEach(Node::kill);
            first.startIfDown();
            run.time.after(4L * run.kind.electionTimeoutMs(), () -> cluster.nodes.forEach(Node::startIfDown));
        });
    }

    private void awaitEqualLogs() {
        long deadlineMs = run.time.nowMs() + LIMIT_MS;
        while (!areLogsEqual()) {
            assertThat(run.time.nowMs())
                    .as(() -> "the time until all logs are equal: "
                            + cluster.nodes.stream().map(Node::describe).toList())
                    .isLessThan(deadlineMs);
            run.time.runFor(50);
        }
    }

    private boolean areLogsEqual() {
        return cluster.primary()
                .filter(primary -> cluster.nodes.stream()
                        .allMatch(node -> node.disk.isComplete()
                                && !node.disk.lacksEntries()
                                && node.log().end() == primary.log().end()
                                && node.committed() == primary.log().end()))
                .isPresent();
    }
}
