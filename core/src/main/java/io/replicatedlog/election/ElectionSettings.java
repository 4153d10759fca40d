package io.replicatedlog.election;

import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Sites;
import java.util.Optional;

/**
 * The settings of a node that concern its leadership.
 *
 * @param self the URL of this node
 * @param configured the configured members; empty if there are none
 * @param sites tell a standby node from one that is not a member by mistake
 * @param createsLog whether this node may create a log where no member has one
 * @param forbidsEmptyLog whether such a log must begin with restored entries
 * @param isFixed whether only the node that creates the log can be the primary: nodes that forget their votes must not vote
 * @param isAutomatic whether every node starts elections by itself; else only the one that may create a log
 * @param replacesSlowPrimary whether {@link SlowPrimary} may transfer the leadership, if elections are automatic
 * @param timeoutMs the election timeout
 * @param callTimeoutMs the timeout of a call to another node
 * @param maxBatchBytes the largest batch, and the largest fetch of a log
 */
public record ElectionSettings(
        Member self,
        Optional<Members> configured,
        Sites sites,
        boolean createsLog,
        boolean forbidsEmptyLog,
        boolean isFixed,
        boolean isAutomatic,
        boolean replacesSlowPrimary,
        long timeoutMs,
        long callTimeoutMs,
        int maxBatchBytes) {

    /** The time between two ticks. A primary sends heartbeats at its ticks, so one lost heartbeat starts no election. */
    long tickMs() {
        return Math.max(1, timeoutMs / 8);
    }

    /** The time between two pings of a secondary to its primary. Speeds are measured by the second. */
    long pingMs() {
        return Math.max(tickMs(), Math.min(timeoutMs, 1_000));
    }
}
