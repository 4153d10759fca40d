package io.replicatedlog.simulation;

import io.replicatedlog.heartbeat.Quorum;
import java.util.List;

/** Limits the loss of storage to the conditions under which the log keeps its guarantees. */
final class LossLimit {

    private final Cluster cluster;
    private final Run run;

    /** The end of the time without losses. */
    private long noLossUntilMs;

    LossLimit(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    /**
     * Returns whether a node may lose acknowledged entries: at any time only a minority of the members, as each node
     * knows them, may lack entries.
     */
    boolean allowsLoss(Node node) {
        return !isAnyRolledBack()
                && run.time.nowMs() >= noLossUntilMs
                && (node.disk.lacksEntries() || cluster.nodes.stream().allMatch(LossLimit::allowsOneMore));
    }

    private static boolean allowsOneMore(Node node) {
        List<Node> members = node.members();
        return lacking(members) < members.size() - Quorum.majority(members.size());
    }

    private static long lacking(List<Node> members) {
        return members.stream().filter(member -> member.disk.lacksEntries()).count();
    }

    /**
     * Returns whether an older copy has replaced the disk of a node that has not copied the missing entries yet. No
     * other process may end then, because it may be the last one that knows about the missing entries: see the
     * limits in {@code docs/concepts/guarantees.md}.
     */
    boolean isAnyRolledBack() {
        return cluster.nodes.stream().anyMatch(node -> node.disk.isRolledBack());
    }

    /** Returns whether no node lacks entries. */
    boolean isEveryLogComplete() {
        return lacking(cluster.nodes) == 0;
    }

    /** Returns whether enough members without losses remain if a member is removed. */
    boolean allowsRemoval(List<Node> members, Node removed) {
        List<Node> rest = members.stream().filter(member -> member != removed).toList();
        return lacking(rest) <= rest.size() - Quorum.majority(rest.size());
    }

    /** Prevents losses for some time, because a change of the members changes the size of a minority. */
    void preventLosses(long forMs) {
        noLossUntilMs = run.time.nowMs() + forMs;
    }
}
