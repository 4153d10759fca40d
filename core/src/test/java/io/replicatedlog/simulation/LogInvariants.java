package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Log;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.reading.ReadLevel;
import java.util.List;

/** The invariants of one node's log: its start only rises, and clients and new epochs see only complete appends. */
final class LogInvariants {

    private final Node node;
    private final Cluster cluster;
    private final Run run;

    /** The lowest start that the log may have. */
    private long lowestStart;

    /** The highest start that the log has had. */
    private long highestStart;

    /** The offsets at which an append was last found to end. */
    private List<Long> checkedEnds = List.of();

    /** The epoch of this node whose start was last checked. */
    private Epoch checkedEpoch;

    /** Set once the node is complete, until its storage is lost, damaged or an older copy. */
    private boolean staysComplete;

    LogInvariants(Node node, Cluster cluster, Run run) {
        this.node = node;
        this.cluster = cluster;
        this.run = run;
    }

    /** Allows the log to start lower, because its storage is lost, damaged or an older copy. */
    void storageLost() {
        lowestStart = 0;
        staysComplete = false;
    }

    /** Checks the log after each step. */
    void check() {
        run.invariants.check(this::checkEndsOfAppends);
        if (!node.disk.isDamaged()) { // a log that cannot be opened has no start
            run.invariants.check(this::checkStart);
        }
        run.invariants.check(this::checkRetention);
    }

    /** Checks that no crash makes a node incomplete, and that no loss on a minority makes a node diverge. */
    void checkNoFalseAlarm() {
        run.invariants.check(() -> {
            node.disk.storage().divergence().cause().ifPresent(why -> {
                throw new AssertionError(node + ": " + why);
            });
            if (staysComplete && !node.disk.isComplete()) {
                throw new AssertionError(node + " is incomplete, but has lost nothing");
            }
            staysComplete = !run.kind.isInMemory() && node.disk.isComplete() && !node.disk.hasEverLostEntries();
        });
    }

    /** Checks that an append ends at the committed offset, and at the end of the log that clients can read. */
    private void checkEndsOfAppends() {
        List<Long> ends =
                List.of(node.readableEnd(ReadLevel.LOCAL), node.readableEnd(ReadLevel.COMMITTED), node.committed());
        if (!ends.equals(checkedEnds)) {
            checkedEnds = ends;
            ends.forEach(this::checkEndOfAppend);
        }
    }

    private void checkEndOfAppend(long end) {
        Log log = node.log();
        if (end > log.start() && end <= log.end()) {
            String last = cluster.archive.messageOf(log.read(end - 1, 1, 1).entryAt(end - 1));
            assertThat(Attempt.following(last))
                    .as("messages of the same append after offset %d, where a part of the log of %s ends", end, node)
                    .isZero();
        }
    }

    /** Checks that the log never starts lower than before, or above the committed offset. */
    private void checkStart() {
        long lowest = lowestStart;
        lowestStart = node.log().start();
        if (lowestStart < lowest || lowestStart > node.committed()) { // AssertJ is too slow for each step
            throw new AssertionError("The log of " + node + " starts at " + lowestStart + ", not between " + lowest
                    + " and " + node.committed());
        }
    }

    /** Checks that a primary that trims its log keeps what the settings require, also after jumps of clocks. */
    private void checkRetention() {
        long start = node.log().start();
        if (start > highestStart) {
            highestStart = start;
            if (node.isPrimary()) {
                assertThat(node.log().sizeInBytes())
                        .as("bytes that %s keeps from offset %d on", node, start)
                        .isGreaterThanOrEqualTo(cluster.retention.bytes().orElse(0));
                assertThat(cluster.archive.ageMs(start - 1, run.time.nowMs()))
                        .as("the age of the newest entry that %s has trimmed below offset %d", node, start)
                        .isGreaterThanOrEqualTo(cluster.retention.ms().orElse(0));
            }
        }
    }

    /** Checks that the log consists of complete appends where an epoch of this node starts. */
    void checkStartOfEpoch(Batch batch) {
        run.invariants.check(() -> {
            if (batch.start() >= node.log().start() && !batch.currentEpoch().equals(checkedEpoch)) {
                checkedEpoch = batch.currentEpoch();
                int left = 0;
                for (String message : node.messages(batch.start())) {
                    int following = Attempt.following(message);
                    assertThat(following)
                            .as("messages that follow \"%s\" in its append where %s starts", message, checkedEpoch)
                            .isEqualTo(left > 0 ? left - 1 : following);
                    left = following;
                }
                assertThat(left)
                        .as("missing messages of the last append where %s starts", checkedEpoch)
                        .isZero();
            }
        });
    }
}
