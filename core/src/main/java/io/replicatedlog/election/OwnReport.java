package io.replicatedlog.election;

import io.replicatedlog.heartbeat.RecentTimes;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.time.Clock;
import java.util.EnumSet;
import java.util.Set;

/** Measures this node, and writes its {@link NodeReport}. */
final class OwnReport {

    /** Some failures of an index show only on the primary. Two such nodes must not keep passing the leadership back. */
    private static final long IMPAIRED_MS = 600_000;

    private final Step step;
    private final Peers peers;
    private final ElectionRules elections;
    private final RecentTimes disk = new RecentTimes();
    private final RecentTimes process = new RecentTimes();

    private long impairedMs = Clock.LONG_AGO;
    private long sampledMs = Long.MIN_VALUE;

    OwnReport(Step step, Peers peers, ElectionRules elections) {
        this.step = step;
        this.peers = peers;
        this.elections = elections;
    }

    /** Notes how late a periodic tick is, and the fsync since the tick before, if there was one. */
    void measure(long lateMs) {
        Snapshot node = step.node();
        process.add(step.nowMs(), lateMs);
        // After a call has timed out on a slow disk, the primary pauses. The last fsync stands for that time too.
        if (node.storage().fsyncEndedMs() > sampledMs
                || !step.isPrimary() && node.batches().isBehind()) {
            disk.add(step.nowMs(), node.storage().fsyncMs());
        }
        sampledMs = Math.max(sampledMs, node.storage().fsyncEndedMs());
        impairedMs = node.storage().hasFailingIndex() ? step.nowMs() : impairedMs;
    }

    /** Returns whether this node's calls to the primary that it follows keep failing. */
    boolean isPrimaryUnreachable() {
        return !step.settings().isFixed()
                && elections
                        .sender()
                        .filter(primary -> peers.of(primary).failures() >= Peers.FAILURES)
                        .isPresent();
    }

    NodeReport write() {
        Snapshot node = step.node();
        boolean hasPrimary = elections.hasPrimary() && !isPrimaryUnreachable();
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        for (Flag flag : Flag.values()) {
            boolean isSet = switch (flag) {
                case PRIMARY -> node.epoch().isPresent();
                case FULL -> !node.storage().hasRoom();
                case UNSOUND ->
                    node.illness().isPresent()
                            || !node.identity().isComplete()
                            || node.storage().isDiverged();
                case IMPAIRED -> step.nowMs() - impairedMs < IMPAIRED_MS;
                case YIELDING -> elections.timer().yields();
                case STORING -> node.batches().isStoring();
                case WITHOUT_PRIMARY -> !hasPrimary;
                case OFFERS_TO_LEAD ->
                    !hasPrimary && peers.majorityMs(its -> its.has(Flag.WITHOUT_PRIMARY)) != Timing.UNKNOWN;
                case REACHES_MAJORITY -> peers.reachMajority();
            };
            if (isSet) {
                flags.add(flag);
            }
        }
        return new NodeReport(
                node.identity().node(),
                step.settings().self().url(),
                flags,
                node.storage().fsyncMs(),
                disk.timing(step.nowMs()),
                process.timing(step.nowMs()),
                peers.majorityMs(any -> true));
    }
}
