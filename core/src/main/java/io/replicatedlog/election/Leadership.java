package io.replicatedlog.election;

import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.speed.SlowNode;
import io.replicatedlog.storage.RecoveryPermission;
import io.replicatedlog.storage.StorageChange;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;

/**
 * The role of this node, as the rest of the node sees it. Turns what happens into {@link Event}s for the {@link LeadershipRules}, and
 * answers questions from their last view.
 *
 * <p>Thread-safe, and has no lock. The rules may learn of an event a moment later, so a higher epoch ends this node's own one here, on the
 * thread that has stored it. Whether this node is the primary is always read from the {@link PrimaryLog}.
 */
public final class Leadership implements Replica.Listener {

    private static final Logger LOG = Logger.getLogger(Leadership.class.getName());

    private final ElectionSettings settings;
    private final Parts parts;
    private final Environment environment;
    private final Membership membership;
    private final Snapshots snapshots;
    private final EventLoop loop;

    /** The current role of a node. */
    public enum Role {
        SECONDARY,
        CANDIDATE,
        PRIMARY
    }

    /** How an election of this node has ended. */
    public enum Outcome {
        WON,
        LOST,
        /** Another election, a primary, or a failure of this node has ended it. */
        ABANDONED
    }

    /** How a transfer of leadership has ended. */
    public enum Transfer {
        DONE,
        /** The other member has not taken over in time. This node stays the primary, unless a higher epoch has started. */
        FAILED,
        NO_SUCCESSOR
    }

    /**
     * The parts of this node that leadership uses. The rules see them only through a {@link Snapshot}.
     *
     * @param livenessFailure the reason of a failed liveness check: such a node starts no election; empty if the node
     *     is healthy
     * @param isOverrun whether appends are rejected because too much waits for a majority
     */
    public record Parts(
            Log log,
            IdentityStore identity,
            RecoveryPermission permission,
            Supplier<Optional<String>> livenessFailure,
            BooleanSupplier hasRoom,
            BooleanSupplier isDiverged,
            BooleanSupplier hasFailingIndex,
            BooleanSupplier isOverrun,
            NodeIds ids,
            Replica replica,
            PrimaryLog primaryLog,
            Replication replication,
            ReadOnlyMode readOnlyMode,
            Function<Member, Peer> peers,
            Listener listener) {}

    /** Receives changes of the primary and election results. Must not block. */
    public interface Listener {

        /** The primary has changed or is lost; {@link #primary} has the current one. */
        void primaryChanged();

        /** An election of this node has ended. */
        void electionEnded(Outcome outcome);
    }

    /**
     * Threads, clock and randomness; the simulation replaces them.
     *
     * @param arrivals brings each event to the queue: in a server at once, and in the simulation in an order that it chooses
     * @param ids draws the ids of new logs
     */
    public record Environment(
            Executor executor,
            Executor arrivals,
            Scheduler scheduler,
            Clock clock,
            RandomGenerator random,
            Supplier<UUID> ids) {}

    public Leadership(ElectionSettings settings, Parts parts, Environment environment) {
        this.settings = settings;
        this.parts = parts;
        this.environment = environment;
        membership = new Membership(settings, parts, environment, this::introduction);
        snapshots = new Snapshots(settings, parts, membership, environment.clock());
        loop = new EventLoop(settings, parts, environment, membership, snapshots::take);
    }

    /** Starts the election timer; called once. */
    public void start() {
        membership.followOwnAddress();
        membership.logExclusion();
        loop.post(new Event.Started(
                settings.forbidsEmptyLog() && EmptyLog.isAt(parts.replica().position())));
        tick(nowMs());
        loop.disk().runAll(); // a single node becomes the primary before its first request
    }

    private void tick(long dueMs) {
        long nextMs = nowMs() + settings.tickMs();
        environment.scheduler().after(settings.tickMs(), () -> tick(nextMs));
        membership.recordChanges();
        loop.submit(new Event.Tick(true, Math.max(0, nowMs() - dueMs)));
    }

