package io.replicatedlog.election;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
import io.replicatedlog.speed.NodeSpeeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The one table that tells the rules which other node is well. A row has the {@link PeerRecord} of the pings, and on the primary what
 * replication and the health checks show.
 */
final class Peers {

    /**
     * Two secondaries check each other only once in so many periods while their primary is well. That still keeps their connections
     * open for an election.
     */
    static final int PERIODS_AT_EASE = 4;

    /** Failed checks in a row until a node counts as unreachable. A busy one responds to one of them. */
    static final int FAILURES = 3;

    /** The highest {@link #doubt}. */
    static final int UNFIT = 2;

    private final Member self;
    private final Step step;
    private final long periodMs;
    private final Map<Member, PeerRecord> records = new HashMap<>();

    /** The last time at which another node answered that it has a primary; before that, the start of the process. */
    private long primaryReportedMs;

    Peers(Step step) {
        this.self = step.settings().self();
        this.step = step;
        this.periodMs = step.settings().pingMs();
        this.primaryReportedMs = step.nowMs();
    }

    PeerRecord of(Member member) {
        return records.computeIfAbsent(member, any -> new PeerRecord(step));
    }

    /** Only for the rules of a primary, as are the next two methods. */
    Snapshot.Secondary secondary(Member member) {
        return step.epoch().secondaries().getOrDefault(member, Snapshot.Secondary.UNKNOWN);
    }

    /** A secondary has acknowledged everything below this offset. */
    long held(Member member) {
        return secondary(member).held();
    }

    boolean isHealthyFollower(Member member) {
        return secondary(member).follows() && secondary(member).isHealthy();
    }

    /** The members without this node. */
    List<Member> others() {
        return step.node().members().map(known -> known.without(self)).orElse(List.of());
    }

    /** The other members and the learners. */
    List<Member> receivers() {
        return step.node().members().map(known -> known.receivers(self)).orElse(List.of());
    }

    /** The number of nodes that are a majority, this one included. */
    int majority() {
        return Quorum.majority(others().size() + 1);
    }

    void primaryReported() {
        primaryReportedMs = step.nowMs();
    }

    long primaryReportedMs() {
        return primaryReportedMs;
    }

    boolean isFull(Member member) {
        return reports(member, its -> its.has(Flag.FULL));
    }

    Set<Member> full() {
        return records.keySet().stream().filter(this::isFull).collect(toUnmodifiableSet());
    }

    /** Returns whether a node has been heard as lately as one with which this node exchanges pings in each period. */
    boolean responds(Member member) {
        return of(member).wasHeard(PERIODS_AT_EASE * periodMs);
    }

    /** The report of a node that {@link #responds}. */
    Optional<NodeReport> report(Member member) {
        return of(member).report(PERIODS_AT_EASE * periodMs);
    }

    boolean reports(Member member, Predicate<NodeReport> state) {
        return report(member).filter(state).isPresent();
    }

    /** The round trip to a majority of nodes in a state, as in {@link NodeReport#majorityMs}. */
    long majorityMs(Predicate<NodeReport> state) {
        Stream<PeerRecord> helpers = connected(state.and(report -> !report.has(Flag.PRIMARY)));
        return NodeSpeeds.quickest(
                majority() - 1, helpers.mapToLong(peer -> peer.trips().usualMs()));
    }

    /** As {@link Flag#REACHES_MAJORITY}. */
    boolean reachMajority() {
        return connected(any -> true).count() >= majority() - 1;
    }

    /** Returns whether this node's padded pings reach no majority, and not only because processes have ended. */
    boolean isCutOff() {
        List<PeerRecord> all = others().stream().map(this::of).toList();
        return all.stream().anyMatch(PeerRecord::isSilent)
                && all.stream().filter(peer -> peer.failures() == 0).count() < majority() - 1;
    }

    private Stream<PeerRecord> connected(Predicate<NodeReport> state) {
        long withinMs = 2 * PERIODS_AT_EASE * periodMs;
        return others().stream()
                .map(this::of)
                .filter(peer -> peer.isConnected(withinMs)
                        && peer.report(withinMs)
                                .filter(state.and(NodeReport::isFit))
                                .isPresent());
    }

    /** Returns whether a majority of the others could elect one of themselves on far quicker disks. */
    boolean outpace(long fsyncMs) {
        return others().stream()
                        .filter(other ->
                                reports(other, its -> its.isFit() && NodeSpeeds.isFarSlower(fsyncMs, its.fsyncMs())))
                        .count()
                >= majority();
    }

    /**
     * The members whose votes a candidate should do without if it can. It must copy the furthest log among its voters, so the vote of a
     * former primary could make it fetch the very entry that this primary could not send.
     */
    List<Member> doubtful() {
        Stream<Member> reliable = others().stream().filter(other -> !reports(other, its -> its.has(Flag.PRIMARY)));
        long tolerated = NodeSpeeds.quickest(majority() - 1, reliable.mapToLong(this::doubt));
        return others().stream()
                .filter(other -> tolerated >= 0 && doubt(other) > tolerated)
                .toList();
    }

    /** From 0 for a member that is well. */
    long doubt(Member member) {
        PeerRecord peer = of(member);
        return peer.report(Long.MAX_VALUE / 4)
                .filter(report -> report.isFit() && peer.failures() == 0)
                .map(report -> report.has(Flag.YIELDING) ? 1 : 0)
                .orElse(UNFIT);
    }
}
