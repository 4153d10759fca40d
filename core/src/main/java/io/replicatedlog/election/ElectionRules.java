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
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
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
 * <p>Raft assumes that an fsync and a call take much less than the election timeout. No rule here does: a node that waits for a disk or a
 * link sends {@link Keepalives}, and the timers of the others run only while nobody is working on an epoch.
 *
 * <p>Thread-safe: its own monitor guards all changes of fields. Under the monitor, no method waits, logs, or calls a listener, the
 * disk or another node. So a caller may hold any lock, except that of a {@link PreVote} or an {@link Election}. Times
 * are milliseconds of a monotonic clock.
 */
final class ElectionRules {

    private static final int TICKS_PER_TIMEOUT = 8;

    /** The turns of the candidates in one election time-out. A turn is long enough for a pre-vote and the next call. */
    private static final int TURNS_PER_TIMEOUT = 16;

    /** After so many refused probes of one primary, whose heartbeats have continued, only silence starts a probe. */
    private static final int MAX_REFUSED_PROBES = 3;

    /** A fail-over that takes more election time-outs than this has met an obstacle. */
    private static final int TIMEOUTS_OF_FAIL_OVER = 10;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private static final Step WAIT = new Wait();

    private final Leadership.Settings settings;
    private final long timeoutMs;
    private final Supplier<Optional<Members>> members;
    private final Supplier<Optional<URI>> lastPrimary;
    private final Supplier<OptionalInt> sufficientVotes;
    private final LongSupplier fsyncMs;
    private final Clock clock;
    private final RandomGenerator random;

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

    /** The start of the election timer. Each heartbeat moves it. */
    private long timerStartMs;

    /** The time from {@link #timerStartMs} until the election timer expires. */
    private long timerLengthMs;

    /** The number of heartbeats so far. */
    private long heartbeats;

    /** Set while a probe of the primary is under way; there is at most one. */
    private boolean isProbing;

    /** The epoch of the last probed primary, and the number of probes in a row that it has refused. */
    private Epoch probedEpoch;

    private int refusedProbes;

    /** The epoch whose primary would have granted the last probe as a pre-vote, and the time of that; else {@code null}. */
    private Epoch withoutQuorum;

    private long withoutQuorumMs;

    /** Set from a heartbeat until a pre-vote was repeated early. */
    private boolean mayAskAgain;

    /** Set from a lost election until the next primary. */
    private boolean hasLost;

    /** Set from a pre-vote that reached no majority until the next primary or vote. */
    private boolean lacksMajority;

    private final long processStartMs;

    /** The time of the last vote, for this node or another one. */
    private long votedMs = LONG_AGO;

    /** The time of this node's last tick as the primary. Volatile, as the next field, because each append reads it. */
    private volatile long ledMs = LONG_AGO;

    /** The end of the time after a pause in which a primary may be deposed without knowing it. */
    private volatile long inDoubtUntilMs = LONG_AGO;

    /** The pre-vote under way, or {@code null}. Never set together with {@link #election}. */
    private PreVote preVote;

    /** The election under way, or {@code null}. This node is a candidate while the field is set. */
    private Election election;

    /** The start time of the pre-vote or the election. */
    private long startedMs;

    /** Set from the decision to start an election until this node's own vote is on disk. The node is a candidate already. */
    private boolean isStoringOwnVote;

    /** The epoch of this node's last candidacy, and the time at which it began to store its vote for that. */
    private long ownEpoch;

    private long ownEpochMs;

    /** The start of the election, or the last time at which a member proved to be still working on its vote. */
    private long voteAwaitedMs;

    /** The node with this node's last vote or keepalive, and the time of that; {@code null} after a heartbeat. */
    private UUID supported;

    private long supportedMs;

    /** The number of elections that have ended without a result, and are not reported yet. */
    private int abandoned;

    /** Set once the process is stopping: this node starts no election from then on. */
    private boolean isStopping;

    /** A reason to ask whether the primary's process has ended. */
    enum Suspicion {
        /** A tick, which looks for silence. */
        TICK,
        /** The primary has refused or closed a connection of this node. */
        CONNECTION,
        /** Another node asks for a pre-vote. */
        PRE_VOTE
    }

    /** @param heartbeats their number at the start of the probe */
    record Probe(Epoch epoch, long heartbeats, Suspicion suspicion) {}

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