    /** Starts no election from now on, because this process stops. */
    public void stop() {
        loop.post(new Event.Stopping());
    }

    // --- events of the log. Those of the replica arrive under its monitor

    /** Every batch that the {@link Replica} accepts is a heartbeat of its primary. Must stay cheap. */
    @Override
    public void follows(Batch batch) {
        if (batch.members().isPresent()) {
            membership.recordChanges();
        }
        Event.Heartbeat heartbeat = new Event.Heartbeat(batch.currentEpoch(), batch.primary(), nowMs());
        snapshots.heard(heartbeat);
        LeadershipView.Elections known = elections();
        if (!known.followed().equals(Optional.of(heartbeat.epoch()))) {
            loop.disk().stepDownBelow(heartbeat.epoch().number(), "Another primary has started " + heartbeat.epoch());
            parts.permission().use();
            membership.compareWithConfiguration();
            loop.post(heartbeat);
        } else if (known.heardUntilMs() - heartbeat.atMs() < settings.timeoutMs() / 2) {
            loop.post(Event.Tick.EXTRA); // the next tick might come too late to renew the view
        }
    }

    @Override
    public void voted(long epoch) {
        loop.post(
                new Event.VotedForAnother(epoch, parts.identity().load().vote().map(Vote::candidate)));
        loop.disk().stepDownBelow(epoch, "This node voted for another one in epoch " + epoch);
    }

    @Override
    public void emptied() {
        loop.post(new Event.Emptied());
        loop.disk().stepDownBelow(Long.MAX_VALUE, "The log of this node was replaced");
    }

    @Override
    public void turns() {
        loop.post(new Event.Emptied());
        loop.disk()
                .resign(
                        Long.MAX_VALUE,
                        "The log moved to another site while this append waited",
                        "the log has changed its site");
    }

    /** The change that followed {@link #turns} is stored, or this node has the whole log of its turn now. */
    public void turned() {
        loop.post(new Event.Turned());
    }

    /** Enough secondaries follow this node's epoch. {@link Replication#acknowledged} finds that out after an answer. */
    public void onEstablished(Epoch currentEpoch) {
        loop.post(new Event.Established(currentEpoch));
    }

    /** A higher epoch has ended this node's epoch as the primary; the waiting appends are answered. */
    public void onFenced(Epoch over, ReplicationRefusedException by) {
        LOG.warning("No longer primary: " + over + " has ended (" + by.getMessage()
                + "). Waiting appends were answered with outcome-unknown");
        loop.disk().steppedDown("another node is in epoch " + by.epoch(), by.epoch());
    }

    /** A node without its storage can be neither a candidate nor the primary. */
    public void onStorageChange(StorageChange change) {
        loop.post(new Event.StorageChanged(change.failed()));
        if (change.failed()) {
            String toWaiters = "The storage of the primary failed while this append waited";
            loop.disk().resign(Long.MAX_VALUE, toWaiters, "its storage has failed");
        }
    }

    /** The primary has refused or closed a connection. Any thread may call this at any time. */
    public void suspectPrimary() {
        loop.post(new Event.PrimarySuspected(false, new CompletableFuture<>()));
    }

    // --- requests of other nodes and of operators

    /**
     * Answers a ping, without waiting for the disk.
     *
     * @throws ReplicationRefusedException if the sender has another log, or is not a member as far as this node knows
     */
    public CompletionStage<NodeReport> receivePing(Ping ping) {
        requireMember(ping.sender().url(), ping.logId(), ping.members());
        membership.named(new Member(ping.sender().url()), ping.sender());
        return loop.ask(reply -> new Event.PingReceived(ping, reply));
    }

    private CompletionStage<Ping> introduction(Member to) {
        return loop.ask(reply -> new Event.IntroductionRequested(to, reply));
    }

