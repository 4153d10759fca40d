package io.replicatedlog.election;

import static java.util.logging.Level.FINE;

import io.replicatedlog.election.ElectionRules.ContinueElection;
import io.replicatedlog.election.ElectionRules.RefuseElection;
import io.replicatedlog.election.ElectionRules.ReportLostPreVote;
import io.replicatedlog.election.ElectionRules.RequestPreVotes;
import io.replicatedlog.election.ElectionRules.StartElection;
import io.replicatedlog.election.ElectionRules.StartPreVote;
import io.replicatedlog.election.ElectionRules.Step;
import io.replicatedlog.election.LeadershipTransfer.Plan;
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
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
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
import io.replicatedlog.time.RetryPause;
import io.replicatedlog.time.Scheduler;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;

/**
 * The role of this node (SECONDARY, CANDIDATE or PRIMARY), and the entry point for the events that change it. Runs the
 * {@link ElectionRules} with a timer, the storage and the other nodes: the rules decide, and this class acts.
 *
 * <p>Thread-safe, and has no lock. The stored identity decides between this node and others: it changes first, and the
 * thread that changed it stops the activities of lower epochs. The {@link PrimaryLog} has this node's epoch as the
 * primary; the thread that ends the epoch there does the rest. {@code ReplicatedLogNode} passes on the events of
 * the {@link Replica}; they arrive under the replica's monitor.
 */
public final class Leadership implements Replica.Listener {

    private static final Logger LOG = Logger.getLogger(Leadership.class.getName());

    /** How long a primary that must go lets its successor catch up. */
    private static final int TIMEOUTS_TO_CATCH_UP = 5;

    private static final long WARNING_GRACE_MS = 60_000;
    private static final long MAX_WARNING_PAUSE_MS = 5 * 60_000;

    private final Settings settings;
    private final Parts parts;
    private final Environment environment;
    private final ElectionRules rules;
    private final Membership membership;
    private final RecoveryReport report;
    private final Peers peers;
    private final Pings pings;
    private final PingSchedule schedule;
    private final OwnReport ownReport;
    private final SlowPrimary slowPrimary;
    private final LeadershipHistory history = new LeadershipHistory();

    /** The size of a fetch, by source. Kept across elections, because a slow link needs small fetches each time. */
    private final Map<Member, CallSize> fetchSizes = new ConcurrentHashMap<>();

    /** A node that refuses entries loses its primary with each long backoff of that primary. */
    private final RetryPause lostPrimaryWarnings;

    /** Of the last epoch in which this node was the primary; {@code null} before the first. */
    private final AtomicReference<Tenure> tenure = new AtomicReference<>();

    /** The epoch of the last such warning, until this node follows a primary again. */
    private volatile Optional<Epoch> reportedAsLost = Optional.empty();

    /** Entries that may have been lost when this node last became the primary; empty if there are none. */
    private volatile Optional<String> risk = Optional.empty();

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

    /**
     * Immutable settings.
     *
     * @param self the URL of this node
     * @param configured the configured members; empty if there are none
     * @param createsLog whether this node may create a log where no member has one
     * @param forbidsEmptyLog whether such a log must begin with restored entries
     * @param isFixed whether only the node that creates the log can be the primary: nodes that forget their votes must
     *     not vote
     * @param isAutomatic whether every node starts elections by itself; else only the one that may create a log
     * @param replacesSlowPrimary whether {@link SlowPrimary} may transfer the leadership, if elections are automatic
     * @param timeoutMs the election time-out
     * @param callTimeoutMs the time-out of a call to another node
     * @param maxBatchBytes the largest batch, and the largest fetch of a log
     */
    public record Settings(
            Member self,
            Optional<Members> configured,
            boolean createsLog,
            boolean forbidsEmptyLog,
            boolean isFixed,
            boolean isAutomatic,
            boolean replacesSlowPrimary,
            long timeoutMs,
            long callTimeoutMs,
            int maxBatchBytes) {

        /** The time between two ticks. A primary sends heartbeats at its ticks, so one lost heartbeat starts no election. */
        long tickMs() {
            return Math.max(1, timeoutMs / 8);
        }

        /** The time between two pings of a secondary to its primary. Speeds are measured by the second. */
        long pingMs() {
            return Math.max(tickMs(), Math.min(timeoutMs, 1_000));
        }
    }

