package io.replicatedlog.speed;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeTimes;
import io.replicatedlog.speed.SlowNode.Cause;
import io.replicatedlog.time.Clock;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The primary's measurements of all members, and their comparison. Nodes are compared only with each other, so if all are slow, none is.
 *
 * <p>A secondary's network is its round trip to the primary. The primary's is its round trip to a majority, and is compared with the
 * round trips that the secondaries would need in its place. Thread-safe: guarded by its own monitor.
 */
public final class NodeSpeeds {

    /** A node is far slower if it takes more than twice as long, and this much longer still. */
    public static final long MARGIN_MS = 50;

    private final Member self;
    private final Clock clock;
    private final Map<Member, Map<Cause, RecentTimes>> times = new HashMap<>();

    /** By secondary: its round trip to a majority without the primary. */
    private final Map<Member, RecentTimes> peerTrips = new HashMap<>();

    public NodeSpeeds(Member self, Clock clock) {
        this.self = self;
        this.clock = clock;
    }

    /** Forgets all measurements, because an epoch starts. */
    public synchronized void reset() {
        times.clear();
        peerTrips.clear();
    }

    /** Forgets the measurements of a secondary that is down, so that it does not count as a quick one. */
    public synchronized void forget(Member secondary) {
        times.remove(secondary);
        peerTrips.remove(secondary);
    }

    /** Notes a time of the primary's disk or process. */
    public synchronized void noteOwn(Cause cause, long ms) {
        of(self, cause).add(clock.nowMs(), ms);
    }

    /** Notes an acknowledged call. */
    public synchronized void noteCall(Member secondary, long callMs, CallLoad load, NodeTimes reported) {
        long nowMs = clock.nowMs();
        of(secondary, Cause.PROCESS).add(nowMs, reported.pauseMs());
        if (load != CallLoad.BULK) {
            of(secondary, Cause.NETWORK).add(nowMs, Math.max(0, callMs - reported.storeMs()));
        }
        if (load != CallLoad.EMPTY || reported.storeMs() > MARGIN_MS) {
            of(secondary, Cause.DISK).add(nowMs, reported.fsyncMs());
        }
        if (reported.peersMs() != NodeTimes.UNKNOWN) {
            peerTripsOf(secondary).add(nowMs, reported.peersMs());
        }
    }

    /** Notes a call that has timed out although the secondary answers health checks. It has most likely waited for the disk. */
    public synchronized void noteTimeout(Member secondary, long callMs) {
        of(secondary, Cause.DISK).add(clock.nowMs(), callMs, 2 * callMs); // and for the backoff before it
    }

    /** The members that are far slower than a majority of the others, each with its first cause. */
    public synchronized List<SlowNode> slowNodes(List<Member> members) {
        return members.stream()
                .flatMap(member -> causesOf(member)
                        .flatMap(cause ->
                                judge(member, cause, members, recent -> recent.lastingMs(clock.nowMs())).stream())
                        .limit(1))
                .toList();
    }

    /**
     * Returns whether a secondary would be a far quicker primary than this slow one, and is not turning slow itself. That needs a
     * measurement.
     */
    public synchronized boolean isQuickerThan(SlowNode primary, Member secondary, List<Member> members) {
        OptionalLong ms = comparable(self, primary.cause(), secondary).usualMs(clock.nowMs());
        return ms.isPresent()
                && isFarSlower(primary.ms(), ms.getAsLong())
                && causesOf(secondary)
                        .allMatch(cause -> judge(secondary, cause, members, recent -> recent.usualMs(clock.nowMs()))
                                .isEmpty());
    }

    /** A starved process makes its fsyncs and its calls seem slow too, so those say nothing. */
    private Stream<Cause> causesOf(Member member) {
        return of(member, Cause.PROCESS).usualMs(clock.nowMs()).orElse(0) > MARGIN_MS
                ? Stream.of(Cause.PROCESS)
                : Stream.of(Cause.DISK, Cause.NETWORK);
    }

    private Optional<SlowNode> judge(
            Member member, Cause cause, List<Member> members, Function<RecentTimes, OptionalLong> statistic) {
        long nowMs = clock.nowMs();
        int majority = Quorum.majority(members.size());
        OptionalLong own = time(member, cause, members, statistic);
        OptionalLong usual = quickest(
                majority,
                members.stream()
                        .filter(other -> !other.equals(member))
                        .map(other -> other.equals(self)
                                ? time(self, cause, members, recent -> recent.usualMs(nowMs))
                                : comparable(member, cause, other).usualMs(nowMs)));
        return own.isPresent() && usual.isPresent() && isFarSlower(own.getAsLong(), usual.getAsLong())
                ? Optional.of(new SlowNode(member, cause, own.getAsLong(), usual.getAsLong()))
                : Optional.empty();
    }

    private static boolean isFarSlower(long ms, long usualMs) {
        return ms > 2 * usualMs + MARGIN_MS;
    }

    private OptionalLong time(
            Member member, Cause cause, List<Member> members, Function<RecentTimes, OptionalLong> statistic) {
        if (cause != Cause.NETWORK || !member.equals(self)) {
            return statistic.apply(of(member, cause));
        }
        return quickest(
                Quorum.majority(members.size()) - 1,
                members.stream().filter(other -> !other.equals(self)).map(other -> statistic.apply(of(other, cause))));
    }

    /** The times of a secondary with which those of the judged member are compared. */
    private RecentTimes comparable(Member judged, Cause cause, Member secondary) {
        return cause == Cause.NETWORK && judged.equals(self) ? peerTripsOf(secondary) : of(secondary, cause);
    }

    /** The time within which so many nodes are done; empty if fewer are measured. */
    private static OptionalLong quickest(int nodes, Stream<OptionalLong> times) {
        LongStream sorted = times.flatMapToLong(OptionalLong::stream).sorted();
        return sorted.skip(Math.max(0, nodes - 1)).findFirst();
    }

    private RecentTimes of(Member member, Cause cause) {
        return times.computeIfAbsent(member, any -> new EnumMap<>(Cause.class))
                .computeIfAbsent(cause, any -> new RecentTimes());
    }

    private RecentTimes peerTripsOf(Member secondary) {
        return peerTrips.computeIfAbsent(secondary, any -> new RecentTimes());
    }
}
