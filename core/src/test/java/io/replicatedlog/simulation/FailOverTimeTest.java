package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.retention.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How soon three or five nodes with default settings replace a primary, and when they must not. A call takes 2 to 40 ms. */
@Tag("slow")
class FailOverTimeTest {

    private static final int SEEDS = Seeds.of(40);
    private static final int TIMEOUT_MS = Pace.REAL.electionTimeoutMs();

    /** The turns of five nodes, and the calls of a refused pre-vote and of an election. */
    private static final int ELECTION_MS = 350;

    @Test
    void shouldReplaceADeadPrimaryAtOnceIfOneNodeNotices() {
        assertUsualFailOverWithin(ELECTION_MS - 80, nodes -> {
            nodes.primary.kill();
            for (int ms = 0; ms < 40; ms += 10) { // as a held append does; a batch may still be under way
                nodes.witness.process().leadership().suspectPrimary();
                nodes.run.time.runFor(20);
            }
        });
    }

    @Test
    void shouldReplaceAHangingPrimaryAfterOneTimeOut() {
        assertUsualFailOverWithin(TIMEOUT_MS + ELECTION_MS, nodes -> nodes.primary.machine.pause());
    }

    @Test
    void shouldElectOneOfTwoCandidatesOfTheSameMillisecondAtOnce() {
        assertUsualFailOverWithin(ELECTION_MS, nodes -> {
            nodes.primary.kill();
            nodes.cluster.nodes.stream()
                    .filter(Node::isUp)
                    .limit(2)
                    .forEach(node -> node.process().leadership().startElection(Optional.empty()));
        });
    }

    /** Each epoch has a newer list of members, which the winner reports before its first heartbeat has arrived. */
    @Test
    void shouldNotCompeteWithASuccessorThatReportsNewerMembers() {
        forEachSeed(nodes -> {
            Node first = nodes.restartWithManualFailover();
            Node successor = nodes.cluster.nodes.get(1);
            successor.process().leadership().startElection(Optional.empty());
            long epoch = successor.identity().epoch();
            for (int ms = 0; ms < ELECTION_MS && first.identity().epoch() < epoch; ms++) {
                nodes.run.time.runFor(1);
            }
            nodes.cluster.nodes.forEach(
                    node -> nodes.cluster.wire(successor, node).block(true));

            nodes.run.time.runFor(TIMEOUT_MS - 100);

            assertThat(first.identity().epoch()).isEqualTo(epoch);
        });
    }

    @Test
    void shouldRepeatAPreVoteAtOnceWithTheNewerMembersOfARejection() {
        forEachSeed(nodes -> {
            Node first = nodes.restartWithManualFailover();
            Node successor = nodes.cluster.nodes.get(1);
            first.kill();
            successor.process().leadership().startElection(Optional.empty());
            nodes.run.time.runFor(TIMEOUT_MS);
            assertThat(successor.isPrimary()).isTrue();
            successor.kill();
            nodes.run.time.runFor(2 * TIMEOUT_MS);

            first.startIfDown();
            nodes.run.time.runFor(2 * ELECTION_MS);

            assertThat(first.isPrimary()).isTrue();
        });
    }

    /** Under the load of the simulation, a deposed primary nearly always has an uncommitted entry, which hides this case. */
    @Test
    void shouldConfirmNoRefusalOfADeposedPrimaryWhoseEntriesAreAllCommitted() {
        forEachSeed(nodes -> {
            nodes.run.time.runFor(2 * TIMEOUT_MS);
            nodes.cluster.nodes.forEach(node -> {
                nodes.cluster.wire(node, nodes.primary).block(true);
                nodes.cluster.wire(nodes.primary, node).block(true);
            });
            nodes.assertSuccessorWithin(4 * TIMEOUT_MS); // two candidates may need a second election
            assertThat(nodes.primary.committed()).isEqualTo(nodes.primary.log().end());

            CompletionStage<Void> confirmed = nodes.primary
                    .process()
                    .intake()
                    .confirmations()
                    .ofEntries(nodes.primary.process().primaryLog().currentEpoch(), Long.MAX_VALUE);
            nodes.run.time.runFor(10 * TIMEOUT_MS);

            assertThat(nodes.primary.isPrimary()).isTrue();
            assertThat(confirmed).isCompletedExceptionally();
        });
    }

    @Test
    void shouldTakeNoAppendAfterAPauseUntilItKnowsOfItsSuccessor() {
        forEachSeed(nodes -> {
            nodes.primary.machine.pause();
            nodes.cluster.nodes.forEach(
                    node -> nodes.cluster.wire(node, nodes.primary).block(true)); // only its own calls tell
            nodes.run.time.runFor(3 * TIMEOUT_MS);
            nodes.primary.machine.resume();
            assertThat(nodes.primary.isPrimary()).isTrue();

            for (int ms = 0; ms < TIMEOUT_MS && nodes.primary.isPrimary(); ms++) {
                assertThat(nodes.primary.process().leadership().mayBeDeposed())
                        .as("in doubt after %d ms", ms)
                        .isTrue();
                nodes.run.time.runFor(1);
            }
        });
    }

    @Test
    void shouldKeepThePrimaryThroughAShortPauseAndARestartOfASecondary() {
        forEachSeed(nodes -> {
            nodes.primary.machine.pause();
            nodes.run.time.runFor(500);
            nodes.primary.machine.resume();
            assertThat(nodes.primary.process().leadership().mayBeDeposed()).isFalse();
            nodes.witness.kill();
            nodes.run.time.runFor(nodes.run.random.nextInt(3 * TIMEOUT_MS));
            nodes.witness.startIfDown();
            nodes.run.time.runFor(5 * TIMEOUT_MS);

            nodes.assertSameEpoch();
        });
    }