    /**
     * The parts of this node that leadership uses.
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
     * @param ids draws the ids of new logs
     */
    public record Environment(
            Executor executor, Scheduler scheduler, Clock clock, RandomGenerator random, Supplier<UUID> ids) {}

    public Leadership(Settings settings, Parts parts, Environment environment) {
        this.settings = settings;
        this.parts = parts;
        this.environment = environment;
        membership = new Membership(
                settings.self(),
                settings.configured(),
                parts,
                environment,
                2 * settings.timeoutMs(),
                this::introduction);
        peers = new Peers(settings, membership::members, parts, environment.clock());
        ownReport = new OwnReport(settings, parts, peers, environment.clock());
        rules = new ElectionRules(
                settings,
                new ElectionRules.Facts(
                        membership::members,
                        () -> parts.identity().load().primary(),
                        parts.permission()::answers,
                        ownReport::fsyncMs,
                        parts.hasRoom(),
                        peers),
                environment.clock(),
                environment.random());
        pings = new Pings(peers, membership, parts, environment, this::ownReport, this::learnFrom);
        schedule = new PingSchedule(settings, parts, environment, rules, peers, pings, this::tickAfter);
        slowPrimary = new SlowPrimary(settings.replacesSlowPrimary(), environment.clock());
        report = new RecoveryReport(parts.primaryLog(), parts.readOnlyMode(), parts.permission());
        lostPrimaryWarnings = new RetryPause(environment.clock(), WARNING_GRACE_MS, MAX_WARNING_PAUSE_MS);
    }

    /** Starts the election timer; called once. */
    public void start() {
        membership.followOwnAddress();
        rules.processStarted();
        if (settings.forbidsEmptyLog() && EmptyLog.isAt(parts.replica().position())) {
            String why = EmptyLog.FORBIDDEN + ". " + EmptyLog.REMEDY;
            LOG.warning("Waiting for a primary: " + why);
            membership.showSecondary(why);
        } else {
            membership.showSecondary("no heartbeat from a primary yet");
        }
        membership.logExclusion();
        environment.scheduler().every(settings.tickMs(), () -> ownReport.timing(this::tick));
        tick(); // a single node becomes the primary before its first request
    }

    /** Starts no election from now on, because this process stops. */
    public void stop() {
        rules.stop();
    }

    // --- the timer

    private void tick() {
        try {
            Optional<String> unhealthy = parts.livenessFailure().get();
            parts.primaryLog()
                    .currentEpoch()
                    .ifPresentOrElse(epoch -> tickAsPrimary(epoch, unhealthy), () -> tickAsSecondary(unhealthy));
            for (int count = rules.takeAbandoned(); count > 0; count--) {
                parts.listener().electionEnded(Outcome.ABANDONED);
            }
        } catch (RuntimeException e) {
            LOG.log(FINE, "Tick failed; the next one tries again", e);
        }
    }

    private void tickAsPrimary(Epoch epoch, Optional<String> unhealthy) {
        boolean wasPaused = rules.leads();
        if (wasPaused) {
            parts.replication().callAgain();
        }
        recordPrimary(); // the testing API creates a new log and epoch without an event
        membership.recordChanges();
        // The heartbeats of an unhealthy primary would prevent every election. Without automatic fail-over, no node
        // would take its place.
        if (unhealthy.isPresent() && settings.isAutomatic()) {
            String why = unhealthy.get();
            LOG.warning("No longer primary: this node is unhealthy: " + why
                    + ". Waiting appends are answered with outcome-unknown");
            resign("The primary is unhealthy (" + why + ") and has stepped down", why);
            return;
        }
        Tenure present = tenureOf(epoch);
        schedule.asPrimary(present);
        parts.replication().wake(); // sends the heartbeats that are due
        report.establishing();
        present.tick(wasPaused, !parts.readOnlyMode().isFor(Cause.TRANSFER)).ifPresent(this::leave);
    }

    private Tenure tenureOf(Epoch epoch) {
        return tenure.updateAndGet(last -> last != null && last.epoch().equals(epoch)
                ? last
                : new Tenure(epoch, settings, parts, peers, this::ownReport, slowPrimary, environment.clock()));
    }

    private Optional<Tenure> tenure() {
        return parts.primaryLog().currentEpoch().map(this::tenureOf);
    }

