package io.replicatedlog.election;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Sites;

/**
 * The rule that protects restored entries. A log can begin with entries that only its first primary holds, although they count as
 * committed. A majority of the other members has acknowledged nothing that it lacks, and would elect a primary without them. So a
 * log can win an election only once it has matched an epoch, because the log of each epoch starts with those entries.
 *
 * <p>If the log began empty, a node matches it with the first heartbeat.
 */
public final class FirstCopy {

    /** Why a node whose copy is unfinished is not ready, and serves no reads. */
    public static final String NOT_READY = "This node has not finished its first copy of the log, and may lack restored"
            + " entries. The copy continues whenever a node with the whole log is running";

    private FirstCopy() {}

    /** @param matched as {@link LogPosition#matched} */
    static boolean isFinished(long matched) {
        return matched > 0;
    }

    /** Returns whether a member has heard from a primary, and lacks entries that it has never had. A resync after a loss is not meant. */
    public static boolean isUnfinishedAt(Identity node) {
        return node.isComplete() && node.primary().isPresent() && !isFinished(node.matched());
    }

    /** As {@link #isUnfinishedAt(Identity)}, or a standby node has not caught up since it was empty or overtaken by a trim. */
    public static boolean isUnfinishedAt(Identity node, Sites sites) {
        return isUnfinishedAt(node) || !node.isComplete() && sites.isStandby(node);
    }

    /** Why no node can lead while all copies are unfinished, and what an operator can do. */
    static String obstacle(Members members) {
        return "no voter has finished its first copy of the log, so each may lack restored entries. Start or reconnect "
                + members.list().get(0)
                + ", and the copy resumes. If its data is lost, repeat the restore on all nodes";
    }
}