    @Test
    void shouldKeepThePrimaryWhoseConnectionsOneSecondarySeesRefused() {
        forEachSeed(nodes -> {
            nodes.cluster.wire(nodes.witness, nodes.primary).refuse();
            for (int ms = 0; ms < 5 * TIMEOUT_MS; ms += 20) {
                nodes.witness.process().leadership().suspectPrimary();
                nodes.run.time.runFor(20);
                assertThat(ms < 3 * TIMEOUT_MS
                                || nodes.witness.process().leadership().hasPrimary())
                        .as("the secondary believes the heartbeats again")
                        .isTrue();
            }

            nodes.assertSameEpoch();
        });
    }

    @Test
    void shouldExpectNoPrimaryWithoutAMajority() {
        forEachSeed(nodes -> {
            nodes.cluster.nodes.stream().filter(node -> node != nodes.witness).forEach(Node::kill);
            assertThat(nodes.witness.process().leadership().expectsPrimary()).isTrue();

            nodes.run.time.runFor(3 * TIMEOUT_MS);

            assertThat(nodes.witness.process().leadership().expectsPrimary()).isFalse();
        });
    }

    /** Real threads can ask between the end of the epoch and its report to the rules. */
    @Test
    void shouldExpectASuccessorFromTheMomentInWhichALongEpochEnds() {
        forEachSeed(nodes -> {
            nodes.run.time.runFor(11 * TIMEOUT_MS);

            nodes.primary.process().primaryLog().stepDownBelow(Long.MAX_VALUE, "fenced");

            assertThat(nodes.primary.process().leadership().expectsPrimary()).isTrue();
        });
    }

    @Test
    void shouldExpectNoSuccessorAsAPrimaryWithoutAQuorum() {
        forEachSeed(nodes -> {
            nodes.cluster.nodes.stream().filter(node -> node != nodes.primary).forEach(Node::kill);
            nodes.run.time.runFor(30 * TIMEOUT_MS);
            assertThat(nodes.primary.process().leadership().expectsPrimary()).isFalse();
        });
    }

    /**
     * About one run in a thousand needs a second attempt. A late batch of a dead primary can outweigh a refused probe. Of five nodes,
     * a rival can depose the winner, and then give up because the winner has a newer list of members.
     */
    private static void assertUsualFailOverWithin(long limitMs, Consumer<Nodes> fault) {
        List<Integer> late = new ArrayList<>();
        forEachSeed(nodes -> {
            fault.accept(nodes);
            nodes.run.time.runFor(limitMs);
            if (nodes.cluster.primaries().stream().allMatch(node -> node == nodes.primary)) {
                late.add(nodes.seed);
                nodes.assertSuccessorWithin(2 * TIMEOUT_MS);
            }
        });
        assertThat(late)
                .as("the seeds without a successor after %d ms", limitMs)
                .hasSizeLessThan(2 + SEEDS / 200);
    }

    private static void forEachSeed(Consumer<Nodes> scenario) {
        for (int seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS; seed++) {
            int drawn = seed;
            try {
                Quiet.run(() -> {
                    scenario.accept(new Nodes(drawn));
                    return null;
                });
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** A cluster at a random moment. In half of the runs an append is under way, which one secondary does not receive. */
    private static final class Nodes {
        final int seed;
        final Run run;
        final Cluster cluster;
        final Node primary;
        final Node witness;
        private final long epoch;

        Nodes(int seed) {
            this.seed = seed;
            run = new Run(Kind.FILE, Pace.REAL, new Random(seed * 0x9E3779B97F4A7C15L));
            run.heal();
            cluster = new Cluster(
                    run, seed % 4 == 0 ? 5 : 3, new Retention.Limits(OptionalLong.empty(), OptionalLong.empty()));
            cluster.nodes.forEach(Node::startIfDown);
            run.time.runFor(5 * TIMEOUT_MS + run.random.nextInt(TIMEOUT_MS));
            primary = cluster.primary().orElseThrow();
            epoch = primary.identity().epoch();
            List<Node> others =
                    cluster.nodes.stream().filter(node -> node != primary).toList();
            witness = others.get(run.random.nextInt(others.size()));
            if (run.random.nextBoolean()) {
                cluster.wire(primary, others.get(0)).block(true);
                new AppendingClient(0, cluster, run).append(new WriteQuorum(1), OptionalInt.empty());
                run.time.runFor(25);
                cluster.wire(primary, others.get(0)).block(false);
            }
        }

        /** Returns the first node, which is then the primary, and the only one that starts elections by itself. */
        Node restartWithManualFailover() {
            for (Node node : cluster.nodes) {
                node.kill();
                node.configure("replicatedlog.failover", "manual");
            }
            cluster.nodes.forEach(Node::startIfDown);
            run.time.runFor(5 * TIMEOUT_MS + run.random.nextInt(TIMEOUT_MS));
            return cluster.primary().orElseThrow();
        }

        void assertSuccessorWithin(long limitMs) {
            run.time.runFor(limitMs);
            assertThat(cluster.primaries())
                    .as(() -> "a successor, of "
                            + cluster.nodes.stream().map(Node::describe).toList())
                    .anyMatch(node -> node != primary);
        }

        void assertSameEpoch() {
            assertThat(cluster.nodes).allMatch(node -> node.identity().epoch() == epoch, "is in the first epoch");
        }
    }
}
