package io.replicatedlog.simulation;

import io.replicatedlog.identity.Member;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.retention.Retention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.BiFunction;

/** The nodes of a run, and the network between them. */
final class Cluster {

    final List<Node> nodes = new ArrayList<>();
    final Archive archive = new Archive();

    /** The retention settings of all nodes. */
    final Retention.Limits retention;

    private final Run run;
    private final int founders;
    private final Map<List<Node>, Wire> wires = new HashMap<>();

    /** By node, the other one that its address leads to. */
    final Map<Node, Node> misdirected = new HashMap<>();

    /** What one node knows of another's rules. By default nothing, so only a lone member records its settings. */
    BiFunction<Node, Node, Optional<MemberRules.Report>> reportsOfRules = (_, _) -> Optional.empty();

    /** Creates the nodes without starting them. */
    Cluster(Run run) {
        this.run = run;
        int count = run.kind.nodes(run.random);
        founders = run.kind.founders(count, run.random);
        retention = run.kind.isTrimmed() && run.random.nextInt(3) == 0
                ? retention(run.random)
                : new Retention.Limits(OptionalLong.empty(), OptionalLong.empty());
        createNodes(count);
    }

    /** Creates this many nodes, all of which create the log. */
    Cluster(Run run, int count, Retention.Limits retention) {
        this.run = run;
        this.founders = count;
        this.retention = retention;
        createNodes(count);
    }

    private void createNodes(int count) {
        for (int number = 1; number <= count; number++) {
            nodes.add(new Node("node" + number, this, run));
        }
    }

    private static Retention.Limits retention(Random random) {
        return random.nextBoolean()
                ? new Retention.Limits(OptionalLong.of(4_096 + random.nextInt(4_000)), OptionalLong.empty())
                : new Retention.Limits(OptionalLong.empty(), OptionalLong.of(1_000L * (1 + random.nextInt(2))));
    }

    /** The nodes that create the log. Each other node waits until an operator adds it. */
    List<Node> founders() {
        return nodes.subList(0, founders);
    }

    Node node(Member member) {
        return nodes.stream()
                .filter(node -> node.member.equals(member))
                .findFirst()
                .orElseThrow();
    }

    /** The node that answers at the address of this one. */
    Node at(Node addressed) {
        return misdirected.getOrDefault(addressed, addressed);
    }

    Node randomNode() {
        return nodes.get(run.random.nextInt(nodes.size()));
    }

    /** All nodes that are primaries: a deposed primary does not know its successor yet. */
    List<Node> primaries() {
        return nodes.stream().filter(Node::isPrimary).toList();
    }

    Optional<Node> primary() {
        return primaries().stream().findFirst();
    }

    /** The connection on which one node calls another. */
    Wire wire(Node caller, Node called) {
        return wires.computeIfAbsent(List.of(caller, called), any -> new Wire(run, caller.machine, called.machine));
    }
}
