package io.replicatedlog.election;

import static java.util.stream.Collectors.toMap;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.speed.NodeSpeeds;
import io.replicatedlog.speed.SlowNode;
import io.replicatedlog.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Decides how long this node stays the primary of one epoch, and who follows it. Apart from a higher epoch and its own ill health, a
 * primary goes for these reasons:
 *
 * <ol>
 *   <li>It makes no progress ({@link Standstill}). It steps down, and the others elect one of themselves.
 *   <li>Its disk is full, one of its indexes fails, a majority cannot call it, it stays far slower than the others ({@link SlowPrimary}), or its process stops. It
 *       transfers its leadership to the {@link #successor}.
 * </ol>
 *
 * <p>Thread-safe: guarded by its own monitor. Under it, no method waits for the disk or another node.
 */
final class Tenure {

    /** The records need so many periods to show whether the others can call a new primary. A failed transfer is followed by as many. */
    private static final int QUIET_PERIODS = 3;

    private static final Logger LOG = Logger.getLogger(Tenure.class.getName());

    private final Epoch epoch;
    private final Leadership.Settings settings;
    private final Leadership.Parts parts;
    private final Peers peers;
    private final Supplier<NodeReport> own;
    private final SlowPrimary slowPrimary;
    private final Clock clock;
    private final long startMs;
    private final Standstill standstill;
    private final LinkLoad load;

    /** The start of the epoch, or the end of the last transfer. */
    private long quietSinceMs;

    /** The time of the last look for a reason to transfer, and the ends of the log at the last two. */
    private long lookedMs;

    private long lastEnd;
    private long earlierEnd;

    private boolean isStalled;

    /** The looks in a row at which an index has failed. A short failure passes, or shows in the reports of the others too. */
    private int failingLooks;

    /** A decision to leave office. */
    sealed interface Verdict {}

    record StepDown(String why) implements Verdict {}

    record Transfer(Member to, String why, boolean isForSlowness) implements Verdict {}

    Tenure(
            Epoch epoch,
            Leadership.Settings settings,
            Leadership.Parts parts,
            Peers peers,
            Supplier<NodeReport> own,
            SlowPrimary slowPrimary,
            Clock clock) {
        this.epoch = epoch;
        this.settings = settings;
        this.parts = parts;
        this.peers = peers;
        this.own = own;
        this.slowPrimary = slowPrimary;
        this.clock = clock;
        this.startMs = clock.nowMs();
        this.standstill = new Standstill(settings, parts, peers, startMs);
        this.load = new LinkLoad(parts, peers);
        this.lookedMs = startMs;
        this.quietSinceMs = startMs;
    }

    Epoch epoch() {
        return epoch;
    }

    long ageMs() {
        return clock.nowMs() - startMs;
    }

    /**
     * Called at each tick. Without automatic failover the primary stays, because no other node would take its place.
     *
     * @param mayTransfer false while a transfer is in progress
     */
    synchronized Optional<Verdict> tick(boolean wasPaused, boolean mayTransfer) {
        long nowMs = clock.nowMs();
        boolean isStuck = standstill.isTooLong(nowMs, wasPaused);
        boolean wasStalled = isStalled;
        isStalled = standstill.stalledMs(nowMs) > 0;
        load.sample(nowMs, standstill.acknowledged(), !isStalled);
        if (isStalled && !wasStalled) {
            LOG.warning("The log commits nothing: a majority has acknowledged nothing beyond offset "
                    + standstill.acknowledged()
                    + ". Check the secondaries, and the network between the nodes, also its MTU");
        }
        if (!settings.isAutomatic()) {
            return Optional.empty();
        }
        if (isStuck) {
            return Optional.of(new StepDown("a majority has acknowledged nothing beyond offset "
                    + standstill.acknowledged() + " of " + parts.log().end()
                    + ". Check this node's network, also its MTU, its disk and its threads"));
        }
        quietSinceMs = mayTransfer ? quietSinceMs : nowMs;
        if (nowMs - lookedMs < settings.pingMs()) {
            return Optional.empty();
        }
        lookedMs = nowMs;
        earlierEnd = lastEnd;
        lastEnd = parts.log().end();
        failingLooks = parts.hasFailingIndex().getAsBoolean() ? failingLooks + 1 : 0;
        boolean isReady =
                parts.primaryLog().isEstablished() && nowMs - quietSinceMs >= QUIET_PERIODS * settings.pingMs();
        return isReady ? ifUnreachable().or(this::ifFull).or(this::ifImpaired).or(this::ifSlow) : Optional.empty();
    }

    private Optional<Verdict> ifUnreachable() {
        return successor(member -> peers.reports(member, report -> report.canLead() && report.has(Flag.OFFERS_TO_LEAD)))
                .map(to -> new Transfer(
                        to,
                        "a majority of the members cannot call this node. Check its port, its certificate and the network, also its MTU",
                        false));
    }

    /** The primary learns of other full disks sooner than the secondaries do. About a node that it does not reach, they know more. */
    private Optional<Verdict> ifFull() {
        long withRoom = peers.others().stream()
                .filter(other -> !peers.reports(other, its -> its.has(Flag.FULL)))
                .count();
        return successor(member -> !parts.hasRoom().getAsBoolean() && withRoom >= peers.majority() && canLead(member))
                .map(to -> new Transfer(to, "its disk is full", false));
    }

    private Optional<Verdict> ifImpaired() {
        return successor(member -> failingLooks > QUIET_PERIODS && canLead(member) && !isImpaired(member))
                .map(to -> new Transfer(to, "its index of streams or idempotency keys fails", false));
    }

    /** Behind a link that cannot carry the load, no secondary catches up until the transfer stops the appends. */
    private Optional<Verdict> ifSlow() {
        NodeSpeeds speeds = speeds();
        Optional<SlowNode> slow = speeds.slowNodes().stream()
                .filter(node -> node.member().equals(settings.self()))
                .findFirst();
        boolean isFarBehind = load.isFarBehind(clock.nowMs());
        boolean mayGo = slowPrimary.mayGo(epoch, startMs, slow, isFarBehind);
        Optional<Verdict> transfer = slow.filter(
                        any -> mayGo && !parts.log().holds().isInUse())
                .flatMap(self -> successor(member -> canLead(member)
                                && !isImpaired(member)
                                && speeds.isQuickerThan(self, member)
                                && (hasCaughtUp(member) || isFarBehind || self.cause() == SlowNode.Cause.NETWORK))
                        .map(to -> new Transfer(to, self.describe(), true)));
        transfer.ifPresent(any -> slowPrimary.attempted());
        return transfer;
    }

    /**
     * The one choice of a successor, among the healthy followers that meet a condition. In this order, it prefers one that has room and
     * reaches a majority, has working indexes, has caught up, has not just failed as the primary, is quick, and holds most of the log.
     */
    synchronized Optional<Member> successor(Predicate<Member> condition) {
        return peers.others().stream()
                .filter(parts.replication()::isHealthyFollower)
                .filter(condition)
                .max(Comparator.comparing(this::canLead)
                        .thenComparing(member -> !isImpaired(member))
                        .thenComparing(this::hasCaughtUp)
                        .thenComparing(member -> !peers.reports(member, report -> report.has(Flag.YIELDING)))
                        .thenComparing(speeds()::isQuick)
                        .thenComparingLong(parts.primaryLog()::held));
    }

    private boolean canLead(Member member) {
        return peers.reports(member, NodeReport::canLead);
    }

    private boolean isImpaired(Member member) {
        return peers.reports(member, report -> report.has(Flag.IMPAIRED));
    }

    private boolean hasCaughtUp(Member member) {
        return parts.primaryLog().held(member) >= earlierEnd;
    }

    synchronized NodeSpeeds speeds() {
        List<Member> members = new ArrayList<>(peers.others());
        Map<Member, Timing> trips =
                members.stream().collect(toMap(member -> member, member -> load.trips(member, clock.nowMs())));
        Map<Member, NodeReport> reports = new HashMap<>(Map.of(settings.self(), own.get()));
        members.forEach(member -> peers.report(member).ifPresent(report -> reports.put(member, report)));
        members.add(0, settings.self());
        return new NodeSpeeds(settings.self(), members, reports, trips);
    }

    /** As {@link Standstill#stalledMs}. */
    synchronized long stalledMs() {
        return standstill.stalledMs(clock.nowMs());
    }
}
