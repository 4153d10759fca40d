package io.replicatedlog.election;

import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;

/**
 * The rule that protects restored entries. A log can begin with entries that only its first primary holds, although they count as
 * committed. A majority of the other members has acknowledged nothing that it lacks, and would elect a primary without them. So a
 * log can win an election only once it has matched an epoch, because the log of each epoch starts with those entries.
 *
 * <p>If the log began empty, a node matches it with the first heartbeat.
 */
final class FirstCopy {

    /** Why a node whose copy is unfinished is not ready. */
    static final String NOT_READY =
            "This node has not finished its first copy of the log, and may lack restored entries";

    private FirstCopy() {}

    /** @param matched as {@link LogPosition#matched} */
    static boolean isFinished(long matched) {
        return matched > 0;
    }

    /** Why no node can lead while all copies are unfinished, and what an operator can do. */
    static String obstacle(Members members) {
        return "no voter has finished its first copy of the log, so each may lack restored entries. Start or reconnect "
                + members.list().get(0)
                + ", and the copy resumes. If its data is lost, repeat the restore on all nodes";
    }
}
