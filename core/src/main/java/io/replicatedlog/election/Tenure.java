package io.replicatedlog.election;

import static java.util.logging.Level.WARNING;
import static java.util.stream.Collectors.toMap;

import io.replicatedlog.election.LeadershipTransfer.Plan;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.speed.NodeSpeeds;
import io.replicatedlog.speed.SlowNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides how long this node stays the primary of one epoch, and who follows it. Apart from a higher epoch, a primary goes for these reasons:
 *
 * <ol>
 *   <li>It is unhealthy, or makes no progress ({@link Standstill}). It steps down, and the others elect one of themselves.
 *   <li>Its disk is full, one of its indexes fails, a majority cannot call it, it stays far slower than the others ({@link SlowPrimary}), or its process stops. It
 *       transfers its leadership to the {@link #successor}.
 * </ol>
 *
 * <p>Without automatic failover the primary stays, because no other node would take its place.
 */
final class Tenure {

    /** The records need so many periods to show whether the others can call a new primary. A failed transfer is followed by as many. */
    private static final int QUIET_PERIODS = 3;

    /** How long a primary that must go lets its successor catch up. */
    private static final int TIMEOUTS_TO_CATCH_UP = 5;

    private final Epoch epoch;
    private final ElectionSettings settings;
    private final Step step;
    private final Peers peers;
    private final ElectionRules elections;
    private final Pings pings;
    private final OwnReport own;
    private final SlowPrimary slowPrimary;
    private final Consumer<Plan> transfers;
    private final long startMs;
    private final Standstill standstill;
    private final LinkLoad load;

    /** The start of the epoch, or the end of the last transfer. */
    private long quietSinceMs;

    /** The time of the last look for a reason to transfer, and the ends of the log at the last two. */
    private long lookedMs;

    private long lastEnd;
    private long earlierEnd;

    /** The looks in a row at which an index has failed. A short failure passes, or shows in the reports of the others too. */
    private int failingLooks;

    /** The members that were far slower than the others at the last look. */
    private List<SlowNode> slowNodes = List.of();

    /** Set from the decision to step down. The end of the epoch may have to wait for a write to the log. */
    private boolean hasResigned;

    Tenure(
            Step step,
            Peers peers,
            ElectionRules elections,
            Pings pings,
            OwnReport own,
            SlowPrimary slowPrimary,
            Consumer<Plan> transfers) {
        this.epoch = step.epoch().id();
        this.settings = step.settings();
        this.step = step;
        this.peers = peers;
        this.elections = elections;
        this.pings = pings;
        this.own = own;
        this.transfers = transfers;
        this.slowPrimary = slowPrimary;
        this.startMs = step.nowMs();
        this.standstill = new Standstill(step, peers);
        this.load = new LinkLoad(step, peers);
        this.lookedMs = startMs;
        this.quietSinceMs = startMs;
    }

    boolean isCurrent() {
        return step.node().epoch().filter(own -> own.id().equals(epoch)).isPresent();
    }

    void tick() {
        if (hasResigned) {
            return;
        }
        boolean wasPaused = elections.leads();
        if (step.node().illness().isPresent()
                && settings.isAutomatic()) { // its heartbeats would prevent every election
            String why = step.node().illness().get();
            resign(
                    "this node is unhealthy: " + why,
                    "The primary is unhealthy (" + why + ") and has stepped down",
                    why);
            return;
        }
        pings.asPrimary(step.nowMs() - startMs);
        step.emit(new Effect.SendHeartbeats(wasPaused));
        boolean isStuck = standstill.isTooLong(wasPaused);
        load.sample(standstill.acknowledged(), standstill.stalledMs() == 0);
        quietSinceMs = step.epoch().isTransferring() ? step.nowMs() : quietSinceMs;
        if (isStuck && settings.isAutomatic()) {
            elections.timer().startYielding();
            String why = "a majority has acknowledged nothing beyond offset " + standstill.acknowledged() + " of "
                    + step.storage().end() + ". Check this node's network, also its MTU, its disk and its threads";
            resign(why, "The primary made no progress, and has stepped down", "it made no progress");
        } else if (step.nowMs() - lookedMs >= settings.pingMs()) {
            look();
        }
    }

    private void resign(String toOperators, String toWaiters, String why) {
        hasResigned = true;
        step.log(WARNING, "No longer primary: " + toOperators + ". Waiting appends are answered with outcome-unknown");
        step.emit(new Effect.Resign(epoch.number(), toWaiters, why));
    }

    private void look() {
        lookedMs = step.nowMs();
        earlierEnd = lastEnd;
        lastEnd = step.storage().end();
        failingLooks = step.storage().hasFailingIndex() ? failingLooks + 1 : 0;
        slowNodes = speeds().slowNodes();
        boolean isQuiet = step.nowMs() - quietSinceMs >= QUIET_PERIODS * settings.pingMs();
        if (isQuiet && step.epoch().isEstablished() && settings.isAutomatic()) {
            ifUnreachable()
                    .or(this::ifFull)
                    .or(this::ifImpaired)
                    .or(this::ifSlow)
                    .ifPresent(transfers);
        }
    }

    private Plan transfer(Member to, String why, boolean isForSlowness) {
        step.log(WARNING, "This primary hands over to " + to + ", because " + why);
        long catchUpMs = TIMEOUTS_TO_CATCH_UP * settings.timeoutMs();
        return new Plan(to, catchUpMs, isForSlowness, false, new CompletableFuture<>());
    }

    private Optional<Plan> ifUnreachable() {
        return successor(member -> peers.reports(member, report -> report.canLead() && report.has(Flag.OFFERS_TO_LEAD)))
                .map(to -> transfer(
                        to,
                        "a majority of the members cannot call this node. Check its port, its certificate and the network, also its MTU",
                        false));
    }

    /** The primary learns of other full disks sooner than the secondaries do. About a node that it does not reach, they know more. */
    private Optional<Plan> ifFull() {
        long withRoom =
                peers.others().stream().filter(other -> !peers.isFull(other)).count();
        return successor(member -> !step.storage().hasRoom() && withRoom >= peers.majority() && canLead(member))
                .map(to -> transfer(to, "its disk is full", false));
    }

    private Optional<Plan> ifImpaired() {
        return successor(member -> failingLooks > QUIET_PERIODS && canLead(member) && !isImpaired(member))
                .map(to -> transfer(to, "its index of streams or idempotency keys fails", false));
    }

    /** Behind a link that cannot carry the load, no secondary catches up until the transfer stops the appends. */
    private Optional<Plan> ifSlow() {
        Optional<SlowNode> slow = slowNodes.stream()
                .filter(node -> node.member().equals(settings.self()))
                .findFirst();
        boolean isFarBehind = load.isFarBehind();
        boolean mayGo = slowPrimary.mayGo(epoch, startMs, slow, isFarBehind);
        Optional<Plan> transfer = slow.filter(any -> mayGo && !step.epoch().isHeld())
                .flatMap(self -> successor(member -> canLead(member)
                                && !isImpaired(member)
                                && speeds().isQuickerThan(self, member)
                                && (hasCaughtUp(member) || isFarBehind || self.cause() == SlowNode.Cause.NETWORK))
                        .map(to -> transfer(to, self.describe(), true)));
        transfer.ifPresent(any -> slowPrimary.attempted());
        return transfer;
    }

    /**
     * The one choice of a successor, among the healthy followers that meet a condition. In this order, it prefers one that has room and
     * reaches a majority, has working indexes, has caught up, has not just failed as the primary, is quick, and holds most of the log.
     */
    Optional<Member> successor(Predicate<Member> condition) {
        return peers.others().stream()
                .filter(peers::isHealthyFollower)
                .filter(condition)
                .max(Comparator.comparing(this::canLead)
                        .thenComparing(member -> !isImpaired(member))
                        .thenComparing(this::hasCaughtUp)
                        .thenComparing(member -> !peers.reports(member, report -> report.has(Flag.YIELDING)))
                        .thenComparing(speeds()::isQuick)
                        .thenComparingLong(peers::held));
    }

    private boolean canLead(Member member) {
        return peers.reports(member, NodeReport::canLead);
    }

    private boolean isImpaired(Member member) {
        return peers.reports(member, report -> report.has(Flag.IMPAIRED));
    }

    private boolean hasCaughtUp(Member member) {
        return peers.held(member) >= earlierEnd;
    }

    private NodeSpeeds speeds() {
        List<Member> members = new ArrayList<>(peers.others());
        Map<Member, Timing> trips = members.stream().collect(toMap(member -> member, load::trips));
        Map<Member, NodeReport> reports = new HashMap<>(Map.of(settings.self(), own.write()));
        members.forEach(member -> peers.report(member).ifPresent(report -> reports.put(member, report)));
        members.add(0, settings.self());
        return new NodeSpeeds(settings.self(), members, reports, trips);
    }

    List<SlowNode> slowNodes() {
        return slowNodes;
    }

    /** As {@link Standstill#stalledMs}. */
    long stalledMs() {
        return standstill.stalledMs();
    }
}
