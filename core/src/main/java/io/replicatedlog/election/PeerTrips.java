package io.replicatedlog.election;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.NodeTimes;
import io.replicatedlog.speed.NodeSpeeds;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Measures how far a secondary is from the other secondaries, but only while its primary seems far away. The primary then learns whether
 * its own link is slow, or all are. One check runs at a time; any thread may read the result.
 */
final class PeerTrips {

    /** Slow calls to the primary in a row, after which the other members are called too. */
    private static final int SLOW_CALLS = 3;

    private final Member self;
    private final Clock clock;
    private final Function<Member, CompletableFuture<Boolean>> ping;

    private int slowCalls;
    private volatile int majorityMs = NodeTimes.UNKNOWN;

    /** @param ping calls a member, and completes with whether it has responded */
    PeerTrips(Member self, Clock clock, Function<Member, CompletableFuture<Boolean>> ping) {
        this.self = self;
        this.clock = clock;
        this.ping = ping;
    }

    /** As {@link NodeTimes#peersMs}. */
    int majorityMs() {
        return majorityMs;
    }

    /** Takes the time of a call that the primary has answered. */
    CompletableFuture<Void> afterCall(Member primary, long callMs, Members members) {
        slowCalls = callMs > NodeSpeeds.MARGIN_MS ? Math.min(slowCalls + 1, SLOW_CALLS) : 0;
        if (slowCalls < SLOW_CALLS) {
            majorityMs = NodeTimes.UNKNOWN;
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<Integer>> trips = members.without(self).stream()
                .filter(other -> !other.equals(primary))
                .map(this::trip)
                .toList();
        return CompletableFuture.allOf(trips.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> majorityMs = trips.stream()
                        .map(CompletableFuture::join)
                        .filter(ms -> ms != NodeTimes.UNKNOWN)
                        .sorted()
                        .skip(Math.max(0, Quorum.majority(members.list().size()) - 2))
                        .findFirst()
                        .orElse(NodeTimes.UNKNOWN));
    }

    private CompletableFuture<Integer> trip(Member other) {
        long startMs = clock.nowMs();
        return ping.apply(other)
                .thenApply(hasResponded -> hasResponded ? (int) (clock.nowMs() - startMs) : NodeTimes.UNKNOWN);
    }
}
