package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.speed.SlowNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The state of the rules after a step, for all other threads. Immutable. What ends with time has its deadline here, so that it ends
 * also if no step follows, as after a pause of the process.
 *
 * @param primaryReportedMs the last time at which another node has said that it has a primary
 * @param full the other nodes whose disks have no room
 */
record LeadershipView(
        Elections elections,
        long primaryReportedMs,
        boolean isPrimaryUnreachable,
        Set<Member> full,
        List<SlowNode> slowNodes,
        long stalledMs,
        LeadershipHistory history) {

    /**
     * @param followed the epoch whose further heartbeats change nothing but the timer
     * @param sender the primary whose heartbeats arrive, until {@code heardUntilMs}
     * @param candidacy the epoch for which this node stands
     * @param leading present from a won election until the rules have learned of the end of that epoch
     * @param lastPrimaryMs the last time at which there was a primary; before that, the start of the process
     * @param expectsUntilMs the end of the time in which a primary is likely to appear
     */
    record Elections(
            Optional<Epoch> followed,
            Optional<Member> sender,
            long heardUntilMs,
            OptionalLong candidacy,
            Optional<Sure> leading,
            long lastPrimaryMs,
            long expectsUntilMs,
            Optional<String> risk) {}

    /** The time in which a primary has no reason to suspect a successor. */
    record Sure(long fromMs, long untilMs) {}
}