    private void leave(Tenure.Verdict verdict) {
        if (verdict instanceof Tenure.StepDown down) {
            LOG.warning("No longer primary: " + down.why() + ". Waiting appends are answered with outcome-unknown");
            rules.startYielding();
            resign("The primary made no progress, and has stepped down", "it made no progress");
        } else if (verdict instanceof Tenure.Transfer next) {
            LOG.warning("This primary hands over to " + next.to() + ", because " + next.why());
            transfer(next.to(), next.isForSlowness(), TIMEOUTS_TO_CATCH_UP * settings.timeoutMs())
                    .run();
        }
    }

    private void tickAsSecondary(Optional<String> unhealthy) {
        if (parts.replica().work().hasArrivedWithin(2 * settings.tickMs())) {
            rules.batchArrives();
        }
        schedule.asSecondary();
        noticeLostPrimary();
        recordPrimary();
        membership.recordChanges();
        run(rules.next(unhealthy.isEmpty()));
        rules.expiresSoonMs().ifPresent(this::tickAfter);
    }

    private void tickAfter(long waitMs) {
        environment.scheduler().after(waitMs, this::tick);
    }

    /**
     * Carries out a decision of the rules. The usual order is StartPreVote, RequestPreVotes and StartElection. From
     * there the votes drive the {@link Election}: it decides, takes over the furthest log, and wins. Then
     * {@link #electionEnded} starts the epoch, and {@link Replication} reports {@link #onEstablished}. ContinueElection
     * asks again those who have not answered, and gives up an election without hope.
     */
    private void run(Step step) {
        if (step instanceof StartPreVote start) {
            run(rules.startPreVote(newPreVote(start.voters())));
        } else if (step instanceof RequestPreVotes request) {
            requestPreVotes(request.preVote());
        } else if (step instanceof ReportLostPreVote lost) {
            report.waiting("no primary; " + lost.preVote().describe());
        } else if (step instanceof StartElection start) {
            becomeCandidate(start.voters());
        } else if (step instanceof ContinueElection running) {
            continueElection(running);
        } else if (step instanceof RefuseElection refuse) {
            throw ElectionRules.refusal(
                    Reason.FENCED,
                    refuse.why(),
                    parts.identity().load(),
                    parts.replica().position());
        }
    }

    // --- as a secondary

    /** Every batch that the {@link Replica} accepts is a heartbeat of its primary. */
    @Override
    public void follows(Batch batch) {
        if (batch.members().isPresent()) {
            membership.recordChanges();
        }
        Epoch currentEpoch = batch.currentEpoch();
        if (rules.heartbeat(currentEpoch)) {
            return;
        }
        stepDownBelow(currentEpoch.number(), "Another primary has started " + currentEpoch);
        parts.permission().use();
        boolean wasCandidate = rules.follow(currentEpoch);
        report.reset();
        if (reportedAsLost.equals(Optional.of(currentEpoch))) {
            LOG.info(() -> "The primary " + batch.primary() + " is back; this node follows it again");
        }
        reportedAsLost = Optional.empty();
        if (wasCandidate) {
            LOG.fine(() -> "Election cancelled: " + batch.primary() + " is the primary");
        }
        membership.compareWithConfiguration();
        membership.showSecondary("this node is a secondary of " + batch.primary());
        recordPrimary();
    }

    /** The primary has refused or closed a connection. Any thread may call this at any time. */
    public void suspectPrimary() {
        schedule.checkPrimary(0, false);
    }

    private void noticeLostPrimary() {
        OptionalLong silentMs = rules.detectLostPrimary();
        // The primary sends nothing to a removed node.
        if (silentMs.isPresent() && membership.exclusion().isEmpty() && lostPrimaryWarnings.tryAttempt()) {
            boolean hasRefused = silentMs.getAsLong() < settings.timeoutMs();
            reportedAsLost = parts.identity().load().currentEpoch();
            LOG.warning("No primary: last heartbeat from "
                    + parts.identity().load().primary().map(URI::toString).orElse("the primary") + " "
                    + silentMs.getAsLong() + " ms ago" + (hasRefused ? ", and it refuses connections" : "")
                    + ownFailure());
        }
    }

