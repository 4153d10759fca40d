package io.replicatedlog.election;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.VoteRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The vote requests of a candidate in one epoch: who is asked and when, and how long a vote counts. {@link VoteTally} counts the votes. */
final class Election {

    /** Five members need the expiry, and four may have become five without this candidate. */
    private static final int MEMBERS_WITH_EXPIRING_VOTES = 4;

    private final long epoch;
    private final Voters voters;
    private final VoteTally tally;
    private final Step step;
    private final Peers peers;

    /** Members with a vote request in flight. */
    private final Set<Member> requested = new HashSet<>();

    /** The time of each member's last request. */
    private final Map<Member, Long> requestedMs = new HashMap<>();

    /** Members whose last vote request has ended in any other way than by a timeout. */
    private final Set<Member> settled = new HashSet<>();

    /** Members whose votes are requested only once the others have proved too few. */
    private final Set<Member> spared = new HashSet<>();

    /** The start of the election, or the last time at which a member proved to be still working on its vote. */
    private long awaitedMs;

    private VoteTally.Decision decision = new VoteTally.Wait("no member has answered");

    /** @param own the position of this node's log after its vote for itself */
    Election(long epoch, Voters voters, LogPosition own, Step step, Peers peers) {
        this.epoch = epoch;
        this.voters = voters;
        this.tally = new VoteTally(voters, step.node().identity(), own, epoch);
        this.step = step;
        this.peers = peers;
        this.awaitedMs = step.nowMs();
        // A new log, a fixed primary and a forced recovery ask every member.
        if (FirstCopy.isFinished(own.matched())
                && !voters.isFixed()
                && voters.sufficient().isEmpty()) {
            spared.addAll(peers.doubtful());
        }
    }

    long epoch() {
        return epoch;
    }

    /** The other members that voted for this node. */
    List<Member> grantedBy() {
        return tally.grantedBy();
    }

    void requestMissingVotes() {
        Identity own = step.node().identity();
        boolean isOfALog = own.isComplete() || step.storage().end() > 0;
        VoteRequest request = new VoteRequest(
                new Vote(epoch, own.node()),
                voters.self().url(),
                isOfALog ? own.currentEpoch().map(Epoch::logId) : Optional.empty(),
                Optional.of(voters.members()));
        for (Member member : tally.missing()) {
            if (won().isEmpty() && !spared.contains(member) && requested.add(member)) {
                requestedMs.put(member, step.nowMs());
                step.emit(new Effect.RequestVote(member, request));
            }
        }
    }

    void granted(Member member, LogPosition position) {
        requested.remove(member);
        settled.add(member);
        tally.granted(member, position);
    }

    void failed(Member member, Throwable cause) {
        requested.remove(member);
        if (Failure.isTimeout(cause)) {
            settled.remove(member);
        } else {
            settled.add(member);
        }
        tally.refused(member, Failure.describe(cause));
    }

    /** If the vote of a member that responds to claims is still to come, its disk is slow, and the election waits for it. */
    void claimAccepted(Member member) {
        if (!settled.contains(member) && !spared.contains(member)) {
            awaitedMs = step.nowMs();
        }
    }

    long waitedMs() {
        return step.nowMs() - awaitedMs;
    }

    /** The time to respond is over: every member is asked, and the number of votes that an operator has configured is enough now. */
    void late() {
        spared.clear();
        tally.late();
    }

    /** @param newLog the id of the new log if none exists */
    VoteTally.Decision decide(UUID newLog) {
        dropExpiredVotes();
        decision = unlessTooEarly(tally.decide(newLog));
        won().flatMap(any -> tally.oldCopyEvidence())
                .ifPresent(why -> step.log(
                        WARNING,
                        "This node's storage is an old copy: " + why
                                + ". Missing entries are copied from other members"));
        return decision;
    }

    /** The next tick requests them again. See {@link io.replicatedlog.secondary.VoteLifetime}. */
    private void dropExpiredVotes() {
        if (voters.members().list().size() >= MEMBERS_WITH_EXPIRING_VOTES) {
            tally.grantedBy().stream()
                    .filter(member -> step.nowMs() - requestedMs.get(member)
                            >= step.node().votes().lifetimeMs())
                    .forEach(tally::expired);
        }
    }

    /** An incomplete node becomes complete by leading, so it must not lead while a vote that it has forgotten can count. */
    private VoteTally.Decision unlessTooEarly(VoteTally.Decision counted) {
        boolean isTooEarly = counted instanceof VoteTally.Win win
                && !win.isComplete()
                && !voters.others().isEmpty()
                && step.node().votes().mayEarlierOneCount();
        return isTooEarly
                ? new VoteTally.Wait(
                        "this node may have forgotten a vote, and waits two election timeouts after its start")
                : counted;
    }

    /** Present once there were enough votes. */
    Optional<VoteTally.Win> won() {
        return decision instanceof VoteTally.Win win ? Optional.of(win) : Optional.empty();
    }

    String waitsFor() {
        return decision instanceof VoteTally.Wait(String why) ? why : "";
    }

    /**
     * Returns {@code false} if the votes can never be enough, as when an operator keeps promoting B in a new cluster whose log only A can
     * create. So it does if this node must copy the log of a node to which its large packets fail.
     */
    boolean canBeWon() {
        boolean isFutile = won().isEmpty()
                && tally.missing().isEmpty()
                && voters.sufficient().isEmpty();
        return !isFutile
                && won().flatMap(VoteTally.Win::source)
                        .filter(source -> peers.of(source).failures() > 0)
                        .isEmpty();
    }
}
