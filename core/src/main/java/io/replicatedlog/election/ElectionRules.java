package io.replicatedlog.election;

import io.replicatedlog.election.Leadership.Outcome;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.time.Clock;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A failover, as the node that wins it goes through it:
 *
 * <ol>
 *   <li>A secondary follows its primary while heartbeats arrive.
 *   <li>Without them, its election timer expires.
 *   <li>It asks whether it could win: the pre-vote.
 *   <li>It stores its own vote in a new epoch.
 *   <li>It collects the votes of a majority.
 *   <li>It takes over the most up-to-date log among its voters.
 *   <li>It starts its epoch, which is established once a majority follows.
 * </ol>
 *
 * <p>The last sections have the voter's side, what interrupts an attempt, and the claims by which a slow candidate holds off rivals. The
 * rules follow Raft (Ongaro and Ousterhout, 2014, section 5; Ongaro's thesis, 2014, section 9.6), except for step 6.
 *
 * <p>{@link LeadershipRules} calls one method for each {@link Event}. A method changes the state, and emits {@link Effect}s, whose
 * outcomes arrive as later events.
 */
final class ElectionRules {

    /** A failover that takes more election timeouts than this has met an obstacle. */
    private static final int TIMEOUTS_OF_FAILOVER = 10;

    private final ElectionSettings settings;
    private final long timeoutMs;
    private final Step step;
    private final Peers peers;
    private final ElectionTimer timer;
    private final RecoveryReport report;
    private final RandomGenerator random;
    private final Supplier<UUID> logIds;

    private State state = new Following();

    /** The highest epoch that this node has learned of in this process. The voters would reject an election below it. */
    private long highestEpoch;

    /** The epoch of the last heartbeat; {@code null} if the next heartbeat must count as that of a new primary. */
    private Epoch followed;

    /** The time of the last heartbeat; long ago after a vote, a won election, or the end of the primary's process. */
    private long heartbeatMs = Clock.LONG_AGO;

    /** The last time at which this or another node was known to be the primary; empty if never in this process. */
    private OptionalLong lastPrimaryMs = OptionalLong.empty();

    private final long processStartMs;

    /** The last time at which this site's role changed. */
    private long turnedMs = Clock.LONG_AGO;

    private boolean isReadingPosition;

    /** The number of pre-votes that this node has started. */
    private long round;

    /** Set from a heartbeat until a pre-vote was repeated early. */
    private boolean mayAskAgain;

    /** Set from a lost election until the next primary. */
    private boolean hasLost;

    /** Set from a pre-vote that reached no majority until the next primary or vote. */
    private boolean lacksMajority;

    /** The time of the last vote, for this node or another one. */
    private long votedMs = Clock.LONG_AGO;

    /** The node with this node's last vote, or the last one that has claimed an epoch, and the time of that; long ago after a heartbeat. */
    private UUID supported;

    private long supportedMs = Clock.LONG_AGO;

    /** When the write of this node's last vote for itself began. */
    private long voteBegunMs;

    /** Set once the process is stopping. A node that won an election then would cause a second failover. */
    private boolean isStopping;

    /** Entries that may have been lost when this node last became the primary. */
    private Optional<String> risk = Optional.empty();

    private sealed interface State {}

    /** This node has a primary, or waits for its timer. */
    private record Following() implements State {}

    private record PreVoting(PreVote preVote, long startedMs) implements State {}

    /** @param isRequested whether a primary or an operator has asked for the election */
    private record StoringVote(long epoch, boolean isRequested) implements State {}

    /** @param claimsUntilMs see {@link #holdsOffRivals} */
    private record Candidate(Election election, boolean isRequested, long claimsUntilMs) implements State {}

    /** @param inDoubtUntilMs the end of the time after a pause in which this primary may be deposed without knowing it */
    private record Leading(long tickMs, long inDoubtUntilMs) implements State {}

    ElectionRules(Step step, Peers peers, RandomGenerator random, Supplier<UUID> logIds) {
        this.settings = step.settings();
        this.timeoutMs = settings.timeoutMs();
        this.step = step;
        this.peers = peers;
        this.timer = new ElectionTimer(step, () -> !lacksMajority && peers.isCutOff());
        this.report = new RecoveryReport(step);
        this.random = random;
        this.logIds = logIds;
        this.processStartMs = step.nowMs();
    }

    /** A node that may create the log asks at once, so that a new cluster does not wait. Any other gives a primary time to notice it. */
    void started(boolean lacksLog) {
        timer.restart(settings.createsLog() ? 0 : timeoutMs + usualWaitMs());
        report.started(lacksLog);
    }

    // --- 1. A secondary follows its primary while heartbeats arrive

    /** A batch is a heartbeat. One from a new primary ends this node's own attempt, because an epoch has one primary. */
    void heartbeat(Event.Heartbeat heartbeat) {
        if (follows(heartbeat.epoch())) { // it has waited behind the first one
            return;
        }
        learn(heartbeat.epoch().number());
        giveUpBelow(heartbeat.epoch().number() + 1);
        recordHeartbeat(heartbeat.epoch(), step.nowMs());
        timer.restart(timeoutMs + timer.turnMs());
        report.following(heartbeat);
    }

    /** Further batches of the same primary need no event: each step finds the last one in its snapshot. */
    void noticeHeartbeat(Event.Heartbeat heartbeat) {
        if (follows(heartbeat.epoch()) && heartbeat.atMs() > heartbeatMs) {
            recordHeartbeat(followed, heartbeat.atMs());
        }
    }

    private boolean follows(Epoch epoch) {
        return epoch.equals(followed) && heartbeatMs != Clock.LONG_AGO && !isAsking();
    }

    private void recordHeartbeat(Epoch epoch, long atMs) {
        followed = epoch;
        heartbeatMs = atMs;
        lastPrimaryMs = OptionalLong.of(atMs);
        timer.restartAt(atMs);
        mayAskAgain = true;
        hasLost = false;
        lacksMajority = false;
        supportedMs = Clock.LONG_AGO;
    }

    /** The primary, while its heartbeats arrive. Never this node, which stores itself as the primary as soon as it wins. */
    Optional<Member> sender() {
        return step.node()
                .identity()
                .primary()
                .filter(any -> isRecent(heartbeatMs))
                .map(Member::new)
                .filter(primary -> !primary.equals(settings.self()));
    }

    /** Returns whether this node receives heartbeats, or is a primary with a quorum. */
    boolean hasPrimary() {
        return step.node().isEstablished() ? step.epoch().hasQuorum() : isRecent(heartbeatMs);
    }

    // --- 2. Without heartbeats, the election timer expires

    /** Called eight times in each election timeout, unless this node is the primary. */
    void tick() {
        // A large batch is a heartbeat from its first bytes on. On a thin link, it crowds out all other calls.
        if (followed != null && follows(followed) && step.node().batches().isArriving()) {
            recordHeartbeat(followed, step.nowMs());
        }
        if (followed != null && !isRecent(heartbeatMs)) {
            followed = null;
            report.lostPrimary(withoutPrimaryMs().orElseThrow());
        }
        if (step.node().illness().isPresent()) {
            // As the primary, it would have to step down at once. Its own failure may also be the cause of the silence.
            giveUp();
            timer.restart(timeoutMs + timer.turnMs());
            return;
        }
        switch (state) {
            case Following _ -> askIfDue();
            case PreVoting asking -> continuePreVote(asking);
            case StoringVote _ -> {} // it has no deadline; see "Claims"
            case Candidate candidate -> continueElection(candidate.election());
            case Leading _ -> steppedDown(0); // its epoch has just ended
        }
        long leftMs = timer.leftMs();
        if (leftMs > 0 && leftMs < settings.tickMs()) {
            step.tickAfter(leftMs);
        }
    }

    /**
     * The primary has refused the connection of a ping, so its process has ended, and the timer need not run out. This only hastens a
     * pre-vote. A newer heartbeat outweighs the refusal, and so do heartbeats that go on while a firewall refuses ping after ping.
     *
     * @param failures the failed pings in a row
     */
    void primaryRefused(Effect.SendPing ping, int failures) {
        boolean isCredible = missesHeartbeat() || settings.isAutomatic() && failures <= Peers.FAILURES;
        if (isCredible && followed != null && heartbeatMs != Clock.LONG_AGO && heartbeatMs < ping.sentMs()) {
            heartbeatMs = Clock.LONG_AGO; // this node grants pre-votes from now on
            long waitMs = timer.turnMs() + (ping.isAsked() ? settings.tickMs() : 0); // the asking node goes first
            timer.restart(waitMs);
            step.tickAfter(waitMs);
        }
    }

    /** Returns whether the followed primary has been silent for half a timeout, in which a live one sends at least one heartbeat. */
    boolean missesHeartbeat() {
        return heartbeatMs != Clock.LONG_AGO && step.nowMs() - heartbeatMs >= timeoutMs / 2;
    }

    // --- 3. The node asks whether it could win: the pre-vote
    //
    // Example: a node is cut off for an hour. Without pre-votes it would return with a high epoch, and depose a
    // healthy primary. With them, it has stored no vote and used no epoch.

    /** Without automatic failover, a node stands only if it may create the log, or an operator allows it fewer votes. */
    private boolean isPreVoteDue() {
        boolean isChosen = step.node().votes().sufficient().isPresent() && !settings.isFixed();
        boolean mayStand = !isStopping && (settings.createsLog() || settings.isAutomatic() || isChosen);
        return mayStand && state instanceof Following && timer.leftMs() <= 0 && voters().isPresent();
    }

    private void askIfDue() {
        if (isPreVoteDue() && !isReadingPosition) {
            isReadingPosition = true;
            step.emit(new Effect.ReadPosition());
        }
    }

    void positionRead(Optional<LogPosition> own) {
        isReadingPosition = false;
        own.filter(any -> isPreVoteDue()).ifPresent(position -> ask(voters().orElseThrow(), position));
    }

    private void ask(Voters voters, LogPosition own) {
        learn(own.lastEpoch());
        if (settings.isFixed()) { // no other node can be the primary
            stand(false, new CompletableFuture<>());
            return;
        }
        PreVote preVote = new PreVote(voters, own);
        state = new PreVoting(preVote, step.nowMs());
        round++;
        voters.others().forEach(voter -> step.emit(new Effect.RequestPreVote(round, voter, preVote.request())));
        count(preVote, false); // a single member gets no response
    }

    void preVoteGranted(Event.PreVoteGranted response) {
        if (state instanceof PreVoting asking && response.round() == round) {
            asking.preVote().granted(response.by(), response.position());
            count(asking.preVote(), false);
        }
    }

    void preVoteFailed(Event.PreVoteFailed response) {
        if (state instanceof PreVoting asking && response.round() == round) {
            asking.preVote().failed(response.at(), response.cause());
        }
    }

    private void continuePreVote(PreVoting asking) {
        // The last heartbeat may have reached another member a moment later. So its first rejection is not final.
        if (mayAskAgain && asking.preVote().hasMetPrimary()) {
            mayAskAgain = false;
            state = new Following();
            askIfDue();
        } else {
            count(asking.preVote(), !isRecent(asking.startedMs()));
        }
    }

    /** A lost pre-vote is repeated within one election timeout, because it disturbs no node. */
    private void count(PreVote preVote, boolean isLate) {
        if (preVote.isWon(isLate)) {
            state = new Following();
            learn(preVote.epoch());
            if (!isStopping && voters().isPresent()) {
                stand(false, new CompletableFuture<>());
            }
        } else if (isLate) {
            state = new Following();
            learn(preVote.epoch());
            timer.restart(random.nextLong(timeoutMs));
            lacksMajority = !preVote.hasReachedMajority();
            report.waiting("no primary; " + preVote.describe());
        }
    }

    /**
     * The primary ({@link LeadershipTransfer}) or an operator asks for an election. It has no pre-vote, which the members would reject
     * while they receive heartbeats. A delayed request of an earlier primary must not depose the present one, so it names its epoch.
     */
    void electionRequested(Optional<Epoch> over, long lastEpoch, CompletableFuture<Void> voted) {
        if (over.isPresent() && !step.node().identity().isOf(over.get())) {
            refuse(voted, Reason.FENCED, "This node does not follow " + over.get());
        } else if (isStopping || voters().isEmpty() || step.node().illness().isPresent() || settings.isFixed()) {
            refuse(
                    voted,
                    Reason.FENCED,
                    "This node cannot become the primary: it is stopping, unhealthy or not a member, or its role is fixed");
        } else if (holdsOffRivals()) {
            // On slow disks, the request times out and comes again. A new election for each one might never end.
            step.reply(voted, null);
        } else if (over.isPresent() && withoutPrimaryMs().orElse(0) >= 2 * timeoutMs) {
            // The request has outlived its transfer, as in a pause of this process.
            refuse(voted, Reason.FENCED, "This node no longer receives heartbeats in " + over.get());
        } else {
            learn(lastEpoch);
            stand(true, voted);
        }
    }

    // --- 4. The node stores its own vote in a new epoch
    //
    // As for any vote, its own lower epoch ends first, and it acknowledges no batch of a lower epoch from then on.

    private void stand(boolean isRequested, CompletableFuture<Void> voted) {
        giveUp();
        learn(step.node().identity().epoch());
        long epoch = EpochNumbers.after(highestEpoch, step.node().wallClockMs(), random);
        state = new StoringVote(epoch, isRequested);
        step.emit(new Effect.StoreOwnVote(epoch, voted));
    }

    /** The first claim arrives before the next node's turn. With quick disks, the vote is stored by then, and none is sent. */
    void ownVoteBegun(long epoch) {
        learn(epoch);
        voteBegunMs = step.nowMs();
        step.emit(new Effect.Schedule(settings.tickMs() / 4, new Event.ClaimDue(epoch, true)));
    }

    // --- 5. The candidate collects the votes of a majority
    //
    // Each voter stores at most one vote in an epoch, and rejects all lower epochs from then on (secondary.EpochGuard).
    // Two majorities share a node, so an epoch has one winner, and the old primary can commit nothing more.

    void ownVoteStored(long epoch, LogPosition own) {
        if (!(state instanceof StoringVote stored) || stored.epoch() != epoch) {
            return;
        }
        Optional<Voters> voters = voters(); // a rejection may have shown newer members meanwhile
        if (voters.isEmpty()) {
            giveUp();
            return;
        }
        Election election = new Election(epoch, voters.get(), own, step, peers);
        long claimsMs = TIMEOUTS_OF_FAILOVER * timeoutMs + 4 * (step.nowMs() - voteBegunMs);
        state = new Candidate(election, stored.isRequested(), step.nowMs() + claimsMs);
        followed = null;
        voted();
        report.standing(epoch);
        election.requestMissingVotes();
        decide(election);
    }

    void voteGranted(Event.VoteGranted vote) {
        electionIn(vote.epoch()).ifPresent(election -> {
            election.granted(vote.by(), vote.position());
            decide(election);
        });
    }

    void voteFailed(Event.VoteFailed vote) {
        electionIn(vote.epoch()).ifPresent(election -> {
            election.failed(vote.at(), vote.cause());
            if (vote.cause() instanceof ReplicationRefusedException refusal && refusal.epoch() >= vote.epoch()) {
                learn(refusal.epoch());
                lose(vote.epoch(), vote.at() + " is in epoch " + refusal.epoch());
            } else {
                decide(election);
            }
        });
    }

    /**
     * An election is lost if no vote has been in sight for two timeouts, as after a split vote. One with enough votes has no limit, because
     * copying a log may take long. A fixed primary has no rival, and keeps waiting.
     */
    private void continueElection(Election election) {
        election.requestMissingVotes();
        if (election.waitedMs() >= timeoutMs) {
            election.late();
        }
        decide(election);
        if (election.waitedMs() >= 2 * timeoutMs && election.won().isEmpty() && !settings.isFixed()) {
            lose(election.epoch(), election.waitsFor());
        }
    }

    /** Rivals try again in their turns, after a tick in which a winner can make itself known. After another loss, chance separates them. */
    void lose(long epoch, String why) {
        if (electionIn(epoch).isPresent()) {
            state = new Following();
            timer.restart(
                    settings.isFixed() || hasLost
                            ? random.nextLong((settings.isFixed() ? 1 : 2) * timeoutMs)
                            : settings.tickMs() + timer.turnMs());
            hasLost = true;
            step.emit(new Effect.CountElection(Outcome.LOST));
            report.waiting("election in epoch " + epoch + " lost: " + why);
        } else if (standsIn(epoch)) { // its own vote was not stored
            giveUp();
        }
    }

    // --- 6. The winner takes over the most up-to-date log among its voters
    //
    // In Raft, a node refuses its vote to a candidate with an older log. Here it votes, and reports the position of
    // its log. VoteTally picks the log with the highest matched epoch, and then the longest; TakeOver copies it. A
    // pre-vote usually leaves the turn to that log's node, but an operator can make any member the primary.
    //
    // Example: an entry is committed on A and B, and A dies. C lacks the entry, but needs the vote of B, and so
    // copies it from B. That would fail if B had lost its disk, so the vote of such a member does not count.

    private void decide(Election election) {
        if (election.won().isEmpty()) {
            switch (election.decide(logIds.get())) {
                case VoteTally.Wait(String why) -> report.waiting(why);
                case VoteTally.Win win -> step.emit(new Effect.TakeOverLog(election.epoch(), win));
            }
        }
    }

    void takeOverContinues(Event.TakeOverContinues copy) {
        electionIn(copy.epoch()).ifPresent(any -> report.waiting(copy.progress()));
    }

    // --- 7. The winner starts its epoch
    //
    // It stores that it leads, and sends its log to the secondaries, which drop the entries that differ. Once a
    // majority has that log, PrimaryLog commits it, and the epoch is established: the primary accepts appends.

    void logTakenOver(long epoch) {
        electionIn(epoch).ifPresent(election -> {
            VoteTally.Win win = election.won().orElseThrow();
            risk = win.risk();
            report.won(win, election.grantedBy());
            step.emit(new Effect.StartEpoch(epoch, win.electionResult()));
        });
    }

    void epochStarted(long epoch) {
        if (electionIn(epoch).isPresent()) {
            state = new Leading(step.nowMs(), Clock.LONG_AGO);
            forgetPrimary();
            hasLost = false;
            voted();
            timer.restart(timeoutMs);
            step.emit(new Effect.CountElection(Outcome.WON));
        }
    }

    /**
     * This node is the primary at this tick; {@link Tenure} decides for how long. After its epoch, another node has one timeout to start
     * the next one.
     *
     * @return whether it comes back from a pause, in which the others could elect a successor. Its next calls tell
     */
    boolean leads() {
        timer.restart(timeoutMs);
        report.establishing(peers);
        if (candidacy().isPresent()) {
            return false;
        }
        Leading before = state instanceof Leading leading ? leading : new Leading(Clock.LONG_AGO, Clock.LONG_AGO);
        boolean wasPaused = !isRecent(before.tickMs());
        state = new Leading(step.nowMs(), wasPaused ? step.nowMs() + 2 * settings.tickMs() : before.inDoubtUntilMs());
        return wasPaused;
    }

    /** @param higherEpoch of an unknown successor, which gets the usual time to send a heartbeat; 0 for none */
    void steppedDown(long higherEpoch) {
        lastPrimaryMs = OptionalLong.of(step.nowMs());
        if (state instanceof Leading) {
            state = new Following();
        }
        if (higherEpoch > 0) {
            learn(higherEpoch);
            timer.restart(usualWaitMs());
        }
    }

    // --- The voter's side

    /**
     * Grants a pre-vote by replying with the position of this node's log. {@link Leadership#receivePreVote} also rejects a node of another
     * log or list of members, as a vote would, and any node while this one's disk could not store a vote.
     */
    void preVoteRequested(PreVoteRequest request, LogPosition own, CompletableFuture<LogPosition> reply) {
        // A winner has one timeout for its first calls, and then as long as a quorum is copying its log.
        boolean hasJustWon = step.node()
                .epoch()
                .filter(its -> !its.isEstablished() && (isRecent(votedMs) || its.hasQuorum()))
                .isPresent();
        boolean awaitsAnother = holdsOffRivals() || isRecent(supportedMs) && !supported.equals(request.candidate());
        if (hasPrimary() || hasJustWon || awaitsAnother) {
            // One node with a bad link must not depose a primary that the others still follow.
            refuse(reply, Reason.LED, "This node has a primary, or is the primary");
        } else if (settings.forbidsEmptyLog()
                && EmptyLog.isAt(own)
                && request.logId().isEmpty()
                && request.end() == 0) {
            // A new log needs every member, so one member with the setting guards against a first node that lacks it.
            refuse(reply, Reason.FOREIGN_LOG, EmptyLog.REFUSAL);
        } else if (settings.isAutomatic() && !timer.goesLast() && own.isComplete() && PreVote.outranks(own, request)) {
            // This node needs no copy, and stands instead, unless it is full, is cut off, or has just failed to lead.
            refuse(reply, Reason.FURTHER, "This node's log is more up to date than the candidate's");
            takeTurn();
        } else {
            step.reply(reply, own);
        }
    }

    /**
     * Example: A is further than B, and asks first. B rejects it, because its last heartbeat came a moment later. Then B asks, and A
     * rejects that. Without this rule both would wait for the end of their pre-votes.
     */
    private void takeTurn() {
        // After a vote, the request is older than that election.
        if (!step.isPrimary() && candidacy().isEmpty() && !isRecent(votedMs)) {
            if (state instanceof PreVoting asking && asking.preVote().hasMetPrimary()) {
                state = new Following();
            }
            timer.restart(0);
            step.tickAfter(0);
        }
    }

    /**
     * Ends this node's own attempt, and gives the candidate time. Example: this node is a candidate in epoch 6, and votes in epoch 7. Votes
     * for epoch 6 may still arrive, but it has promised to accept nothing below 7.
     */
    void votedForAnother(long epoch, Optional<UUID> candidate) {
        learn(epoch);
        yieldBelow(epoch);
        candidate.ifPresent(this::support);
    }

    // --- What else interrupts an attempt

    void emptied() {
        yieldBelow(Long.MAX_VALUE);
    }

    /** No primary exists that could call first, so a member with the whole log stands in its turn. */
    void turned() {
        turnedMs = step.nowMs();
        if (hasPrimary() || step.isPrimary() || candidacy().isPresent()) {
            return;
        }
        report.secondary("this site has become the active one, and has no primary yet");
        if (FirstCopy.isFinished(step.node().identity().matched())) {
            state = new Following();
            timer.restart(timer.turnMs());
            step.tickAfter(timer.turnMs());
        }
    }

    private void yieldBelow(long epoch) {
        giveUpBelow(epoch);
        forgetPrimary();
        voted();
        timer.restart(usualWaitMs());
    }

    /**
     * A majority of an outdated list proves nothing, so a pre-vote or an election starts over. Otherwise the timer runs on: each epoch has
     * a newer list, and its winner needs the time for its first heartbeats.
     */
    void newerMembersReported() {
        if (isAsking()) {
            giveUp();
            timer.restart(0);
        }
        step.node().exclusion().ifPresent(report::secondary);
    }

    /** While the storage has failed, the timer expires, although a primary may exist. */
    void storageChanged(boolean hasFailed) {
        if (hasFailed) {
            giveUp();
        } else {
            timer.restart(settings.createsLog() ? 0 : usualWaitMs());
        }
    }

    void stop() {
        isStopping = true;
    }

    private void giveUp() {
        giveUpBelow(Long.MAX_VALUE);
    }

    /** An attempt that has not requested votes yet ends in any case: it would only outbid the other node. */
    private void giveUpBelow(long epoch) {
        state = switch (state) {
            case PreVoting _, StoringVote _ -> new Following();
            case Candidate candidate
            when candidate.election().epoch() < epoch -> {
                step.emit(new Effect.CountElection(Outcome.ABANDONED));
                yield new Following();
            }
            case Candidate _, Following _, Leading _ -> state;
        };
    }

    // --- Claims
    //
    // Raft assumes that an fsync and a call take much less than the election timeout. No rule here does: a node that
    // waits for a disk or a link claims its epoch in Pings, and each claim restarts the receiver's timer. A node that
    // stops claiming is still a candidate, but a rival may now overtake it.

    /**
     * A claim of the followed primary is a heartbeat. Any other is from a candidate, or from a primary whose first batch this node has not
     * stored yet; the sender gets another election timeout.
     *
     * @param epoch not below this node's own
     */
    void claimed(UUID sender, long epoch) {
        if (followed != null && followed.number() == epoch) {
            recordHeartbeat(followed, step.nowMs());
        } else {
            support(sender);
        }
        if (state instanceof PreVoting) {
            state = new Following();
        }
        timer.restart(timeoutMs + timer.turnMs());
    }

    /** For one election timeout, this node grants no pre-vote to a rival of that node. */
    private void support(UUID node) {
        supported = node;
        supportedMs = step.nowMs();
    }

    /** @return whether this node claims the epoch now */
    boolean claimDue(long epoch, boolean isFirst) {
        if (!standsIn(epoch)) {
            return false;
        }
        step.emit(new Effect.Schedule(2 * settings.tickMs(), new Event.ClaimDue(epoch, false)));
        return holdsOffRivals() && (!isFirst || state instanceof StoringVote);
    }

    void claimAccepted(Member by, long epoch) {
        electionIn(epoch).ifPresent(election -> election.claimAccepted(by));
    }

    /**
     * Returns whether this candidate still claims its epoch. Without a limit, a long copy would keep a node with the whole log from taking
     * over. The limit grows with the time of its own vote, because the other votes and the start of the epoch take as long on similar
     * disks. A node that is {@linkplain #isOutpaced outpaced} gives way, unless it has its votes by then: its voters' disks may have turned
     * as slow since their last reports.
     */
    private boolean holdsOffRivals() {
        return switch (state) {
            case StoringVote storing -> storing.isRequested() || !isOutpaced();
            case Candidate(Election election, boolean isRequested, long claimsUntilMs) ->
                election.canBeWon()
                        && step.nowMs() < claimsUntilMs
                        && (isRequested || election.won().isPresent() || !isOutpaced());
            case Following _, PreVoting _, Leading _ -> false;
        };
    }

    /** A node learns only from its own vote that its disk has turned slow on a quiet log. It then leaves the election to quick ones. */
    private boolean isOutpaced() {
        long fsyncMs = step.storage().fsyncMs();
        return settings.isAutomatic() && fsyncMs > timeoutMs / 2 && peers.outpace(fsyncMs);
    }

    /** Returns whether this node, or one that it supports, is working on a new epoch. */
    boolean awaitsElection() {
        return holdsOffRivals() || isRecent(supportedMs);
    }

    // --- Terms of the rules above

    /** The voters; empty while the members are unknown. A learner or a removed node has none, because its vote is part of no majority. */
    Optional<Voters> voters() {
        return step.node()
                .members()
                .filter(known -> known.contains(settings.self()))
                .map(known -> new Voters(
                        settings.self(),
                        known,
                        settings.createsLog(),
                        settings.forbidsEmptyLog(),
                        settings.isFixed(),
                        step.node().votes().sufficient()));
    }

    /** The epoch for which this node stands. */
    private OptionalLong candidacy() {
        return switch (state) {
            case StoringVote storing -> OptionalLong.of(storing.epoch());
            case Candidate candidate -> OptionalLong.of(candidate.election().epoch());
            case Following _, PreVoting _, Leading _ -> OptionalLong.empty();
        };
    }

    private boolean standsIn(long epoch) {
        return candidacy().equals(OptionalLong.of(epoch));
    }

    private Optional<Election> electionIn(long epoch) {
        return state instanceof Candidate candidate && candidate.election().epoch() == epoch
                ? Optional.of(candidate.election())
                : Optional.empty();
    }

    private boolean isAsking() {
        return switch (state) {
            case PreVoting _, Candidate _ -> true;
            case Following _, StoringVote _, Leading _ -> false;
        };
    }

    private boolean isRecent(long atMs) {
        return step.nowMs() - atMs < timeoutMs;
    }

    /** Chance decides where turns have failed, or the nodes' timers have no common start. */
    private long usualWaitMs() {
        return timeoutMs + random.nextLong(timeoutMs);
    }

    private void learn(long epoch) {
        highestEpoch = Math.max(highestEpoch, epoch);
    }

    private void voted() {
        votedMs = step.nowMs();
        lacksMajority = false;
    }

    private void forgetPrimary() {
        followed = null;
        heartbeatMs = Clock.LONG_AGO;
    }

    private void refuse(CompletableFuture<?> request, Reason reason, String why) {
        long end = step.storage().end();
        step.emit(new Effect.Refuse(
                request, ReplicationRefusedException.of(reason, why, step.node().identity(), end)));
    }

    ElectionTimer timer() {
        return timer;
    }

    /** The time since this or another node was last known to be the primary; empty if never in this process. */
    OptionalLong withoutPrimaryMs() {
        return lastPrimaryMs.isPresent() ? OptionalLong.of(step.nowMs() - lastPrimaryMs.getAsLong()) : lastPrimaryMs;
    }

    /** What other threads may know of this state. */
    LeadershipView.Elections view() {
        long lastMs = lastPrimaryMs.orElse(processStartMs);
        long failoverBeganMs = Math.max(turnedMs, settings.isAutomatic() && !lacksMajority ? lastMs : Clock.LONG_AGO);
        long failoverEndsMs = failoverBeganMs + TIMEOUTS_OF_FAILOVER * timeoutMs;
        return new LeadershipView.Elections(
                Optional.ofNullable(followed).filter(this::follows),
                sender(),
                heartbeatMs + timeoutMs,
                candidacy(),
                state instanceof Leading(long tickMs, long inDoubtUntilMs)
                        ? Optional.of(new LeadershipView.Sure(inDoubtUntilMs, tickMs + timeoutMs))
                        : Optional.empty(),
                lastMs,
                Math.max(failoverEndsMs, Math.max(votedMs, supportedMs) + 2 * timeoutMs),
                risk);
    }
}
