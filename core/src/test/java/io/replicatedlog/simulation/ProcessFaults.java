package io.replicatedlog.simulation;

import java.util.Optional;

/** Ends and pauses the processes of nodes. */
final class ProcessFaults {

    private final Cluster cluster;
    private final LossLimit lossLimit;
    private final Operator operator;
    private final Run run;

    /** A former primary whose process starts again only after the other nodes have recovered without it. */
    private Optional<Node> absent = Optional.empty();

    ProcessFaults(Cluster cluster, LossLimit lossLimit, Operator operator, Run run) {
        this.cluster = cluster;
        this.lossLimit = lossLimit;
        this.operator = operator;
        this.run = run;
    }

    void restartSome(int oneIn) {
        cluster.nodes.stream().filter(any -> run.random.nextInt(oneIn) == 0).forEach(this::restart);
    }

    void restartPrimary() {
        restart(cluster.primary().orElse(cluster.nodes.get(0)));
    }

    /**
     * Ends the process of a node, sometimes with the loss of its storage, and starts it again. Replaces the log instead
     * in a run whose processes never end.
     */
    void restart(Node node) {
        if (!run.kind.processesEnd()) {
            operator.replaceLog();
            return;
        }
        boolean isLogKnown =
                cluster.founders().stream().allMatch(founder -> founder.disk.lacksEntries() || founder.knowsLog());
        boolean mayLose =
                run.kind.losesStorage() && lossLimit.allowsLoss(node) && (node.disk.lacksEntries() || isLogKnown);
        restart(node, mayLose);
    }

    void restart(Node node, boolean mayLoseStorage) {
        if (!node.isUp() || lossLimit.isAnyRolledBack()) {
            return;
        }
        if (node.disk.isDamaged()) {
            node.kill(); // if the machine stopped, the node could not distinguish damage from lost writes
        } else if (mayLoseStorage && (run.kind == Kind.MEMORY || run.random.nextBoolean())) {
            node.loseStorage();
        } else if (run.kind == Kind.MEMORY) {
            return; // without its process, this node would lose its log
        } else if (run.random.nextBoolean()) {
            node.stopMachine();
        } else {
            node.kill();
        }
        run.time.after(1 + run.random.nextLong(Run.MAX_FAULT_MS), () -> start(node));
    }

    /** Starts a node, unless it is the absent one. */
    void start(Node node) {
        if (absent.filter(node::equals).isEmpty()) {
            node.startIfDown();
        }
    }

    /** Restarts a node right after it has truncated its log. A fault at a random time would hardly hit that moment. */
    void restartAfterTruncations() {
        cluster.nodes.forEach(node -> node.afterEachTruncation(() -> {
            if (!run.isHealed() && run.random.nextInt(3) == 0) {
                restart(node, false);
                if (!node.isUp()) {
                    throw new ProcessEndedError();
                }
            }
        }));
    }

    /**
     * Waits until several nodes hold only a part of an append, and then sometimes ends the primary until the other nodes
     * have recovered without it.
     */
    void endPrimaryDuringAppend() {
        if (run.isHealed()) {
            return;
        }
        boolean isIncomplete =
                cluster.nodes.stream().filter(ProcessFaults::holdsPartOfAppend).count() > 1;
        Optional<Node> primary =
                cluster.primary().filter(any -> cluster.nodes.stream().allMatch(Node::knowsLog));
        if (primary.isPresent() && isIncomplete && run.random.nextInt(10) == 0) {
            absent = primary;
            primary.get().kill();
        } else {
            run.time.after(1, this::endPrimaryDuringAppend);
        }
    }

    private static boolean holdsPartOfAppend(Node node) {
        return node.isUp()
                && node.log().appendBoundaryAtOrBefore(node.log().end())
                        < node.log().end();
    }

    /** The former primary that is still down, if there is one. */
    Optional<Node> absent() {
        return absent;
    }

    void pause(Node node) {
        if (node.isUp()) {
            node.machine.pause();
            run.count(Fault.NODE_PAUSED);
            run.time.after(run.random.nextLong(Run.MAX_FAULT_MS), node.machine::resume);
        }
    }
}