    /**
     * Answers a pre-vote request. The candidate may be the first to know that the primary has ended, so this node pings it before it
     * refuses. It waits at most one tick for that.
     *
     * @return the position of this node's log; fails with a {@link ReplicationRefusedException} if this node would not vote
     *     for the candidate
     */
    public CompletionStage<LogPosition> receivePreVote(PreVoteRequest request) {
        return loop.<Void>ask(checked -> {
                    environment.scheduler().after(settings.tickMs(), () -> checked.complete(null));
                    return new Event.PrimarySuspected(true, checked);
                })
                .thenCompose(_ -> {
                    parts.replica().noticeTurn(request.logId(), request.members());
                    request.known().ifPresent(parts.replica()::learn); // stores only that this disk has lost entries
                    LogPosition own = requireMember(request.url(), request.logId(), request.members());
                    return loop.<LogPosition>ask(reply -> new Event.PreVoteRequested(request, own, reply));
                })
                .thenApply(own -> {
                    parts.replica().requireCanVote();
                    return own;
                });
    }

    /** A node of another cluster must not become the primary of these entries. Returns the position of this node's log. */
    private LogPosition requireMember(URI caller, Optional<UUID> logId, Optional<Members> members) {
        LogPosition own = parts.replica().position();
        if (!own.isEmpty() && logId.filter(log -> !own.isOf(log)).isPresent()) {
            throw ReplicationRefusedException.of(
                    Reason.FOREIGN_LOG,
                    "This node holds a different log than " + caller,
                    parts.identity().load(),
                    own.end());
        }
        parts.replica().requireCandidate(caller, members);
        return own;
    }

    /**
     * Starts an election at once, without a pre-vote: for a transfer of leadership, or for an operator.
     *
     * @param handover of the primary that transfers its leadership; empty if there is none
     * @return completes once this node has voted for itself. Fails with a {@link ReplicationRefusedException} if it does not follow that
     *     epoch, is unhealthy, or is not a member
     */
    public CompletionStage<Void> startElection(Optional<Handover> handover) {
        long lastEpoch = parts.log().epochBefore(parts.log().end());
        return loop.ask(voted -> new Event.ElectionRequested(handover, lastEpoch, voted));
    }

    /** As {@link #startElection}, for an operator who waits until this node is the primary. */
    public CompletionStage<Transfer> becomePrimary() {
        return startElection(Optional.empty()).thenCompose(_ -> transfer(settings.self(), false));
    }

    /**
     * Transfers leadership to another member, and waits until that is known to be the primary.
     *
     * @throws IllegalStateException if this node is not an established primary, or the member is unhealthy or does not
     *     follow it; appends are not interrupted then
     */
    public CompletionStage<Transfer> transferLeadership(Member to) {
        if (!parts.primaryLog().isEstablished() || !parts.replication().isHealthyFollower(to)) {
            throw new IllegalStateException(
                    "Leadership transfer refused: " + to + " is not a healthy follower of this node");
        }
        return transfer(to, false);
    }

    /** Transfers leadership to the best successor because this process stops, and waits until that has started its election. */
    public CompletionStage<Transfer> transferLeadershipOnStop() {
        return successor()
                .thenCompose(next -> next.map(to -> transfer(to, true))
                        .orElseGet(() -> CompletableFuture.completedFuture(Transfer.NO_SUCCESSOR)));
    }

    /** The best follower to take over from this node; empty unless it is an established primary. */
    public CompletionStage<Optional<Member>> successor() {
        return loop.ask(Event.SuccessorRequested::new);
    }

    private CompletionStage<Transfer> transfer(Member to, boolean isForStop) {
        return loop.ask(
                reply -> new Event.TransferRequested(new LeadershipTransfer.Plan(to, 0, false, isForStop, reply)));
    }

    // --- the role and the primary, as this node knows them

