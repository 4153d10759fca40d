package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.replicatedlog.log.Holds;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.speed.SlowNode;
import io.replicatedlog.speed.SlowNode.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A primary that stays far slower than a majority of the others is replaced by a quick node, and no other slowness moves it. */
@Tag("slow")
class SlowPrimaryTest {

    private static final int SEEDS = 4;
    private static final long WARM_MS = 32_000;

    enum Slowness {
        STALLING_DISK(Cause.DISK),
        SLOW_DISK(Cause.DISK),
        SLOW_LINK(Cause.NETWORK),
        STARVED(Cause.PROCESS);

        final Cause cause;

        Slowness(Cause cause) {
            this.cause = cause;
        }

        void hit(PacedCluster paced, Node node) {
            switch (this) {
                case STALLING_DISK -> node.machine.slowDisk.setFsyncMs(2_000);
                case SLOW_DISK -> node.machine.slowDisk.setFsyncMs(200);
                case SLOW_LINK -> paced.others(node).forEach(other -> paced.separate(node, other, 200));
                case STARVED -> paced.starve(node, () -> true);
            }
        }
    }

    static Stream<Arguments> faultsAndSizes() {
        return Stream.of(Slowness.values()).flatMap(fault -> Stream.of(3, 5).map(count -> Arguments.of(fault, count)));
    }

    @ParameterizedTest
    @MethodSource("faultsAndSizes")
    void shouldReplaceASlowPrimaryOnceAndLoseNothing(Slowness fault, int count) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            List<CompletableFuture<Outcome>> outcomes = load(paced);
            Node slow = warm(paced);

            fault.hit(paced, slow);

