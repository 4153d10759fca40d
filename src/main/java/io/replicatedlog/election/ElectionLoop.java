package io.replicatedlog.election;

import static java.util.logging.Level.FINE;

import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.LogPosition;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.runtime.RetryPause;
import io.replicatedlog.storage.Identity;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;

/**
 * The periodic rules of Raft: a primary sends heartbeats; a node without a heartbeat for the election time-out starts a
 * {@link PreVote}, and after a won pre-vote an {@link Election}.
 *
 * <p>Thread-safe: the {@link ElectionState} decides which thread starts or ends an attempt.
 */
final class ElectionLoop {

    private static final Logger LOG = Logger.getLogger(ElectionLoop.class.getName());

    /** Checks of the state in one election time-out. */
    private static final int TICKS = 8;

    private static final long WARNING_GRACE_MS = 60_000;
    private static final long MAX_WARNING_PAUSE_MS = 5 * 60_000;

    private final Leadership.Settings settings;
    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final ElectionState state;
    private final MembershipView members;
    private final PrimaryView view;
    private final PrimaryRole primaryRole;
    private final RecoveryReport report;
    private final PrimaryProbe probe;
    private final Election.Services services;

    /** A node that refuses entries loses its primary with each long backoff of that primary. */
    private final RetryPause lostPrimaryWarnings;

    /** Set once the process is stopping: this node starts no election from then on. */
    private volatile boolean isStopping;

    ElectionLoop(
            Leadership.Settings settings,
            Leadership.Parts parts,
            Leadership.Environment environment,
            ElectionState state,
            MembershipView members,
            PrimaryView view,
            PrimaryRole primaryRole,
            RecoveryReport report) {
        this.settings = settings;
        this.parts = parts;
        this.environment = environment;
        this.state = state;
        this.members = members;
        this.view = view;
        this.primaryRole = primaryRole;
        this.report = report;
        this.lostPrimaryWarnings = new RetryPause(environment.clock(), WARNING_GRACE_MS, MAX_WARNING_PAUSE_MS);
        this.probe = new PrimaryProbe(
                parts,
                environment,
                state,
                () -> members.preVoteRequest(parts.replica().position()));
        this.services = new Election.Services(
                parts.log(),
                parts.identity(),
                parts.replica(),
                parts.peers(),
                environment,
                new ConcurrentHashMap<>(),
                settings.maxFetchBytes());
    }

    void start() {
        environment.scheduler().every(Math.max(1, settings.timeoutMs() / TICKS), this::tick);
        tick(); // a single node becomes the primary before its first request
    }

    void stop() {
        isStopping = true;
    }

    private void tick() {
        try {
            Optional<String> unhealthy = parts.livenessFailure().get();
            if (parts.primaryLog().currentEpoch().isPresent()) {
                tickAsPrimary(unhealthy);
            } else {
                tickAsSecondary(unhealthy);
            }
        } catch (RuntimeException e) {
            LOG.log(FINE, "Tick failed; the next one tries again", e);
        }
    }

    /** Sends heartbeats; steps down if this node is unhealthy and another one can become the primary. */
    private void tickAsPrimary(Optional<String> unhealthy) {
        state.restartTimer(settings.timeoutMs()); // after this epoch, another node has that time to start one
        view.recordChange(); // the testing API creates a new log and epoch without an event
        members.recordChanges();
        if (unhealthy.isPresent() && settings.isAutomatic()) {
            LOG.warning("No longer primary: this node is unhealthy: " + unhealthy.get()
                    + ". Waiting appends are answered with outcome-unknown");
            primaryRole.resign(
                    "The primary is unhealthy (" + unhealthy.get() + ") and has stepped down", unhealthy.get());
        } else {
            parts.replication().wake(); // without heartbeats, secondaries would start elections
        }
    }

    private void tickAsSecondary(Optional<String> unhealthy) {
        probe.run(this::tick);
        logLostPrimary();
        view.recordChange();
        members.recordChanges();
        if (unhealthy.isPresent()) {
            state.giveUp();
            return;
        }
        ElectionState.Attempt attempt = state.attempt();
        boolean isLate = environment.clock().nowMs() - attempt.startedMs() >= settings.timeoutMs();
        if (attempt.election().isPresent()) {
            continueElection(attempt.election().get(), attempt.startedMs(), isLate);
        } else if (attempt.preVote().isPresent()) {
            continuePreVote(attempt.preVote().get(), isLate);
        } else {
            startPreVoteIfDue();
        }
    }

    private void logLostPrimary() {
        OptionalLong silentMs = state.lostPrimaryMs();
        // The primary sends nothing to a removed node.
        if (silentMs.isPresent() && members.exclusion().isEmpty() && lostPrimaryWarnings.tryAttempt()) {
            LOG.warning("No primary: last heartbeat from "
                    + parts.identity().load().primary().map(URI::toString).orElse("the primary") + " "
                    + silentMs.getAsLong() + " ms ago");
        }
    }

    // --- pre-vote

