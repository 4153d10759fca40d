package io.replicatedlog.election;

import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.LogPosition;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.Scheduler;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.storage.IdentityStore;
import io.replicatedlog.storage.RecoveryPermission;
import io.replicatedlog.storage.StorageChange;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;

/**
 * The role of this node (SECONDARY, CANDIDATE or PRIMARY), and the entry point for the events that change it. A node
 * without a heartbeat for the election time-out starts a pre-vote ({@link PreVote}), then an election
 * ({@link Election}), and becomes the primary. A higher epoch, from any source, ends all of these.
 *
 * <p>Thread-safe. The stored identity decides between this node and others: it changes first, and the thread that
 * changed it stops the activities of lower epochs.
 */
public final class Leadership implements Replica.Listener {

    private static final Logger LOG = Logger.getLogger(Leadership.class.getName());

    private final Settings settings;
    private final Parts parts;
    private final ElectionState state;
    private final MembershipView members;
    private final Membership membership;
    private final PrimaryView view;
    private final PrimaryRole primaryRole;
    private final RecoveryReport report;
    private final PreVoteResponder preVotes;
    private final ElectionLoop elections;
    private final LeadershipTransfer transfer;
    private final Reachability reachability;

    /** The current role of a node. */
    public enum Role {
        SECONDARY,
        CANDIDATE,
        PRIMARY
    }

    /**
     * Immutable settings.
     *
     * @param self the URL of this node
     * @param configured the configured members; empty if there are none
     * @param createsLog whether this node may create a log where no member has one
     * @param isFixed whether only the node that creates the log can be the primary: nodes that forget their votes must
     *     not vote
     * @param isAutomatic whether every node starts elections by itself; else only the one that may create a log
     * @param timeoutMs the election time-out
     * @param maxFetchBytes the largest fetch of a log, in bytes
     */
    public record Settings(
            Member self,
            Optional<Members> configured,
            boolean createsLog,
            boolean isFixed,
            boolean isAutomatic,
            long timeoutMs,
            int maxFetchBytes) {}

    /**
     * The parts of this node that leadership uses.
     *
     * @param livenessFailure the reason of a failed liveness check: such a node starts no election; empty if the node
     *     is healthy
     */
    public record Parts(
            Log log,
            IdentityStore identity,
            RecoveryPermission permission,
            Supplier<Optional<String>> livenessFailure,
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
        void electionEnded(boolean hasWon);
    }

    /**
     * Threads, clock and randomness; the simulation replaces them.
     *
     * @param ids draws the ids of new logs
     */
    public record Environment(
            Executor executor, Scheduler scheduler, Clock clock, RandomGenerator random, Supplier<UUID> ids) {}

    public Leadership(Settings settings, Parts parts, Environment environment) {
        this.settings = settings;
        this.parts = parts;
        state = new ElectionState(settings.timeoutMs(), environment.clock(), environment.random());
        members = new MembershipView(
                settings.self(), settings.configured(), parts.identity(), parts.readOnlyMode(), environment.clock());
        membership = new Membership(
                settings.self(),
                parts,
                this::introduction,
                members::recordChanges,
                environment,
                2 * settings.timeoutMs());
        view = new PrimaryView(settings.self(), parts, environment.clock(), state);
        report = new RecoveryReport(parts.primaryLog(), parts.readOnlyMode(), parts.permission());
        primaryRole = new PrimaryRole(parts, environment.executor(), state, view);
        preVotes = new PreVoteResponder(parts.identity(), parts.replica(), view::hasPrimary, settings.isAutomatic());
        elections = new ElectionLoop(settings, parts, environment, state, members, view, primaryRole, report);
        transfer = new LeadershipTransfer(parts, environment, view, 2 * settings.timeoutMs());
        reachability = new Reachability(this, settings, parts, environment);
    }

    /**
     * Starts the election timer; called once. A node that is configured to create the log, or is the only member,
     * starts a pre-vote at once. Any other node waits longer than usual: a primary needs time to notice that the node
     * is back.
     */
    public void start() {
        members.followOwnAddress();
        state.restartTimer(settings.createsLog() ? 0 : settings.timeoutMs() + state.drawMs());
        members.showSecondary("no heartbeat from a primary yet");
        members.logExclusion();
        elections.start();
    }

    /** Starts no election from now on, because this process stops. */
    public void stop() {
        elections.stop();
    }

    public Role role() {
        if (parts.primaryLog().currentEpoch().isPresent()) {
            return Role.PRIMARY;
        }
        return state.isCandidate() ? Role.CANDIDATE : Role.SECONDARY;
    }

    /** The current primary: this node, or the sender of recent heartbeats; empty if there is none. */
    public Optional<Member> primary() {
        return view.primary();
    }

    /** Returns whether this node receives heartbeats from a primary, or is a primary with a quorum. */
    public boolean hasPrimary() {
        return view.hasPrimary();
    }