    /**
     * Answers a pre-vote request. Stores no vote. The candidate may be the first to know that the primary has ended, so
     * this node pings it before it refuses. It waits at most one tick for that.
     *
     * @return the position of this node's log; fails with a {@link ReplicationRefusedException} if this node would not vote
     *     for the candidate
     */
    public CompletionStage<LogPosition> receivePreVote(PreVoteRequest request) {
        CompletableFuture<?> probed = schedule.checkPrimary(0, true).copy();
        if (!probed.isDone() && rules.receivesHeartbeats()) {
            environment.scheduler().after(settings.tickMs(), () -> probed.complete(null));
        } else {
            probed.complete(null);
        }
        return probed.thenApply(ended -> answerPreVote(request));
    }

    LogPosition answerPreVote(PreVoteRequest request) {
        request.known().ifPresent(parts.replica()::learn);
        Identity own = parts.identity().load();
        LogPosition position = parts.replica().position();
        Runnable requireCandidate = () -> parts.replica().requireCandidate(request.url(), request.members());
        // No rival gets this node's support during an election. The winner has one time-out for its first calls, and
        // then as long as a quorum is copying its log.
        boolean hasJustWon = role() == Role.PRIMARY
                && !parts.primaryLog().isEstablished()
                && (rules.hasJustVoted() || !parts.readOnlyMode().isFor(Cause.QUORUM));
        boolean isTakingOver = hasJustWon || rules.awaitsAnotherThan(request.candidate());
        try {
            rules.checkPreVote(request, own, position, requireCandidate, hasPrimary() || isTakingOver);
        } catch (ReplicationRefusedException e) {
            if (e.reason() == Reason.FURTHER && role() == Role.SECONDARY) {
                rules.outranksCandidate();
                tickAfter(0);
            }
            throw e;
        }
        parts.replica().requireCanVote();
        return position;
    }

    @Override
    public void voted(long epoch) {
        rules.votedForAnother();
        parts.identity().load().vote().map(Vote::candidate).ifPresent(rules::support);
        stepDownBelow(epoch, "This node voted for another one in epoch " + epoch);
        recordPrimary();
    }

    @Override
    public void emptied() {
        rules.votedForAnother();
        stepDownBelow(Long.MAX_VALUE, "The log of this node was replaced");
        recordPrimary();
    }

    // --- pings

    /**
     * Answers a ping. Takes no lock that is held during an fsync, and does not use the disk.
     *
     * @throws ReplicationRefusedException if the sender has another log, or is not a member as far as this node knows
     */
    public NodeReport receivePing(Ping ping) {
        Identity own = parts.identity().load();
        ElectionRules.requireSameLog(
                ping.logId(), ping.sender().url(), own, parts.replica().position());
        parts.replica().requireCandidate(ping.sender().url(), ping.members());
        peers.pinged(ping);
        if (ping.epoch() != Ping.NO_EPOCH && ping.epoch() >= own.epoch()) {
            rules.claimed(ping.sender().node(), ping.epoch());
        }
        return ownReport();
    }

    private NodeReport ownReport() {
        return ownReport.write(hasPrimary() && !isPrimaryUnreachable(), rules.yields());
    }

    private Ping introduction(Member to) {
        return pings.to(to, Ping.NO_EPOCH, false);
    }

    /** Returns whether this node's calls to the primary that it follows keep failing. */
    public boolean isPrimaryUnreachable() {
        return schedule.isPrimaryUnreachable();
    }

    /** Returns whether a member, which may be this node, has no room on its disk. */
    public boolean isFull(Member member) {
        return member.equals(settings.self())
                ? !parts.hasRoom().getAsBoolean()
                : peers.reports(member, its -> its.has(Flag.FULL));
    }

    /** The members that stay far slower than the others, this node included; empty unless it is the primary. */
    public List<SlowNode> slowNodes() {
        return tenure().map(present -> present.speeds().slowNodes()).orElse(List.of());
    }

    /** The time for which entries have waited at this primary without any progress, if that is long enough to be a fault; otherwise 0. */
    public long stalledMs() {
        return tenure().map(Tenure::stalledMs).orElse(0L);
    }

    // --- the pre-vote

    private PreVote newPreVote(Voters voters) {
        LogPosition own = parts.replica().position();
        return new PreVote(voters, own, membership.preVoteRequest(own));
    }

    private void requestPreVotes(PreVote preVote) {
        Runnable count = () -> {
            preVote.known().forEach(parts.replica()::learn);
            run(rules.countPreVotes(preVote, false));
        };
        preVote.requestPreVotes(parts.peers(), environment.executor(), this::learnFrom, count);
        count.run(); // a single member gets no answer
    }

