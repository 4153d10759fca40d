package io.replicatedlog.simulation;

import io.replicatedlog.election.Leadership.Role;
import io.replicatedlog.identity.Identity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells what each node of a cluster has done, in words that depend neither on the order in which calls arrive, nor on how the code is
 * organized. Epochs are numbered from 1, in the order of their first vote.
 */
final class RoleTrace {

    private final Cluster cluster;
    private final List<Long> epochs = new ArrayList<>();
    private final Map<Node, List<String>> events = new LinkedHashMap<>();
    private final Map<Node, State> states = new LinkedHashMap<>();

    /** @param vote the epoch of the node's last vote; 0 for none */
    private record State(boolean isUp, long vote, Role role, Optional<Node> primary, boolean isWritable) {

        static final State DOWN = new State(false, 0, Role.SECONDARY, Optional.empty(), false);
    }

    RoleTrace(Cluster cluster) {
        this.cluster = cluster;
        cluster.nodes.forEach(node -> events.put(node, new ArrayList<>()));
    }

    /** Call it after each step. */
    void observe() {
        for (Node node : cluster.nodes) {
            State now = stateOf(node);
            State before = states.getOrDefault(node, State.DOWN);
            states.put(node, now);
            if (now.isUp()) {
                describe(node, before, now, events.get(node));
            }
        }
    }

    private State stateOf(Node node) {
        if (!node.isUp()) {
            return State.DOWN;
        }
        return new State(
                true,
                node.identity().vote().map(vote -> vote.epoch()).orElse(0L),
                node.process().leadership().role(),
                node.process().leadership().primary().map(cluster::node),
                node.acceptsAppends());
    }

    private void describe(Node node, State before, State now, List<String> told) {
        if (before.role() == Role.PRIMARY && now.role() != Role.PRIMARY) {
            told.add("steps down");
        } else if (before.isWritable() && !now.isWritable()) {
            told.add("rejects appends");
        }
        if (before.isUp() && now.vote() != before.vote() && now.vote() != 0) {
            vote(node, now.vote()).ifPresent(told::add);
        }
        if (before.role() != Role.PRIMARY && now.role() == Role.PRIMARY) {
            told.add("wins");
        }
        if (!before.isWritable() && now.isWritable()) {
            told.add("accepts appends");
        }
        if (now.role() != Role.PRIMARY && !now.primary().equals(before.primary())) {
            now.primary().ifPresent(primary -> told.add("follows " + primary));
        }
    }

    /** A vote for another node is left out, because the winner's first batch may overtake its request. */
    private Optional<String> vote(Node node, long epoch) {
        if (!epochs.contains(epoch)) {
            epochs.add(epoch);
        }
        Identity identity = node.identity();
        return identity.vote()
                .filter(vote -> vote.candidate().equals(identity.node()))
                .map(_ -> "stands in epoch " + (epochs.indexOf(epoch) + 1));
    }

    /** A line for each node, with its events since the last call, and its log. */
    List<String> take() {
        List<String> lines = new ArrayList<>();
        events.forEach((node, told) -> {
            lines.add(node + ": " + (told.isEmpty() ? "" : String.join(", ", told) + "; ") + logOf(node));
            told.clear();
        });
        return lines;
    }

    private static String logOf(Node node) {
        if (!node.isUp()) {
            return "down";
        }
        long uncommitted = node.log().end() - node.committed();
        return node.committed() + " committed" + (uncommitted > 0 ? ", " + uncommitted + " uncommitted" : "");
    }
}