    /**
     * Entries that may have been lost when this node last became the primary; empty if every entry that a majority had
     * acknowledged is there.
     */
    public Optional<String> risk() {
        return primaryRole.risk();
    }

    /** The changes of the primary. */
    public LeadershipHistory history() {
        return view.history();
    }

    /** The changes of the members. */
    public MemberChanges memberChanges() {
        return members.changes();
    }

    /** Changes the members; works only on the primary. */
    public Membership membership() {
        return membership;
    }

    /** Detects a primary that cannot be called. The node starts it. */
    public Reachability reachability() {
        return reachability;
    }

    /** A pre-vote request of this node, which changes nothing on the node that receives it. */
    PreVoteRequest introduction() {
        return members.preVoteRequest(parts.replica().position());
    }

    /** As {@link ElectionLoop#askMembers}. */
    void askMembers() {
        elections.askMembers();
    }

    /** Returns whether this node is among the members of an existing log. */
    boolean isMember() {
        return members.members()
                .filter(known -> known.isNewerThan(Members.NONE) && known.contains(settings.self()))
                .isPresent();
    }

    /** As {@link ElectionState#withoutSignOfPrimaryMs}. */
    long withoutSignOfPrimaryMs() {
        return state.withoutSignOfPrimaryMs();
    }

    // --- events from other nodes

    @Override
    public void voted(long epoch) {
        state.votedForAnother();
        primaryRole.stepDownBelow(epoch, "This node voted for another one in epoch " + epoch);
        view.recordChange();
        state.restartTimer();
    }

    @Override
    public void emptied() {
        state.votedForAnother();
        primaryRole.stepDownBelow(Long.MAX_VALUE, "The log of this node was replaced");
        view.recordChange();
        state.restartTimer();
    }

    @Override
    public void follows(Batch batch) {
        if (batch.members().isPresent()) {
            members.recordChanges();
        }
        Epoch currentEpoch = batch.currentEpoch();
        if (state.heartbeat(currentEpoch)) {
            return;
        }
        primaryRole.stepDownBelow(currentEpoch.number(), "Another primary has started " + currentEpoch);
        parts.permission().use();
        boolean wasCandidate = state.follow(currentEpoch);
        report.reset();
        if (wasCandidate) {
            LOG.fine(() -> "Election cancelled: " + batch.primary() + " is the primary");
        }
        members.compareWithConfiguration();
        state.restartTimer();
        members.showSecondary("this node is a secondary of " + batch.primary());
        view.recordChange();
    }

    /**
     * Answers a pre-vote request. Stores nothing.
     *
     * @return the position of this node's log
     * @throws ReplicationRefusedException if this node would not vote for the candidate
     */
    public LogPosition answerPreVote(PreVoteRequest request) {
        return preVotes.answer(request);
    }

    // --- events of this node

    /** Enough secondaries follow this node's epoch. */
    public void onEstablished(Epoch currentEpoch) {
        primaryRole.established(currentEpoch);
    }

    /** A higher epoch has ended this node's epoch as the primary. */
    public void onFenced(Epoch over, ReplicationRefusedException by) {
        primaryRole.fenced(over, by);
    }

    public void onStorageChange(StorageChange change) {
        if (change.failed()) {
            state.giveUp();
            primaryRole.resign("The storage of the primary failed while this append waited", "its storage has failed");
        } else {
            state.restartTimer(settings.createsLog() ? 0 : state.drawMs());
        }
    }

    // --- transfer of leadership

    /**
     * Starts an election at once, without a pre-vote: for a transfer of leadership, or for an operator.
     *
     * @param over the epoch of the primary that transfers its leadership; empty if there is none
     * @throws ReplicationRefusedException if this node does not follow that epoch, is unhealthy, or is not a member
     */
    public void startElection(Optional<Epoch> over) {
        elections.startElectionAtOnce(over);
    }

    /**
     * Starts an election at once, as {@link #startElection}, for an operator.
     *
     * @return whether this node is the primary now
     */
    public CompletionStage<Boolean> becomePrimary() {
        elections.startElectionAtOnce(Optional.empty());
        return transfer.awaitLeadership(settings.self());
    }

    /**
     * Transfers leadership to another member.
     *
     * @return whether that member is known to be the primary now; if not, this node stays the primary, unless a higher
     *     epoch has started
     * @throws IllegalStateException if this node is not an established primary, or the member is unhealthy or does not
     *     follow it; appends are not interrupted then
     */
    public CompletionStage<Boolean> transferLeadership(Member to) {
        return transfer.transferLeadership(to);
    }

    /**
     * Transfers leadership to the most up-to-date follower because this process stops. A stopping server accepts no
     * connections, so the successor's request for a vote may never arrive. This node therefore steps down as soon as the
     * successor has started its election.
     *
     * @return whether this node is no longer the primary
     */
    public CompletionStage<Boolean> transferLeadershipOnStop() {
        return transfer.transferLeadershipOnStop(
                () -> primaryRole.resign("The node stopped while this append waited", "it is stopping"));
    }
}
