package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.replicatedlog.Seeds;
import io.replicatedlog.backup.RevertedDirectory;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NotConfirmedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Disks go back to a snapshot. The nodes prevent each loss that a witness knows of in time, and report the others. */
@Tag("slow")
class RevertedDisksTest {
    private static final int SEEDS = 20;

    @Test
    void shouldKeepWhatABusySecondaryKnewAsCommitted() {
        forEachSeed(three -> {
            three.continueWithoutB(Node::kill);
            three.b.startIfDown();
            assertThat(three.b.committed())
                    .as("each batch has told B of the commit before it")
                    .isGreaterThanOrEqualTo(three.entriesOfB.size() - 1);
            three.nodes.settle();

            three.assertBDiverged();
        });
    }

    @Test
    void shouldStayDivergedAfterARestartWithoutAPrimary() {
        forEachSeed(three -> {
            three.continueWithoutB(Node::kill);
            three.b.startIfDown();
            three.nodes.settle();
            three.nodes.nodes.forEach(Node::stopMachine);
            three.b.startIfDown();

            assertThat(three.b.process().readiness().obstacle().orElseThrow()).contains("Diverged");
        });
    }

    @Test
    void shouldKeepCommittedEntriesThatATrimOfTheOtherHistoryHasPassed() {
        forEachSeed(three -> {
            three.continueWithoutB(Node::kill);
            three.nodes.append(12);
            Node primary = three.nodes.awaitPrimary();
            primary.log().trim(primary.committed());
            three.b.startIfDown();
            three.nodes.settle();

            three.assertBDiverged();
        });
    }

    @Test
    void shouldAnswerNoLinearizableReadFromTheOtherHistory() {
        forEachSeed(three -> {
            three.continueWithoutB(node -> node.machine.pause());
            three.b.machine.resume();

            for (int read = 0; read < 100; read++) {
                CompletableFuture<Void> answer =
                        three.b.process().linearizableReads().await().toCompletableFuture();
                three.nodes.await("an answer", answer::isDone);
                assertThat(answer).isCompletedExceptionally();
            }
            three.nodes.settle();
            three.assertBDiverged();
        });
    }

    @Test
    void shouldRememberAnOldCopyAfterItsWitnessHasRestarted() {
        forEachSeed(three -> {
            SimulatedDisk snapshot = three.b.disk.files().copy();
            three.nodes.append(3);
            three.nodes.settle();
            three.nodes.cluster.wire(three.a, three.c).block(true);
            three.nodes.append(3);
            three.a.machine.pause();
            three.b.kill();
            three.b.disk.revertTo(snapshot);
            three.b.startIfDown();
            three.nodes.settle();
            three.c.kill();
            three.c.startIfDown();
            three.nodes.settle();

            assertThat(three.nodes.writablePrimary()).isEmpty();
            three.nodes.cluster.wire(three.a, three.c).block(false);
            three.a.machine.resume();
            three.assertNothingLost();
        });
    }

    @Test
    void shouldNotCountARevertedPrimaryThatARunningSecondaryKnowsBetter() {
        forEachSeed(three -> {
            SimulatedDisk snapshot = three.a.disk.files().copy();
            three.nodes.append(3);
            three.nodes.settle();
            three.nodes.cluster.wire(three.a, three.c).block(true);
            three.nodes.append(3);
            three.a.kill();
            three.b.kill();
            three.a.disk.revertTo(snapshot);
            three.nodes.cluster.wire(three.a, three.c).block(false);
            three.a.startIfDown();
            three.nodes.settle();

            three.assertNothingLost();
        });
    }

    @Test
    void shouldLoseNothingWithoutAWitnessIfTheOperatorMarksTheCopy() {
        forEachSeed(three -> {
            three.revertAWithoutWitness(Node::kill);
            assertThatCode(() -> new RevertedDirectory(three.a.disk.files()).markIncomplete(new UUID(1, 1)))
                    .doesNotThrowAnyException();
            three.a.startIfDown();
            three.c.startIfDown();
            three.nodes.settle();

            three.assertNothingLost();
        });
    }

