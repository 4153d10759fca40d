package io.replicatedlog.election;

import static java.util.stream.Collectors.toMap;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * A primary leads only while it makes progress. If entries wait, or no majority follows it, and the offset that a majority has
 * acknowledged stands still, it steps down, whatever the cause. Three things delay that:
 *
 * <ul>
 *   <li>The secondaries report that the entries are on their way, over a thin link or onto a slow disk. Even that wait has a limit.
 *   <li>A secondary that the majority needs is catching up with that offset, which was reached with a node that has failed since.
 *   <li>No other member is known that could do better, as when this one is cut off. The primary then stays, and says that it commits nothing.
 * </ul>
 *
 * <p>One object for each epoch. Not thread-safe: guarded by the monitor of {@link Tenure}.
 */
final class Standstill {

    /** With the timeout of one lost call, this is the time without progress after which the primary steps down. */
    private static final int TIMEOUTS = 3;

    /** The limit for entries that are on their way. It covers the attempts to send one message that needs 45 seconds. */
    private static final int LIMITS_ON_THE_WAY = 20;

    private final Leadership.Parts parts;
    private final Peers peers;
    private final long timeoutMs;
    private final long limitMs;

    /** The highest offset that a majority has acknowledged in this epoch. */
    private long acknowledged;

    /** The last time at which that offset moved, or nothing waited for it. Only for {@link #stalledMs}. */
    private long committingMs;

    /** The last time without a reason to step down, and the last at which entries were on their way. */
    private long excusedMs;

    private long onTheWayMs;

    private long tickMs;

    /** What each other member had acknowledged at the last tick. */
    private Map<Member, Long> held = Map.of();

    Standstill(Leadership.Settings settings, Leadership.Parts parts, Peers peers, long nowMs) {
        this.parts = parts;
        this.peers = peers;
        this.timeoutMs = settings.timeoutMs();
        this.limitMs = TIMEOUTS * timeoutMs + settings.callTimeoutMs();
        this.committingMs = nowMs;
        this.excusedMs = nowMs;
        this.tickMs = nowMs;
    }

    /**
     * Called at each tick.
     *
     * @param wasPaused whether this process has been paused. That time does not count, because it could send nothing
     * @return whether the primary must step down
     */
    boolean isTooLong(long nowMs, boolean wasPaused) {
        long pausedMs = wasPaused ? nowMs - tickMs : 0;
        committingMs += pausedMs;
        excusedMs += pausedMs;
        tickMs = nowMs;
        List<Member> others = peers.others();
        int needed = peers.majority() - 1;
        long end = parts.log().end();
        long reached = others.stream()
                .map(parts.primaryLog()::held)
                .sorted(Comparator.reverseOrder())
                .limit(needed)
                .reduce(parts.log().durable(), Math::min);
        boolean hasMoved = reached > acknowledged;
        acknowledged = Math.max(acknowledged, reached);
        boolean entriesWait = parts.primaryLog().committed() < end;
        committingMs = hasMoved || !entriesWait ? nowMs : committingMs;

        long done = Math.min(reached + 1, end);
        List<Member> finished = others.stream()
                .filter(other -> follows(other)
                        && !peers.reports(other, its -> its.has(Flag.FULL))
                        && parts.primaryLog().held(other) >= done)
                .toList();
        boolean isIdle = !entriesWait && parts.primaryLog().isEstablished() && finished.size() >= needed;
        if (isCatchingUp(others, needed)
                || hasMoved
                || isIdle
                || others.stream().noneMatch(this::mayDoBetter)) {
            excusedMs = nowMs;
        }
        if (others.stream()
                        .filter(other -> finished.contains(other) || peers.reports(other, Standstill::isStoring))
                        .count()
                >= needed) {
            onTheWayMs = nowMs;
        }
        return nowMs - Math.max(excusedMs, onTheWayMs) >= limitMs || nowMs - excusedMs >= LIMITS_ON_THE_WAY * limitMs;
    }

    /**
     * Returns whether the last of the healthy secondaries that a majority needs is behind, and has come closer since the last tick.
     * That is no excuse if the others could do without this node.
     */
    private boolean isCatchingUp(List<Member> others, int needed) {
        Map<Member, Long> before = held;
        held = others.stream().collect(toMap(other -> other, parts.primaryLog()::held));
        return needed > 0
                && others.stream().noneMatch(other -> peers.reports(other, NodeReport::canLead))
                && others.stream()
                        .filter(parts.replication()::isHealthy)
                        .sorted(Comparator.comparing(held::get, Comparator.reverseOrder()))
                        .skip(needed - 1)
                        .findFirst()
                        .filter(last ->
                                held.get(last) > before.getOrDefault(last, 0L) && held.get(last) <= acknowledged)
                        .isPresent();
    }

    private boolean follows(Member member) {
        return parts.primaryLog().isFollowedBy(member) && !parts.replication().isOverdue(member, timeoutMs);
    }

    private static boolean isStoring(NodeReport report) {
        return report.has(Flag.STORING) && report.isFit();
    }

    /** A member that is alive, but whose report does not arrive, is assumed to be fit. */
    private boolean mayDoBetter(Member member) {
        return peers.responds(member)
                ? peers.reports(
                        member,
                        report -> report.isFit() && report.has(Flag.REACHES_MAJORITY) || report.has(Flag.PRIMARY))
                : parts.replication().isHealthy(member);
    }

    /** The time for which entries have waited without any progress, if that is long enough to be a fault; otherwise 0. */
    long stalledMs(long nowMs) {
        return nowMs - committingMs >= limitMs ? nowMs - committingMs : 0;
    }

    long acknowledged() {
        return acknowledged;
    }
}