    private void startPreVoteIfDue() {
        Optional<Voters> voters = voters();
        boolean isChosen = parts.permission().answers().isPresent() && !settings.isFixed(); // by an operator
        boolean mayStart =
                !isStopping && voters.isPresent() && (settings.createsLog() || settings.isAutomatic() || isChosen);
        if (!mayStart || !state.isPreVoteDue()) {
            return;
        }
        LogPosition own = parts.replica().position();
        PreVote next = new PreVote(voters.get(), own, members.preVoteRequest(own));
        if (!state.start(next)) {
            return;
        }
        if (settings.isFixed()) { // no other node can be the primary
            startElectionAfter(next);
        } else {
            next.requestVotes(parts.peers(), environment.executor(), this::refused, () -> continuePreVote(next, false));
            continuePreVote(next, false);
        }
    }

    /**
     * Asks the other members for pre-votes, only to learn from their refusals: that there is a primary, or that this node
     * was removed. For a node that starts no elections.
     */
    void askMembers() {
        LogPosition own = parts.replica().position();
        voters().ifPresent(voters -> new PreVote(voters, own, members.preVoteRequest(own))
                .requestVotes(parts.peers(), environment.executor(), this::refused, () -> {}));
    }

    /** The voters; empty while the members are unknown, or this node is not one of them. */
    private Optional<Voters> voters() {
        return members.members()
                .filter(known -> known.contains(settings.self()))
                .map(known -> new Voters(
                        settings.self(),
                        known,
                        settings.createsLog(),
                        settings.isFixed(),
                        parts.permission().answers()));
    }

    /** A member refused this node. If it reports a newer list of members, that list is used for the next attempt. */
    private void refused(ReplicationRefusedException refused) {
        if (refused.reason() == Reason.LED) {
            state.primaryReported();
        }
        if (members.learns(refused)) {
            state.giveUp();
            state.restartTimer(0);
            members.exclusion().ifPresent(members::showSecondary);
        }
    }

    private void continuePreVote(PreVote preVote, boolean isLate) {
        if (preVote.isWon(isLate)) {
            startElectionAfter(preVote);
        } else if (isLate) {
            boolean isOver = state.end(preVote);
            state.restartTimer(environment.random().nextLong(settings.timeoutMs()));
            state.learn(preVote.epoch());
            if (isOver) {
                report.waiting("no primary; " + preVote.describe());
            }
        }
    }

    private void startElectionAfter(PreVote won) {
        if (state.end(won) && !isStopping) {
            state.learn(won.epoch());
            voters().ifPresent(this::startElection);
        }
    }

    // --- election

    /**
     * Starts an election in an epoch that no other node is known to have used.
     *
     * <p>Votes for itself as for any other node: its own lower epoch ends first, and no batch of a lower epoch is
     * acknowledged from then on. Otherwise, entries could be acknowledged that are missing in the log of the new epoch.
     */
    private void startElection(Voters voters) {
        long epoch = parts.replica().voteForItself(before -> {
            long known = Math.max(
                    state.highestEpoch(), parts.log().epochBefore(parts.log().end()));
            // With too few votes, allowed by an operator, the highest epoch may be unknown; the wall clock is above it.
            long next =
                    Math.max(Math.max(known, before) + 1, environment.clock().wallClockMs());
            primaryRole.stepDownBelow(next, "This node starts an election in epoch " + next);
            return next;
        });
        Election next = new Election(epoch, voters, services, report::waiting, this::refused, this::ended);
        state.start(next);
        parts.readOnlyMode().enter(Cause.RECOVERY, "no primary: this node started an election in epoch " + epoch);
        view.recordChange();
        next.requestVotes();
    }

    /**
     * Starts an election without a pre-vote.
     *
     * @param over the epoch of the primary that transfers its leadership; empty if there is none
     * @throws ReplicationRefusedException if this node cannot become the primary
     */
    void startElectionAtOnce(Optional<Epoch> over) {
        Identity own = parts.identity().load();
        Optional<Voters> voters = voters();
        boolean isStale = over.filter(currentEpoch -> !own.isOf(currentEpoch)).isPresent();
        if (isStale
                || isStopping
                || voters.isEmpty()
                || parts.livenessFailure().get().isPresent()
                || settings.isFixed()) {
            throw new ReplicationRefusedException(
                    Reason.FENCED,
                    isStale
                            ? "This node does not follow " + over.get()
                            : "This node cannot become the primary: it is stopping, unhealthy or not a member,"
                                    + " or its role is fixed",
                    own.currentEpoch(),
                    own.epoch(),
                    parts.replica().position().end(),
                    own.members());
        }
        over.ifPresent(currentEpoch -> state.learn(currentEpoch.number()));
        startElection(voters.get());
    }

    private void continueElection(Election election, long startedMs, boolean isLate) {
        election.requestVotes();
        if (isLate) {
            election.late();
        }
        boolean isHopeless = !settings.isFixed()
                && !election.isDecided()
                && environment.clock().nowMs() - startedMs >= 2 * settings.timeoutMs();
        if (isHopeless && election.giveUp()) {
            lost(election, election.waitsFor());
        }
    }

    private void ended(Election election, Election.Result result) {
        if (result instanceof Election.Won won) {
            parts.permission().use();
            primaryRole.start(election, won.decision());
            report.reset();
        } else if (result instanceof Election.Lost lost) {
            state.learn(lost.higherEpoch());
            lost(election, lost.why());
        }
    }

    private void lost(Election election, String why) {
        state.lost(election);
        parts.listener().electionEnded(false);
        state.restartTimer(environment.random().nextLong((settings.isFixed() ? 1 : 2) * settings.timeoutMs()));
        report.waiting("election in epoch " + election.epoch() + " lost: " + why);
    }
}