    /** The lost epoch may be above or below the new one. */
    @ParameterizedTest
    @EnumSource
    void shouldDetectARollbackWhateverTheClocksSay(WrongClock clock) {
        forEachSeed(three -> {
            clock.beforeSnapshot(three.nodes);
            long lostEpoch = three.loseAnEpoch(clock::atRollback);
            Node primary = three.nodes.awaitPrimary();
            assertThat(primary.identity().epoch()).isNotEqualTo(lostEpoch).isLessThan(1L << 53);

            three.b.startIfDown();
            three.nodes.settle();

            three.assertBDiverged();
            assertThat(verdict(three.nodes, primary, three.entriesOfB)).contains(false);
        });
    }

    @Test
    void shouldContinueAboveTheLostEpochIfTheClocksAreRight() {
        forEachSeed(three -> {
            long lostEpoch = three.loseAnEpoch((node, ageMs) -> {});

            assertThat(three.nodes.awaitPrimary().identity().epoch()).isGreaterThan(lostEpoch);
        });
    }

    @Test
    void shouldFenceAPausedPrimaryOfTheLostHistory() {
        forEachSeed(three -> {
            Map<Node, SimulatedDisk> snapshots = snapshots(three.b, three.c);
            three.nodes.append(10);
            three.a.machine.pause();
            snapshots.forEach((node, snapshot) -> {
                three.nodes.cluster.wire(node, three.a).block(true); // no vote request tells A of the new epoch
                node.kill();
                node.disk.revertTo(snapshot);
            });
            three.nodes.startAll();
            three.nodes.append(15);

            three.a.machine.resume();
            three.nodes.settle();

            assertThat(three.a.isPrimary()).isFalse();
            assertThat(snapshots.keySet())
                    .allMatch(node -> node.disk.storage().divergence().cause().isEmpty());
        });
    }

    private static Map<Node, SimulatedDisk> snapshots(Node... nodes) {
        Map<Node, SimulatedDisk> snapshots = new LinkedHashMap<>();
        List.of(nodes).forEach(node -> snapshots.put(node, node.disk.files().copy()));
        return snapshots;
    }

    /** Any nodes go back to any earlier moment, also all of them, and with several histories one after the other. */
    @Test
    void shouldNeitherCutACommittedEntryNorContinueAReaderInAnotherHistory() {
        List<Boolean> verdicts = new ArrayList<>();
        Seeds.each(
                SEEDS,
                () -> Set.copyOf(verdicts).size() < 2,
                random -> DirectedCluster.run(3, random, nodes -> {
                    Map<Node, SimulatedDisk> snapshots = new HashMap<>();
                    Map<Node, List<Entry>> committed = new HashMap<>();
                    List<List<Entry>> readers = new ArrayList<>();
                    if (random.nextBoolean()) {
                        WrongClock.values()[random.nextInt(WrongClock.values().length)].beforeSnapshot(nodes);
                    }
                    for (int round = 0; round < 12; round++) {
                        for (Node node : nodes.nodes) {
                            if (!snapshots.containsKey(node) || random.nextInt(3) == 0) {
                                snapshots.put(node, node.disk.files().copy());
                            }
                        }
                        for (int entries = random.nextInt(5); entries > 0; entries--) {
                            nodes.writablePrimary().ifPresent(nodes::send);
                        }
                        nodes.run.time.runFor(500);

                        for (Node node : nodes.nodes.stream().filter(Node::isUp).toList()) {
                            List<Entry> entries = SampleRecords.list(node.log());
                            assertThat(begins(entries, committed.getOrDefault(node, List.of())))
                                    .as("%s keeps its committed entries", node)
                                    .isTrue();
                            committed.put(
                                    node, entries.subList(0, (int) ((SegmentedLog) node.log()).storedCommitted()));
                            readers.add(entries.subList(0, (int) node.committed()));
                            verdict(nodes, node, readers.get(random.nextInt(readers.size())))
                                    .ifPresent(verdicts::add);
                        }

                        boolean revertsAll = random.nextInt(4) == 0;
                        for (Node node : nodes.nodes) {
                            node.kill();
                            if (revertsAll || random.nextInt(4) == 0) {
                                node.disk.revertTo(snapshots.get(node));
                                committed.remove(node);
                            }
                        }
                        nodes.nodes.stream()
                                .filter(any -> random.nextInt(5) > 0)
                                .forEach(Node::startIfDown);
                        nodes.settle();
                    }
                }));
        assertThat(verdicts).contains(true, false);
    }

