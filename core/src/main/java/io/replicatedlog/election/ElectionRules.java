package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.time.Clock;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Decides when this node follows a primary, asks for pre-votes, starts an election and gives up. {@link Leadership}
 * reports the events, and carries out each {@link Step}.
 *
 * <p>The rules stand in the order of the Raft paper (Ongaro and Ousterhout, "In Search of an Understandable Consensus
 * Algorithm", 2014). The additions of Ongaro's thesis (2014) stand where they take effect.
 *
 * <ol>
 *   <li>A higher epoch ends everything in a lower one (section 5.1).
 *   <li>A node stays a secondary while it receives heartbeats (section 5.2).
 *   <li>Without heartbeats, its election timer expires (section 5.2).
 *   <li>The node asks whether it could win: the pre-vote (thesis, section 9.6).
 *   <li>The node becomes a candidate in a new epoch (section 5.2).
 *   <li>Each node votes at most once in an epoch (section 5.2).
 *   <li>The candidate wins, another node wins, or no node wins (section 5.2).
 *   <li>The winner has every committed entry (section 5.4.1).
 *   <li>A primary that cannot continue steps down, or transfers its leadership (thesis, section 3.10).
 * </ol>
 *
 * <p>The node is always in one {@link State}: following, pre-voting, storing its own vote, a candidate, or leading.
 *
 * <p>Raft assumes that an fsync and a call take much less than the election timeout. No rule here does: a node that waits for a disk or a
 * link claims its epoch in {@link Pings}, and the timers of the others run only while nobody is working on an epoch.
 *
 * <p>Thread-safe: its own monitor guards all changes of fields. Under the monitor, no method waits, logs, or calls a listener, the
 * disk or another node. So a caller may hold any lock, except that of a {@link PreVote} or an {@link Election}. Times
 * are milliseconds of a monotonic clock.
 */
final class ElectionRules {

    /** A fail-over that takes more election time-outs than this has met an obstacle. */
    private static final int TIMEOUTS_OF_FAIL_OVER = 10;

    private static final Step WAIT = new Wait();
    private static final State FOLLOWING = new Following();

    private final Leadership.Settings settings;
    private final long timeoutMs;
    private final Facts facts;
    private final ElectionTimer timer;
    private final Clock clock;
    private final RandomGenerator random;

    /** Volatile, because each append reads it. */
    private volatile State state = FOLLOWING;

    /** The highest epoch that this node has learned of in this process. Never falls. */
    private long highestEpoch;

    /** The epoch of the last heartbeat; {@code null} if the next heartbeat must count as that of a new primary. */
    private Epoch followed;

    /** The time of the last heartbeat; empty after a vote, a won election, or the end of the primary's process. */
    private OptionalLong heartbeatMs = OptionalLong.empty();

    /** The last time at which this or another node was known to be the primary; empty if never in this process. */
    private OptionalLong lastPrimaryMs = OptionalLong.empty();

    /** The last time at which another node answered that it has a primary; before that, the start of the process. */
    private long primaryReportedMs;

    /** Set from a heartbeat until a pre-vote was repeated early. */
    private boolean mayAskAgain;

    /** Set from a lost election until the next primary. */
    private boolean hasLost;

    /** Set from a pre-vote that reached no majority until the next primary or vote. */
    private boolean lacksMajority;

    private final long processStartMs;

    /** The time of the last vote, for this node or another one. */
    private long votedMs = Clock.LONG_AGO;

    /** The node with this node's last vote, or the last one that has claimed an epoch, and the time of that; {@code null} after a heartbeat. */
    private UUID supported;

    private long supportedMs;

    /** The number of elections that have ended without a result, and are not reported yet. */
    private int abandoned;

    /** Set once the process is stopping: this node starts no election from then on. */
    private boolean isStopping;

    private sealed interface State {}

    /** This node has a primary, or waits for its timer. */
    private record Following() implements State {}

    private record PreVoting(PreVote preVote, long startedMs) implements State {}

    /**
     * From the decision to start an election until this node's own vote is on disk.
     *
     * @param isRequested whether a primary or an operator has asked for the election
     * @param epoch 0 until it is chosen
     */
    private record StoringVote(boolean isRequested, long epoch, long sinceMs) implements State {}

    /**
     * @param claimsUntilMs see {@link #holdsOffRivals}
     * @param voteAwaitedMs the start of the election, or the last time at which a member proved to be still working on its vote
     */
    private record Candidate(boolean isRequested, Election election, long claimsUntilMs, long voteAwaitedMs)
            implements State {}

    /** @param inDoubtUntilMs the end of the time after a pause in which this primary may be deposed without knowing it */
    private record Leading(long tickMs, long inDoubtUntilMs) implements State {}

    /**
     * What the rules read about this node. None of these may wait.
     *
     * @param members the newest known members
     * @param lastPrimary the primary that this node has followed last
     * @param sufficientVotes the number of votes that an operator has declared sufficient
     * @param fsyncMs the time of this node's last fsync
     */
    record Facts(
            Supplier<Optional<Members>> members,
            Supplier<Optional<URI>> lastPrimary,
            Supplier<OptionalInt> sufficientVotes,
            LongSupplier fsyncMs,
            BooleanSupplier hasRoom,
            Peers peers) {}

    /** A decision, which the caller carries out without the monitor. */
    sealed interface Step {}

    /** No action is due. */
    record Wait() implements Step {}

    /** Create a pre-vote, and pass it to {@link ElectionRules#startPreVote}. */
    record StartPreVote(Voters voters) implements Step {}

    /** Ask the other members, and call {@link ElectionRules#countPreVotes} after each answer. */
    record RequestPreVotes(PreVote preVote) implements Step {}

    /** Tell the operator why the pre-vote was lost. */
    record ReportLostPreVote(PreVote preVote) implements Step {}

    /** Vote for this node in {@link ElectionRules#nextEpoch}, and request the other votes. */
    record StartElection(Voters voters) implements Step {}

    /** Refuse the caller that has asked for an election. */
    record RefuseElection(String why) implements Step {}

    /**
     * Request the missing votes again, then ask {@link ElectionRules#isHopeless}.
     *
     * @param startedMs the start of the time to answer, which moves while a member is storing its vote
     * @param isLate whether the time to answer is over
     */
    record ContinueElection(Election election, long startedMs, boolean isLate) implements Step {}

    ElectionRules(Leadership.Settings settings, Facts facts, Clock clock, RandomGenerator random) {
        this.settings = settings;
        this.timeoutMs = settings.timeoutMs();
        this.facts = facts;
        this.timer = new ElectionTimer(settings, facts, () -> lacksMajority, clock);
        this.clock = clock;
        this.random = random;
        this.processStartMs = clock.nowMs();
        this.primaryReportedMs = processStartMs;
    }

    /**
     * Decides the next step of a node that is not the primary. Called at each tick.
     *
     * <p>An unhealthy node gives up: as the primary, it would have to step down at once. Its own failure may be
     * the cause of the silence, so afterwards the primary has a whole time-out to notice the node again.
     */
    synchronized Step next(boolean isHealthy) {
        if (!isHealthy) {
            giveUp();
            timer.restart(timeoutMs + timer.turnMs());
            return WAIT;
        }
        if (state instanceof Leading) {
            steppedDown();
        }
        if (state instanceof Candidate candidate) {
            long sinceMs = candidate.voteAwaitedMs();
            return new ContinueElection(candidate.election(), sinceMs, clock.nowMs() - sinceMs >= timeoutMs);
        }
        dropPreVoteIfTooEarly();
        if (state instanceof PreVoting asking) {
            return countPreVotes(asking.preVote(), clock.nowMs() - asking.startedMs() >= timeoutMs);
        }
        return isPreVoteDue() && startsElections()
                ? voters().<Step>map(StartPreVote::new).orElse(WAIT)
                : WAIT;
    }

    // --- 1. A higher epoch ends everything in a lower one

    /** Remembers an epoch: this node's next election must be above it, or the voters would refuse it. */
    synchronized void learn(long epoch) {
        highestEpoch = Math.max(highestEpoch, epoch);
    }

    /**
     * Learns an epoch, and ends an election in a lower one. The caller ends a lower epoch of this node as the primary.
     *
     * <p>Example: this node is a candidate in epoch 6, and votes for another node in epoch 7. Votes for epoch 6 may
     * still arrive. They must not make this node the primary, because its vote has promised to accept nothing below 7.
     *
     * @param epoch {@link Long#MAX_VALUE} ends every election, but is no epoch
     */
    synchronized void learnAndGiveUpBelow(long epoch) {
        if (epoch < Long.MAX_VALUE) {
            learn(epoch);
        }
        giveUpBelow(epoch);
    }

    /** Ends the pre-vote and the election. */
    synchronized void giveUp() {
        giveUpBelow(Long.MAX_VALUE);
        dropCandidacy();
    }

    /** Ends an attempt that has not requested votes yet. */
    private void dropCandidacy() {
        if (state instanceof PreVoting || state instanceof StoringVote) {
            state = FOLLOWING;
        }
    }

    /** The number of elections since the last call that were neither won nor lost, because something else has ended them. */
    synchronized int takeAbandoned() {
        int count = abandoned;
        abandoned = 0;
        return count;
    }

    /** @return whether this call has ended an election */
    private boolean giveUpBelow(long epoch) {
        if (state instanceof Candidate candidate && candidate.election().epoch() < epoch) {
            abandoned += candidate.election().giveUp() ? 1 : 0;
            state = FOLLOWING;
            return true;
        }
        return false;
    }

    // --- 2. A node stays a secondary while it receives heartbeats

    /**
     * Records a heartbeat of the primary that this node follows already. Called for each batch: must stay cheap.
     *
     * @return {@code false}, without a change, if this node must {@link #follow} the primary first
     */
    synchronized boolean heartbeat(Epoch currentEpoch) {
        boolean isFollowing = currentEpoch.equals(followed)
                && heartbeatMs.isPresent()
                && !(state instanceof PreVoting || state instanceof Candidate);
        if (isFollowing) {
            recordHeartbeat(currentEpoch);
        }
        return isFollowing;
    }

    /** A large batch is a heartbeat from its first bytes on. On a thin link, it crowds out all other calls. */
    synchronized void batchArrives() {
        if (followed != null) {
            heartbeat(followed);
        }
    }

    private void recordHeartbeat(Epoch currentEpoch) {
        followed = currentEpoch;
        timer.restart();
        heartbeatMs = OptionalLong.of(clock.nowMs());
        lastPrimaryMs = heartbeatMs;
        mayAskAgain = true;
        hasLost = false;
        lacksMajority = false;
        supported = null;
    }

    /**
     * Records a ping that claims an epoch. That of the followed primary is a heartbeat. Any other is from a candidate, or from a
     * primary whose first batch this node has not stored yet; the sender gets another election timeout.
     *
     * @param epoch not below this node's own
     */
    synchronized void claimed(UUID sender, long epoch) {
        if (followed != null && followed.number() == epoch) {
            recordHeartbeat(followed);
        } else {
            support(sender);
        }
        if (state instanceof PreVoting) {
            state = FOLLOWING;
        }
        timer.restart(timeoutMs + timer.turnMs());
    }

    /** Lets a node work on its epoch for one election timeout, in which this node grants no pre-vote to a rival. */
    synchronized void support(UUID node) {
        supported = node;
        supportedMs = clock.nowMs();
    }

    /** Returns whether this node is a candidate itself, or supports another node than this one. */
    synchronized boolean awaitsAnotherThan(UUID candidate) {
        return holdsOffRivals() || isSupporting() && !supported.equals(candidate);
    }

    /** Returns whether this node, or one that it supports, is working on a new epoch. */
    synchronized boolean awaitsElection() {
        return holdsOffRivals() || isSupporting();
    }

    private boolean isSupporting() {
        return supported != null && clock.nowMs() - supportedMs < timeoutMs;
    }

    /** Returns whether a heartbeat arrived within the election time-out. */
    synchronized boolean receivesHeartbeats() {
        return heartbeatMs.isPresent() && clock.nowMs() - heartbeatMs.getAsLong() < timeoutMs;
    }

    /** The primary, while its heartbeats arrive. */
    Optional<Member> sender() {
        return receivesHeartbeats() ? facts.lastPrimary().get().map(Member::new) : Optional.empty();
    }

    /**
     * Detects the loss of the primary. Called at each tick.
     *
     * @return the time since its last heartbeat, once for each loss; else empty
     */
    synchronized OptionalLong detectLostPrimary() {
        if (followed == null || receivesHeartbeats()) {
            return OptionalLong.empty();
        }
        followed = null;
        return withoutPrimaryMs();
    }

    private void forgetPrimary() {
        followed = null;
        heartbeatMs = OptionalLong.empty();
    }

    // --- 3. Without heartbeats, the election timer expires

    /** A delay from 0 to below the span. Chance decides where turns have failed, or the nodes' timers have no common start. */
    private long randomMs(long spanMs) {
        return random.nextLong(spanMs);
    }

    /** One to two election time-outs. */
    private long usualWaitMs() {
        return timeoutMs + randomMs(timeoutMs);
    }

    /** The time until the election timer expires, if that is before the next tick. The caller then adds a tick. */
    synchronized OptionalLong expiresSoonMs() {
        long leftMs = timer.leftMs();
        return leftMs > 0 && leftMs < settings.tickMs() ? OptionalLong.of(leftMs) : OptionalLong.empty();
    }

    /** Gives a candidate with this node's vote, or an unknown successor, the usual time to send a heartbeat. */
    synchronized void restartTimer() {
        timer.restart(usualWaitMs());
    }

    /**
     * The process has started. A node that may create the log starts a pre-vote at once, so that a new cluster does not
     * wait. Any other node waits longer than usual: a primary needs time to notice that the node is back.
     */
    synchronized void processStarted() {
        timer.restart(settings.createsLog() ? 0 : timeoutMs + usualWaitMs());
    }

    /** The storage works again. The timer has expired meanwhile, although a primary may exist. */
    synchronized void storageRecovered() {
        timer.restart(settings.createsLog() ? 0 : usualWaitMs());
    }

    /** Returns whether the followed primary has been silent for half a time-out, in which a live one sends at least one heartbeat. */
    synchronized boolean missesHeartbeat() {
        return heartbeatMs.isPresent() && clock.nowMs() - heartbeatMs.getAsLong() >= timeoutMs / 2;
    }

    /**
     * Shortens the election timer, because the primary has refused the connection of a ping: its process has ended. Raft waits for the
     * whole time-out. This only hastens a pre-vote, so no guarantee depends on it.
     *
     * <p>A newer heartbeat outweighs the refusal, and so do heartbeats that go on while a firewall refuses ping after ping.
     *
     * @param failures the failed pings in a row
     * @param isAsked whether another node has asked for a pre-vote, which then goes first
     * @return the time until the shortened timer expires; empty if the timer is unchanged
     */
    synchronized OptionalLong primaryRefused(long sentMs, int failures, boolean isAsked) {
        boolean isCredible = missesHeartbeat() || settings.isAutomatic() && failures <= Peers.FAILURES;
        if (!isCredible || followed == null || heartbeatMs.orElse(sentMs) >= sentMs) {
            return OptionalLong.empty();
        }
        heartbeatMs = OptionalLong.empty(); // this node grants pre-votes from now on
        long waitMs = timer.turnMs() + (isAsked ? settings.tickMs() : 0);
        timer.restart(waitMs);
        return OptionalLong.of(waitMs);
    }

    // --- 4. The node asks whether it could win: the pre-vote

    /**
     * Returns whether this node starts elections by itself. Without automatic fail-over, a node does so only if it
     * may create the log, or if an operator has chosen it by allowing it fewer votes.
     */
    private boolean startsElections() {
        boolean isChosen = facts.sufficientVotes().get().isPresent() && !settings.isFixed();
        return !isStopping && (settings.createsLog() || settings.isAutomatic() || isChosen);
    }

    /**
     * The voters; empty while the members are unknown, or this node is not one of them. A learner or a removed node is
     * never a candidate: its own vote is part of no majority.
     */
    Optional<Voters> voters() {
        return facts.members()
                .get()
                .filter(known -> known.contains(settings.self()))
                .map(known -> new Voters(
                        settings.self(),
                        known,
                        settings.createsLog(),
                        settings.forbidsEmptyLog(),
                        settings.isFixed(),
                        facts.sufficientVotes().get()));
    }

    private boolean isPreVoteDue() {
        return state instanceof Following && timer.leftMs() <= 0;
    }

    /**
     * Starts a pre-vote, unless a heartbeat or another thread came first. A fixed primary asks no member, because no
     * other node can be the primary.
     *
     * <p>Example: a node is cut off for an hour. Without pre-votes it would return with a high epoch, and depose a
     * healthy primary. With them, it has stored nothing and used no epoch.
     */
    synchronized Step startPreVote(PreVote next) {
        if (!isPreVoteDue()) {
            return WAIT;
        }
        state = new PreVoting(next, clock.nowMs());
        return settings.isFixed() ? preVoteWon(next) : new RequestPreVotes(next);
    }

    /** The last heartbeat may have reached another member a moment later. So the first refusal for a primary is not final. */
    private void dropPreVoteIfTooEarly() {
        if (mayAskAgain && hasMetPrimary()) {
            mayAskAgain = false;
            state = FOLLOWING;
        }
    }

    private boolean hasMetPrimary() {
        return state instanceof PreVoting asking && asking.preVote().hasMetPrimary();
    }

    /**
     * Decides about the pre-vote request of another node.
     *
     * @param own the stored identity of this node
     * @param position of this node's log
     * @param requireCandidate checks the lists of members, as for a vote (rule 6)
     * @param hasPrimary whether this node receives heartbeats, is a primary with a quorum, or waits for the end of an election
     * @throws ReplicationRefusedException if this node does not grant the pre-vote
     */
    void checkPreVote(
            PreVoteRequest request, Identity own, LogPosition position, Runnable requireCandidate, boolean hasPrimary) {
        requireSameLog(request.logId(), request.url(), own, position);
        requireCandidate.run();
        // One node with a bad link must not depose a primary that the others still follow.
        if (hasPrimary) {
            throw refusal(Reason.LED, "This node has a primary, or is the primary", own, position);
        }
        // A new log needs every member, so one member with the setting guards against a first node that lacks it.
        if (settings.forbidsEmptyLog()
                && EmptyLog.isAt(position)
                && request.logId().isEmpty()
                && request.end() == 0) {
            throw refusal(Reason.FOREIGN_LOG, EmptyLog.REFUSAL, own, position);
        }
        // A node with a further log need not copy entries first. It refuses only if it can be the candidate instead.
        if (settings.isAutomatic()
                && !goesLast()
                && position.isComplete()
                && position.isFurtherThan(positionOf(request, own))) {
            throw refusal(Reason.FURTHER, "This node's log is more up to date than the candidate's", own, position);
        }
    }

    /** A node of another cluster must not become the primary of these entries. */
    static void requireSameLog(Optional<UUID> logId, URI caller, Identity own, LogPosition position) {
        if (!position.isEmpty() && logId.filter(log -> !position.isOf(log)).isPresent()) {
            throw refusal(Reason.FOREIGN_LOG, "This node holds a different log than " + caller, own, position);
        }
    }

    /**
     * This node has refused a pre-vote because its own log is further, so it is this node's turn.
     *
     * <p>Example: A is further than B, and its timer expires first. B refuses, because its last heartbeat came a moment
     * later. Then B asks, and A refuses. Without this rule both would wait for the end of their pre-votes.
     */
    synchronized void outranksCandidate() {
        if (hasJustVoted()) {
            return; // the request is older than the election in which this node has voted
        }
        if (hasMetPrimary()) {
            state = FOLLOWING;
        }
        timer.restart(0);
    }

    private static LogPosition positionOf(PreVoteRequest request, Identity own) {
        return new LogPosition(
                request.candidate(),
                0,
                own.currentEpoch(),
                request.matched(),
                request.end(),
                0,
                0,
                true,
                Optional.empty());
    }

    static ReplicationRefusedException refusal(Reason reason, String why, Identity own, LogPosition position) {
        return new ReplicationRefusedException(
                reason, why, own.currentEpoch(), own.epoch(), position.end(), own.members());
    }

    /**
     * Ends a pre-vote that is won ({@link PreVote#isWon}) or has had its time. A lost pre-vote is repeated within one
     * election time-out, because it disturbs no node.
     *
     * @param isLate whether the time to answer is over
     */
    synchronized Step countPreVotes(PreVote counted, boolean isLate) {
        if (counted.isWon(isLate)) {
            return preVoteWon(counted);
        }
        if (!isLate) {
            return WAIT;
        }
        timer.restart(randomMs(timeoutMs));
        lacksMajority = !counted.hasReachedMajority();
        learn(counted.epoch());
        return end(counted) ? new ReportLostPreVote(counted) : WAIT;
    }

    /** Only the call that ends the pre-vote starts an election; each further answer would start another one. */
    private Step preVoteWon(PreVote won) {
        if (!end(won) || isStopping) {
            return WAIT;
        }
        learn(won.epoch());
        return voters().map(voters -> stand(voters, false)).orElse(WAIT);
    }

    /** @return whether this call has ended the pre-vote or the election */
    private boolean end(Object attempt) {
        boolean isCurrent = state instanceof PreVoting asking && asking.preVote() == attempt
                || state instanceof Candidate candidate && candidate.election() == attempt;
        if (isCurrent) {
            state = FOLLOWING;
        }
        return isCurrent;
    }

    /**
     * A refusal has shown a newer list of members. A majority of the old list proves nothing, so a pre-vote or an election starts over.
     *
     * <p>Otherwise the timer runs on. Each epoch has a newer list, and its winner needs the time for its first heartbeats.
     */
    synchronized void newerMembersReported() {
        if (state instanceof PreVoting || state instanceof Candidate) {
            giveUp();
            timer.restart(0);
        }
    }

    // --- 5. The node becomes a candidate in a new epoch

    /** From here on this node starts no further pre-vote, and grants none, however long its disk takes to store its vote. */
    private Step stand(Voters voters, boolean isRequested) {
        giveUp();
        state = new StoringVote(isRequested, 0, clock.nowMs());
        return new StartElection(voters);
    }

    /**
     * Returns whether this node is about to request votes. That ends if it votes for another node or follows one first: with a higher
     * epoch, it would only outbid that node.
     */
    synchronized boolean isStoringOwnVote() {
        return state instanceof StoringVote;
    }

    /**
     * Chooses an epoch that no other node is known to have used; see {@link EpochNumbers}.
     *
     * @param storedEpoch the highest that this node has voted in or followed
     * @param lastEntryEpoch of the last entry of this node's log
     */
    synchronized long nextEpoch(long storedEpoch, long lastEntryEpoch) {
        long known = Math.max(highestEpoch, Math.max(storedEpoch, lastEntryEpoch));
        long epoch = EpochNumbers.after(known, clock.wallClockMs(), random);
        if (state instanceof StoringVote storing) {
            state = new StoringVote(storing.isRequested(), epoch, clock.nowMs());
        }
        return epoch;
    }

    /**
     * This node has voted for itself, and is a candidate from now on.
     *
     * @return {@code false} if the attempt has ended while the vote was being stored
     */
    synchronized boolean electionStarted(Election next) {
        if (!(state instanceof StoringVote stored) || stored.epoch() != next.epoch()) {
            return false;
        }
        long nowMs = clock.nowMs();
        followed = null;
        long claimsMs = TIMEOUTS_OF_FAIL_OVER * timeoutMs + 4 * (nowMs - stored.sinceMs());
        state = new Candidate(stored.isRequested(), next, nowMs + claimsMs, nowMs);
        voted();
        return true;
    }

    /**
     * Returns whether this candidate still claims its epoch. Without a limit, a long copy would keep a node with the whole log from taking
     * over. The limit grows with the time of its own vote, because the other votes and the start of the epoch take as long on similar
     * disks. The wait for its own vote ends once it is {@linkplain #isOutpaced outpaced}, unless it has its votes by then: its
     * voters' disks may have turned as slow since their last reports.
     *
     * <p>A candidate that cannot win holds off no rival. Example: an operator keeps promoting B in a new cluster, whose log only A can create.
     * Nor does one that must copy the log of a node to which its large packets fail.
     */
    private boolean holdsOffRivals() {
        if (state instanceof Candidate candidate) {
            Optional<Member> source = candidate.election().source();
            return !candidate.election().isFutile()
                    && source.filter(its -> facts.peers().of(its).failures() > 0)
                            .isEmpty()
                    && clock.nowMs() < candidate.claimsUntilMs()
                    && (candidate.isRequested() || candidate.election().isDecided() || !isOutpaced());
        }
        return state instanceof StoringVote storing && (storing.isRequested() || !isOutpaced());
    }

    /** A node learns only from its own vote that its disk has turned slow on a quiet log. It then leaves the election to quick ones. */
    private boolean isOutpaced() {
        long fsyncMs = facts.fsyncMs().getAsLong();
        return settings.isAutomatic()
                && fsyncMs > timeoutMs / 2
                && facts.peers().outpace(fsyncMs);
    }

    /** Returns whether this node is a candidate in an epoch. */
    synchronized boolean standsIn(long epoch) {
        return state instanceof StoringVote storing && storing.epoch() == epoch
                || state instanceof Candidate candidate && candidate.election().epoch() == epoch;
    }

    synchronized boolean claims(long epoch) {
        return standsIn(epoch) && holdsOffRivals();
    }

    /** A member has responded to this node's claim. If its vote is still to come, its disk is slow, and the election waits for it. */
    synchronized void claimAccepted(Member member, long epoch) {
        if (state instanceof Candidate now && standsIn(epoch) && now.election().awaitsVoteOf(member)) {
            state = new Candidate(now.isRequested(), now.election(), now.claimsUntilMs(), clock.nowMs());
        }
    }

    /** Returns whether this node has voted, or won, within the last election time-out. */
    synchronized boolean hasJustVoted() {
        return clock.nowMs() - votedMs < timeoutMs;
    }

    synchronized boolean isCandidate() {
        return state instanceof StoringVote || state instanceof Candidate;
    }

    // --- 6. Each node votes at most once in an epoch
    //
    // io.replicatedlog.secondary.EpochGuard grants or refuses a vote, in its method vote. It runs under the
    // Replica's monitor, so that no batch of a lower epoch is stored after the vote. A node refuses its vote
    //  - in an epoch below its own, or in an epoch of another node: two majorities overlap, so one candidate wins;
    //  - to a candidate of another log;
    //  - to a candidate that is not a member, or knows an older list of members.
    // The vote is on disk before it is sent, so that a restarted node does not vote twice.

    /**
     * This node has voted for another one, or its log was replaced. It no longer follows its last primary, and ends its
     * own attempt: two candidates would only outbid each other's epochs.
     */
    synchronized void votedForAnother() {
        forgetPrimary();
        dropCandidacy();
        voted();
        restartTimer();
    }

    private void voted() {
        votedMs = clock.nowMs();
        lacksMajority = false;
    }

    // --- 7. The candidate wins, another node wins, or no node wins

    /**
     * This node has won ({@link VoteTally} counts the votes), and has started its epoch.
     *
     * @return {@code false} if the election was given up meanwhile, after a vote in a higher epoch or a failure of the
     *     storage; the caller must end the epoch again
     */
    synchronized boolean electionWon(Election won) {
        forgetPrimary();
        hasLost = false;
        voted();
        boolean isCurrent = end(won);
        if (isCurrent) {
            state = new Leading(clock.nowMs(), Clock.LONG_AGO);
            timer.restart(timeoutMs); // a tick that began before the win must not start a pre-vote
        }
        return isCurrent;
    }

    /**
     * Another node has won: follows the primary that has sent a heartbeat. An election in the same epoch ends too,
     * because an epoch has one primary.
     *
     * @return whether this call has ended an election
     */
    synchronized boolean follow(Epoch currentEpoch) {
        boolean wasCandidate = giveUpBelow(currentEpoch.number() + 1);
        dropCandidacy();
        recordHeartbeat(currentEpoch);
        timer.restart(timeoutMs + timer.turnMs());
        return wasCandidate;
    }

    /**
     * Returns whether no vote has been in sight for two election time-outs, as after a split vote. An election with
     * enough votes has no limit, because copying a log may take long. A fixed primary has no rival, and keeps waiting.
     */
    boolean isHopeless(ContinueElection step) {
        return !settings.isFixed() && !step.election().isDecided() && clock.nowMs() - step.startedMs() >= 2 * timeoutMs;
    }

    /**
     * This node has lost. Rivals try again in their turns, after a tick in which a winner can make itself known. After
     * another loss they spread their attempts over two election time-outs, to avoid further split votes.
     */
    synchronized void electionLost(Election lost) {
        end(lost);
        if (settings.isFixed() || hasLost) {
            timer.restart(randomMs((settings.isFixed() ? 1 : 2) * timeoutMs));
        } else {
            timer.restart(settings.tickMs() + timer.turnMs());
        }
        hasLost = true;
    }

    // --- 8. The winner has every committed entry
    //
    // In Raft, a node refuses its vote to a candidate with an older log. Here the node votes, and reports the position
    // of its log. VoteTally chooses the furthest log among a majority, and the Election copies that log (TakeOver)
    // before it is won. So an operator can make any member the primary.
    //
    // Example: an entry is committed on A and B, and A dies. C lacks the entry, but needs the vote of B, and so copies
    // the entry from B. That fails if B has lost its disk, so Voters counts only the votes of complete members.

    // --- 9. A primary that cannot continue steps down, or transfers its leadership
    //
    // A primary that is unhealthy, or whose storage has failed, steps down at once (Leadership). Tenure has the other
    // reasons, and
    // chooses the successor.

    /**
     * This node is the primary at this tick. After its epoch, another node has one time-out to start the next one.
     *
     * @return whether it comes back from a pause; the caller must then call every secondary at once
     */
    synchronized boolean leads() {
        long nowMs = clock.nowMs();
        timer.restart(timeoutMs);
        if (isCandidate()) {
            return false;
        }
        Leading before = state instanceof Leading leading ? leading : new Leading(Clock.LONG_AGO, Clock.LONG_AGO);
        boolean wasPaused = nowMs - before.tickMs() >= timeoutMs;
        state = new Leading(nowMs, wasPaused ? nowMs + 2 * settings.tickMs() : before.inDoubtUntilMs());
        return wasPaused;
    }

    /**
     * Returns whether this primary comes back from a pause in which the others could elect a successor. Its next calls tell.
     * Until then it takes no append, whose outcome would be unknown. Takes no lock.
     */
    boolean mayBeDeposed() {
        long nowMs = clock.nowMs();
        boolean isSure = state instanceof Leading leading
                && nowMs - leading.tickMs() < timeoutMs
                && nowMs >= leading.inDoubtUntilMs();
        return settings.isAutomatic() && !isSure;
    }

    /** This node is no longer the primary. */
    synchronized void steppedDown() {
        lastPrimaryMs = OptionalLong.of(clock.nowMs());
        if (state instanceof Leading) {
            state = FOLLOWING;
        }
    }

    /** This primary has made no progress. For a while it lets the others go first, even though its log is further than theirs. */
    synchronized void startYielding() {
        timer.startYielding();
    }

    synchronized boolean yields() {
        return timer.yields();
    }

    private synchronized boolean goesLast() {
        return timer.goesLast();
    }

    /**
     * Decides about an election that the primary ({@link LeadershipTransfer}) or an operator asks for. It has no
     * pre-vote, which the members would refuse while they receive heartbeats. A delayed request of an earlier primary
     * must not depose the present one, so the request names its epoch.
     *
     * @param over the epoch of the primary that transfers its leadership; empty for an operator
     * @param own the stored identity of this node
     */
    synchronized Step electionRequested(Optional<Epoch> over, Identity own, boolean isHealthy) {
        if (over.isPresent() && !own.isOf(over.get())) {
            return new RefuseElection("This node does not follow " + over.get());
        }
        Optional<Voters> voters = voters();
        if (isStopping || voters.isEmpty() || !isHealthy || settings.isFixed()) {
            return new RefuseElection("This node cannot become the primary: it is stopping, unhealthy or not a member,"
                    + " or its role is fixed");
        }
        over.ifPresent(currentEpoch -> learn(currentEpoch.number()));
        // On slow disks, the request times out and comes again. A new election for each one might never end.
        boolean isRepeated = holdsOffRivals();
        return isRepeated ? WAIT : stand(voters.get(), true);
    }

    /** The process is stopping. A node that won an election now would cause a second fail-over. */
    synchronized void stop() {
        isStopping = true;
    }

    // --- times without a primary, for operators, readiness and held appends; no rule depends on them

    /** The time since this or another node was last known to be the primary; empty if never in this process. */
    synchronized OptionalLong withoutPrimaryMs() {
        return lastPrimaryMs.isPresent()
                ? OptionalLong.of(clock.nowMs() - lastPrimaryMs.getAsLong())
                : OptionalLong.empty();
    }

    /**
     * Returns whether a node without a primary has reason to think that there will be one in a moment.
     *
     * <p>An epoch ends a moment before {@link #steppedDown} is called. In between, only the state shows that this node has led.
     *
     * @param isPrimary whether this node has an epoch, although it lacks a quorum
     */
    synchronized boolean expectsPrimary(boolean isPrimary) {
        long nowMs = clock.nowMs();
        boolean isSteppingDown = !isPrimary && state instanceof Leading;
        boolean isRecent = nowMs - lastPrimaryMs.orElse(processStartMs) < TIMEOUTS_OF_FAIL_OVER * timeoutMs;
        return nowMs - Math.max(votedMs, supported == null ? Clock.LONG_AGO : supportedMs) < 2 * timeoutMs
                || settings.isAutomatic() && !lacksMajority && (isSteppingDown || isRecent);
    }

    /** Another node has answered that it has a primary, or is the primary. */
    synchronized void primaryReported() {
        primaryReportedMs = clock.nowMs();
    }

    /** The time for which neither a heartbeat nor an answer has shown a primary to this process. */
    synchronized long withoutSignOfPrimaryMs() {
        return Math.min(clock.nowMs() - primaryReportedMs, withoutPrimaryMs().orElse(Long.MAX_VALUE));
    }
}