    /** A member has refused a ping, a pre-vote or a vote. */
    private void learnFrom(ReplicationRefusedException refusal) {
        if (refusal.reason() == Reason.LED) {
            rules.primaryReported();
        }
        if (membership.learns(refusal)) {
            rules.newerMembersReported();
            membership.exclusion().ifPresent(membership::showSecondary);
        }
    }

    // --- as a candidate

    /**
     * Votes for this node as for any other: its own lower epoch ends first, and no batch of a lower epoch is
     * acknowledged from then on. Otherwise, entries could be acknowledged that are missing in the log of the new epoch.
     */
    private void becomeCandidate(Voters voters) {
        try {
            parts.replica().voteForItself(this::chooseEpoch).ifPresent(epoch -> requestVotes(epoch, voters));
        } catch (RuntimeException
                | Error e) { // also an Error: a node that stayed a candidate would reject every pre-vote
            rules.giveUp();
            throw e;
        }
    }

    /** Called under the replica's monitor, for which this node may have waited while it stored its vote for a rival. */
    private OptionalLong chooseEpoch(long storedEpoch) {
        if (!rules.isStoringOwnVote()) {
            return OptionalLong.empty();
        }
        long next =
                rules.nextEpoch(storedEpoch, parts.log().epochBefore(parts.log().end()));
        stepDownBelow(next, "This node starts an election in epoch " + next);
        schedule.asCandidate(next, settings.tickMs() / 4);
        return OptionalLong.of(next);
    }

    private void requestVotes(long epoch, Voters voters) {
        Election election = newElection(epoch, voters);
        // A new log, a fixed primary and a forced recovery ask every member.
        if (FirstCopy.isFinished(parts.identity().load().matched())
                && !settings.isFixed()
                && voters.sufficient().isEmpty()) {
            election.spare(peers.doubtful());
        }
        if (!rules.electionStarted(election)) {
            return;
        }
        parts.readOnlyMode().enter(Cause.RECOVERY, "no primary: this node started an election in epoch " + epoch);
        recordPrimary();
        election.requestVotes();
    }

    private Election newElection(long epoch, Voters voters) {
        return new Election(
                epoch,
                voters,
                parts.log(),
                parts.identity(),
                parts.replica(),
                parts.peers(),
                source -> fetchSizes.computeIfAbsent(source, any -> new CallSize(settings.maxBatchBytes())),
                environment,
                new Election.Listener() {
                    @Override
                    public void waiting(String why) {
                        report.waiting(why);
                    }

                    @Override
                    public void refused(ReplicationRefusedException refusal) {
                        learnFrom(refusal);
                    }

                    @Override
                    public void ended(Election election, Election.Result result) {
                        electionEnded(election, result);
                    }
                });
    }

    private void continueElection(ContinueElection step) {
        Election election = step.election();
        election.requestVotes();
        if (step.isLate()) {
            election.late();
        }
        if (rules.isHopeless(step) && election.giveUp()) {
            electionLost(election, election.waitsFor());
        }
    }

    private void electionEnded(Election election, Election.Result result) {
        if (result instanceof Election.Won won) {
            parts.permission().use();
            startEpoch(election, won.decision());
            report.reset();
        } else if (result instanceof Election.Lost lost) {
            rules.learn(lost.higherEpoch());
            electionLost(election, lost.why());
        }
    }

    private void electionLost(Election election, String why) {
        rules.electionLost(election);
        parts.listener().electionEnded(Outcome.LOST);
        report.waiting("election in epoch " + election.epoch() + " lost: " + why);
    }

    // --- as the primary

    /** Starts the epoch of a won election. Appends are accepted once enough secondaries follow it. */
    private void startEpoch(Election won, VoteTally.Win decision) {
        Epoch currentEpoch = decision.electionResult().currentEpoch();
        int needed = decision.electionResult().followersNeeded();
        risk = decision.risk();
        risk.ifPresent(why -> LOG.warning("Entries may be lost: " + why));
        LOG.info(
                "Election won: " + currentEpoch + ", from offset " + parts.log().end() + ", votes from "
                        + won.grantedBy() + "; waiting for " + needed + " secondaries to follow");
        report.won(decision.electionResult(), parts.log().end());
        parts.replica().exclusively(() -> parts.replication().start(decision.electionResult()));
        if (rules.electionWon(won)) {
            parts.listener().electionEnded(Outcome.WON);
        } else {
            parts.primaryLog().stepDown(currentEpoch, "The epoch ended before it was established");
            steppedDown("its epoch ended before it was established");
        }
    }