    /** Checks whether a node lets a reader of these entries continue; empty if the node cannot tell. */
    private static Optional<Boolean> verdict(DirectedCluster nodes, Node node, List<Entry> read) {
        LastEntry last = read.isEmpty()
                ? LastEntry.START
                : new LastEntry(read.size() - 1, read.get(read.size() - 1).epoch());
        CompletableFuture<Throwable> answer = node.process()
                .witnesses()
                .await(last)
                .handle((nothing, failure) -> Failure.unwrap(failure))
                .toCompletableFuture();
        nodes.await("an answer", answer::isDone);
        if (answer.join() instanceof NotConfirmedException) {
            return Optional.empty();
        }
        assertThat(answer.join() == null)
                .as("%s continues after %s", node, last)
                .isEqualTo(begins(SampleRecords.list(node.log()), read));
        return Optional.of(answer.join() == null);
    }

    private static boolean begins(List<Entry> log, List<Entry> beginning) {
        return Collections.indexOfSubList(log, beginning) == 0;
    }

    private static void forEachSeed(Consumer<Three> test) {
        Seeds.each(SEEDS, random -> DirectedCluster.run(3, random, nodes -> test.accept(new Three(nodes))));
    }

    /** A is the first primary. */
    private static final class Three {
        final DirectedCluster nodes;
        final Node a;
        final Node b;
        final Node c;
        private List<Entry> entriesOfB;

        Three(DirectedCluster nodes) {
            this.nodes = nodes;
            a = nodes.nodes.get(0);
            b = nodes.nodes.get(1);
            c = nodes.nodes.get(2);
        }

        /** Leaves B with the only copy of ten acknowledged entries. */
        void revertAWithoutWitness(Consumer<Node> stopB) {
            SimulatedDisk snapshot = a.disk.files().copy();
            c.kill();
            nodes.append(10);
            entriesOfB = SampleRecords.list(b.log());
            stopB.accept(b);
            a.kill();
            a.disk.revertTo(snapshot);
        }

        void continueWithoutB(Consumer<Node> stopB) {
            revertAWithoutWitness(stopB);
            a.startIfDown();
            c.startIfDown();
            nodes.append(1 + nodes.run.random.nextInt(15));
        }

        /**
         * Lets A and C continue without an epoch that only the stopped B remembers, and returns that epoch.
         *
         * @param atRollback receives each of the two nodes, and the age of its snapshot in milliseconds
         */
        long loseAnEpoch(ObjLongConsumer<Node> atRollback) {
            Map<Node, SimulatedDisk> snapshots = snapshots(a, c);
            long snapshotMs = nodes.run.time.nowMs();
            nodes.changePrimary();
            nodes.append(10);
            nodes.settle();
            entriesOfB = SampleRecords.list(b.log());
            long lostEpoch = b.identity().epoch();
            nodes.nodes.forEach(Node::kill);
            snapshots.forEach((node, snapshot) -> {
                node.disk.revertTo(snapshot);
                atRollback.accept(node, nodes.run.time.nowMs() - snapshotMs);
                node.startIfDown();
            });
            nodes.append(1 + nodes.run.random.nextInt(15));
            return lostEpoch;
        }

        void assertBDiverged() {
            assertThat(SampleRecords.list(b.log())).isEqualTo(entriesOfB);
            assertThat(b.process().readiness().obstacle().orElseThrow()).contains("Diverged", "troubleshooting");
            assertThat(nodes.awaitPrimary()
                            .process()
                            .replication()
                            .status(b.member)
                            .orElseThrow()
                            .isDiverged())
                    .isTrue();
            nodes.append(1);
        }

        void assertNothingLost() {
            nodes.startAll();
            nodes.awaitEqualLogs();
            nodes.nodes.forEach(node -> nodes.assertHasAcknowledged(node, 0));
        }
    }
}
