package io.replicatedlog.election;

import static java.util.logging.Level.INFO;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The state machine of a node's leadership. {@link ElectionRules} decides who becomes the primary, {@link Tenure} how long it stays, and
 * {@link Pings} keeps the table of {@link Peers} up to date.
 *
 * <p>This class and all that it uses hold no lock, call no peer, touch no disk and read no clock. Only {@link EventLoop} calls it, one step
 * at a time.
 */
final class LeadershipRules {

    private final Step step;
    private final Peers peers;
    private final ElectionRules elections;
    private final OwnReport ownReport;
    private final Pings pings;
    private final SlowPrimary slowPrimary;
    private final Set<LeadershipTransfer> transfers = new HashSet<>();

    /** Of the last epoch in which this node was the primary; {@code null} before the first. */
    private Tenure tenure;

    private LeadershipHistory history = LeadershipHistory.NONE;

    /** @param logIds draws the ids of new logs */
    LeadershipRules(ElectionSettings settings, Snapshot first, RandomGenerator random, Supplier<UUID> logIds) {
        step = new Step(settings, first);
        peers = new Peers(step);
        elections = new ElectionRules(step, peers, random, logIds);
        ownReport = new OwnReport(step, peers, elections);
        pings = new Pings(step, peers, elections, ownReport);
        slowPrimary = new SlowPrimary(step);
    }

    /** Changes the state, and returns what the node must do, in that order. */
    List<Effect> step(Event event, Snapshot node) {
        step.begin(node);
        node.batches().last().ifPresent(elections::noticeHeartbeat);
        switch (event) {
            case Event.Started(boolean lacksLog) -> elections.started(lacksLog);
            case Event.Tick tick -> tick(tick);
            case Event.ClaimDue due -> pings.claimAsCandidate(due);
            case Event.TransferDue(LeadershipTransfer transfer) -> transfer.advance();
            case Event.StorageChanged(boolean hasFailed) -> elections.storageChanged(hasFailed);
            case Event.Stopping _ -> elections.stop();

            case Event.Heartbeat heartbeat -> elections.heartbeat(heartbeat);
            case Event.VotedForAnother vote -> elections.votedForAnother(vote.epoch(), vote.candidate());
            case Event.Emptied _ -> elections.emptied();
            case Event.Turned _ -> elections.turned();
            case Event.SteppedDown(long higherEpoch) -> elections.steppedDown(higherEpoch);

            case Event.PositionRead(var own) -> elections.positionRead(own);
            case Event.PreVoteGranted response -> elections.preVoteGranted(response);
            case Event.PreVoteFailed response -> elections.preVoteFailed(response);
            case Event.OwnVoteBegun(long epoch) -> elections.ownVoteBegun(epoch);
            case Event.OwnVoteStored(long epoch, var own) -> elections.ownVoteStored(epoch, own);
            case Event.VoteGranted vote -> elections.voteGranted(vote);
            case Event.VoteFailed vote -> elections.voteFailed(vote);
            case Event.TakeOverContinues copy -> elections.takeOverContinues(copy);
            case Event.LogTakenOver(long epoch) -> elections.logTakenOver(epoch);
            case Event.EpochStarted(long epoch) -> elections.epochStarted(epoch);
            case Event.ElectionFailed(long epoch, String why) -> elections.lose(epoch, why);
            case Event.Established(Epoch epoch) -> established(epoch);

            case Event.PingEnded response -> pings.ended(response);
            case Event.Rejected rejection -> rejected(rejection);
            case Event.HandoverEnded(LeadershipTransfer transfer, boolean isAccepted) -> transfer.told(isAccepted);

            case Event.PingReceived(Ping ping, var reply) -> step.reply(reply, pings.received(ping));
            case Event.IntroductionRequested(Member to, var reply) ->
                step.reply(reply, pings.to(to, Ping.NO_EPOCH, false));
            case Event.PrimarySuspected suspicion -> pings.suspectPrimary(suspicion);
            case Event.PreVoteRequested ask -> elections.preVoteRequested(ask.request(), ask.own(), ask.reply());
            case Event.ElectionRequested(var handover, long lastEpoch, var voted) -> {
                handover.filter(Handover::isForSlowness).ifPresent(any -> slowPrimary.requested());
                elections.electionRequested(handover.map(Handover::over), lastEpoch, voted);
            }
            case Event.SuccessorRequested(var reply) ->
                step.reply(reply, step.node().isEstablished() ? tenure().successor(any -> true) : Optional.empty());
            case Event.TransferRequested(var plan) -> transfer(plan);
        }
        recordPrimary();
        return step.end();
    }

    private void tick(Event.Tick tick) {
        if (tick.isPeriodic()) {
            ownReport.measure(tick.lateMs());
        }
        if (step.isPrimary()) {
            tenure().tick();
        } else {
            elections.tick();
            pings.asSecondary();
        }
    }

    private Tenure tenure() {
        if (tenure == null || !tenure.isCurrent()) {
            tenure = new Tenure(step, peers, elections, pings, ownReport, slowPrimary, this::transfer);
        }
        return tenure;
    }

    private void transfer(LeadershipTransfer.Plan plan) {
        new LeadershipTransfer(plan, step, peers, elections, transfers).start();
    }

    private void rejected(Event.Rejected rejection) {
        if (rejection.reason() == Reason.LED) {
            peers.primaryReported();
        }
        if (rejection.showsNewerMembers()) {
            elections.newerMembersReported();
        }
    }

    private void established(Epoch epoch) {
        OptionalLong gapMs = elections.withoutPrimaryMs();
        history = history.establishedAfter(gapMs);
        String gap =
                gapMs.isEmpty() ? "" : ", " + gapMs.getAsLong() + " ms after the last heartbeat of another primary";
        String mode =
                step.node().readOnly().map(why -> "still read-only: " + why).orElse("accepting appends");
        step.log(
                INFO,
                "Primary established: " + epoch + ", end offset "
                        + step.storage().end() + gap + "; " + mode);
    }

    private void recordPrimary() {
        Identity own = step.node().identity();
        Optional<Member> primary =
                step.node().isEstablished() ? Optional.of(step.settings().self()) : elections.sender();
        long epoch =
                primary.flatMap(any -> own.currentEpoch()).map(Epoch::number).orElse(own.epoch());
        LeadershipHistory.Change now = new LeadershipHistory.Change(step.node().wallClockMs(), epoch, primary);
        if (history.isChangedBy(now)) {
            history = history.with(now);
            step.emit(new Effect.AnnouncePrimary());
        }
    }

    /** The state after the last step. */
    LeadershipView view() {
        Optional<Tenure> present = Optional.ofNullable(tenure).filter(Tenure::isCurrent);
        return new LeadershipView(
                elections.view(),
                peers.primaryReportedMs(),
                ownReport.isPrimaryUnreachable(),
                peers.full(),
                present.map(Tenure::slowNodes).orElse(List.of()),
                present.map(Tenure::stalledMs).orElse(0L),
                history);
    }
}