    /** Enough secondaries follow this node's epoch. {@link Replication#acknowledged} finds that out after an answer. */
    public void onEstablished(Epoch currentEpoch) {
        OptionalLong gapMs = rules.withoutPrimaryMs();
        history.establishedAfter(gapMs);
        recordPrimary();
        LOG.info(() -> "Primary established: " + currentEpoch + ", end offset "
                + parts.log().end()
                + (gapMs.isPresent()
                        ? ", " + gapMs.getAsLong() + " ms after the last heartbeat of another primary"
                        : "")
                + "; "
                + parts.readOnlyMode()
                        .reason()
                        .map(why -> "still read-only: " + why)
                        .orElse("accepting appends"));
    }

    /** A higher epoch has ended this node's epoch as the primary; the waiting appends are answered. */
    public void onFenced(Epoch over, ReplicationRefusedException by) {
        LOG.warning("No longer primary: " + over + " has ended (" + by.getMessage()
                + "). Waiting appends were answered with outcome-unknown");
        rules.learn(by.epoch());
        steppedDown("another node is in epoch " + by.epoch());
        rules.restartTimer();
    }

    /** A node without its storage can be neither a candidate nor the primary. */
    public void onStorageChange(StorageChange change) {
        if (change.failed()) {
            rules.giveUp();
            resign("The storage of the primary failed while this append waited", "its storage has failed");
        } else {
            rules.storageRecovered();
        }
    }

    /** Ends this node's epoch as the primary, and its election, if they are lower than this epoch. */
    private void stepDownBelow(long epoch, String why) {
        Optional<Runnable> answers = parts.primaryLog().stepDownBelow(epoch, why);
        rules.learnAndGiveUpBelow(epoch);
        answers.ifPresent(answer -> {
            LOG.warning("No longer primary: " + why + ". Waiting appends are answered with outcome-unknown");
            environment.executor().execute(answer);
            steppedDown(why);
        });
    }

    /**
     * Steps down, although no higher epoch is known.
     *
     * @param toWaiters the reason for clients whose appends wait
     */
    private void resign(String toWaiters, String why) {
        parts.primaryLog().stepDownBelow(Long.MAX_VALUE, toWaiters).ifPresent(answer -> {
            environment.executor().execute(answer);
            steppedDown(why);
        });
    }

    private void steppedDown(String why) {
        rules.steppedDown();
        recordPrimary();
        parts.readOnlyMode().enter(Cause.RECOVERY, "this node is no longer the primary: " + why);
        parts.replication().ended();
    }

    // --- transfer of leadership

    /**
     * Starts an election at once, without a pre-vote: for a transfer of leadership, or for an operator.
     *
     * @param handover of the primary that transfers its leadership; empty if there is none
     * @throws ReplicationRefusedException if this node does not follow that epoch, is unhealthy, or is not a member
     */
    public void startElection(Optional<Handover> handover) {
        handover.filter(Handover::isForSlowness).ifPresent(any -> slowPrimary.requested());
        run(rules.electionRequested(
                handover.map(Handover::over),
                parts.identity().load(),
                parts.livenessFailure().get().isEmpty()));
    }

    /**
     * Starts an election at once, as {@link #startElection}, for an operator.
     *
     * @return whether this node is the primary now
     */
    public CompletionStage<Boolean> becomePrimary() {
        startElection(Optional.empty());
        return transfer(settings.self(), false, 0).await();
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
        if (!parts.primaryLog().isEstablished() || !parts.replication().isHealthyFollower(to)) {
            throw new IllegalStateException(
                    "Leadership transfer refused: " + to + " is not a healthy follower of this node");
        }
        return transfer(to, false, 0).run();
    }

    /** Prepares a transfer that ends when a member is known to be the primary. It waits for a candidate on slow disks. */
    private LeadershipTransfer transfer(Member to, boolean isForSlowness, long catchUpMs) {
        return transfer(new Plan(
                to,
                isForSlowness,
                catchUpMs,
                () -> primary().equals(Optional.of(to)),
                rules::awaitsElection,
                () -> {}));
    }

