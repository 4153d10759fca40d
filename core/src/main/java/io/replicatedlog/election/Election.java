package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.ElectionResult;
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.secondary.VoteLifetime;
import io.replicatedlog.time.Progress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.logging.Logger;

/**
 * One election that this node started, in an epoch for which it has voted for itself. The candidate requests the votes
 * of all other members. Once {@link VoteTally} finds enough, the candidate copies the log of the most up-to-date voter,
 * and the election reports an {@link ElectionResult}.
 *
 * <p>Thread-safe: guarded by its own monitor; calls to other nodes are made without it. After {@link #giveUp}, late
 * answers change nothing.
 */
final class Election {

    private static final Logger LOG = Logger.getLogger(Election.class.getName());

    /** Five members need the expiry, and four may have become five without this candidate. */
    private static final int MEMBERS_WITH_EXPIRING_VOTES = 4;

    private final long epoch;
    private final Voters voters;
    private final VoteTally tally;
    private final Log log;
    private final IdentityStore identity;
    private final Replica replica;
    private final Function<Member, Peer> peers;
    private final Function<Member, CallSize> fetchSizes;
    private final Leadership.Environment environment;
    private final Listener listener;

    /** Members with a vote request under way. */
    private final Set<Member> requested = new HashSet<>();

    /** Members whose last vote request has ended in any other way than by a timeout. */
    private final Set<Member> settled = new HashSet<>();

    /** Members whose votes are requested only once the others have proved too few. */
    private final Set<Member> spared = new HashSet<>();

    /** For each vote in the tally, the time of its request. */
    private final Map<Member, Long> votesRequestedMs = new HashMap<>();

    /** The member whose log this node is copying. */
    private Optional<Member> source = Optional.empty();

    private boolean isDecided;
    private boolean isFutile;
    private boolean isOver;

    /** The last reason to wait. */
    private String waitsFor = "no member has answered";

    /** Receives the course of an election. Called without the election's monitor. */
    interface Listener {

        /** The election has to wait; called each time. */
        void waiting(String why);

        /** A member has refused its vote. */
        void refused(ReplicationRefusedException refusal);

        /** The election is won or lost. */
        void ended(Election election, Result result);
    }

    /** The end of an election that was not given up. */
    sealed interface Result {}

    /** This node's log is the most up-to-date one now, and the epoch can start. */
    record Won(VoteTally.Win decision) implements Result {}

    /** @param higherEpoch that another node has reported; 0 for none */
    record Lost(String why, long higherEpoch) implements Result {}

    /**
     * @param epoch for which this node has voted for itself
     * @param log only read here
     * @param replica writes to the log
     * @param fetchSizes the size of a fetch from a member
     */
    Election(
            long epoch,
            Voters voters,
            Log log,
            IdentityStore identity,
            Replica replica,
            Function<Member, Peer> peers,
            Function<Member, CallSize> fetchSizes,
            Leadership.Environment environment,
            Listener listener) {
        this.epoch = epoch;
        this.voters = voters;
        this.log = log;
        this.identity = identity;
        this.replica = replica;
        this.peers = peers;
        this.fetchSizes = fetchSizes;
        this.environment = environment;
        this.listener = listener;
        this.tally = new VoteTally(voters, identity.load(), replica.position(), epoch);
    }

    long epoch() {
        return epoch;
    }

    /** The other members that voted for this node. */
    List<Member> grantedBy() {
        return tally.grantedBy();
    }

    /** Does without the votes of these members until the election is {@link #late}. */
    synchronized void spare(List<Member> members) {
        spared.addAll(members);
    }

    /** Requests the missing votes, except those already requested. Called periodically. */
    void requestVotes() {
        for (Member member : tally.missing()) {
            boolean isNew;
            synchronized (this) {
                isNew = !isOver && !isDecided && !spared.contains(member) && requested.add(member);
            }
            if (isNew) {
                environment.executor().execute(() -> requestVote(member));
            }
        }
        decide();
    }

    /** The time to answer is over: every member is asked, and the number of votes that an operator has configured is enough now. */
    void late() {
        synchronized (this) {
            spared.clear();
        }
        tally.late();
        decide();
    }

    private void requestVote(Member member) {
        Identity own = identity.load();
        boolean isOfALog = own.isComplete() || log.end() > 0;
        VoteRequest request = new VoteRequest(
                new Vote(epoch, own.node()),
                voters.self().url(),
                isOfALog ? own.currentEpoch().map(Epoch::logId) : Optional.empty(),
                Optional.of(voters.members()));
        long requestedMs = environment.clock().nowMs();
        Failure.staged(() -> peers.apply(member).requestVote(request))
                .whenComplete(checked((position, failure) -> answered(member, requestedMs, position, failure)));
    }

    private void answered(Member member, long requestedMs, LogPosition position, Throwable failure) {
        synchronized (this) {
            requested.remove(member);
            if (failure != null && Failure.isTimeout(Failure.unwrap(failure))) {
                settled.remove(member);
            } else {
                settled.add(member);
            }
            if (failure == null) {
                votesRequestedMs.put(member, requestedMs);
                tally.granted(member, position);
            }
        }
        if (failure != null) {
            Throwable cause = Failure.unwrap(failure);
            LOG.log(FINE, cause, () -> "No vote from " + member);
            tally.refused(member, Failure.describe(cause));
            if (cause instanceof ReplicationRefusedException refusal) {
                listener.refused(refusal);
                if (refusal.epoch() >= epoch) {
                    lose(member + " is in epoch " + refusal.epoch(), refusal.epoch());
                    return;
                }
            }
        }
        decide();
    }