            Node successor = paced.awaitPrimary(paced.others(slow), 16_000);
            paced.assertThroughout("no further election", 45_000, paced.noElection());
            assertThat(slowNodes(successor))
                    .extracting(SlowNode::member, SlowNode::cause)
                    .containsExactly(tuple(slow.member, fault.cause));
            assertThat(outcomes.stream()
                            .filter(outcome -> outcome.isDone() && !outcome.isCompletedExceptionally())
                            .map(CompletableFuture::join)
                            .filter(Outcome::satisfied)
                            .map(Outcome::offset)
                            .toList())
                    .as("the offsets of acknowledged appends")
                    .hasSizeGreaterThan(100)
                    .doesNotHaveDuplicates()
                    .allMatch(offset -> offset < successor.log().end());
        });
    }

    @ParameterizedTest
    @EnumSource(Slowness.class)
    void shouldOnlyNameASlowSecondary(Slowness fault) {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);
            Node slow = paced.others(primary).get(0);

            fault.hit(paced, slow);

            paced.assertThroughout("no election", 25_000, paced.noElection());
            assertThat(slowNodes(primary))
                    .extracting(SlowNode::member, SlowNode::cause)
                    .containsExactly(tuple(slow.member, fault.cause));
        });
    }

    /** A successor would need the slow secondary, or the former primary, for every append. */
    @ParameterizedTest
    @CsvSource({"2, 1", "3, 2", "3, 3", "5, 3", "5, 5"})
    void shouldNotMoveWithoutAQuickMajority(int count, int slow) {
        for (Slowness fault : List.of(Slowness.SLOW_DISK, Slowness.SLOW_LINK, Slowness.STARVED)) {
            withWarmPrimary(count, paced -> {
                Node primary = primaryOf(paced);

                Stream.concat(Stream.of(primary), paced.others(primary).stream())
                        .limit(slow)
                        .forEach(node -> fault.hit(paced, node));

                paced.assertThroughout("no election with " + fault, 25_000, paced.noElection());
            });
        }
    }

    @Test
    void shouldNameNoNodeWhileAllDisksSlowDownAndRecover() {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);
            for (int fsyncMs : List.of(200, 0)) {
                // A disk's neighbours follow a moment later.
                primary.machine.slowDisk.setFsyncMs(200);
                paced.others(primary).forEach(node -> node.machine.slowDisk.setFsyncMs(0));
                paced.run.time.after(1_000, () -> paced.setFsyncMs(fsyncMs));

                paced.assertThroughout(
                        "no slow node", 15_000, () -> slowNodes(primary).isEmpty());
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"2000, 1", "200, 4000", "45, 30000"})
    void shouldIgnoreShortAndSmallDifferences(int fsyncMs, int forMs) {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);
            BooleanSupplier noElection = paced.noElection();

            primary.machine.slowDisk.setFsyncMs(fsyncMs);
            paced.runFor(100 + forMs);
            primary.machine.slowDisk.setFsyncMs(0);

            paced.assertThroughout("no election", 20_000, noElection);
        });
    }

    /** Without other appends, a few slow ones are all that the window holds. */
    @Test
    void shouldIgnoreAShortBurstOfSlowAppendsOnAnIdleLog() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = warm(paced);
            BooleanSupplier noElection = paced.noElection();
            primary.machine.slowDisk.setFsyncMs(1_000);

            for (int i = 0; i < 4; i++) {
                paced.awaitAppend(primary, 1, 10);
            }

            paced.assertThroughout("no election", 15_000, noElection);
        });
    }

    @ParameterizedTest
    @CsvSource({"30, 40, 60", "60, 40, 30", "150, 150, 100"})
    void shouldNotMoveBetweenRegions(int toFirst, int toSecond, int between) {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);
            List<Node> others = paced.others(primary);

            paced.separate(primary, others.get(0), toFirst);
            paced.separate(primary, others.get(1), toSecond);
            paced.separate(others.get(0), others.get(1), between);

            paced.assertThroughout("no election", 30_000, paced.noElection());
        });
    }

    @Test
    void shouldLetAColdPrimaryWarmUp() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            load(paced);
            Node primary = paced.start();
            long warmMs = paced.run.time.nowMs() + 20_000;

            paced.starve(primary, () -> paced.run.time.nowMs() < warmMs);

            paced.assertThroughout("no election", 60_000, paced.noElection());
        });
    }

    @Test
    void shouldWaitForTheEndOfABackup() {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);

            try (Holds.Hold backup = primary.log().holds().take(() -> false)) {
                Slowness.SLOW_DISK.hit(paced, primary);
                paced.assertThroughout("no election after " + backup.first(), 25_000, paced.noElection());
            }

            paced.awaitPrimary(paced.others(primary), 5_000);
        });
    }

    @ParameterizedTest
    @CsvSource({"replicatedlog.replace-slow-primary, false", "replicatedlog.failover, manual"})
    void shouldOnlyNameASlowPrimaryIfASettingKeepsIt(String setting, String value) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.configure(setting, value);
            load(paced);
            Node primary = warm(paced);

            Slowness.SLOW_DISK.hit(paced, primary);

            paced.assertThroughout("no election", 25_000, paced.noElection());
            assertThat(slowNodes(primary)).extracting(SlowNode::member).containsExactly(primary.member);
        });
    }

    /** The cause is the role, as if only the primary's disk were loaded. */
    @Test
    void shouldWaitMuchLongerAfterATransferThatHasNotHelped() {
        PacedCluster.forEachSeed(1, 3, paced -> {
            load(paced);
            Node first = warm(paced);
            for (Node node : paced.nodes) {
                node.machine.every(100, () -> node.machine.slowDisk.setFsyncMs(node.acceptsAppends() ? 200 : 0));
            }

            Node second = paced.awaitPrimary(paced.others(first), 16_000);

            paced.assertThroughout("no further election", 620_000, paced.noElection());
            paced.awaitPrimary(paced.others(second), 20_000);
        });
    }

    @Test
    void shouldReplaceASuccessorThatBecomesSlowLater() {
        withWarmPrimary(3, paced -> {
            Node first = primaryOf(paced);
            Slowness.SLOW_DISK.hit(paced, first);
            Node second = paced.awaitPrimary(paced.others(first), 16_000);
            paced.setFsyncMs(0);
            paced.runFor(WARM_MS);

            Slowness.SLOW_DISK.hit(paced, second);

            paced.awaitPrimary(paced.others(second), 16_000);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOW_DISK", "SLOW_LINK", "STARVED"})
    void shouldChooseNoSlowSuccessor(Slowness fault) {
        withWarmPrimary(5, paced -> {
            Node primary = primaryOf(paced);
            Node alsoSlow = paced.others(primary).get(0);

            fault.hit(paced, alsoSlow);
            Slowness.STALLING_DISK.hit(paced, primary);

            Node successor = paced.awaitPrimary(paced.others(primary), 16_000);

            assertThat(successor).isNotEqualTo(alsoSlow);
        });
    }

    /** Each attempt rejects appends for a moment. Here no secondary can start its election. */
    @Test
    void shouldNotRepeatAFailedTransferSoon() {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);
            paced.others(primary).forEach(node -> node.process().leadership().stop());

            Slowness.SLOW_DISK.hit(paced, primary);

            for (long quietMs : List.of(25_000, 70_000)) {
                paced.await("an attempt", 16_000, () -> !primary.acceptsAppends());
                paced.await("its end", 5_000, primary::acceptsAppends);
                paced.assertThroughout("appends", quietMs, primary::acceptsAppends);
            }
        });
    }

    /** Each transfer helps for a while. */
    @Test
    void shouldBoundTheTransfersIfEveryPrimaryTurnsSlow() {
        PacedCluster.forEachSeed(1, 3, paced -> {
            load(paced);
            Node primary = warm(paced);
            int transfers = 0;

            while (transfers <= 6) {
                Node slow = primary;
                Slowness.SLOW_DISK.hit(paced, slow);
                if (!paced.run.time.runUntil(
                        () -> paced.others(slow).stream().anyMatch(Node::acceptsAppends), 20_000)) {
                    break;
                }
                transfers++;
                paced.setFsyncMs(0);
                paced.runFor(WARM_MS);
                primary = primaryOf(paced);
            }

            assertThat(transfers).isBetween(4, 6);
        });
    }

    @Test
    void shouldNotTakeAColdSuccessorForATransferThatHasNotHelped() {
        withWarmPrimary(3, paced -> {
            Node first = primaryOf(paced);
            Node second = paced.others(first).get(0);
            first.machine.execute(() -> first.process().leadership().transferLeadership(second.member));
            paced.awaitPrimary(List.of(second), 5_000);
            long warmMs = paced.run.time.nowMs() + 15_000;
            paced.starve(second, () -> paced.run.time.nowMs() < warmMs);
            paced.runFor(40_000);

            Slowness.SLOW_DISK.hit(paced, second);

            paced.awaitPrimary(paced.others(second), 16_000);
        });
    }

    @Test
    void shouldWaitUntilASuccessorHasCaughtUp() {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);
            primary.machine.uplink.limit(20 * PacedCluster.MBIT_PER_SECOND);
            primary.machine.slowDisk.setFsyncMs(400);
            paced.runFor(5_000);
            paced.append(primary, 120, PacedCluster.MEGABYTE / 10); // one request, which admission cannot spread out

            paced.await("an attempt", 40_000, () -> !primary.acceptsAppends());

            paced.awaitPrimary(paced.others(primary), 2_000);
        });
    }

    @Test
    void shouldNotCountASecondaryThatHasJustDied() {
        withWarmPrimary(3, paced -> {
            Node primary = primaryOf(paced);
            Slowness.SLOW_DISK.hit(paced, primary);
            paced.runFor(3_000);

            paced.others(primary).get(0).kill();

            paced.assertThroughout("no election", 20_000, paced.noElection());
        });
    }

    private static void withWarmPrimary(int count, Consumer<PacedCluster> scenario) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            load(paced);
            warm(paced);
            scenario.accept(paced);
        });
    }

    private static Node warm(PacedCluster paced) {
        Node primary = paced.start();
        paced.runFor(WARM_MS);
        return primary;
    }

    private static Node primaryOf(PacedCluster paced) {
        return paced.awaitPrimary(0);
    }

    private static List<SlowNode> slowNodes(Node primary) {
        return primary.process().leadership().slowNodes();
    }

    /** Appends five times a second to whichever node is the primary. */
    private static List<CompletableFuture<Outcome>> load(PacedCluster paced) {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        appendAndRepeat(paced, outcomes);
        return outcomes;
    }

    private static void appendAndRepeat(PacedCluster paced, List<CompletableFuture<Outcome>> outcomes) {
        paced.nodes.stream()
                .filter(node -> node.isUp() && node.acceptsAppends())
                .forEach(node -> node.machine.execute(() -> outcomes.add(paced.append(node, 1, 10))));
        paced.run.time.after(150 + paced.random.nextInt(100), () -> appendAndRepeat(paced, outcomes));
    }
}
