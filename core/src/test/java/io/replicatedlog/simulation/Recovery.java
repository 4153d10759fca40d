package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.checker.Checker;
import io.replicatedlog.checker.History;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.ReplicationProgress;
import io.replicatedlog.primary.WriteQuorum;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Checks that the cluster recovers after the last fault, and that the log has kept all guarantees to its clients. */
final class Recovery {

    /** Time for a running call to end, and for one more request. */
    private static final int NOTICE_MS = 70;

    private final Cluster cluster;
    private final Run run;

    Recovery(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    /** @param absent a node that is still down: all other nodes must recover without it */
    void check(Optional<Node> absent) {
        long phaseMs = run.kind.recoveryMs() / 2;
        absent.ifPresent(node -> {
            run.time.runFor(phaseMs);
            requirePrimary();
            node.startIfDown();
        });
        run.time.runFor(phaseMs);
        if (requirePrimary()
                .process()
                .primaryLog()
                .members()
                .filter(list -> !list.learners().isEmpty())
                .isPresent()) {
            run.time.runFor(phaseMs); // a single member may have written more than learners copy in one phase
        }
        checkNodes();
        if (run.kind == Kind.ONE_WAY) {
            new OneWayPartitions(cluster, run).check();
        }
        List<Node> members = requirePrimary().members();
        Attempt last =
                new AppendingClient(0, cluster, run).append(new WriteQuorum(members.size()), OptionalInt.empty());
        checkCommitIsKnownAtOnce(last, members);
        ReadingClient reader = new ReadingClient(cluster, run);
        members.forEach(reader::readUntilAnswered);
        run.time.runFor(phaseMs);
        checkNodes();
        assertThat(reader.answers())
                .as("answered reads of all members after the last fault")
                .isEqualTo(members.size());
        checkHistory();
    }

    /** Checks that every member learns of the last commit without waiting for an idle probe. */
    private void checkCommitIsKnownAtOnce(Attempt last, List<Node> members) {
        for (int ms = 0; ms < run.kind.recoveryMs() && !last.isAnswered(); ms++) {
            run.time.runFor(1);
        }
        run.time.runFor(NOTICE_MS);
        assertThat(members)
                .allSatisfy(node -> assertThat(node.committed())
                        .as("the committed offset of %s, %d ms after the last append", node, NOTICE_MS)
                        .isEqualTo(node.log().end()));
    }

    private Node requirePrimary() {
        List<Node> primaries = cluster.primaries();
        assertThat(primaries)
                .as("the primaries, of "
                        + cluster.nodes.stream().map(Node::describe).toList())
                .hasSize(1);
        return primaries.get(0);
    }

    /** Checks that all members hold the log of the primary, and that no append waits. */
    private void checkNodes() {
        Node primary = requirePrimary();
        assertThat(primary.disk.readOnlyMode().reason())
                .as("the reason why the primary is read-only")
                .isEmpty();
        assertThat(primary.process().primaryLog().members().orElseThrow().learners())
                .as(() -> "learners, of "
                        + cluster.nodes.stream().map(Node::describe).toList())
                .isEmpty();
        assertThat(primary.committed())
                .as("the committed offset")
                .isEqualTo(primary.log().end());
        PendingAppends pending = primary.process().pending();
        for (int w = 1; w <= pending.nodes(); w++) {
            assertThat(pending.size(new WriteQuorum(w)))
                    .as("appends that wait for %d nodes", w)
                    .isZero();
        }
        primary.members().forEach(node -> node.erasureInvariants.checkFiles());
        primary.members().stream().filter(node -> node != primary).forEach(node -> checkSecondary(node, primary));
    }

    private static void checkSecondary(Node node, Node primary) {
        long start = node.log().start();
        assertThat(start)
                .as("the start of the log of %s", node)
                .isGreaterThanOrEqualTo(primary.log().start());
        assertThat(SampleRecords.list(node.log()))
                .as("the entries of %s", node)
                .isEqualTo(SampleRecords.list(primary.log().read(start, Integer.MAX_VALUE, Integer.MAX_VALUE)));
        assertThat(primary.process()
                        .replication()
                        .status(node.member)
                        .orElseThrow()
                        .progress())
                .as("the replication to %s", node)
                .isEqualTo(new ReplicationProgress.Status(ReplicationProgress.State.CAUGHT_UP, 0, null));
        assertThat(node.process().replica().status().buffered())
                .as("buffered entries of %s", node)
                .isZero();
        assertThat(node.committed())
                .as("the committed offset of %s", node)
                .isLessThanOrEqualTo(primary.log().end());
        assertThat(node.disk.isComplete()).as("%s is complete", node).isTrue();
    }

    private void checkHistory() {
        History history = run.history();
        cluster.nodes.forEach(Node::observe);
        cluster.nodes.stream()
                .filter(node -> !requirePrimary().members().contains(node))
                .forEach(node -> history.removed(node.machine.name));
        int majority = Quorum.majority(cluster.nodes.size());
        List<String> violations = switch (run.kind) {
            // Only appends that a majority of the members held at that time count as acknowledged.
            case CHANGES -> Checker.violations(history, 1, Integer.MAX_VALUE);
            // No node loses entries, and the primary never changes.
            case RESETS -> Checker.violations(history, 1, majority);
            default -> Checker.violations(history, majority, majority);
        };
        assertThat(violations).isEmpty();
        List<History.Append> appends = history.appends();
        assertThat(appends.get(appends.size() - 1).outcome())
                .as("an append to all members after the last fault")
                .isEqualTo(History.Outcome.ACKNOWLEDGED);
    }
}
