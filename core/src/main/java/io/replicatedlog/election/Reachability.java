package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NodeTimes;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.speed.SlowNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;

/**
 * Replaces a primary that can call the other nodes, but cannot be called. Its heartbeats prevent every election, while
 * no append reaches it.
 *
 * <ol>
 *   <li>Each secondary calls its primary once in each election time-out.
 *   <li>A secondary whose calls keep failing offers to replace the primary, in its acknowledgements. It offers that only
 *       while it can call a majority: otherwise, its election would depose the primary and fail.
 *   <li>A primary with the offers of a majority transfers its leadership to one of those members.
 * </ol>
 *
 * <p>The same checks replace a primary that is slow: {@link SlowPrimary} decides that, from the {@link NodeTimes} of the secondaries.
 *
 * <p>Thread-safe: one check runs at a time, and schedules the next one. Other threads read the volatile fields.
 */
public final class Reachability {

    private static final Logger LOG = Logger.getLogger(Reachability.class.getName());

    /** Failed calls in a row until the primary counts as unreachable. A busy primary answers one of them. */
    private static final int FAILURES = 4;

    private final Leadership leadership;
    private final Leadership.Settings settings;
    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final SlowPrimary slowPrimary;
    private final PeerTrips peerTrips;

    /** The calls to the primary that have failed in a row; empty after an answer. */
    private volatile Optional<Failures> failures = Optional.empty();

    /** The epoch whose primary this node offers to replace; empty if there is none. */
    private volatile Optional<Epoch> offer = Optional.empty();

    /** How late the last tick of the election timer was, and when it ended. */
    private volatile int pauseMs;

    private volatile OptionalLong tickEndedMs = OptionalLong.empty();

    private record Failures(Epoch epoch, int count) {}

    Reachability(
            Leadership leadership,
            Leadership.Settings settings,
            Leadership.Parts parts,
            Leadership.Environment environment) {
        this.leadership = leadership;
        this.settings = settings;
        this.parts = parts;
        this.environment = environment;
        slowPrimary = new SlowPrimary(settings, parts, environment.clock());
        peerTrips = new PeerTrips(settings.self(), environment.clock(), this::ping);
    }

    /** Starts the checks; called once. */
    public void start() {
        if (!settings.isFixed()) {
            scheduleCheck();
        }
    }

    /** Returns whether this node's calls to the primary that it follows keep failing. */
    public boolean isPrimaryUnreachable() {
        return failures.filter(failed -> failed.count() >= FAILURES)
                .filter(failed -> parts.identity().load().isOf(failed.epoch()))
                .isPresent();
    }

    /** Returns whether this node offers to replace the primary of an epoch. */
    public boolean offersToReplace(Epoch epoch) {
        return offer.filter(epoch::equals).isPresent();
    }

    /** What this secondary reports about itself with an acknowledgement. */
    public NodeTimes times(int storeMs) {
        return new NodeTimes(storeMs, (int) parts.replica().fsyncMs(), pauseMs, peerTrips.majorityMs());
    }

    /** Runs a periodic task, and notes how late it is. */
    void timing(long periodMs, Runnable tick) {
        tickEndedMs.ifPresent(
                endedMs -> pauseMs = (int) Math.max(0, environment.clock().nowMs() - endedMs - periodMs));
        parts.replication().speeds().noteOwn(SlowNode.Cause.PROCESS, pauseMs);
        try {
            tick.run();
        } finally {
            tickEndedMs = OptionalLong.of(environment.clock().nowMs());
        }
    }

    /** A primary has asked this node to take over. */
    void transferRequested() {
        slowPrimary.requested();
    }

    private void scheduleCheck() {
        environment
                .scheduler()
                .after(
                        settings.timeoutMs(),
                        () -> Failure.staged(this::check).whenComplete(checked((nothing, failure) -> {
                            if (failure != null) {
                                LOG.log(FINE, "A check of the primary failed; the next one follows", failure);
                            }
                            scheduleCheck();
                        })));
    }