    /**
     * @param members the newest known members; must take no lock
     * @param lastPrimary the primary that this node has followed last; must take no lock
     * @param sufficientVotes the number of votes that an operator has declared sufficient; must take no lock
     * @param fsyncMs the time of this node's last fsync; must take no lock
     */
    ElectionRules(
            Leadership.Settings settings,
            Supplier<Optional<Members>> members,
            Supplier<Optional<URI>> lastPrimary,
            Supplier<OptionalInt> sufficientVotes,
            LongSupplier fsyncMs,
            Clock clock,
            RandomGenerator random) {
        this.settings = settings;
        this.timeoutMs = settings.timeoutMs();
        this.members = members;
        this.lastPrimary = lastPrimary;
        this.sufficientVotes = sufficientVotes;
        this.fsyncMs = fsyncMs;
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
            restartTimer(timeoutMs + turnMs());
            return WAIT;
        }
        if (election != null) {
            return new ContinueElection(election, voteAwaitedMs, clock.nowMs() - voteAwaitedMs >= timeoutMs);
        }
        dropPreVoteIfTooEarly();
        if (preVote != null) {
            return countPreVotes(preVote, clock.nowMs() - startedMs >= timeoutMs);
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
        preVote = null;
        isStoringOwnVote = false;
    }

    /** The number of elections since the last call that were neither won nor lost, because something else has ended them. */
    synchronized int takeAbandoned() {
        int count = abandoned;
        abandoned = 0;
        return count;
    }

    /** @return whether this call has ended an election */
    private boolean giveUpBelow(long epoch) {
        boolean isLower = election != null && election.epoch() < epoch;
        if (isLower) {
            abandoned += election.giveUp() ? 1 : 0;
            election = null;
        }
        return isLower;
    }

    // --- 2. A node stays a secondary while it receives heartbeats

    /** The time between two ticks. A primary sends heartbeats at its ticks, so one lost heartbeat starts no election. */
    long tickMs() {
        return Math.max(1, timeoutMs / TICKS_PER_TIMEOUT);
    }

    /**
     * Records a heartbeat of the primary that this node follows already. Called for each batch: must stay cheap.
     *
     * @return {@code false}, without a change, if this node must {@link #follow} the primary first
     */
    synchronized boolean heartbeat(Epoch currentEpoch) {
        boolean isFollowing = currentEpoch.equals(followed) && preVote == null && election == null;
        if (isFollowing) {
            recordHeartbeat(currentEpoch);
        }
        return isFollowing;
    }

    private void recordHeartbeat(Epoch currentEpoch) {
        followed = currentEpoch;
        timerStartMs = clock.nowMs();
        heartbeatMs = OptionalLong.of(timerStartMs);
        lastPrimaryMs = heartbeatMs;
        heartbeats++;
        mayAskAgain = true;
        hasLost = false;
        lacksMajority = false;
        supported = null;
    }

    /**
     * Records one of the {@link Keepalives}. That of the followed primary is a heartbeat. Any other is from a candidate, or from a
     * primary whose first batch this node has not stored yet; the sender gets another election timeout.
     *
     * @param epoch not below this node's own
     */
    synchronized void keepalive(UUID sender, long epoch) {
        if (followed != null && followed.number() == epoch) {
            recordHeartbeat(followed);
        } else {
            support(sender);
        }
        preVote = null;
        restartTimer(timeoutMs + turnMs());
    }

    /** Lets a node work on its epoch for one election timeout, in which this node grants no pre-vote to a rival. */
    synchronized void support(UUID node) {
        supported = node;
        supportedMs = clock.nowMs();
    }

    /** Returns whether this node is a candidate itself, or supports another node than this one. */
    synchronized boolean awaitsAnotherThan(UUID candidate) {
        return holdsOffRivals(ownEpoch) || isSupporting() && !supported.equals(candidate);
    }

    /** Returns whether this node, or one that it supports, is working on a new epoch. */
    synchronized boolean awaitsElection() {
        return holdsOffRivals(ownEpoch) || isSupporting();
    }

    private boolean isSupporting() {
        return supported != null && clock.nowMs() - supportedMs < timeoutMs;
    }

