package io.replicatedlog.simulation;

import io.replicatedlog.heartbeat.Quorum;
import java.util.List;
import java.util.UUID;

/** Lets the disks of nodes fail, damages them, and replaces them by older copies. */
final class DiskFaults {

    private final Cluster cluster;
    private final LossLimit lossLimit;
    private final ProcessFaults processes;
    private final Run run;

    DiskFaults(Cluster cluster, LossLimit lossLimit, ProcessFaults processes, Run run) {
        this.cluster = cluster;
        this.lossLimit = lossLimit;
        this.processes = processes;
        this.run = run;
    }

    /** Lets a disk hang, fill up, run out of file descriptors, or fail to force writes. */
    void failOne() {
        if (run.kind.isInMemory()) {
            return;
        }
        Node node = cluster.randomNode();
        int fault = run.random.nextInt(3);
        if (fault == 0) {
            node.disk.hang(run.random.nextLong(3 * Run.MAX_FAULT_MS));
            return;
        }
        if (fault == 1 && run.time.nowMs() % 3 == 0) {
            node.disk.exhaustDescriptors();
        } else if (fault == 1) {
            node.disk.fill();
        } else {
            node.disk.failForces();
            if (run.kind.processesEnd() && run.random.nextBoolean()) {
                run.time.after(run.random.nextLong(50), () -> processes.restart(node, false));
            }
        }
        run.time.after(run.random.nextLong(Run.MAX_FAULT_MS), node.disk::heal);
    }

    void flipBit() {
        Node node = cluster.randomNode();
        if (!run.isHealed() && run.random.nextInt(4) == 0 && lossLimit.allowsLoss(node)) {
            node.flipBit();
        }
    }

    /** Harms one or two files of a node, and moves each directory away whose node asks an operator for that. */
    void harmFiles() {
        for (Node node : cluster.nodes) {
            if (node.disk.requestForOperator().isPresent()) {
                node.loseStorage();
                node.startIfDown();
            }
        }
        Node node = cluster.randomNode();
        if (!run.isHealed()
                && run.random.nextInt(4) == 0
                && node.isUp()
                && lossLimit.allowsLoss(node)
                && cluster.nodes.stream().allMatch(Node::knowsLog)) {
            if (run.random.nextBoolean()) {
                node.kill();
                run.time.after(1 + run.random.nextLong(Run.MAX_FAULT_MS), node::startIfDown);
            }
            for (int files = 1 + run.random.nextInt(2); files > 0; files--) {
                node.harmFile();
            }
        }
    }

    // --- older copies

    /** Copies the disk of a node, or replaces the disk by the copy. */
    void copyOrRollBack() {
        if (run.kind != Kind.LOST_DISKS || run.isHealed()) {
            return;
        }
        Node node = cluster.randomNode();
        if (!node.disk.hasCopy()) {
            if (node.isUp()) {
                node.disk.copy();
            }
            run.time.after(run.random.nextLong(3 * Run.MAX_FAULT_MS), this::copyOrRollBack);
        } else if (mayRollBack(node)) {
            if (run.random.nextBoolean()) {
                rollBack(node);
            } else {
                rollBackWithoutPrimary(node);
            }
        }
    }

    /** Copies the disk of a secondary, and soon rolls it back without a primary. Random faults would hardly meet so. */
    void rollBackBeforeElection() {
        Node node = cluster.randomNode();
        if (run.isHealed()) {
            return;
        }
        if (mayRollBack(node)) {
            rollBackWithoutPrimary(node);
        } else if (node.knowsLog() && !node.disk.hasCopy() && lossLimit.isEveryLogComplete()) {
            node.disk.copy();
        }
        run.time.after(run.random.nextLong(Run.MAX_FAULT_MS / 2), this::rollBackBeforeElection);
    }

    private boolean mayRollBack(Node node) {
        return node.isUp()
                && node.disk.hasCopy()
                && !node.isPrimary()
                && lossLimit.isEveryLogComplete()
                && cluster.nodes.size() > 2
                && cluster.primary().isPresent();
    }

    private void rollBack(Node node) {
        node.rollBackDisk();
        run.time.after(1 + run.random.nextLong(Run.MAX_FAULT_MS), node::startIfDown);
    }

    /**
     * Rolls back a disk and ends the primary, which knows all acknowledged offsets. The primary has sent these offsets to
     * the other nodes, but some of those nodes were paused and may lack the entries.
     */
    private void rollBackWithoutPrimary(Node node) {
        Node primary = cluster.primary().orElseThrow();
        List<Node> others = cluster.nodes.stream()
                .filter(other -> other != node && other != primary)
                .toList();
        others.stream()
                .limit(cluster.nodes.size() - Quorum.majority(cluster.nodes.size()))
                .forEach(processes::pause);
        run.time.after(run.random.nextLong(Run.MAX_FAULT_MS), () -> {
            if (mayRollBack(node)
                    && primary.isPrimary()
                    && others.stream().allMatch(other -> knowsMoreThanCopy(other, node))) {
                primary.kill();
                run.time.after(run.random.nextLong(4 * Run.MAX_FAULT_MS), primary::startIfDown);
                rollBack(node);
            }
        });
    }

    /** Returns whether a node knows that another node had acknowledged more entries than the copy of its disk holds. */
    private static boolean knowsMoreThanCopy(Node node, Node copied) {
        UUID id = copied.identity().node();
        return node.isUp()
                && node.process()
                        .replica()
                        .position()
                        .known()
                        .filter(known ->
                                known.ends().getOrDefault(id, 0L) > Math.max(known.start(), copied.disk.copiedEnd()))
                        .isPresent();
    }
}
