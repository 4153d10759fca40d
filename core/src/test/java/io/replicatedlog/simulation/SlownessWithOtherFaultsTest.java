package io.replicatedlog.simulation;

import static io.replicatedlog.simulation.PacedCluster.MBIT_PER_SECOND;
import static io.replicatedlog.simulation.PacedCluster.MEGABYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.Leadership;
import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow disks, thin links and restores, each together with another fault or a feature such as trims and manual failover. */
@Tag("slow")
class SlownessWithOtherFaultsTest {

    private static final int SEEDS = 4;
    private static final int ENTRIES = 300;
    private static final int BYTES_EACH = 4 * MEGABYTE / ENTRIES;
    private static final long HOUR_MS = 3_600_000;

    // --- a disk hangs

    @ParameterizedTest
    @CsvSource({"3, 0", "5, 0", "3, 600", "5, 600"})
    void shouldReplaceAPrimaryWhoseDiskHangs(int count, int fsyncMs) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node primary = paced.start();
            paced.others(primary).forEach(node -> node.machine.slowDisk.setFsyncMs(fsyncMs));
            paced.load(primary);

            primary.disk.hang(HOUR_MS);

            paced.awaitAppend(paced.awaitPrimary(paced.others(primary), 16_000), 1, 10);
        });
    }

    @Test
    void shouldFillASecondaryAfterItsStallAndATrim() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node stalled = paced.others(primary).get(0);
            stalled.disk.hang(20_000);
            paced.awaitAppend(primary, ENTRIES, BYTES_EACH);

            primary.machine.execute(() -> primary.process()
                    .primaryLog()
                    .trim(ENTRIES / 2, primary.process().primaryLog().markRules()));

            paced.assertThroughout("no election", 25_000, paced.noElection());
            assertThat(stalled.committed()).isEqualTo(primary.committed());
        });
    }

    @Test
    void shouldElectAnotherNodeWhileTheDiskOfAForcedCandidateHangs() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node survivor = paced.start();
            paced.nodes.forEach(Node::kill);
            survivor.configure("replicatedlog.recovery-answers", 0);
            survivor.startIfDown();
            paced.runFor(500);
            survivor.disk.hang(HOUR_MS);
            paced.runFor(3_000); // its pre-vote ends, and it stores its own vote

            paced.startAll();

            paced.awaitPrimary(paced.others(survivor), 120_000);
        });
    }

    @Test
    void shouldNotWaitForTheVoteOfAHungMember() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = paced.start();
            List<Node> others = paced.others(primary);
            others.get(3).disk.hang(HOUR_MS);
            paced.runFor(6_000);
            cut(paced, others.get(0), others.get(2));

            primary.kill();

            assertPrimaryWithin(paced, others, 6_000);
        });
    }

    // --- slow fsyncs

    @ParameterizedTest
    @ValueSource(ints = {400, 1_000, 2_000, 4_000})
    void shouldNotWaitForTheOnlySlowDiskOfFive(int fsyncMs) {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = paced.start();
            paced.others(primary).get(0).machine.slowDisk.setFsyncMs(fsyncMs);
            paced.awaitAppend(primary, 1, 10);
            paced.runFor(5L * fsyncMs); // the slow node catches up

            primary.kill();

            assertPrimaryWithin(paced, paced.others(primary).subList(1, 4), 2_000);
        });
    }

    @ParameterizedTest
    @CsvSource({"5, 2000, automatic", "3, 2000, manual", "3, 3000, automatic", "5, 3000, automatic"})
    void shouldRestartAllNodesOnSlowDisks(int count, int fsyncMs, String failover) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            paced.configure("replicatedlog.failover", failover);
            paced.start();
            paced.nodes.forEach(Node::kill);
            paced.setFsyncMs(fsyncMs);

            paced.startAll();

            paced.awaitPrimary(120_000);
        });
    }

    // --- large entries on thin links

    @Test
    void shouldCommitAgainIfOnlyThePrimarysLinkIsTooThinForAMessage() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            long before = primary.committed();
            primary.machine.uplink.limit(MBIT_PER_SECOND / 2);

            paced.append(primary, 1, 3 * MEGABYTE);

            paced.await(
                    "a commit or a successor",
                    600_000,
                    () -> primary.committed() > before
                            || paced.others(primary).stream().anyMatch(Node::acceptsAppends));
        });
    }

    @ParameterizedTest
    @CsvSource({"manual, 1", "manual, 1000", "automatic, 1"})
    void shouldTakeOverALargeAppendOnAThinLink(String failover, int messages) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.configure("replicatedlog.failover", failover);
            Node first = paced.start();
            Node second = paced.others(first).get(0);
            Node third = paced.others(first).get(1);
            first.kill();
            paced.promote(second);
            paced.awaitAppend(paced.awaitPrimary(10_000), messages, MEGABYTE / messages);
            second.kill();
            third.machine.uplink.limit(2 * MBIT_PER_SECOND);

            first.startIfDown();

            paced.awaitPrimary(120_000);
        });
    }

    // --- partial partitions

    @Test
    void shouldReplaceAPrimaryThatReachesOnlyOneOfFour() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = paced.start();
            List<Node> others = paced.others(primary);

            others.get(3).kill();
            cut(paced, primary, others.get(1));
            cut(paced, primary, others.get(2));

            paced.awaitPrimary(others, 120_000);
        });
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "3, 600", "5, 0", "5, 600"})
    void shouldCommitWhateverLinksFailOutsideAMajority(int count, int fsyncMs) {
        PacedCluster.forEachSeed(3 * SEEDS, count, paced -> {
            paced.start();
            paced.setFsyncMs(fsyncMs);
            List<Node> shuffled = new ArrayList<>(paced.nodes);
            Collections.shuffle(shuffled, paced.random);
            List<Node> majority = shuffled.subList(0, count / 2 + 1);

            for (Node from : paced.nodes) {
                for (Node to : paced.others(from)) {
                    boolean isKept = majority.contains(from) && majority.contains(to);
                    paced.cluster.wire(from, to).block(!isKept && paced.random.nextBoolean());
                }
            }
            paced.runFor(30_000);

            paced.awaitAppend(paced.awaitPrimary(30_000), 1, 10);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void shouldElectAPrimaryAfterAnInterruptedRemoval(int fsyncMs) {
        PacedCluster.forEachSeed(2 * SEEDS, 5, paced -> {
            Node primary = paced.start();
            List<Node> others = paced.others(primary);
            Node removed = others.get(paced.random.nextInt(4));
            others.forEach(node -> node.machine.slowDisk.setFsyncMs(fsyncMs));
            others.forEach(node -> paced.cluster.wire(primary, node).block(paced.random.nextBoolean()));
            primary.machine.execute(
                    () -> primary.process().leadership().membership().remove(removed.member));
            paced.runFor(paced.random.nextInt(500));

            primary.kill();

            paced.awaitAppend(paced.awaitPrimary(30_000), 1, 10);
        });
    }

    // --- transfers on slow disks

    @ParameterizedTest
    @ValueSource(ints = {150, 300, 600})
    void shouldReportATransferThatSucceedsOnSlowDisks(int fsyncMs) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node successor = paced.others(primary).get(0);
            paced.setFsyncMs(fsyncMs);
            CompletableFuture<Leadership.Transfer> reported = new CompletableFuture<>();

            primary.machine.execute(() -> primary.process()
                    .leadership()
                    .transferLeadership(successor.member)
                    .thenAccept(reported::complete));

            paced.awaitPrimary(List.of(successor), 15_000);
            paced.await("a response", 15_000, reported::isDone);
            assertThat(reported.join()).isEqualTo(Leadership.Transfer.DONE);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 1_200})
    void shouldPromoteANodeOnSlowDisksAlthoughTheOperatorRetries(int fsyncMs) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.configure("replicatedlog.failover", "manual");
            Node primary = paced.start();
            Node successor = paced.others(primary).get(0);
            paced.setFsyncMs(fsyncMs);
            primary.kill();
            paced.runFor(3_000);

            successor.machine.execute(() -> promoteUntilItLeads(successor));

            paced.awaitPrimary(120_000);
        });
    }

    /** Only the first node can create the log, so the other one loses each election although every member votes for it. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldCreateTheLogWhileAnOperatorKeepsPromotingAnotherNode(int count) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node first = paced.nodes.get(0);
            Node promoted = paced.nodes.get(1);
            paced.others(first).forEach(Node::startIfDown);
            promoted.machine.after(100, () -> promoteUntilItLeads(promoted));
            paced.runFor(500 + paced.random.nextInt(2_000));

            first.startIfDown();

            paced.awaitPrimary(30_000);
        });
    }

    /** As a script that repeats the command as soon as it fails. */
    private static void promoteUntilItLeads(Node node) {
        if (node.process().leadership().primary().isEmpty()) {
            node.process()
                    .leadership()
                    .becomePrimary()
                    .thenRun(() -> node.machine.after(100, () -> promoteUntilItLeads(node)));
        }
    }

    // --- restores

    enum Setup {
        AUTOMATIC,
        MANUAL,
        APP_MODE;

        void apply(PacedCluster paced) {
            if (this == MANUAL) {
                paced.configure("replicatedlog.failover", "manual");
            } else if (this == APP_MODE) {
                Node first = paced.nodes.get(0);
                paced.configure("replicatedlog.nodes", "");
                paced.configure("APP_MODE", "SECONDARY");
                first.configure("APP_MODE", "PRIMARY");
                first.configure(
                        "SECONDARY_URLS",
                        String.join(
                                ",",
                                paced.others(first).stream()
                                        .map(node -> node.member.toString())
                                        .toList()));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepARestoredLogThatDoesNotStartAtZero(Setup setup) {
        for (int count : List.of(3, 5)) {
            PacedCluster.forEachSeed(SEEDS, count, paced -> {
                Node first = paced.nodes.get(0);
                setup.apply(paced);
                restoreTrimmed(first, 100);
                first.machine.uplink.limit(20 * MBIT_PER_SECOND);
                paced.startAll();
                paced.await("a part", 60_000, () -> paced.nodes.get(1).log().end() > 0);
                paced.runFor(paced.random.nextInt(500));

                first.stopMachine();
                paced.nodes.get(1).stopMachine();
                paced.nodes.get(1).startIfDown();
                paced.assertThroughout(
                        "no primary", 8_000, () -> paced.cluster.primary().isEmpty());
                first.startIfDown();

                paced.await(
                        "the copy",
                        120_000,
                        () -> paced.nodes.stream()
                                .allMatch(node -> node.committed() == ENTRIES
                                        && node.log().start() == 100));
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"3, AUTOMATIC, ''", "3, APP_MODE, ''", "2, APP_MODE, ''", "2, APP_MODE, 1", "2, AUTOMATIC, 1"})
    void shouldLeadNoPartOfARestoreAfterTheFirstDiskIsLost(int count, Setup setup, String quorum) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node first = paced.nodes.get(0);
            setup.apply(paced);
            paced.configure("replicatedlog.quorum", quorum);
            RestoredEntries restored = RestoredEntries.restore(first, ENTRIES, BYTES_EACH);
            paced.startAll();
            paced.await("a part", 60_000, () -> paced.nodes.get(1).log().end() > 0);

            first.loseStorage();
            paced.runFor(3_000);
            first.startIfDown();

            restored.watch(paced.cluster, paced.run.time);
            paced.runFor(60_000);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldFinishARestoreAfterASecondaryLosesItsPart(int count) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node second = paced.nodes.get(1);
            RestoredEntries restored = RestoredEntries.restore(paced.nodes.get(0), ENTRIES, BYTES_EACH);
            restored.watch(paced.cluster, paced.run.time);
            paced.startAll();
            paced.await("a part", 60_000, () -> second.log().end() > 0);

            second.loseStorage();
            paced.runFor(3_000);
            second.startIfDown();

            paced.await("the copy", 60_000, () -> paced.nodes.stream().allMatch(restored::areAt));
            paced.awaitAppend(paced.awaitPrimary(60_000), 1, 10);
        });
    }

    @Test
    void shouldEraseARestoredEntryWhileANodeIsStillCopying() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node first = paced.nodes.get(0);
            Node late = paced.nodes.get(2);
            paced.configure("replicatedlog.erase-period-ms", 1_000);
            RestoredEntries.restore(first, ENTRIES, BYTES_EACH);
            paced.startAll();
            paced.await("a part", 60_000, () -> late.log().end() > 0);
            paced.isolate(late, true);
            paced.awaitPrimary(60_000);
            paced.runFor(2_000);
            first.machine.execute(() ->
                    first.process().erasures().ofEntry(0, false, any -> {}).append(new ErasureRequests.Cause("", "")));
            paced.await("the erasure", 10_000, () -> first.committed() > ENTRIES);

            first.kill();
            paced.isolate(late, false);

            paced.awaitPrimary(60_000);
            paced.runFor(10_000);
            late.log()
                    .read(0, 1, Integer.MAX_VALUE)
                    .forEach(entry -> assertThat(entry.kind()).isEqualTo(Entry.Kind.ERASED));
        });
    }

    private static void restoreTrimmed(Node node, long start) {
        try {
            try (SegmentedLog log = new SegmentedLog(node.disk.files(), new SegmentedLog.Limits(4_096, 0))) {
                for (int entry = 0; entry < ENTRIES; entry++) {
                    SampleRecords.append(log, 7, "x".repeat(BYTES_EACH));
                }
                log.force();
                log.trim(start);
            }
            IdentityFile.create(node.disk.files(), Identity.restored(new UUID(7, 7), ENTRIES, 7));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void cut(PacedCluster paced, Node one, Node other) {
        paced.cluster.wire(one, other).block(true);
        paced.cluster.wire(other, one).block(true);
    }

    /** Waits longer than the limit, so that a failure shows how long it took. */
    private static void assertPrimaryWithin(PacedCluster paced, List<Node> among, long limitMs) {
        long startMs = paced.run.time.nowMs();
        Node primary = paced.awaitPrimary(among, 120_000);
        assertThat(paced.run.time.nowMs() - startMs)
                .as("the time until %s leads", primary)
                .isLessThan(limitMs);
    }
}