    /** Returns whether a heartbeat arrived within the election time-out. */
    synchronized boolean receivesHeartbeats() {
        return heartbeatMs.isPresent() && clock.nowMs() - heartbeatMs.getAsLong() < timeoutMs;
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

    /**
     * Returns this node's place among the successors of the last primary, from 0: the order of the members.
     *
     * <p>Three nodes with equal waits would each vote for themselves. Raft avoids that with random waits, of one to two
     * time-outs. With known turns the first candidate starts after one time-out, and usually wins before the second one starts.
     */
    private int place() {
        Optional<URI> primary = lastPrimary.get();
        return (int) members.get().map(Members::list).orElse(List.of()).stream()
                .takeWhile(member -> !member.equals(settings.self()))
                .filter(member -> !primary.equals(Optional.of(member.url())))
                .count();
    }

    private long turnMs() {
        return place() * timeoutMs / TURNS_PER_TIMEOUT;
    }

    /**
     * The time until the election timer expires. A node with a slow disk waits for up to half a time-out longer, so that a quick one
     * goes first: as a candidate, it would make all others wait for its fsyncs.
     */
    private long timerLeftMs() {
        long slowMs = fsyncMs.getAsLong();
        long deferredMs = slowMs < timeoutMs / TURNS_PER_TIMEOUT ? 0 : Math.min(slowMs, timeoutMs / 2);
        return timerStartMs + timerLengthMs + deferredMs - clock.nowMs();
    }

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
        long leftMs = timerLeftMs();
        return leftMs > 0 && leftMs < tickMs() ? OptionalLong.of(leftMs) : OptionalLong.empty();
    }

    /** Gives a candidate with this node's vote, or an unknown successor, the usual time to send a heartbeat. */
    synchronized void restartTimer() {
        restartTimer(usualWaitMs());
    }

    private void restartTimer(long lengthMs) {
        timerStartMs = clock.nowMs();
        timerLengthMs = lengthMs;
    }

    /**
     * The process has started. A node that may create the log starts a pre-vote at once, so that a new cluster does not
     * wait. Any other node waits longer than usual: a primary needs time to notice that the node is back.
     */
    synchronized void processStarted() {
        restartTimer(settings.createsLog() ? 0 : timeoutMs + usualWaitMs());
    }

    /** The storage works again. The timer has expired meanwhile, although a primary may exist. */
    synchronized void storageRecovered() {
        restartTimer(settings.createsLog() ? 0 : usualWaitMs());
    }

    /**
     * Starts a probe of the primary, unless one is under way. Raft has no probe: it waits for the whole time-out, even if
     * the primary's machine could tell that the process has ended. A probe only hastens a pre-vote, so no guarantee depends on it.
     *
     * <p>A live primary sends at least one heartbeat in half the election time-out, so that much silence is always a reason.
     *
     * @return what the caller must probe, and pass to {@link #probeEnded}; else empty
     */
    synchronized Optional<Probe> startProbe(Suspicion suspicion) {
        if (isProbing || followed == null || heartbeatMs.isEmpty()) {
            return Optional.empty();
        }
        refusedProbes = followed.equals(probedEpoch) ? refusedProbes : 0;
        probedEpoch = followed;
        boolean isSilent = clock.nowMs() - heartbeatMs.getAsLong() >= timeoutMs / 2;
        isProbing =
                isSilent || suspicion != Suspicion.TICK && settings.isAutomatic() && refusedProbes < MAX_REFUSED_PROBES;
        return isProbing ? Optional.of(new Probe(followed, heartbeats, suspicion)) : Optional.empty();
    }

    /**
     * Shortens the election timer if the primary has refused the connection: its process has ended. Any other result is
     * inconclusive, because a busy primary does not answer either. A newer heartbeat outweighs the refusal. A node that
     * has been asked for a pre-vote lets that candidate go first.
     *
     * @return the time until the shortened timer expires; empty if the timer is unchanged
     */
    synchronized OptionalLong probeEnded(Probe probe, boolean isConnectionRefused) {
        isProbing = false;
        refusedProbes = isConnectionRefused ? refusedProbes + 1 : 0;
        if (!isConnectionRefused
                || heartbeats != probe.heartbeats()
                || !probe.epoch().equals(followed)) {
            return OptionalLong.empty();
        }
        heartbeatMs = OptionalLong.empty(); // this node grants pre-votes from now on
        restartTimer(turnMs() + (probe.suspicion() == Suspicion.PRE_VOTE ? tickMs() : 0));
        return OptionalLong.of(timerLengthMs);
    }

    /** The primary has responded to a probe, which has the form of a request for a pre-vote. */
    synchronized void probeAnswered(Probe probe, boolean hasQuorum) {
        withoutQuorum = hasQuorum ? null : probe.epoch();
        withoutQuorumMs = clock.nowMs();
    }

    /**
     * Returns whether the followed primary has lately said that it lacks a quorum. Its heartbeats are then no reason to refuse a pre-vote.
     *
     * <p>Example: of five nodes, E is down, and the primary A reaches only B. B, C and D are a majority, but need the pre-vote of B.
     */
    synchronized boolean followsPrimaryWithoutQuorum() {
        return followed != null && followed.equals(withoutQuorum) && clock.nowMs() - withoutQuorumMs < 3 * timeoutMs;
    }

