package io.replicatedlog.election;

import static java.util.logging.Level.WARNING;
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
 * <p>One object for each epoch.
 */
final class Standstill {

    /** With the timeout of one lost call, this is the time without progress after which the primary steps down. */
    private static final int TIMEOUTS = 3;

    /** The limit for entries that are on their way. It covers the attempts to send one message that needs 45 seconds. */
    private static final int LIMITS_ON_THE_WAY = 20;

    private final Step step;
    private final Peers peers;
    private final long limitMs;

    /** The highest offset that a majority has acknowledged in this epoch. */
    private long acknowledged;

    /** The last time at which that offset moved, or nothing waited for it. Only for {@link #stalledMs}. */
    private long committingMs;

    /** The last time without a reason to step down, and the last at which entries were on their way. */
    private long excusedMs;

    private long onTheWayMs;

    private long tickMs;
    private boolean isStalled;

    /** What each other member had acknowledged at the last tick. */
    private Map<Member, Long> held = Map.of();

    Standstill(Step step, Peers peers) {
        long nowMs = step.nowMs();
        this.step = step;
        this.peers = peers;
        this.limitMs = TIMEOUTS * step.settings().timeoutMs() + step.settings().callTimeoutMs();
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
    boolean isTooLong(boolean wasPaused) {
        long nowMs = step.nowMs();
        long pausedMs = wasPaused ? nowMs - tickMs : 0;
        committingMs += pausedMs;
        excusedMs += pausedMs;
        tickMs = nowMs;
        List<Member> others = peers.others();
        int needed = peers.majority() - 1;
        long end = step.storage().end();
        long reached = others.stream()
                .map(peers::held)
                .sorted(Comparator.reverseOrder())
                .limit(needed)
                .reduce(step.epoch().durable(), Math::min);
        boolean hasMoved = reached > acknowledged;
        acknowledged = Math.max(acknowledged, reached);
        boolean entriesWait = step.epoch().committed() < end;
        committingMs = hasMoved || !entriesWait ? nowMs : committingMs;
        if (stalledMs() > 0 && !isStalled) {
            step.log(
                    WARNING,
                    "The log commits nothing: a majority has acknowledged nothing beyond offset " + acknowledged
                            + ". Check the secondaries, and the network between the nodes, also its MTU");
        }
        isStalled = stalledMs() > 0;

        long done = Math.min(reached + 1, end);
        List<Member> finished = others.stream()
                .filter(other -> follows(other) && !peers.isFull(other) && peers.held(other) >= done)
                .toList();
        boolean isIdle = !entriesWait && step.epoch().isEstablished() && finished.size() >= needed;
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
        held = others.stream().collect(toMap(other -> other, peers::held));
        return needed > 0
                && others.stream().noneMatch(other -> peers.reports(other, NodeReport::canLead))
                && others.stream()
                        .filter(other -> peers.secondary(other).isHealthy())
                        .sorted(Comparator.comparing(held::get, Comparator.reverseOrder()))
                        .skip(needed - 1)
                        .findFirst()
                        .filter(last ->
                                held.get(last) > before.getOrDefault(last, 0L) && held.get(last) <= acknowledged)
                        .isPresent();
    }

    private boolean follows(Member member) {
        return peers.secondary(member).follows() && !peers.secondary(member).isSilent();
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
                : peers.secondary(member).isHealthy();
    }

    /** The time for which entries have waited without any progress, if that is long enough to be a fault; otherwise 0. */
    long stalledMs() {
        return step.nowMs() - committingMs >= limitMs ? step.nowMs() - committingMs : 0;
    }

    long acknowledged() {
        return acknowledged;
    }
}
