package io.replicatedlog.simulation;

import static io.replicatedlog.simulation.PacedCluster.MBIT_PER_SECOND;
import static io.replicatedlog.simulation.PacedCluster.MEGABYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.Leadership.Outcome;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.protocol.Handover;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, slow disks and thin links neither prevent an election nor cause one. */
@Tag("slow")
class SlownessTest {

    private static final int SEEDS = 10;

    @ParameterizedTest
    @CsvSource({"3, 150, 3500", "5, 150, 3500", "3, 600, 10000", "5, 600, 10000", "3, 2000, 30000"})
    void shouldReplaceASilentPrimaryOnSlowDisks(int count, int fsyncMs, int limitMs) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node primary = paced.start();
            paced.setFsyncMs(fsyncMs);
            paced.load(primary);
            paced.runFor(paced.random.nextInt(1_000));

            paced.isolate(primary, true);

            Node successor = paced.awaitPrimary(paced.others(primary), limitMs);
            paced.load(successor);
            paced.assertThroughout("no further election", 10_000, paced.noElection());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldElectAPrimaryWhicheverDisksAndLinksAreSlow(int count) {
        PacedCluster.forEachSeed(3 * SEEDS, count, paced -> {
            Node primary = paced.start();
            for (Node node : paced.nodes) {
                node.machine.slowDisk.setFsyncMs(paced.random.nextBoolean() ? 0 : paced.random.nextInt(1_500));
                node.machine.uplink.limit(paced.random.nextInt(3) * 5 * MBIT_PER_SECOND);
            }
            paced.append(primary, 100, MEGABYTE / 100);
            paced.runFor(paced.random.nextInt(2_000));

            if (paced.random.nextBoolean()) {
                primary.kill();
            } else {
                paced.isolate(primary, true);
            }

            paced.awaitAppend(paced.awaitPrimary(paced.others(primary), 25_000), 1, 10);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 600})
    void shouldCreateALogAndRestartItOnSlowDisks(int fsyncMs) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.setFsyncMs(fsyncMs);
            for (int start = 0; start < 2; start++) {
                paced.startAll();

                paced.awaitAppend(paced.awaitPrimary(15_000), 1, 10);

                paced.nodes.forEach(Node::kill);
            }
        });
    }

    @Test
    void shouldTransferLeadershipWithOneElectionOnSlowDisks() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node successor = paced.others(primary).get(0);
            paced.setFsyncMs(600);
            Optional<Epoch> over = primary.process().primaryLog().currentEpoch();

            primary.machine.execute(() -> primary.process().leadership().transferLeadership(successor.member));
            successor.machine.after(
                    100 + paced.random.nextInt(2_000),
                    () -> successor
                            .process()
                            .leadership()
                            .startElection(over.map(epoch -> new Handover(epoch, false)))); // the request, sent again

            paced.awaitPrimary(List.of(successor), 10_000);
            paced.runFor(5_000);
            assertThat(successor.elections()).containsExactly(Outcome.WON);
        });
    }

    @Test
    void shouldNotOutbidTheCandidateWhoseVoteItIsStoring() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node quick = paced.others(primary).get(0);
            Node slow = paced.others(primary).get(1);
            slow.machine.slowDisk.setFsyncMs(600);
            primary.kill();
            paced.promote(quick);
            paced.runFor(500);

            paced.promote(slow);
            paced.runFor(10_000);

            assertThat(quick.acceptsAppends()).isTrue();
            assertThat(quick.elections()).containsExactly(Outcome.WON);
            assertThat(slow.elections()).isEmpty();
        });
    }

    @Test
    void shouldReplaceACandidateWhoseDiskHangs() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = paced.start();
            Node first = paced.others(primary).get(0);
            first.disk.hang(60_000);

            primary.kill();

            paced.awaitPrimary(paced.others(primary), 10_000);
        });
    }

    @Test
    void shouldCountAnElectionThatAnotherOneEnds() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node first = paced.others(primary).get(0);
            Node second = paced.others(primary).get(1);
            paced.nodes.forEach(node -> paced.cluster.wire(first, node).block(true));
            paced.promote(first);
            paced.runFor(1_100); // the clock makes the next epoch the higher one

            paced.promote(second);
            paced.runFor(1_000);

            assertThat(first.elections()).containsExactly(Outcome.ABANDONED);
        });
    }

    @Test
    void shouldAdviseNoForcedRecoveryWhileAVoteIsBeingStored() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            paced.setFsyncMs(1_200);

            primary.kill();

            paced.assertThroughout(
                    "no advice",
                    15_000,
                    () -> paced.others(primary).stream()
                            .noneMatch(node ->
                                    node.disk.readOnlyMode().reason().orElse("").contains("recovery-answers")));
        });
    }

    @ParameterizedTest
    @CsvSource({"3, 5, 1000, 1", "5, 5, 1000, 1", "3, 1, 1000, 3", "3, 2, 1, 3"})
    void shouldKeepThePrimaryWhileALargeBatchCrossesThinLinks(int count, int mbit, int messages, int megabytes) {
        PacedCluster.forEachSeed(SEEDS / 2, count, paced -> {
            Node primary = paced.start();
            BooleanSupplier noElection = paced.noElection();
            paced.nodes.forEach(node -> node.machine.uplink.limit(mbit * MBIT_PER_SECOND));

            paced.append(primary, messages, megabytes * MEGABYTE / messages);

            paced.await(
                    "a commit",
                    200_000,
                    () -> primary.committed() == primary.log().end() || !noElection.getAsBoolean());
            paced.assertThroughout("no election", 5_000, noElection);
        });
    }

    @Test
    void shouldKeepThePrimaryWhileBothSecondariesWaitForAnFsync() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            paced.load(primary);

            paced.others(primary).forEach(node -> node.disk.hang(1_800));

            paced.assertThroughout("no election", 10_000, paced.noElection());
        });
    }

    @Test
    void shouldKnowThePrimaryAndNameTheDiskWhileThatStalls() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node stalled = paced.others(primary).get(0);
            paced.load(primary);

            stalled.disk.hang(20_000);

            BooleanSupplier canForward =
                    () -> stalled.process().leadership().primary().isPresent();
            paced.assertThroughout("a known primary", 19_000, canForward);
            assertThat(stalled.process().readiness().obstacle().orElseThrow()).contains("disk");
            assertThat(stalled.process().leadership().getsEntries())
                    .as("a reason to keep its subscribers")
                    .isFalse();
            paced.assertThroughout("a known primary", 5_000, canForward);
            assertThat(stalled.process().readiness().obstacle()).isEmpty();
        });
    }

    @Test
    void shouldReplaceAPrimaryThatGetsNoResponses() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();

            paced.others(primary)
                    .forEach(node -> paced.cluster.wire(primary, node).loseAnswers());

            paced.awaitPrimary(paced.others(primary), 6_000);
        });
    }
}
