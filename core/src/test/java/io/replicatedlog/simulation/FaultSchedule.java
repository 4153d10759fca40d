package io.replicatedlog.simulation;

import java.util.Optional;

/** Draws the faults of a run, the actions of its operator, and their times. {@link Fault} lists the faults. */
final class FaultSchedule {

    private static final long HOUR_MS = 3_600_000;

    private final Cluster cluster;
    private final Run run;
    private final Operator operator;
    private final NetworkFaults network;
    private final ProcessFaults processes;
    private final DiskFaults disks;

    FaultSchedule(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
        LossLimit lossLimit = new LossLimit(cluster, run);
        this.operator = new Operator(cluster, lossLimit, run);
        this.network = new NetworkFaults(cluster, run);
        this.processes = new ProcessFaults(cluster, lossLimit, operator, run);
        this.disks = new DiskFaults(cluster, lossLimit, processes, run);
    }

    void start() {
        for (int fault = run.kind.faults(run.random); fault > 0; fault--) {
            run.time.after(
                    run.random.nextLong(run.kind.faultsMs()),
                    run.kind.changesPrimary() ? this::deposePrimary : this::injectFault);
        }
        if (run.kind == Kind.ROT || run.kind == Kind.ERASED_ROT) {
            run.repeat(disks::flipBit);
        }
        if (run.kind == Kind.HARMED_FILES) {
            run.repeat(disks::harmFiles);
        }
        if (run.kind == Kind.LOST_DISKS && run.random.nextBoolean()) {
            disks.rollBackBeforeElection();
        }
        if (run.kind == Kind.FILE) {
            processes.restartAfterTruncations();
            if (cluster.nodes.size() > 2) {
                run.time.after(
                        run.kind.faultsMs() / 3 + run.random.nextLong(Run.MAX_FAULT_MS),
                        processes::endPrimaryDuringAppend);
            }
        }
        if (run.kind.isTrimmed()
                && cluster.retention.bytes().isEmpty()
                && cluster.retention.ms().isEmpty()
                && run.random.nextBoolean()) {
            operator.trimUntilHealed();
        }
    }

    private void injectFault() {
        if (cluster.nodes.size() == 1 && run.kind != Kind.FILE) {
            return;
        }
        switch (run.random.nextInt(13)) {
            case 0 -> processes.restartSome(3);
            case 1 -> processes.restartPrimary();
            case 2 -> processes.pause(cluster.randomNode());
            case 3 -> network.cutOne();
            case 4 -> network.isolateOne();
            case 5, 6 -> changePartitions();
            case 7, 8, 9 -> disks.failOne();
            case 10 -> disks.copyOrRollBack();
            case 11 -> jumpClock();
            default -> operator.transferLeadership();
        }
    }

    /** Deposes the primary, lets another node start an election, or changes the members. */
    private void deposePrimary() {
        if (run.kind == Kind.CHANGES && run.random.nextBoolean()) {
            operator.changeMembers();
            return;
        }
        if (run.kind == Kind.ONE_WAY && run.random.nextInt(3) > 0) {
            network.deafenPrimary();
            return;
        }
        switch (run.random.nextInt(11)) {
            case 0 -> processes.restartPrimary();
            case 1 -> processes.restartSome(4);
            case 2 -> processes.pause(cluster.primary().orElse(cluster.randomNode()));
            case 3 -> network.isolateOne();
            case 4 -> changePartitions();
            case 5 -> jumpClock(); // epochs follow the clock
            case 6 -> operator.transferLeadership();
            case 7, 8 -> operator.startElection(cluster.randomNode());
            default -> restartBeforeElection();
        }
    }

    /** Lets a node start an election that may have lost its disk and may not have copied all entries yet. */
    private void restartBeforeElection() {
        Node node = cluster.randomNode();
        processes.restart(node);
        run.time.after(run.random.nextLong(2 * Run.MAX_FAULT_MS), () -> {
            network.isolateOne();
            operator.startElection(node);
        });
    }

    /**
     * Splits the nodes into partitions twice, in different ways, and restarts primaries. The second majority must keep
     * all entries that the first one has committed.
     */
    private void changePartitions() {
        long firstMs = run.random.nextLong(2 * Run.MAX_FAULT_MS);
        long secondMs = run.random.nextLong(2 * Run.MAX_FAULT_MS);
        network.partition(firstMs);
        run.time.after(firstMs, () -> {
            processes.restartPrimary();
            processes.restartSome(6);
            network.partition(secondMs);
        });
        run.time.after(firstMs + secondMs, processes::restartPrimary);
    }

    /** Moves a clock, back only if no node can forget an epoch: see the limits in {@code docs/concepts/guarantees.md}. */
    private void jumpClock() {
        long byMs = run.random.nextBoolean() ? HOUR_MS : 24 * HOUR_MS;
        boolean isBack = run.kind == Kind.FILE && run.random.nextBoolean();
        cluster.randomNode().machine.jumpClock(isBack ? -byMs : byMs);
        run.count(Fault.CLOCK_JUMP);
    }

    /**
     * Ends all faults and starts all nodes, except for a former primary that stays down.
     *
     * @return that node, if there is one
     */
    Optional<Node> heal() {
        run.heal();
        cluster.nodes.forEach(node -> {
            node.disk.heal();
            if (run.kind == Kind.SLOW) {
                run.time.after(0, node.machine::resume); // only a task can wait for a disk
            } else {
                node.machine.resume();
            }
            processes.start(node);
        });
        return processes.absent();
    }
}