    private CompletableFuture<Void> check() {
        Identity own = parts.identity().load();
        Optional<Member> primary = leadership.primary();
        if (primary.isEmpty() || own.currentEpoch().isEmpty() || own.members().isEmpty()) {
            if (!settings.isAutomatic()) {
                leadership.askMembers();
            }
            return forget(); // without heartbeats, the election timer decides
        }
        if (primary.get().equals(settings.self())) {
            return transferIfNeeded(own.currentEpoch().get(), own.members().get());
        }
        long startMs = environment.clock().nowMs();
        return call(primary.get())
                .thenCompose(why -> why.isPresent()
                        ? failed(own, primary.get(), why.get())
                        : forget().thenCompose(any -> peerTrips.afterCall(
                                primary.get(),
                                environment.clock().nowMs() - startMs,
                                own.members().get())));
    }

    private CompletableFuture<Void> forget() {
        failures = Optional.empty();
        offer = Optional.empty();
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> failed(Identity own, Member primary, String why) {
        Epoch epoch = own.currentEpoch().orElseThrow();
        int before = failures.filter(failed -> failed.epoch().equals(epoch))
                .map(Failures::count)
                .orElse(0);
        failures = Optional.of(new Failures(epoch, Math.min(before + 1, FAILURES)));
        if (before + 1 < FAILURES) {
            return CompletableFuture.completedFuture(null);
        }
        if (before + 1 == FAILURES) {
            LOG.warning("Cannot call the primary " + primary + ", although its heartbeats arrive (" + why
                    + "). Check its port, its certificate and the network");
        }
        Members members = own.members().orElseThrow();
        CompletableFuture<Integer> callable = CompletableFuture.completedFuture(1); // this node
        for (Member other : members.without(settings.self())) {
            if (!other.equals(primary)) {
                callable = callable.thenCombine(call(other), (count, failure) -> count + (failure.isEmpty() ? 1 : 0));
            }
        }
        return callable.thenAccept(count -> offer = Optional.of(epoch).filter(any -> count >= majority(members)));
    }

    /** @return the reason why the member cannot be called; empty if it has granted or refused the pre-vote */
    private CompletableFuture<Optional<String>> call(Member member) {
        return call(member, leadership.membership().introduction());
    }

    /** A pre-vote would take longer: the member would probe the primary first, and its rejection would cost the next call a TLS handshake. */
    private CompletableFuture<Boolean> ping(Member member) {
        return call(member, leadership.membership().introduction().asKeepalive(PreVoteRequest.PING))
                .thenApply(Optional::isEmpty);
    }

    private CompletableFuture<Optional<String>> call(Member member, PreVoteRequest request) {
        return Failure.staged(() -> parts.peers().apply(member).requestPreVote(request))
                .handle((position, failure) -> Optional.ofNullable(Failure.unwrap(failure))
                        .filter(cause -> !(cause instanceof ReplicationRefusedException))
                        .map(Failure::describe))
                .toCompletableFuture();
    }

    private CompletableFuture<Void> transferIfNeeded(Epoch epoch, Members members) {
        if (!settings.isAutomatic() || parts.readOnlyMode().isFor(Cause.TRANSFER)) {
            return forget();
        }
        return successorIfUnreachable(members)
                .or(() -> slowPrimary.successor(epoch, members.list()))
                .map(next -> leadership
                        .transferLeadership(next)
                        .thenCompose(isDone -> forget())
                        .toCompletableFuture())
                .orElseGet(this::forget);
    }

    private Optional<Member> successorIfUnreachable(Members members) {
        List<Member> offers = parts.replication().offersToLead();
        if (offers.size() < majority(members)) {
            return Optional.empty();
        }
        LOG.warning("A majority of the members cannot call this node: " + offers
                + ". Check its port, its certificate and the network");
        return Optional.of(offers.get(environment.random().nextInt(offers.size())));
    }

    private static int majority(Members members) {
        return Quorum.majority(members.list().size());
    }
}
