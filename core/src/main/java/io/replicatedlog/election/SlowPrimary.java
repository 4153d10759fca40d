package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.speed.NodeSpeeds;
import io.replicatedlog.speed.SlowNode;
import io.replicatedlog.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.logging.Logger;

/**
 * Decides whether a primary that stays far slower than its secondaries transfers its leadership, and to which one. Every write concern
 * includes the primary, so a slow one slows every append.
 *
 * <p>The danger is a cluster that keeps changing its primary. So an epoch has a grace period, in which a cold JVM warms up. If the node
 * got its epoch through a transfer and is slow at the end of that period, the transfer has not helped, and the next one waits much longer.
 * And whatever happens, a node makes at most two attempts in that longer time. Thread-safe: guarded by its own monitor.
 */
final class SlowPrimary {

    private static final long GRACE_MS = 30_000;
    private static final long LONG_PAUSE_MS = 600_000;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;
    private static final Logger LOG = Logger.getLogger(SlowPrimary.class.getName());

    private final Leadership.Settings settings;
    private final Leadership.Parts parts;
    private final Clock clock;

    private Optional<Epoch> epoch = Optional.empty();
    private long notBeforeMs;

    /** Set from the start of an epoch that a transfer has begun until the end of its grace period. */
    private boolean isOnTrial;

    /** The times of this node's last two attempts, in any epoch. */
    private long lastAttemptMs = LONG_AGO;

    private long earlierAttemptMs = LONG_AGO;

    /** The end of the log at the previous check. A successor must hold that much, or the transfer would wait for it. */
    private long endBefore;

    /** When a primary last asked this node to take over. */
    private long requestedMs = LONG_AGO;

    /** Set from the warning about this node's slowness until its end. */
    private boolean hasWarned;

    SlowPrimary(Leadership.Settings settings, Leadership.Parts parts, Clock clock) {
        this.settings = settings;
        this.parts = parts;
        this.clock = clock;
    }

    /** A primary has asked this node to take over. */
    synchronized void requested() {
        requestedMs = clock.nowMs();
    }

    /**
     * Called periodically on the primary.
     *
     * @return the quick member that holds most of the log, to which the caller must transfer the leadership now
     */
    synchronized Optional<Member> successor(Epoch current, List<Member> members) {
        long nowMs = clock.nowMs();
        if (!epoch.equals(Optional.of(current))) {
            epoch = Optional.of(current);
            isOnTrial = nowMs - requestedMs < GRACE_MS;
            notBeforeMs = nowMs + GRACE_MS;
        }
        long caughtUp = endBefore;
        endBefore = parts.log().end();
        Optional<SlowNode> slow = parts.replication().slowNodes().stream()
                .filter(node -> node.member().equals(settings.self()))
                .findFirst();
        if (slow.isPresent() && !hasWarned) {
            LOG.warning("This primary is far slower than its secondaries: "
                    + slow.get().describe());
        }
        hasWarned = slow.isPresent();
        if (isOnTrial && nowMs >= notBeforeMs) {
            isOnTrial = false;
            notBeforeMs += slow.isPresent() ? LONG_PAUSE_MS : 0;
        }
        boolean mustWait = nowMs < notBeforeMs || nowMs - earlierAttemptMs < LONG_PAUSE_MS;
        if (slow.isEmpty()
                || !settings.replacesSlowPrimary()
                || mustWait
                || parts.log().holds().isInUse()) {
            return Optional.empty();
        }
        NodeSpeeds speeds = parts.replication().speeds();
        Optional<Member> next = members.stream()
                .filter(parts.replication()::isHealthyFollower)
                .filter(member -> parts.primaryLog().held(member) >= caughtUp)
                .filter(member -> speeds.isQuickerThan(slow.get(), member, members))
                .max(Comparator.comparingLong(parts.primaryLog()::held));
        if (next.isPresent()) {
            earlierAttemptMs = lastAttemptMs;
            lastAttemptMs = nowMs;
            notBeforeMs = lastAttemptMs + GRACE_MS; // counts only if this epoch goes on
            LOG.warning("This primary hands over to " + next.get() + ", because "
                    + slow.get().describe());
        }
        return next;
    }
}
