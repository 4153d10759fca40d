package io.replicatedlog.heartbeat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.List;
import java.util.OptionalInt;
import java.util.logging.Logger;

/**
 * Turns {@link ReadOnlyMode} on when the quorum is lost, and off when it is back. A secondary counts while it follows
 * this epoch and is not unhealthy. One late heartbeat therefore does not cost the quorum, and a secondary that answers
 * heartbeats but refuses entries does not count.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class QuorumWatch {

    private static final Logger LOG = Logger.getLogger(QuorumWatch.class.getName());

    private final OptionalInt configured;
    private final ReadOnlyMode readOnlyMode;

    /** @param configured the number of healthy nodes that are needed; empty for a majority */
    public QuorumWatch(OptionalInt configured, ReadOnlyMode readOnlyMode) {
        this.configured = configured;
        this.readOnlyMode = readOnlyMode;
    }

    /**
     * Updates the read-only mode.
     *
     * @param nodes the number of members
     * @param secondaries the number of secondaries that follow this epoch and are not unhealthy
     * @param full those among them whose disks have no room
     */
    public synchronized void judge(int nodes, int secondaries, List<Member> full) {
        Quorum quorum = Quorum.of(nodes, configured);
        if (quorum.isMetWith(secondaries) && !quorum.isMetWith(secondaries - full.size())) {
            String why = "no quorum has room: the disks of " + full + " are full; free disk space, or trim the log";
            if (readOnlyMode.enter(Cause.ROOM, why)) {
                LOG.warning(() -> "Appends are refused, because " + why);
            }
        } else if (readOnlyMode.leave(Cause.ROOM)) {
            LOG.info("The disks of the secondaries no longer prevent appends");
        }
        if (quorum.isMetWith(secondaries)) {
            if (readOnlyMode.leave(Cause.QUORUM)) {
                LOG.info(() -> "Quorum: " + count(quorum, secondaries) + "; "
                        + readOnlyMode
                                .reason()
                                .map(why -> "still read-only: " + why)
                                .orElse("accepting appends"));
            }
        } else if (readOnlyMode.enter(Cause.QUORUM, "no quorum: " + count(quorum, secondaries))) {
            LOG.warning(() -> "No quorum, appends are refused: " + count(quorum, secondaries));
        }
    }

    private static String count(Quorum quorum, int secondaries) {
        return (1 + secondaries) + " of " + quorum.nodes() + " nodes are healthy and follow, " + quorum.required()
                + " needed";
    }
}
