package io.replicatedlog.simulation;

import static io.replicatedlog.simulation.PacedCluster.MBIT_PER_SECOND;
import static io.replicatedlog.simulation.PacedCluster.MEGABYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.retention.TrimRequests;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.speed.SlowNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary leads only while it makes progress, and a node that can commit follows it. {@link LivenessTest} mixes such faults at random. */
@Tag("slow")
class StandstillTest {

    private static final int SEEDS = 6;
    private static final int TWO_KILOBYTES = MEGABYTE / 500;

    // --- lost large packets

    @ParameterizedTest
    @ValueSource(ints = {TWO_KILOBYTES, MEGABYTE})
    void shouldReplaceAPrimaryWhoseLargePacketsAreLost(int bytes) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);
            paced.others(primary).forEach(node -> paced.loseLargePackets(primary, node));

            paced.append(primary, 1, bytes);

            Node successor = paced.awaitPrimary(paced.others(primary), 8_000);
            paced.awaitAppend(successor, 1, bytes);
            paced.assertThroughout("no further election", 70_000, paced.noElection());
        });
    }

    @Test
    void shouldReplaceAPrimaryThatLargeAppendsDoNotReach() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);

            paced.others(primary).forEach(node -> paced.loseLargePackets(node, primary));

            paced.awaitPrimary(paced.others(primary), 12_000);
        });
    }

    @Test
    void shouldStayAndSaySoIfNoOtherNodeCouldDoBetter() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);
            paced.others(primary).get(0).kill();
            paced.loseLargePackets(primary, paced.others(primary).get(1));
            paced.runFor(10_000);
            assertThat(primary.process().leadership().stalledMs()).isZero();

            paced.append(primary, 1, TWO_KILOBYTES);

            paced.assertThroughout("a primary", 30_000, primary::isPrimary);
            assertThat(primary.process().leadership().stalledMs()).isBetween(29_000L, 31_000L);
        });
    }

    @Test
    void shouldOnlySaySoWithManualFailover() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.configure("replicatedlog.failover", "manual");
            Node primary = settled(paced);
            paced.others(primary).forEach(node -> paced.loseLargePackets(primary, node));

            paced.append(primary, 1, TWO_KILOBYTES);

            paced.assertThroughout("a primary", 10_000, primary::isPrimary);
            assertThat(primary.process().leadership().stalledMs()).isPositive();
        });
    }

    @Test
    void shouldElectNoNodeThatKnowsThatItsLargePacketsAreLost() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            List<Node> rest = paced.others(primary).subList(1, 4);
            rest.forEach(node -> paced.loseLargePackets(paced.others(primary).get(0), node));
            paced.runFor(7_000);

            primary.kill();

            paced.awaitPrimary(rest, 2_000);
        });
    }

    /** Its vote would oblige the candidate to fetch the entry that it could not send. */
    @Test
    void shouldElectTheFirstCandidateWithoutTheVoteOfThePrimaryThatFailed() {
        PacedCluster.forEachSeed(2 * SEEDS, 3, paced -> {
            Node primary = settled(paced);
            paced.others(primary).forEach(node -> paced.loseLargePackets(primary, node));
            paced.others(primary).forEach(node -> node.machine.slowDisk.setFsyncMs(20));

            paced.append(primary, 1, TWO_KILOBYTES);

            paced.awaitPrimary(paced.others(primary), 7_000);
        });
    }

    /** The secondary with the furthest log is the one whose large packets are lost. */
    @Test
    void shouldDoWithoutALogThatCannotBeCopied() {
        PacedCluster.forEachSeed(2 * SEEDS, 5, paced -> {
            Node primary = settled(paced);
            Node furthest = paced.others(primary).get(3);
            List<Node> rest = paced.others(primary).subList(0, 3);
            rest.forEach(node -> paced.cluster.wire(primary, node).block(true));
            paced.append(primary, 1, TWO_KILOBYTES);
            paced.runFor(100);
            rest.forEach(node -> paced.loseLargePackets(furthest, node));

            primary.kill();
            paced.promote(rest.get(0));

            paced.awaitPrimary(rest, 10_000);
        });
    }

    @Test
    void shouldTakeNoPauseForProgress() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.configure("replicatedlog.failover", "manual");
            Node primary = settled(paced);
            paced.others(primary).forEach(node -> paced.loseLargePackets(primary, node));
            paced.append(primary, 1, TWO_KILOBYTES);

            for (int pause = 0; pause < 4; pause++) {
                primary.machine.pause();
                paced.runFor(1_100);
                primary.machine.resume();
                paced.runFor(2_000);
            }

            assertThat(primary.process().leadership().stalledMs()).isBetween(7_000L, 9_000L);
        });
    }

    // --- full disks

    @Test
    void shouldBeReadOnlyAndNameTheDisksWhileBothSecondariesAreFull() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.configure("replicatedlog.keep", "1s");
            Node primary = settled(paced);
            BooleanSupplier noElection = paced.noElection();

            paced.others(primary).forEach(node -> node.disk.fill());

            paced.await("the read-only mode", 4_000, () -> !primary.acceptsAppends());
            assertThat(primary.disk.readOnlyMode().reason().orElseThrow()).contains("are full", "node2", "node3");
            CompletableFuture<TrimRequests.Done> trimmed = new CompletableFuture<>();
            TrimRequests trims = primary.process().trims();
            primary.machine.execute(() -> trims.carryOut(trims.check(1), "").thenAccept(trimmed::complete));
            paced.await(
                    "the trim",
                    20_000,
                    () -> paced.nodes.stream().allMatch(node -> node.log().start() == 1));
            assertThat(trimmed.join().recorded()).isPresent();
            paced.assertThroughout("no election", 20_000, noElection);

            paced.others(primary).get(0).disk.heal();
            paced.awaitAppend(paced.awaitPrimary(List.of(primary), 4_000), 1, 10);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldHandOverToANodeWithRoom(int count) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node primary = settled(paced);
            List<Node> withRoom = paced.others(primary).subList(count == 5 ? 1 : 0, count - 1);

            paced.nodes.stream().filter(node -> !withRoom.contains(node)).forEach(node -> node.disk.fill());

            paced.awaitAppend(paced.awaitPrimary(withRoom, 6_000), 1, 10);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldNotMoveUnlessAMajorityHasRoom(int full) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);
            paced.others(primary).subList(0, full - 1).forEach(node -> node.disk.fill());
            paced.runFor(2_000);

            primary.disk.fill();

            paced.assertThroughout("no election", 30_000, paced.noElection());
            assertThat(paced.append(primary, 1, 10)
                            .handle((outcome, failure) -> failure)
                            .join())
                    .hasMessageContaining("The disk is full");
        });
    }

    @Test
    void shouldReplaceAPrimaryWhoseQuorumNeedsAFullDisk() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            List<Node> others = paced.others(primary);
            others.get(3).disk.fill();

            others.subList(0, 2)
                    .forEach(node -> paced.cluster.wire(primary, node).block(true));

            paced.awaitAppend(paced.awaitPrimary(others.subList(0, 3), 15_000), 1, 10);
        });
    }

    @Test
    void shouldHandOverToAMajorityWithRoomOfWhichItReachesOnlyOneNode() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);
            paced.cluster.wire(primary, paced.others(primary).get(0)).block(true);
            paced.cluster.wire(paced.others(primary).get(0), primary).block(true);
            paced.runFor(6_000);

            primary.disk.fill();

            paced.awaitAppend(paced.awaitPrimary(paced.others(primary), 6_000), 1, 10);
        });
    }

    @Test
    void shouldPauseAfterATransferThatHasFailed() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);
            paced.others(primary).forEach(node -> node.process().leadership().stop());
            BooleanSupplier isTransferring = () -> primary.disk.readOnlyMode().isFor(ReadOnlyMode.Cause.TRANSFER);

            primary.disk.fill();

            paced.await("a transfer", 4_000, isTransferring);
            paced.await("its end", 3_000, () -> !isTransferring.getAsBoolean());
            paced.assertThroughout("no transfer", 2_500, () -> !isTransferring.getAsBoolean());
            paced.await("the next transfer", 2_000, isTransferring);
        });
    }

    @Test
    void shouldElectANodeWithRoom() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            paced.others(primary).get(0).disk.fill();
            paced.runFor(7_000);

            primary.kill();

            paced.awaitPrimary(paced.others(primary).subList(1, 4), 1_000);
        });
    }

    // --- the choice of a successor

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldStopInFavourOfAQuickNodeOnAQuietLog(int count) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node primary = settled(paced);
            Node slow = paced.others(primary).get(0);
            slow.machine.slowDisk.setFsyncMs(300);
            paced.awaitAppend(primary, 1, 10);
            paced.runFor(30_000);

            paced.stop(primary);

            assertThat(paced.awaitPrimary(paced.others(primary), 5_000)).isNotEqualTo(slow);
        });
    }

    @Test
    void shouldStopInFavourOfANodeThatReachesAMajority() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            List<Node> rest = paced.others(primary).subList(1, 4);
            rest.forEach(node ->
                    paced.cluster.wire(node, paced.others(primary).get(0)).block(true));
            paced.runFor(15_000);

            paced.stop(primary);

            paced.awaitPrimary(rest, 1_000);
        });
    }

    @Test
    void shouldFindAPrimaryIfTheSuccessorStopsToo() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            Node successor = paced.others(primary).get(0);
            successor.process().leadership().stop();

            paced.stop(primary);
            paced.await(
                    "the choice of that successor",
                    100,
                    () -> primary.disk
                            .readOnlyMode()
                            .reason()
                            .orElse("")
                            .endsWith("transferred to " + successor.member));

            paced.awaitAppend(paced.awaitPrimary(paced.others(primary).subList(1, 4), 4_000), 1, 10);
        });
    }

    @Test
    void shouldSettleAfterTwoTransfersAtOnce() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            List<Node> chosen = paced.others(primary).subList(0, 2);

            chosen.forEach(node ->
                    primary.machine.execute(() -> primary.process().leadership().transferLeadership(node.member)));

            paced.runFor(2_000);
            paced.awaitAppend(paced.awaitPrimary(paced.nodes, 4_000), 1, 10);
            paced.assertThroughout("no further election", 10_000, paced.noElection());
        });
    }

    @Test
    void shouldReplaceASlowPrimaryThatAGracefulStopHasChosen() {
        PacedCluster.forEachSeed(SEEDS / 2, 5, paced -> {
            Node primary = settled(paced);
            paced.stop(primary);
            Node successor = paced.awaitPrimary(paced.others(primary), 5_000);

            successor.machine.slowDisk.setFsyncMs(300);
            paced.load(successor);

            paced.await(
                    "another primary",
                    35_000,
                    () -> paced.others(primary).stream().anyMatch(node -> node != successor && node.acceptsAppends()));
        });
    }

    @Test
    void shouldNotBlameTheDiskForCallsThatTimeOut() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);
            paced.loseLargePackets(primary, paced.others(primary).get(0));

            primary.machine.every(200, () -> paced.append(primary, 1, TWO_KILOBYTES));

            paced.assertThroughout(
                    "no slow disk",
                    30_000,
                    () -> primary.process().leadership().slowNodes().stream()
                            .noneMatch(node -> node.cause() == SlowNode.Cause.DISK));
        });
    }

    // --- a primary that is alive, but does not replicate

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceAPrimaryWhosePoolRunsNoTask(boolean entriesWait) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);

            primary.machine.setPoolStuck(true);
            if (entriesWait) {
                paced.append(primary, 1, 10);
            }

            paced.awaitAppend(paced.awaitPrimary(paced.others(primary), 9_000), 1, 10);
            paced.await("the end of the former epoch", 10_000, () -> !primary.isPrimary());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldReplaceAPrimaryWhoseLinkCannotCarryTheLoad(int count) {
        PacedCluster.forEachSeed(SEEDS / 2, count, paced -> {
            Node primary = settled(paced);
            paced.runFor(30_000);
            primary.machine.every(100, () -> paced.append(primary, 1, 2 * MBIT_PER_SECOND / 10));

            primary.machine.uplink.limit(2 * MBIT_PER_SECOND);

            paced.awaitPrimary(paced.others(primary), 30_000);
        });
    }

    @Test
    void shouldNotWaitForAnOverloadedLinkToWarmUp() {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            Node primary = paced.start();
            primary.machine.every(100, () -> paced.append(primary, 1, 2 * MBIT_PER_SECOND / 10));

            primary.machine.uplink.limit(2 * MBIT_PER_SECOND);

            paced.awaitPrimary(paced.others(primary), 28_000);
        });
    }

    @Test
    void shouldKeepThePrimaryWhileOneLargeMessageHoldsUpSmallOnesOnThinLinks() {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            Node primary = settled(paced);
            paced.runFor(30_000);
            paced.load(primary);
            paced.nodes.forEach(node -> node.machine.uplink.limit(2 * MBIT_PER_SECOND));

            CompletableFuture<?> large = paced.append(primary, 1, 3 * MEGABYTE);

            paced.assertThroughout("no election", 90_000, paced.noElection());
            assertThat(large).isCompleted();
        });
    }

    @Test
    void shouldKeepThePrimaryWhileNothingButALargeBatchArrives() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = settled(paced);

            for (Node node : paced.others(primary)) {
                paced.cluster.wire(primary, node).block(true);
                node.machine.every(100, node.process().replica().work()::arriving);
            }

            paced.assertThroughout("no election", 4_000, paced.noElection());
        });
    }

    @Test
    void shouldKeepThePrimaryUnderABulkLoadOnEqualDisks() {
        PacedCluster.forEachSeed(1, 3, paced -> {
            Node primary = settled(paced);
            paced.runFor(30_000);
            BooleanSupplier noElection = paced.noElection();
            paced.nodes.forEach(node -> node.machine.slowDisk.limit(50L * MEGABYTE));

            for (int request = 0; request < 40; request++) {
                paced.awaitAppend(primary, 12, MEGABYTE / 2 - 100);
            }

            assertThat(noElection.getAsBoolean()).isTrue();
        });
    }

    @Test
    void shouldReplaceAPrimaryThatReachesOnlyOneSlowSecondaryOfFour() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            List<Node> others = paced.others(primary);
            others.get(0).machine.slowDisk.setFsyncMs(400);
            others.get(3).kill();
            for (Node node : others.subList(1, 3)) {
                paced.cluster.wire(primary, node).block(true);
                paced.cluster.wire(node, primary).block(true);
            }

            paced.append(primary, 1, 10);

            paced.awaitPrimary(others, 15_000);
        });
    }

    /** Only the node in the middle reaches a majority, and that includes the primary. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void shouldMakeWayForTheOnlyNodeThatReachesAMajority(int count) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node primary = settled(paced);
            List<Node> others = paced.others(primary);
            others.subList(2, count - 1).forEach(Node::kill);
            paced.cluster.wire(primary, others.get(0)).block(true);
            paced.cluster.wire(others.get(0), primary).block(true);

            paced.awaitAppend(paced.awaitPrimary(List.of(others.get(1)), 15_000), 1, 10);
        });
    }

    @Test
    void shouldCountAResponseOnlyForTheNodeThatItNames() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            List<Node> stopped = paced.others(primary).subList(1, 4);

            stopped.forEach(Node::kill);
            paced.cluster.misdirected.put(stopped.get(0), paced.others(primary).get(0));

            paced.await("the read-only mode", 3_000, () -> !primary.acceptsAppends());
            paced.assertThroughout("the read-only mode", 10_000, () -> !primary.acceptsAppends());
            assertThat(primary.process().heartbeats().health(stopped.get(0).member))
                    .isEqualTo(Health.UNHEALTHY);
        });
    }

    /** Otherwise the member could return without the entry, and elect a primary together with the other secondary. */
    @Test
    void shouldNotCountANewNodeThatHasTakenTheAddressOfAMember() {
        PacedCluster.forEachSeed(SEEDS, 4, paced -> {
            Node stranger = paced.spare(1).getFirst();
            Node primary = paced.start();
            List<Node> secondaries = paced.others(primary).stream()
                    .filter(node -> node != stranger)
                    .toList();
            secondaries.getFirst().kill();
            paced.cluster.misdirected.put(secondaries.getFirst(), stranger);
            paced.runFor(10_000);
            long committed = primary.committed();

            secondaries.getLast().kill();
            paced.append(primary, 1, 10);

            paced.await("the stranger's copy", 1_000, () -> stranger.log().durable() > committed);
            paced.assertThroughout("no commit", 5_000, () -> primary.committed() == committed);
        });
    }

    @Test
    void shouldLeaveTheElectionToQuickNodesOnceItsOwnVoteIsSlow() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = settled(paced);
            paced.others(primary).get(0).machine.slowDisk.setFsyncMs(3_000);

            primary.kill();

            paced.awaitPrimary(paced.others(primary), 5_000);
        });
    }

    /** Returns the primary once all nodes have exchanged pings. */
    private static Node settled(PacedCluster paced) {
        Node primary = paced.start();
        paced.runFor(8_000);
        return primary;
    }
}