    // --- 4. The node asks whether it could win: the pre-vote

    /**
     * Returns whether this node starts elections by itself. Without automatic fail-over, a node does so only if it
     * may create the log, or if an operator has chosen it by allowing it fewer votes.
     */
    private boolean startsElections() {
        boolean isChosen = sufficientVotes.get().isPresent() && !settings.isFixed();
        return !isStopping && (settings.createsLog() || settings.isAutomatic() || isChosen);
    }

    /**
     * The voters; empty while the members are unknown, or this node is not one of them. A learner or a removed node is
     * never a candidate: its own vote is part of no majority.
     */
    Optional<Voters> voters() {
        return members.get()
                .filter(known -> known.contains(settings.self()))
                .map(known -> new Voters(
                        settings.self(),
                        known,
                        settings.createsLog(),
                        settings.forbidsEmptyLog(),
                        settings.isFixed(),
                        sufficientVotes.get()));
    }

    private boolean isPreVoteDue() {
        return timerLeftMs() <= 0 && preVote == null && !isCandidate();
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
        startedMs = clock.nowMs();
        preVote = next;
        return settings.isFixed() ? preVoteWon(next) : new RequestPreVotes(next);
    }

    /** The last heartbeat may have reached another member a moment later. So the first refusal for a primary is not final. */
    private void dropPreVoteIfTooEarly() {
        if (preVote != null && mayAskAgain && preVote.hasMetPrimary()) {
            mayAskAgain = false;
            preVote = null;
        }
    }

    /**
     * Decides about the pre-vote request of another node. Reads no field that changes, and so takes no lock.
     *
     * @param own the stored identity of this node
     * @param position of this node's log
     * @param requireCandidate checks the lists of members, as for a vote (rule 6)
     * @param hasPrimary whether this node receives heartbeats, is a primary with a quorum, or waits for the end of an election
     * @throws ReplicationRefusedException if this node does not grant the pre-vote
     */
    void checkPreVote(
            PreVoteRequest request, Identity own, LogPosition position, Runnable requireCandidate, boolean hasPrimary) {
        requireSameLog(request, own, position);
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
        if (settings.isAutomatic() && position.isComplete() && position.isFurtherThan(positionOf(request, own))) {
            throw refusal(Reason.FURTHER, "This node's log is more up to date than the candidate's", own, position);
        }
    }

    /** A node of another cluster must not become the primary of these entries. */
    static void requireSameLog(PreVoteRequest request, Identity own, LogPosition position) {
        if (!position.isEmpty()
                && request.logId().filter(log -> !position.isOf(log)).isPresent()) {
            throw refusal(Reason.FOREIGN_LOG, "This node holds a different log than " + request.url(), own, position);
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
        if (preVote != null && preVote.hasMetPrimary()) {
            preVote = null;
        }
        restartTimer(0);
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
        restartTimer(randomMs(timeoutMs));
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
        return voters().map(this::stand).orElse(WAIT);
    }

    /** @return whether this call has ended the pre-vote */
    private boolean end(PreVote over) {
        boolean isCurrent = preVote == over;
        if (isCurrent) {
            preVote = null;
        }
        return isCurrent;
    }

    /**
     * A refusal has shown a newer list of members. A majority of the old list proves nothing, so a pre-vote or an election starts over.
     *
     * <p>Otherwise the timer runs on. Each epoch has a newer list, and its winner needs the time for its first heartbeats.
     */
    synchronized void newerMembersReported() {
        if (preVote != null || election != null) {
            giveUp();
            restartTimer(0);
        }
    }

    // --- 5. The node becomes a candidate in a new epoch

    /** From here on this node starts no further pre-vote, and grants none, however long its disk takes to store its vote. */
    private Step stand(Voters voters) {
        isStoringOwnVote = true;
        return new StartElection(voters);
    }

    /**
     * Returns whether this node is about to request votes. That ends if it votes for another node or follows one first: with a higher
     * epoch, it would only outbid that node.
     */
    synchronized boolean isStoringOwnVote() {
        return isStoringOwnVote;
    }

    /**
     * Chooses an epoch that no other node is known to have used; see {@link EpochNumbers}.
     *
     * @param storedEpoch the highest that this node has voted in or followed
     * @param lastEntryEpoch of the last entry of this node's log
     */
    synchronized long nextEpoch(long storedEpoch, long lastEntryEpoch) {
        long known = Math.max(highestEpoch, Math.max(storedEpoch, lastEntryEpoch));
        ownEpoch = EpochNumbers.after(known, clock.wallClockMs(), random);
        ownEpochMs = clock.nowMs();
        return ownEpoch;
    }

    /** This node has voted for itself, and is a candidate from now on. */
    synchronized void electionStarted(Election next) {
        giveUpBelow(next.epoch());
        followed = null;
        dropCandidacy(); // also a pre-vote beside an election without one; won later, it would start a second election
        election = next;
        startedMs = clock.nowMs();
        voteAwaitedMs = startedMs;
        voted();
    }

    /**
     * Returns whether this candidate still sends keepalives for an epoch. Without a limit, a long copy would keep a node with the
     * whole log from taking over. The limit grows with the time of its own vote, because the other votes and the
     * start of the epoch take as long on similar disks. The wait for its own vote ends when its disk counts as hung.
     *
     * <p>A candidate that cannot win holds off no rival. Example: an operator keeps promoting B in a new cluster, whose log only A can create.
     */
    synchronized boolean holdsOffRivals(long epoch) {
        long limitMs = TIMEOUTS_OF_FAIL_OVER * timeoutMs + 4 * (startedMs - ownEpochMs);
        boolean isInTime = election != null && !election.isFutile() && clock.nowMs() - startedMs < limitMs;
        return epoch == ownEpoch && (isStoringOwnVote || isInTime);
    }

    /** A member accepts this node's keepalive. If its vote is still to come, its disk is slow, and the election waits for it. */
    synchronized void keepaliveAccepted(Member member, long epoch) {
        if (election != null && election.epoch() == epoch && election.awaitsVoteOf(member)) {
            voteAwaitedMs = clock.nowMs();
        }
    }

    /** Returns whether this node has voted, or won, within the last election time-out. */
    synchronized boolean hasJustVoted() {
        return clock.nowMs() - votedMs < timeoutMs;
    }

    synchronized boolean isCandidate() {
        return election != null || isStoringOwnVote;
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
        ledMs = clock.nowMs();
        return end(won);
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
        restartTimer(timeoutMs + turnMs());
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
            restartTimer(randomMs((settings.isFixed() ? 1 : 2) * timeoutMs));
        } else {
            restartTimer(tickMs() + turnMs());
        }
        hasLost = true;
    }

