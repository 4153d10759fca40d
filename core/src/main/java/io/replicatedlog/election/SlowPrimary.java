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
 * got its epoch through a transfer and is slow in that period already, the transfer has not helped, and the next one waits much longer.
 * So does one that follows a failed attempt. Thread-safe: guarded by its own monitor.
 */
final class SlowPrimary {

    static final long GRACE_MS = 30_000;
    static final long LONG_PAUSE_MS = 600_000;

    private static final Logger LOG = Logger.getLogger(SlowPrimary.class.getName());

    private final Leadership.Settings settings;
    private final Leadership.Parts parts;
    private final Clock clock;

    private Optional<Epoch> epoch = Optional.empty();
    private long epochStartMs;
    private long notBeforeMs;

    /** When a primary last asked this node to take over. */
    private long requestedMs = Long.MIN_VALUE / 2;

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
            epochStartMs = nowMs;
            notBeforeMs = nowMs + GRACE_MS;
        }
        Optional<SlowNode> slow = parts.replication().slowNodes().stream()
                .filter(node -> node.member().equals(settings.self()))
                .findFirst();
        if (slow.isPresent() && !hasWarned) {
            LOG.warning("This primary is far slower than its secondaries: "
                    + slow.get().describe());
        }
        hasWarned = slow.isPresent();
        if (slow.isEmpty()) {
            return Optional.empty();
        }
        if (nowMs - epochStartMs < GRACE_MS && epochStartMs - requestedMs < GRACE_MS) {
            notBeforeMs = epochStartMs + LONG_PAUSE_MS;
        }
        if (!settings.replacesSlowPrimary()
                || nowMs < notBeforeMs
                || parts.log().holds().isInUse()) {
            return Optional.empty();
        }
        NodeSpeeds speeds = parts.replication().speeds();
        Optional<Member> next = members.stream()
                .filter(parts.replication()::isHealthyFollower)
                .filter(member -> speeds.isQuickerThan(slow.get(), member, members))
                .max(Comparator.comparingLong(parts.primaryLog()::held));
        if (next.isPresent()) {
            notBeforeMs = nowMs + LONG_PAUSE_MS; // counts only if this epoch goes on
            LOG.warning("This primary hands over to " + next.get() + ", because "
                    + slow.get().describe());
        }
        return next;
    }
}
