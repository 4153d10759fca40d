package io.replicatedlog.simulation;

import static io.replicatedlog.simulation.PacedCluster.MBIT_PER_SECOND;
import static io.replicatedlog.simulation.PacedCluster.MEGABYTE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One node has entries that an operator was told are safe. Whatever happens while it fills the others, none is lost. */
@Tag("slow")
class RestoreUnderFaultsTest {

    private static final int SEEDS = 6;
    private static final int ENTRIES = 300;
    private static final int BYTES_EACH = 4 * MEGABYTE / ENTRIES;

    /** Four copies over the thinnest link take 128 s. */
    private static final long COPY_MS = 240_000;

    /** What happens to the node with the entries. */
    enum Trouble {
        CUT,
        /** Longer than the time after which a member without a primary reports ready. */
        LONG_CUT,
        KILL,
        POWER_CUT,
        THIN_LINK,
        SLOW_DISKS;

        void inflict(PacedCluster paced, Node node) {
            switch (this) {
                case CUT, LONG_CUT -> {
                    paced.isolate(node, true);
                    paced.runFor(this == CUT ? 3_000 : 50_000);
                    paced.isolate(node, false);
                }
                case KILL, POWER_CUT -> {
                    (this == KILL ? (Runnable) node::kill : (Runnable) node::stopMachine).run();
                    paced.runFor(paced.random.nextInt(8_000));
                    node.startIfDown();
                }
                case THIN_LINK -> node.machine.uplink.limit((1 + paced.random.nextInt(8)) * MBIT_PER_SECOND);
                default -> paced.setFsyncMs(150 + paced.random.nextInt(450));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEveryRestoredEntry(Trouble trouble) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> restoreWith(paced, List.of(trouble)));
    }

    @Test
    void shouldKeepEveryRestoredEntryThroughOneFaultAfterAnother() {
        for (int count : List.of(2, 3, 5)) {
            PacedCluster.forEachSeed(
                    SEEDS,
                    count,
                    paced -> restoreWith(
                            paced,
                            paced.random
                                    .ints(3, 0, Trouble.values().length)
                                    .mapToObj(drawn -> Trouble.values()[drawn])
                                    .toList()));
        }
    }

    private static void restoreWith(PacedCluster paced, List<Trouble> troubles) {
        Node first = paced.nodes.get(0);
        paced.configure("replicatedlog.create-log", paced.random.nextBoolean() ? false : "");
        RestoredEntries restored = restore(paced);

        for (Trouble trouble : troubles) {
            paced.runFor(paced.random.nextInt(250));
            trouble.inflict(paced, first);
        }

        assertAllGet(restored, paced);
    }

    private static RestoredEntries restore(PacedCluster paced) {
        RestoredEntries restored = RestoredEntries.restore(paced.nodes.get(0), ENTRIES, BYTES_EACH);
        restored.watch(paced.cluster, paced.run.time);
        paced.startAll();
        return restored;
    }

    private static void assertAllGet(RestoredEntries restored, PacedCluster paced) {
        paced.await("the copy", COPY_MS, () -> paced.nodes.stream().allMatch(restored::areAt));
        paced.runFor(3_000); // a primary that was cut off learns of its successor
        paced.awaitAppend(paced.awaitPrimary(COPY_MS), 1, 10);
        paced.nodes.forEach(restored::assertAreAt);
    }

    @Test
    void shouldSayWhatIsMissingWhileTheRestoredNodeIsAway() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            List<Node> others = paced.others(paced.nodes.get(0));
            restore(paced);
            paced.nodes.get(0).machine.uplink.limit(20 * MBIT_PER_SECOND); // so that neither copy is far ahead
            paced.await(
                    "a part",
                    COPY_MS,
                    () -> others.stream().allMatch(node -> node.log().end() > 0));
            paced.nodes.get(0).loseStorage();

            paced.assertThroughout("no election", 10_000, paced.noElection());

