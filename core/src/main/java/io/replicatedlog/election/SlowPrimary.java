package io.replicatedlog.election;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.speed.SlowNode;
import io.replicatedlog.time.Clock;
import java.util.Optional;

/**
 * Decides when a primary that stays far slower than its secondaries may transfer its leadership. Every write concern includes the
 * primary, so a slow one slows every append.
 *
 * <p>The danger is a cluster that keeps changing its primary. So an epoch has a grace period, in which a cold JVM warms up. If the node
 * has replaced a slow primary and is slow itself at the end of that period, the transfer has not helped, and the next one waits much
 * longer. And whatever happens, a node makes at most two attempts in that longer time.
 */
final class SlowPrimary {

    private static final long GRACE_MS = 30_000;
    private static final long LONG_PAUSE_MS = 600_000;

    private final Step step;

    private Optional<Epoch> epoch = Optional.empty();
    private long notBeforeMs;

    /** Set from the start of an epoch that has replaced a slow primary until the end of its grace period. */
    private boolean isOnTrial;

    /** Set in an epoch that has not replaced a slow primary, until its first attempt. */
    private boolean mayHurry;

    /** The times of this node's last two attempts, in any epoch. */
    private long lastAttemptMs = Clock.LONG_AGO;

    private long earlierAttemptMs = Clock.LONG_AGO;

    /** When a slow primary last asked this node to take over. */
    private long requestedMs = Clock.LONG_AGO;

    /** Set from the warning about this node's slowness until its end. */
    private boolean hasWarned;

    SlowPrimary(Step step) {
        this.step = step;
    }

    /** A slow primary has asked this node to take over. */
    void requested() {
        requestedMs = step.nowMs();
    }

    /**
     * Called periodically on the primary.
     *
     * @param slow this node, if it is slow
     * @param isFarBehind whether entries wait for many seconds. Their clients cannot wait for a warm-up, unless a transfer has just failed to help
     */
    boolean mayGo(Epoch current, long startMs, Optional<SlowNode> slow, boolean isFarBehind) {
        long nowMs = step.nowMs();
        if (!epoch.equals(Optional.of(current))) {
            epoch = Optional.of(current);
            isOnTrial = startMs - requestedMs < GRACE_MS;
            mayHurry = !isOnTrial;
            notBeforeMs = startMs + GRACE_MS;
        }
        if (slow.isPresent() && !hasWarned) {
            step.log(
                    WARNING,
                    "This primary is far slower than its secondaries: "
                            + slow.get().describe());
        }
        hasWarned = slow.isPresent();
        if (isOnTrial && nowMs >= notBeforeMs) {
            isOnTrial = false;
            notBeforeMs += slow.isPresent() ? LONG_PAUSE_MS : 0;
        }
        boolean isUrgent = isFarBehind && mayHurry;
        return step.settings().replacesSlowPrimary()
                && (nowMs >= notBeforeMs || isUrgent)
                && nowMs - earlierAttemptMs >= LONG_PAUSE_MS;
    }

    void attempted() {
        mayHurry = false;
        earlierAttemptMs = lastAttemptMs;
        lastAttemptMs = step.nowMs();
        notBeforeMs = lastAttemptMs + GRACE_MS; // counts only if this epoch goes on
    }
}
