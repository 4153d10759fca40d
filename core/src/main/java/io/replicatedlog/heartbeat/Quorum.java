package io.replicatedlog.heartbeat;

import java.util.OptionalInt;

/**
 * The number of healthy nodes that the log needs to accept appends. It refers to all members, not to those that are up:
 * otherwise, both halves of a split cluster could accept appends.
 *
 * @param nodes the number of members, including the primary; at least 1
 * @param required the number of healthy nodes that are needed, including the primary; 1 to {@code nodes}
 */
public record Quorum(int nodes, int required) {

    public Quorum {
        if (nodes < 1 || required < 1 || required > nodes) {
            throw new IllegalArgumentException("Invalid quorum: " + required + " of " + nodes + " nodes");
        }
    }

    /** The configured number, at most all nodes; without a configured number, a majority. */
    public static Quorum of(int nodes, OptionalInt configured) {
        return new Quorum(nodes, Math.min(configured.orElse(majority(nodes)), nodes));
    }

    /** The smallest number that is more than half of {@code nodes}: any two such sets share a node. */
    public static int majority(int nodes) {
        return nodes / 2 + 1;
    }

    /** Returns whether the primary and this number of healthy secondaries are enough. */
    public boolean isMetWith(int secondaries) {
        return 1 + secondaries >= required;
    }
}
