package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.election.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A node votes, loses its disk and starts again at once, while the candidate still has the vote. */
class ForgottenVoteTest {

    private static final int SEEDS = Seeds.of(20);

    /** Long enough for a resync within one election. */
    private static final int TIMEOUT_MS = 2_000;

    @Test
    void shouldLoseNoEntryThatTheEmptiedNodeHasAcknowledged() {
        for (int seed = 0; seed < SEEDS; seed++) {
            DirectedCluster.run(5, new Random(seed), ForgottenVoteTest::forgetVote);
        }
    }

    private static void forgetVote(DirectedCluster five) {
        five.nodes.forEach(node -> node.configure("replicatedlog.election-timeout-ms", TIMEOUT_MS));
        five.nodes.forEach(Node::kill);
        five.startAll();
        Node primary = five.awaitPrimary();
        five.awaitEqualLogs();
        five.settle();
        List<Node> others =
                five.nodes.stream().filter(node -> !node.equals(primary)).toList();
        Node emptied = others.get(0);
        Node candidate = others.get(1);
        Node lateVoter = others.get(2);

        // Only one node hears the candidate, and votes for it.
        cut(five, candidate, primary, lateVoter, others.get(3));
        cut(five, primary, emptied);
        long epoch = primary.identity().epoch();
        candidate.process().leadership().startElection(Optional.empty());
        five.await("the vote", () -> emptied.identity().epoch() > epoch);
        five.run.time.runFor(100);

        // That node loses its disk, and the old primary resyncs it.
        cut(five, candidate, emptied);
        emptied.loseStorage();
        emptied.startIfDown();
        mend(five, primary, emptied);
        five.run.time.runFor(TIMEOUT_MS);
        assertThat(emptied.log().end()).isEqualTo(primary.log().end());

        // The candidate gets its third vote, while the old primary still reaches two nodes.
        cut(five, primary, lateVoter);
        mend(five, candidate, lateVoter);
        five.await("the winner", () -> candidate.process().leadership().role() == Leadership.Role.PRIMARY);
        five.send(primary);
        five.run.time.runFor(500);

        five.assertHasAcknowledged(candidate, 0);
        five.nodes.forEach(one -> five.nodes.forEach(other -> mend(five, one, other)));
        five.awaitEqualLogs();
        five.nodes.forEach(node -> five.assertHasAcknowledged(node, 0));
    }

    private static void cut(DirectedCluster five, Node one, Node... others) {
        for (Node other : others) {
            five.cluster.wire(one, other).block(true);
            five.cluster.wire(other, one).block(true);
        }
    }

    private static void mend(DirectedCluster five, Node one, Node other) {
        five.cluster.wire(one, other).mend();
        five.cluster.wire(other, one).mend();
    }
}