    private LeadershipTransfer transfer(Plan plan) {
        return new LeadershipTransfer(parts, environment, 2 * settings.timeoutMs(), plan);
    }

    /**
     * Transfers leadership to the best successor because this process stops. A stopping server accepts no
     * connections, so the successor's request for a vote may never arrive. This node therefore steps down as soon as the
     * successor has started its election.
     *
     * @return {@code false} if there is a successor, and it has not started its election in time
     */
    public CompletionStage<Boolean> transferLeadershipOnStop() {
        BooleanSupplier isOver = () -> parts.primaryLog().currentEpoch().isEmpty();
        Runnable stepDown = () -> resign("The node stopped while this append waited", "it is stopping");
        return successor()
                .map(to -> transfer(new Plan(to, false, 0, isOver, () -> false, stepDown))
                        .run())
                .orElseGet(() -> CompletableFuture.completedFuture(true));
    }

    /** The best follower to take over from this node; empty unless it is an established primary. */
    public Optional<Member> successor() {
        return tenure().filter(any -> parts.primaryLog().isEstablished())
                .flatMap(present -> present.successor(any -> true));
    }

    // --- the role and the primary, as this node knows them

    public Role role() {
        if (parts.primaryLog().currentEpoch().isPresent()) {
            return Role.PRIMARY;
        }
        return rules.isCandidate() ? Role.CANDIDATE : Role.SECONDARY;
    }

    /** The current primary: this node, or the sender of recent heartbeats; empty if there is none. */
    public Optional<Member> primary() {
        return parts.primaryLog().currentEpoch().isPresent() ? Optional.of(settings.self()) : rules.sender();
    }

    /** Returns whether this node receives heartbeats from a primary, or is a primary with a quorum. */
    public boolean hasPrimary() {
        return parts.primaryLog().isEstablished()
                ? !parts.readOnlyMode().isFor(Cause.QUORUM)
                : rules.receivesHeartbeats();
    }

    /** Returns whether new entries can reach this node. An unhealthy one stores none, although pings tell it of its primary. */
    public boolean getsEntries() {
        return hasPrimary() && parts.livenessFailure().get().isEmpty();
    }

    /** Returns whether an append that has found no primary may find one in a moment. */
    public boolean expectsPrimary() {
        return hasPrimary()
                || rules.expectsPrimary(parts.primaryLog().currentEpoch().isPresent());
    }

    /** The cause on this node itself for which it knows no primary, as the end of a message; empty text if there is none. */
    public String whyNoPrimary() {
        Identity own = parts.identity().load();
        return parts.readOnlyMode()
                .reason()
                .filter(any -> own.currentEpoch().isEmpty() || FirstCopy.isUnfinishedAt(own))
                .map(why -> ". Its state: " + why)
                .orElseGet(this::ownFailure);
    }

    private String ownFailure() {
        return parts.livenessFailure()
                .get()
                .map(why -> ". This node is unhealthy: " + why)
                .orElse("");
    }

    /** @see ElectionRules#mayBeDeposed */
    public boolean mayBeDeposed() {
        return rules.mayBeDeposed();
    }

    /** The time for which neither a heartbeat nor an answer has shown a primary to this process. */
    long withoutSignOfPrimaryMs() {
        return rules.withoutSignOfPrimaryMs();
    }

    /** Records and reports a change of the primary. Called after each event that may have changed the primary. */
    private void recordPrimary() {
        if (history.observe(this::primaryNow)) {
            parts.listener().primaryChanged();
        }
    }

    private LeadershipHistory.Change primaryNow() {
        Identity own = parts.identity().load();
        Optional<Member> primary = parts.primaryLog().isEstablished() ? Optional.of(settings.self()) : rules.sender();
        long epoch =
                primary.flatMap(any -> own.currentEpoch()).map(Epoch::number).orElse(own.epoch());
        return new LeadershipHistory.Change(environment.clock().wallClockMs(), epoch, primary);
    }

    /**
     * Entries that may have been lost when this node last became the primary; empty if every entry that a majority had
     * acknowledged is there.
     */
    public Optional<String> risk() {
        return risk;
    }

    /** The changes of the primary. */
    public LeadershipHistory history() {
        return history;
    }

    /** The changes of the members until now. */
    public MemberChanges memberChanges() {
        return membership.changes();
    }

    /** The members; only the primary can change them. */
    public Membership membership() {
        return membership;
    }
}
