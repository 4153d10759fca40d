package io.replicatedlog.speed;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.speed.SlowNode.Cause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The primary's comparison of all members at one moment. Nodes are compared only with each other, so if all are slow, none is.
 *
 * <p>A secondary's network is its round trip to the primary. The primary's is its round trip to a majority, and is compared with the
 * round trips that the secondaries would need in its place.
 *
 * @param reports the recent ones, with that of the primary itself
 * @param trips between the primary and each secondary
 */
public record NodeSpeeds(
        Member self, List<Member> members, Map<Member, NodeReport> reports, Map<Member, Timing> trips) {

    /** A node is far slower if it takes more than twice as long, and this much longer still. */
    public static final long MARGIN_MS = 50;

    public static boolean isFarSlower(long ms, long usualMs) {
        return usualMs != Timing.UNKNOWN && ms > 2 * usualMs + MARGIN_MS;
    }

    /** The members that stay far slower than a majority of the others, each with its first cause. */
    public List<SlowNode> slowNodes() {
        return members.stream()
                .flatMap(member -> judge(member, Timing::lastingMs).stream())
                .toList();
    }

    /** Returns whether a secondary is not far slower than the others, nor was its last fsync, which counts on a quiet log too. */
    public boolean isQuick(Member secondary) {
        return judge(secondary, Timing::usualMs).isEmpty()
                && reports.containsKey(secondary)
                && reports.values().stream()
                        .noneMatch(other -> isFarSlower(reports.get(secondary).fsyncMs(), other.fsyncMs()));
    }

    /** Returns whether a secondary would be a far quicker primary than this slow one. */
    public boolean isQuickerThan(SlowNode primary, Member secondary) {
        return isQuick(secondary) && isFarSlower(primary.ms(), comparable(self, primary.cause(), secondary));
    }

    /** A starved process makes its fsyncs and its calls seem slow too, so those say nothing. */
    private Optional<SlowNode> judge(Member member, ToLongFunction<Timing> statistic) {
        boolean isStarved = time(member, Cause.PROCESS, Timing::usualMs) > MARGIN_MS;
        return (isStarved ? Stream.of(Cause.PROCESS) : Stream.of(Cause.DISK, Cause.NETWORK))
                .map(cause -> new SlowNode(member, cause, time(member, cause, statistic), usualMs(member, cause)))
                .filter(node -> isFarSlower(node.ms(), node.usualMs()))
                .findFirst();
    }

    private long usualMs(Member judged, Cause cause) {
        int majority = Quorum.majority(members.size());
        return quickest(majority, othersThan(judged).mapToLong(other -> comparable(judged, cause, other)));
    }

    /** The time of another node with which that of the judged one is compared. */
    private long comparable(Member judged, Cause cause, Member other) {
        return cause == Cause.NETWORK && judged.equals(self) && reports.containsKey(other)
                ? reports.get(other).majorityMs()
                : time(other, cause, Timing::usualMs);
    }

    private long time(Member member, Cause cause, ToLongFunction<Timing> statistic) {
        if (cause == Cause.NETWORK && member.equals(self)) {
            return quickest(
                    Quorum.majority(members.size()) - 1,
                    othersThan(self).mapToLong(other -> time(other, cause, statistic)));
        }
        return Optional.ofNullable(reports.get(member))
                .map(report -> switch (cause) {
                    case PROCESS -> report.process();
                    case DISK -> report.disk();
                    case NETWORK -> trips.get(member);
                })
                .map(statistic::applyAsLong)
                .orElse(Timing.UNKNOWN);
    }

    private Stream<Member> othersThan(Member member) {
        return members.stream().filter(other -> !other.equals(member));
    }

    /** The time within which so many nodes are done; {@link Timing#UNKNOWN} if fewer are measured. */
    public static long quickest(int nodes, LongStream times) {
        return times.filter(ms -> ms != Timing.UNKNOWN)
                .sorted()
                .skip(Math.max(0, nodes - 1))
                .findFirst()
                .orElse(Timing.UNKNOWN);
    }
}