            assertThat(others).allSatisfy(node -> {
                assertThat(node.disk.readOnlyMode().reason().orElseThrow())
                        .contains("restored", paced.nodes.get(0).member.toString())
                        .doesNotContain("recovery-answers");
                assertThat(node.process().readiness().obstacle().orElseThrow()).contains("restored");
            });
        });
    }

    @Test
    void shouldElectNoHalfFilledNodeOnAnOperatorsOrder() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node first = paced.nodes.get(0);
            RestoredEntries restored = restore(paced);
            paced.await("a part", COPY_MS, () -> paced.nodes.get(1).log().end() > 0);
            first.kill();

            paced.promote(paced.nodes.get(1));
            paced.runFor(5_000);
            first.startIfDown();

            assertAllGet(restored, paced);
        });
    }

    @Test
    void shouldContinueWithoutTheRestoredNodeOnceAnotherHasEverything() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node first = paced.nodes.get(0);
            Node late = paced.nodes.get(2);
            RestoredEntries restored = restore(paced);
            paced.await("a part", COPY_MS, () -> late.log().end() > 0);
            paced.cluster.wire(first, late).block(true);
            paced.awaitPrimary(COPY_MS);

            first.kill();

            restored.assertAreAt(paced.awaitPrimary(10_000));
        });
    }

    @Test
    void shouldCountTheRestoredEntriesAsCommittedAfterARestart() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node first = paced.nodes.get(0);
            restore(paced);
            paced.await("an epoch", COPY_MS, first::knowsLog);

            first.stopMachine();
            first.startIfDown();

            assertThat(first.committed()).isEqualTo(ENTRIES);
        });
    }

    @Test
    void shouldShowTheProgressOfTheCopy() {
        PacedCluster.forEachSeed(1, 3, paced -> {
            Node first = paced.nodes.get(0);
            first.machine.uplink.limit(8 * MBIT_PER_SECOND);
            restore(paced);

            paced.await(
                    "a report",
                    10_000,
                    () -> first.disk
                            .readOnlyMode()
                            .reason()
                            .orElse("")
                            .matches(".* offset [1-9][0-9]* of " + ENTRIES + ".*"));
        });
    }

    /** Without a restore there is nothing to wait for, even if the first primary dies between two fsyncs of the others. */
    @Test
    void shouldContinueAnEmptyNewLogWithoutItsFirstPrimary() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            List<Node> others = paced.others(paced.nodes.get(0));
            paced.setFsyncMs(150);
            paced.startAll();
            paced.await("a heartbeat", COPY_MS, () -> others.stream().anyMatch(Node::knowsLog));

            paced.nodes.forEach(Node::kill);
            others.forEach(Node::startIfDown);

            paced.awaitPrimary(15_000);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEveryEntryWhileOneNodeGrowsToThree(Trouble trouble) {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            Node first = paced.nodes.get(0);
            first.configure("replicatedlog.nodes", first.member);
            for (Node added : paced.others(first)) {
                added.configure("replicatedlog.nodes", "");
                added.configure("APP_MODE", "SECONDARY");
            }
            RestoredEntries restored = restore(paced);
            paced.awaitPrimary(10_000);
            for (Node added : paced.others(first)) {
                paced.add(first, added);
            }

            paced.runFor(paced.random.nextInt(250));
            trouble.inflict(paced, first);

            assertAllGet(restored, paced);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEveryEntryOfTheSurvivorInAForcedRecovery(Trouble trouble) {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            paced.awaitAppend(paced.start(), ENTRIES, BYTES_EACH);
            paced.runFor(2_000);
            Node survivor = paced.cluster.randomNode();
            RestoredEntries kept = RestoredEntries.of(survivor);
            paced.others(survivor).forEach(Node::loseStorage);
            kept.watch(paced.cluster, paced.run.time);
            recover(paced, survivor);
            paced.startAll();

            paced.runFor(paced.random.nextInt(1_000));
            trouble.inflict(paced, survivor);
            paced.runFor(5_000);
            if (survivor.disk.readOnlyMode().reason().orElse("").contains("Waiting will not help")) {
                recover(paced, survivor); // the permission is used up
            }

            assertAllGet(kept, paced);
        });
    }

    private static void recover(PacedCluster paced, Node survivor) {
        for (Object answers : List.of("", 0)) {
            survivor.kill();
            survivor.configure("replicatedlog.recovery-answers", answers);
            survivor.startIfDown();
        }
        paced.await("a forced election", 10_000, survivor::isPrimary);
    }

    @Test
    void shouldWaitForTheSlowVoteOfARunningMemberInAForcedRecovery() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node behind = paced.others(primary).get(0);
            Node further = paced.others(primary).get(1);
            behind.kill();
            paced.awaitAppend(primary, 10, 10);
            RestoredEntries committed = RestoredEntries.of(further);
            primary.loseStorage();
            further.kill();
            paced.configure("replicatedlog.failover", "manual");
            behind.configure("replicatedlog.recovery-answers", 0);
            further.machine.slowDisk.setFsyncMs(900);

            further.startIfDown();
            behind.startIfDown();
            paced.promote(behind);

            committed.assertAreAt(paced.awaitPrimary(30_000));
        });
    }
}
