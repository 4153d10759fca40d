package io.replicatedlog.election;

import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.runtime.Clock;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The state of this node between a lost primary and the next one: the election timer, the pre-vote or election that
 * this node has started, and the highest known epoch.
 *
 * <p>Thread-safe: guarded by its own monitor. Each method is one step of the rules; none calls a part that could call
 * back or wait.
 */
final class ElectionState {

    private final Clock clock;
    private final ElectionTimer timer;

    /** {@code null} while there is no pre-vote. */
    private PreVote preVote;

    /** {@code null} while there is no election. */
    private Election election;

    /** The start time of the pre-vote or the election. */
    private long startedMs;

    /** The highest epoch that this node has heard of, or started. */
    private long highestEpoch;

    /** The last time at which another node answered that it has a primary; before that, the start of the process. */
    private long reportedMs;

    /** The pre-vote and the election at one moment. */
    record Attempt(Optional<PreVote> preVote, Optional<Election> election, long startedMs) {}

    ElectionState(long timeoutMs, Clock clock, RandomGenerator random) {
        this.clock = clock;
        this.timer = new ElectionTimer(timeoutMs, clock, random);
        this.reportedMs = clock.nowMs();
    }

    // --- election timer

    /** Restarts the election timer with a random wait of one to two election time-outs. */
    synchronized void restartTimer() {
        timer.restart(timer.drawMs());
    }

    synchronized void restartTimer(long waitMs) {
        timer.restart(waitMs);
    }

    /** As {@link ElectionTimer#drawMs}. */
    synchronized long drawMs() {
        return timer.drawMs();
    }

    // --- other nodes as the primary

    /** Returns whether this node receives heartbeats from a primary. */
    synchronized boolean hasPrimary() {
        return timer.hasPrimary();
    }

    /**
     * Records a heartbeat of the primary that this node follows already. Called for each batch: must stay cheap.
     *
     * @return {@code false}, without a change, if this node must {@link #follow} the primary first
     */
    synchronized boolean heartbeat(Epoch currentEpoch) {
        boolean isFollowing = timer.follows(currentEpoch) && preVote == null && election == null;
        if (isFollowing) {
            timer.heartbeat(currentEpoch);
        }
        return isFollowing;
    }

    /**
     * Follows the primary that has sent a heartbeat.
     *
     * @return whether this has ended an election
     */
    synchronized boolean follow(Epoch currentEpoch) {
        boolean wasCandidate = giveUpBelow(currentEpoch.number() + 1);
        preVote = null;
        timer.heartbeat(currentEpoch);
        return wasCandidate;
    }

    /** This node has voted for another one. */
    synchronized void votedForAnother() {
        timer.forgetPrimary();
        preVote = null; // two candidates would only outbid each other's epochs
    }

    /** As {@link ElectionTimer#silentPrimary}. */
    synchronized Optional<Epoch> silentPrimary() {
        return timer.silentPrimary();
    }

    /** As {@link ElectionTimer#primaryEnded}. */
    synchronized OptionalLong primaryEnded(Epoch currentEpoch) {
        return timer.primaryEnded(currentEpoch);
    }

    /** As {@link ElectionTimer#lostPrimaryMs}. */
    synchronized OptionalLong lostPrimaryMs() {
        return timer.lostPrimaryMs();
    }

    /** As {@link ElectionTimer#withoutPrimaryMs}. */
    synchronized OptionalLong withoutPrimaryMs() {
        return timer.withoutPrimaryMs();
    }

    /** Another node has answered that it has a primary, or is the primary. */
    synchronized void primaryReported() {
        reportedMs = clock.nowMs();
    }

    /** The time for which neither a heartbeat nor an answer has shown a primary to this process. */
    synchronized long withoutSignOfPrimaryMs() {
        return Math.min(clock.nowMs() - reportedMs, timer.withoutPrimaryMs().orElse(Long.MAX_VALUE));
    }

    /** This node is no longer the primary. */
    synchronized void steppedDown() {
        timer.steppedDown();
    }

    // --- epochs

    synchronized long highestEpoch() {
        return highestEpoch;
    }

    synchronized void learn(long epoch) {
        highestEpoch = Math.max(highestEpoch, epoch);
    }

    /**
     * Learns an epoch, and ends an election in a lower one.
     *
     * @param epoch {@link Long#MAX_VALUE} ends every election, but is no epoch
     */
    synchronized void learnAndGiveUpBelow(long epoch) {
        highestEpoch = epoch < Long.MAX_VALUE ? Math.max(highestEpoch, epoch) : highestEpoch;
        giveUpBelow(epoch);
    }

    // --- pre-vote and election

    synchronized boolean isCandidate() {
        return election != null;
    }

    synchronized Attempt attempt() {
        return new Attempt(Optional.ofNullable(preVote), Optional.ofNullable(election), startedMs);
    }

    /** Returns whether the election timer has expired, and neither a pre-vote nor an election is under way. */
    synchronized boolean isPreVoteDue() {
        return timer.hasExpired() && preVote == null && election == null;
    }

    /** @return {@code false}, without a change, if a pre-vote is no longer due */
    synchronized boolean start(PreVote next) {
        if (!isPreVoteDue()) {
            return false;
        }
        startedMs = clock.nowMs();
        preVote = next;
        return true;
    }

    /** @return whether this call has ended the pre-vote */
    synchronized boolean end(PreVote over) {
        boolean isOver = preVote == over;
        preVote = isOver ? null : preVote;
        return isOver;
    }

    synchronized void start(Election next) {
        giveUpBelow(next.epoch());
        timer.unfollow();
        preVote = null; // of an election that starts without one; won later, it would start a second election
        election = next;
        startedMs = clock.nowMs();
    }

    synchronized void lost(Election over) {
        election = election == over ? null : election;
    }

    /** @return {@code false} if the election was given up before it was won */
    synchronized boolean won(Election over) {
        boolean isWanted = election == over;
        election = isWanted ? null : election;
        timer.forgetPrimary();
        return isWanted;
    }

    /** Ends the pre-vote and the election. */
    synchronized void giveUp() {
        giveUpBelow(Long.MAX_VALUE);
        preVote = null;
    }

    /** @return whether this call has ended an election */
    private boolean giveUpBelow(long epoch) {
        boolean isLower = election != null && election.epoch() < epoch;
        if (isLower) {
            election.giveUp();
            election = null;
        }
        return isLower;
    }
}