    public Role role() {
        if (isPrimary()) {
            return Role.PRIMARY;
        }
        return elections().candidacy().isPresent() ? Role.CANDIDATE : Role.SECONDARY;
    }

    /** The current primary: this node, or the sender of recent heartbeats; empty if there is none. */
    public Optional<Member> primary() {
        return isPrimary() ? Optional.of(settings.self()) : sender();
    }

    private Optional<Member> sender() {
        LeadershipView.Elections known = elections();
        return known.sender().filter(any -> nowMs() < known.heardUntilMs());
    }

    /** Returns whether this node receives heartbeats from a primary, or is a primary with a quorum. */
    public boolean hasPrimary() {
        return parts.primaryLog().isEstablished() ? !parts.readOnlyMode().isFor(Cause.QUORUM) : sender().isPresent();
    }

    /** Returns whether new entries can reach this node. An unhealthy one stores none, although pings tell it of its primary. */
    public boolean getsEntries() {
        return hasPrimary() && parts.livenessFailure().get().isEmpty();
    }

    /** Returns whether an append that has found no primary may find one in a moment. */
    public boolean expectsPrimary() {
        boolean isSteppingDown = !isPrimary() && elections().leading().isPresent();
        return hasPrimary() || isSteppingDown || nowMs() < elections().expectsUntilMs();
    }

    /**
     * Returns whether this primary comes back from a pause in which the others could elect a successor. Until its next calls tell, it takes
     * no append, whose outcome would be unknown.
     */
    public boolean mayBeDeposed() {
        long nowMs = nowMs();
        return settings.isAutomatic()
                && elections()
                        .leading()
                        .filter(sure -> nowMs >= sure.fromMs() && nowMs < sure.untilMs())
                        .isEmpty();
    }

    /** The cause on this node itself for which it knows no primary, as the end of a message; empty text if there is none. */
    public String whyNoPrimary() {
        Identity own = parts.identity().load();
        return parts.readOnlyMode()
                .reason()
                .filter(any -> own.currentEpoch().isEmpty() || FirstCopy.isUnfinishedAt(own))
                .map(why -> ". Its state: " + why)
                .orElseGet(
                        () -> RecoveryReport.ofIllness(parts.livenessFailure().get()));
    }

    /** The time for which neither a heartbeat nor an answer has shown a primary to this process. */
    long withoutSignOfPrimaryMs() {
        return nowMs() - Math.max(loop.view().primaryReportedMs(), elections().lastPrimaryMs());
    }

    /** Returns whether this node's calls to the primary that it follows keep failing. */
    public boolean isPrimaryUnreachable() {
        return loop.view().isPrimaryUnreachable();
    }

    /** Returns whether a member, which may be this node, has no room on its disk. */
    public boolean isFull(Member member) {
        return member.equals(settings.self())
                ? !parts.hasRoom().getAsBoolean()
                : loop.view().full().contains(member);
    }

    /** The members that stay far slower than the others, this node included; empty unless it is the primary. */
    public List<SlowNode> slowNodes() {
        return loop.view().slowNodes();
    }

    /** The time for which entries have waited at this primary without any progress, if that is long enough to be a fault; otherwise 0. */
    public long stalledMs() {
        return loop.view().stalledMs();
    }

    /** Entries that may have been lost when this node last became the primary; empty if all that a majority had acknowledged are there. */
    public Optional<String> risk() {
        return elections().risk();
    }

    /** The changes of the primary. */
    public LeadershipHistory history() {
        return loop.view().history();
    }

    /** The changes of the members until now. */
    public MemberChanges memberChanges() {
        return membership.changes();
    }

    /** The members; only the primary can change them. */
    public Membership membership() {
        return membership;
    }

    private boolean isPrimary() {
        return parts.primaryLog().currentEpoch().isPresent();
    }

    private LeadershipView.Elections elections() {
        return loop.view().elections();
    }

    private long nowMs() {
        return environment.clock().nowMs();
    }
}
