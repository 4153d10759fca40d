package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An hour of each failure that a node retries by itself costs little, and the cluster works soon after its end. A new
 * retry loop needs a row here, or a like test beside its class if that is part of the server.
 */
@Tag("exhaustive")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a retry without any pause never lets time pass
class LastingFailureTest {

    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;

    /** An hour without a failure writes 480 kB, with the rewrites after trims. It reads 6 MB and runs 375,000 tasks. */
    private static final Limits USUAL = new Limits(100, 540_000, MINUTE_MS);

    private static final long MAX_READ_BYTES = 10_000_000;
    private static final long MAX_TASKS = 480_000;
    private static final long MAX_FAILED_INDEX_CALLS = 200;

    /** @param recoveryMs the time from the end of the failure until every node works */
    record Limits(int logLines, long writtenBytes, long recoveryMs) {}

    /** @param shows a part of a log line that proves the failure; empty if the failure is not logged */
    record Row(String title, String shows, Limits limits, Consumer<MeteredCluster> failure) {
        Row(String title, String shows, Consumer<MeteredCluster> failure) {
            this(title, shows, USUAL, failure);
        }

        @Override
        public String toString() {
            return title;
        }
    }

    static Stream<Row> failures() {
        return Stream.of(
                new Row(
                        "the index of streams cannot be saved",
                        "indexed on the heap",
                        cluster -> cluster.primary.streamIndex().setFull(true)),
                new Row(
                        "the index of streams cannot be read, also by the survey of consumers",
                        "The index of streams is not up to date",
                        cluster -> cluster.primary.streamIndex().setUnreadable(true)),
                new Row(
                        "each new index of streams is damaged",
                        "is built again from the log",
                        new Limits(150, 540_000, 16 * MINUTE_MS),
                        cluster -> cluster.secondary.streamIndex().setAlwaysDamaged(true)),
                new Row(
                        "the disks of the primary and a secondary are full, under retention",
                        "Retention cannot trim",
                        cluster -> {
                            cluster.primary.disk.files().needRoomToReplace();
                            cluster.secondary.disk.fill();
                            cluster.runFor(2_000); // otherwise the primary would hand over
                            cluster.primary.disk.fill();
                        }),
                new Row(
                        "a secondary's disk is full, so it refuses entries",
                        "attempt 1 failed",
                        cluster -> cluster.secondary.disk.fill()),
                new Row(
                        "forces fail, so the storage cannot be reopened",
                        "Storage has failed",
                        new Limits(100, 540_000, 3 * MINUTE_MS),
                        cluster -> cluster.secondary.disk.failForces()),
                new Row(
                        "the storage fails again after each reopening",
                        "Storage works again",
                        new Limits(600, 540_000, 3 * MINUTE_MS),
                        cluster -> cluster.whileFailing(250, () -> failUnlessFailed(cluster.secondary))),
                new Row("a disk has no room to apply an erasure", "still in this node's files", cluster -> {
                    SimulatedDisk files = cluster.secondary.disk.files();
                    files.reserve(files.usableBytes() - 4_000);
                    cluster.primary
                            .process()
                            .erasures()
                            .ofEntry(cluster.primary.committed() - 1, false, any -> {})
                            .append(new ErasureRequests.Cause("", ""));
                }),
                new Row("a disk hangs", "paused: no heartbeat", cluster -> cluster.secondary.disk.hang(HOUR_MS)),
                new Row("a repair has no source", "The damage is not repaired yet", cluster -> {
                    cluster.primary.kill();
                    cluster.other.kill();
                    cluster.damage(cluster.secondary);
                }),
                new Row(
                        "a repair cannot force its copy",
                        "The damage is not repaired yet",
                        new Limits(100, 540_000, 11 * MINUTE_MS),
                        cluster -> {
                            cluster.secondary.disk.failForces();
                            cluster.damage(cluster.secondary);
                        }),
                // About 200 repairs of four lines, and five more for each failure that a health poll meets.
                new Row(
                        "a disk damages each repaired file",
                        "is whole again",
                        new Limits(2_000, 740_000, 11 * MINUTE_MS),
                        cluster -> cluster.whileFailing(1_000, () -> cluster.damage(cluster.secondary))),
                new Row("a secondary is down", "is UNHEALTHY", cluster -> cluster.secondary.kill()),
                new Row(
                        "calls and heartbeats to a secondary are lost",
                        "is UNHEALTHY",
                        cluster -> cluster.block(cluster.primary, cluster.secondary)),
                new Row(
                        "a secondary cannot call the primary",
                        "Cannot call the primary",
                        cluster -> cluster.block(cluster.secondary, cluster.primary)),
                new Row("the primary has no quorum", "No quorum", cluster -> {
                    cluster.secondary.kill();
                    cluster.other.kill();
                }),
                new Row("no majority answers a pre-vote", "0 of 1 votes", cluster -> {
                    cluster.primary.kill();
                    cluster.other.kill();
                }),
                // Each election stores a vote, at most once in an election time-out.
                new Row(
                        "each election lacks the vote of a member whose disk hangs",
                        "votes missing",
                        new Limits(100, 1_180_000, MINUTE_MS),
                        cluster -> {
                            cluster.primary.kill();
                            cluster.other.disk.hang(HOUR_MS);
                            cluster.block(cluster.other, cluster.secondary); // or it might win first
                        }),
                new Row("a refill cannot be confirmed", "No quorum", cluster -> {
                    cluster.other.kill();
                    cluster.secondary.loseStorage();
                    cluster.secondary.startIfDown();
                }));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void shouldCostLittleForAnHourAndEndSoonAfterItsCause(Row row) {
        Quiet.run(() -> {
            try (MeteredCluster cluster = new MeteredCluster()) {
                row.failure().accept(cluster);
                MeteredCluster.Cost cost = cluster.runFor(HOUR_MS);

                assertThat(String.join("\n", cost.logLines())).contains(row.shows());
                assertThat(cost.logLines().size())
                        .as("log lines")
                        .isLessThan(row.limits().logLines());
                assertThat(cost.writtenBytes())
                        .as("written bytes")
                        .isLessThan(row.limits().writtenBytes());
                assertThat(cost.readBytes()).as("read bytes").isLessThan(MAX_READ_BYTES);
                assertThat(cost.failedIndexCalls())
                        .as("failed calls to the index")
                        .isLessThan(MAX_FAILED_INDEX_CALLS);
                assertThat(cost.tasks()).as("tasks").isLessThan(MAX_TASKS);

                cluster.heal();
                cluster.runFor(row.limits().recoveryMs());
                cluster.assertEveryNodeHasANewEntry();
            }
            return null;
        });
    }

    /** Lets forces fail only while the storage works, so each reopening succeeds. */
    private static void failUnlessFailed(Node node) {
        node.disk.heal();
        if (node.disk.storage().failure().isEmpty()) {
            node.disk.failForces();
        }
    }
}
