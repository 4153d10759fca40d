package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.FirstCopy;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Crashes, pauses, partitions, lost disks and wrong clocks, which a test starts one by one.
 *
 * @param replaced receives a node that has lost its disk, before it starts again
 */
record NodeFaults(Run run, Cluster cluster, Consumer<Node> replaced) {

    static final long MAX_FAULT_MS = 3_000;

    private static final long PATIENCE_MS = 30_000;

    /**
     * Moves some clocks, and hits one node. Each start of a node may lose or damage its indexes.
     *
     * @return the time after which the fault ends
     */
    long start() {
        cluster.nodes.stream().filter(_ -> run.random.nextInt(3) == 0).forEach(this::jumpClock);
        Node node = run.random.nextBoolean() ? cluster.primary().orElseGet(cluster::randomNode) : cluster.randomNode();
        long forMs = run.random.nextLong(MAX_FAULT_MS);
        if (node.isUp() && !node.machine.isPaused()) {
            hit(node, forMs);
        }
        return forMs;
    }

    /** By about an age of the rules, or by far more. */
    private void jumpClock(Node node) {
        long mostMs = run.random.nextInt(4) == 0 ? Duration.ofDays(400).toMillis() : AgeRules.LONGEST_MS;
        node.machine.jumpClock(run.random.nextLong(-mostMs, mostMs));
    }

    private void hit(Node node, long forMs) {
        switch (run.random.nextInt(6)) {
            case 0 -> node.kill();
            case 1 -> node.stopMachine();
            case 2 -> node.machine.pause();
            case 3 -> isolate(node, true);
            default -> {
                if (cluster.nodes.stream().allMatch(NodeFaults::hasWholeCopy)) {
                    node.loseStorage();
                    replaced.accept(node);
                }
            }
        }
        run.time.after(forMs, () -> repair(node));
    }

    /** After a restore, one disk has the only copy for a while. */
    private static boolean hasWholeCopy(Node node) {
        return node.knowsLog() && node.disk.isComplete() && !FirstCopy.isUnfinishedAt(node.identity());
    }

    private void isolate(Node node, boolean isCut) {
        for (Node other : cluster.nodes) {
            cluster.wire(node, other).block(isCut);
            cluster.wire(other, node).block(isCut);
        }
    }

    private void repair(Node node) {
        isolate(node, false);
        if (node.machine.isPaused()) {
            node.machine.resume();
        }
        node.startIfDown();
    }

    /** Ends all faults, except those of the clocks, and waits until each node has caught up. */
    void heal(IntSupplier committed) {
        run.heal();
        cluster.nodes.forEach(this::repair);
        assertThat(run.time.runUntil(() -> isWell(committed.getAsInt()), PATIENCE_MS))
                .as(
                        "the nodes recover: %s",
                        cluster.nodes.stream().map(Node::describe).toList())
                .isTrue();
    }

    private boolean isWell(int committed) {
        return cluster.primaries().size() == 1
                && cluster.primary().filter(Node::acceptsAppends).isPresent()
                && cluster.nodes.stream().allMatch(node -> node.disk.isComplete() && node.committed() == committed);
    }
}