    private void decide() {
        VoteTally.Decision decision;
        synchronized (this) {
            if (isOver || isDecided) {
                return;
            }
            dropExpiredVotes();
            boolean isFinal = tally.missing().isEmpty() && voters.sufficient().isEmpty();
            decision = unlessTooEarly(tally.decide(environment.ids().get()));
            isDecided = decision instanceof VoteTally.Win;
            source = decision instanceof VoteTally.Win win ? win.source() : Optional.empty();
            isFutile = isFinal && !isDecided;
            waitsFor = decision instanceof VoteTally.Wait wait ? wait.why() : waitsFor;
        }
        if (decision instanceof VoteTally.Wait wait) {
            listener.waiting(wait.why());
        } else if (decision instanceof VoteTally.Win win) {
            loseOnFailure(() -> takeOverThenWin(win));
        }
    }

    /** The next tick requests them again. See {@link VoteLifetime}. */
    private void dropExpiredVotes() {
        if (voters.members().list().size() >= MEMBERS_WITH_EXPIRING_VOTES) {
            tally.grantedBy().stream()
                    .filter(member -> replica.voteLifetime().hasExpired(votesRequestedMs.get(member)))
                    .forEach(tally::expired);
        }
    }

    /** An incomplete node becomes complete by leading, so it must not lead while a vote that it has forgotten can count. */
    private VoteTally.Decision unlessTooEarly(VoteTally.Decision decision) {
        boolean isTooEarly = decision instanceof VoteTally.Win win
                && !win.isComplete()
                && !voters.others().isEmpty()
                && replica.voteLifetime().mayEarlierVoteCount();
        return isTooEarly
                ? new VoteTally.Wait(
                        "this node may have forgotten a vote, and waits two election timeouts after its start")
                : decision;
    }

    private void takeOverThenWin(VoteTally.Win decision) {
        tally.oldCopyEvidence()
                .ifPresent(why -> LOG.warning("This node's storage is an old copy: " + why
                        + ". Missing entries are copied from other members"));
        if (!decision.isComplete()) {
            identity.update(Identity::incomplete);
        }
        if (decision.source().isPresent()) {
            decision.position().currentEpoch().ifPresent(this::storeSourceLog);
            takeOver(decision, decision.source().get());
        } else {
            win(decision);
        }
    }

    /**
     * Stores the epoch whose entries replace this node's own. Otherwise, an interrupted copy would leave entries of an
     * unknown log, and this node would reject every primary; or other members would take its storage for an old copy,
     * because entries that it acknowledged in an earlier epoch are missing.
     */
    private void storeSourceLog(Epoch source) {
        identity.update(before -> {
            boolean isKnown = before.currentEpoch()
                    .filter(own -> own.logId().equals(source.logId()) && own.number() >= source.number())
                    .isPresent();
            return isKnown ? before : before.following(source, Optional.empty(), Optional.empty(), Optional.empty());
        });
    }

    private void takeOver(VoteTally.Win decision, Member source) {
        LOG.info("Copying the log of " + source + ": it ends at offset "
                + decision.position().end() + ", this node's log at "
                + log.end());
        Progress progress = new Progress("entries", 0);
        new TakeOver(
                        epoch,
                        log,
                        replica,
                        peers.apply(source)::records,
                        decision.position(),
                        fetchSizes.apply(source),
                        environment.executor(),
                        () -> !isOver(),
                        missing -> {
                            if (progress.update(environment.clock().nowMs(), missing)) {
                                listener.waiting("copying the log of " + source + ": " + progress.describe());
                            }
                        })
                .run()
                .whenComplete(checked(
                        (isWhole, failure) -> loseOnFailure(() -> tookOver(decision, source, isWhole, failure))));
    }

    private void tookOver(VoteTally.Win decision, Member source, Boolean isWhole, Throwable failure) {
        if (failure != null) {
            lose("copying the log of " + source + " failed: " + Failure.describe(Failure.unwrap(failure)), 0);
        } else if (isWhole) {
            win(decision);
        }
    }

    private void win(VoteTally.Win decision) {
        if (!isOver()) {
            replica.truncateIncompleteAppend(epoch);
            listener.ended(this, new Won(decision));
        }
    }

    private void loseOnFailure(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.log(FINE, "The election in epoch " + epoch + " failed", e);
            lose(Failure.describe(e), 0);
        }
    }

    private void lose(String why, long higherEpoch) {
        if (giveUp()) {
            listener.ended(this, new Lost(why, higherEpoch));
        }
    }

    /** Returns whether a member may still be storing its vote. */
    synchronized boolean awaitsVoteOf(Member member) {
        return !settled.contains(member) && !spared.contains(member);
    }

    synchronized Optional<Member> source() {
        return source;
    }

    /** The current or last reason to wait. */
    synchronized String waitsFor() {
        return waitsFor;
    }

    /** Returns whether there were enough votes. The election has no time limit from then on. */
    synchronized boolean isDecided() {
        return isDecided;
    }

    /** Returns whether every member has voted, and the votes are still not enough. */
    synchronized boolean isFutile() {
        return isFutile;
    }

    private synchronized boolean isOver() {
        return isOver;
    }

    /** @return whether this call ended the election */
    synchronized boolean giveUp() {
        boolean wasOver = isOver;
        isOver = true;
        return !wasOver;
    }
}
