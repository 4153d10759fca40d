package io.replicatedlog.election;

import io.replicatedlog.heartbeat.RecentTimes;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.secondary.FsyncTime.Fsync;
import io.replicatedlog.time.Clock;
import java.util.EnumSet;
import java.util.Set;

/** Measures this node, and writes its {@link NodeReport}. Thread-safe: its own monitor guards the measurements, and nothing else. */
final class OwnReport {

    /** Some failures of an index show only on the primary. Two such nodes must not keep passing the leadership back. */
    private static final long IMPAIRED_MS = 600_000;

    private final Leadership.Settings settings;
    private final Leadership.Parts parts;
    private final Peers peers;
    private final Clock clock;
    private final RecentTimes disk = new RecentTimes();
    private final RecentTimes process = new RecentTimes();

    private volatile long dueMs = Long.MAX_VALUE / 2;
    private volatile long impairedMs = Clock.LONG_AGO;
    private long sampledMs = Long.MIN_VALUE;

    OwnReport(Leadership.Settings settings, Leadership.Parts parts, Peers peers, Clock clock) {
        this.settings = settings;
        this.parts = parts;
        this.peers = peers;
        this.clock = clock;
    }

    /** Runs a periodic tick. Notes how late it is, and the fsync since the tick before, if there was one. */
    void timing(Runnable tick) {
        // After a call has timed out on a slow disk, the primary pauses. The last fsync stands for that time too.
        boolean isBehind = parts.primaryLog().currentEpoch().isEmpty()
                && parts.replica().status().lag().orElse(0) > 0;
        sample(parts.replica().fsyncs().last(), isBehind);
        if (parts.hasFailingIndex().getAsBoolean()) {
            impairedMs = clock.nowMs();
        }
        try {
            tick.run();
        } finally {
            dueMs = clock.nowMs() + settings.tickMs();
        }
    }

    private synchronized void sample(Fsync last, boolean isBehind) {
        process.add(clock.nowMs(), Math.max(0, clock.nowMs() - dueMs));
        if (last.endedMs() > sampledMs || isBehind) {
            disk.add(clock.nowMs(), perBatchMs(last));
        }
        sampledMs = Math.max(sampledMs, last.endedMs());
    }

    /** The time of the last fsync. */
    long fsyncMs() {
        return perBatchMs(parts.replica().fsyncs().last());
    }

    /** A primary fsyncs a large request at once, and a secondary batch by batch. Only the time for one batch can be compared. */
    private long perBatchMs(Fsync fsync) {
        return fsync.ms() * settings.maxBatchBytes() / Math.max(settings.maxBatchBytes(), fsync.bytes());
    }

    /** @param hasPrimary whether this node has a primary that it can call, or is one with a quorum */
    NodeReport write(boolean hasPrimary, boolean yields) {
        Identity own = parts.identity().load();
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        for (Flag flag : Flag.values()) {
            boolean isSet = switch (flag) {
                case PRIMARY -> parts.primaryLog().currentEpoch().isPresent();
                case FULL -> !parts.hasRoom().getAsBoolean();
                case UNSOUND ->
                    parts.livenessFailure().get().isPresent()
                            || !own.isComplete()
                            || parts.isDiverged().getAsBoolean();
                case IMPAIRED -> clock.nowMs() - impairedMs < IMPAIRED_MS;
                case YIELDING -> yields;
                case STORING -> parts.replica().work().isUnderWay();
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
                own.node(),
                settings.self().url(),
                flags,
                fsyncMs(),
                timing(disk),
                timing(process),
                peers.majorityMs(any -> true));
    }

    private synchronized Timing timing(RecentTimes times) {
        return times.timing(clock.nowMs());
    }
}