    /** @return whether this call has ended the election */
    private boolean end(Election over) {
        boolean isCurrent = election == over;
        if (isCurrent) {
            election = null;
        }
        return isCurrent;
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

    /**
     * This node is the primary at this tick. After its epoch, another node has one time-out to start the next one.
     *
     * @return whether it comes back from a pause; the caller must then call every secondary at once
     */
    synchronized boolean leads() {
        long nowMs = clock.nowMs();
        boolean wasPaused = nowMs - ledMs >= timeoutMs;
        if (wasPaused) {
            inDoubtUntilMs = nowMs + 2 * tickMs();
        }
        ledMs = nowMs;
        restartTimer(timeoutMs);
        return wasPaused;
    }

    /**
     * Returns whether this primary comes back from a pause in which the others could elect a successor. Its next calls tell.
     * Until then it takes no append, whose outcome would be unknown. Takes no lock.
     */
    boolean mayBeDeposed() {
        long nowMs = clock.nowMs();
        return settings.isAutomatic() && (nowMs - ledMs >= timeoutMs || nowMs < inDoubtUntilMs);
    }

    /**
     * Returns whether the primary must step down. The heartbeats of an unhealthy primary would prevent every election.
     * Without automatic fail-over it stays, because no other node would take its place.
     */
    boolean mustStepDown(boolean isHealthy) {
        return !isHealthy && settings.isAutomatic();
    }

    /** This node is no longer the primary. */
    synchronized void steppedDown() {
        lastPrimaryMs = OptionalLong.of(clock.nowMs());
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
        boolean isRepeated = holdsOffRivals(ownEpoch);
        return isRepeated ? WAIT : stand(voters.get());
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
     * <p>An epoch ends a moment before {@link #steppedDown} is called. In between, only the last tick shows that this node has led.
     *
     * @param isPrimary whether this node has an epoch, although it lacks a quorum
     */
    synchronized boolean expectsPrimary(boolean isPrimary) {
        long nowMs = clock.nowMs();
        boolean isSteppingDown = !isPrimary && ledMs > lastPrimaryMs.orElse(LONG_AGO);
        boolean isRecent = nowMs - lastPrimaryMs.orElse(processStartMs) < TIMEOUTS_OF_FAIL_OVER * timeoutMs;
        return nowMs - Math.max(votedMs, supported == null ? LONG_AGO : supportedMs) < 2 * timeoutMs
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
