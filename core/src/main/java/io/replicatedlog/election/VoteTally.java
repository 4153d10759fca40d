package io.replicatedlog.election;

import static java.util.stream.Collectors.toSet;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.primary.ElectionResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The votes for a candidate in one epoch, and the decision that follows from them: whether the candidate becomes the
 * primary, and of which log.
 *
 * <ul>
 *   <li>For an existing log, a candidate needs the votes of as many complete members as {@link Voters#needed} says. The
 *       candidate copies the most up-to-date log among theirs.
 *   <li>For a new log, a candidate needs the answer of every other member that the member knows of no log.
 *   <li>With {@link Voters#forbidsEmptyLog}, a new log also needs restored entries, whatever an operator has declared.
 *   <li>The most up-to-date log must have finished its {@link FirstCopy}, unless one of the last two rules applies.
 *   <li>The vote of an incomplete member does not count: that member may have forgotten votes and acknowledgements.
 *   <li>Where no other node can be the primary, the votes of all others are enough: there is no further source of
 *       information.
 *   <li>A number of votes that an operator has declared sufficient is enough; the decision then names the risk.
 * </ul>
 *
 * The candidate itself is incomplete if another member proves that its storage is an old copy. That member knows of
 * committed entries that the candidate lacks, or has followed an epoch of the candidate that the candidate does not
 * remember.
 */
final class VoteTally {

    private static final int MAX_REASON_LENGTH = 200;

    private final Voters voters;
    private final Identity identity;
    private final LogPosition own;
    private final long epoch;

    /**
     * Set once the time to answer is over: from then on, a number of votes that an operator has declared sufficient is
     * enough.
     */
    private boolean isLate;

    /** The positions of the members that have voted for this node, in the order of their answers. */
    private final Map<Member, LogPosition> votes = new LinkedHashMap<>();

    /** The last reason of each member that did not vote for this node. */
    private final Map<Member, String> refusals = new LinkedHashMap<>();

    private final VoteSummary summary;

    /** The next step of the candidate. */
    sealed interface Decision {}

    /**
     * More votes are needed.
     *
     * @param why the missing votes, and what an operator can do
     */
    record Wait(String why) implements Decision {}

    /**
     * The election is won.
     *
     * @param electionResult the epoch, its members, and the number of followers that it needs
     * @param source the member whose log is copied first; empty if this node's own is the most up-to-date one
     * @param position the position of that log
     * @param isComplete whether this node is sure to hold everything that it has acknowledged
     * @param risk entries that may be lost; empty if every entry that a majority has acknowledged is there
     */
    record Win(
            ElectionResult electionResult,
            Optional<Member> source,
            LogPosition position,
            boolean isComplete,
            Optional<String> risk)
            implements Decision {}

    /**
     * @param identity the stored identity of this node
     * @param own the position of this node's log
     * @param epoch of the election
     */
    VoteTally(Voters voters, Identity identity, LogPosition own, long epoch) {
        this.voters = voters;
        this.identity = identity;
        this.own = own;
        this.epoch = epoch;
        this.summary = new VoteSummary(own, votes, refusals);
    }

    /** A member has voted for this node, and reports the position of its log. One node under two URLs counts once. */
    void granted(Member member, LogPosition position) {
        Optional<Member> alias = votes.entrySet().stream()
                .filter(other -> !other.getKey().equals(member)
                        && other.getValue().node().equals(position.node()))
                .map(Map.Entry::getKey)
                .findFirst();
        if (position.node().equals(identity.node())) {
            refused(member, "not counted: this node itself, or a copy of its data directory");
        } else if (alias.isPresent()) {
            refused(member, "not counted: the same node as " + alias.get());
        } else {
            votes.put(member, position);
            refusals.remove(member);
        }
    }

    /**
     * A member did not vote for this node. An earlier vote stays valid.
     *
     * @param why shown to operators; a long reason is shortened
     */
    void refused(Member member, String why) {
        refusals.put(member, why.length() > MAX_REASON_LENGTH ? why.substring(0, MAX_REASON_LENGTH - 1) + "…" : why);
    }

    /** A member's vote no longer counts, until the member repeats it. */
    void expired(Member member) {
        votes.remove(member);
    }

    /** The time to answer is over. */
    void late() {
        isLate = true;
    }

    /** The members that have voted for this node, in the order of their answers. */
    List<Member> grantedBy() {
        return List.copyOf(votes.keySet());
    }

    /** The other members without a vote for this node. */
    List<Member> missing() {
        return without(votes);
    }

    private List<Member> without(Map<Member, LogPosition> counted) {
        List<Member> others = new ArrayList<>(voters.others());
        others.removeAll(counted.keySet());
        return others;
    }

    /**
     * Decides from the votes so far.
     *
     * @param newLog the id of the new log if none exists
     */
    Decision decide(UUID newLog) {
        Set<UUID> logs = logs();
        if (logs.size() > 1) {
            return new Wait("the members hold different logs (" + summary.of(votes.keySet())
                    + "); move the data directories with the wrong log away");
        }
        return logs.stream().findFirst().map(this::continueLog).orElseGet(() -> createLog(newLog));
    }

    /**
     * The logs that members hold; only this node's own, if it holds one. If no member holds a log, the one that was
     * followed last.
     */
    private Set<UUID> logs() {
        if (own.currentEpoch().isPresent() && (identity.isComplete() || !own.isEmpty())) {
            return Set.of(own.currentEpoch().get().logId());
        }
        Set<UUID> held = votes.values().stream()
                .filter(vote -> !vote.isEmpty())
                .flatMap(vote -> vote.currentEpoch().stream())
                .map(Epoch::logId)
                .collect(toSet());
        if (!held.isEmpty()) {
            return held;
        }
        return Stream.concat(Stream.of(own), votes.values().stream())
                .flatMap(known -> known.currentEpoch().stream())
                .max(Comparator.comparingLong(Epoch::number))
                .map(currentEpoch -> Set.of(currentEpoch.logId()))
                .orElse(Set.of());
    }

    private Decision createLog(UUID newLog) {
        int missing = missing().size();
        boolean isForced = missing > 0 && isSufficient(votes.size());
        List<Member> restored = votes.entrySet().stream()
                .filter(vote -> !vote.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (!restored.isEmpty()) {
            return new Wait(VoteSummary.ofMisplacedRestore(summary.of(restored)));
        }
        if (voters.forbidsEmptyLog() && own.isEmpty()) {
            return new Wait(EmptyLog.FORBIDDEN + ". " + EmptyLog.REMEDY);
        }
        if (!voters.createsLog()) {
            return new Wait("no answering member has a log, and another node is configured to create it");
        }
        if (missing > 0 && !isForced) {
            return new Wait("a new log needs the votes of all members; missing: " + summary.of(missing()));
        }
        return new Win(electionResult(newLog, isForced, true), Optional.empty(), own, true, risk(isForced, missing));
    }

    private Decision continueLog(UUID log) {
        boolean isComplete = identity.isComplete() && oldCopyEvidence().isEmpty();
        Map<Member, LogPosition> complete = voters.complete(votes, own, log);
        Map<Member, LogPosition> usable = new LinkedHashMap<>(votes);
        usable.values().removeIf(vote -> !vote.isEmpty() && !vote.isOf(log));
        int missing = voters.needed(isComplete) - complete.size();
        boolean haveAllVoted = missing > 0
                && voters.isFixed()
                && usable.size() == voters.others().size();
        missing = haveAllVoted ? 0 : missing;
        // A lone member that has never matched its turn may lack entries that the other site has.
        boolean isAlone =
                voters.others().isEmpty() && (voters.members().turn() == 0 || FirstCopy.isFinished(own.matched()));
        boolean isForced = missing > 0 && (isAlone || isSufficient(usable.size()));
        if (missing > 0 && !isForced) {
            String otherLogs = summary.ofOtherLogsThan(log);
            boolean mayStillCome = !isLate && !missing().isEmpty();
            String remedy = mayStillCome ? "" : voters.remedy(usable.size(), refusals.values());
            return new Wait("votes missing for epoch " + epoch + ": " + missing + ", from "
                    + summary.of(without(complete)) + (otherLogs.isEmpty() ? remedy : otherLogs));
        }
        Map<Member, LogPosition> sources = isForced || haveAllVoted ? usable : complete;
        Optional<Map.Entry<Member, LogPosition>> furthest =
                sources.entrySet().stream().max(Map.Entry.comparingByValue(LogPosition.BY_HISTORY));
        boolean isOwnFurthest = furthest.isEmpty()
                || (isComplete || isForced || haveAllVoted)
                        && !furthest.get().getValue().isFurtherThan(own);
        LogPosition position = isOwnFurthest ? own : furthest.get().getValue();
        if (voters.forbidsEmptyLog() && EmptyLog.isUnfilled(position)) {
            return new Wait("no voter has copied log " + log
                    + " yet, and replicatedlog.create-log=false forbids an empty" + " one. " + EmptyLog.REMEDY);
        }
        if (!FirstCopy.isFinished(position.matched()) && !isForced && !haveAllVoted) {
            return new Wait(FirstCopy.obstacle(voters.members()));
        }
        return new Win(
                electionResult(log, isForced, isComplete),
                isOwnFurthest ? Optional.empty() : furthest.map(Map.Entry::getKey),
                position,
                isComplete,
                risk(isForced, missing));
    }

    /** Returns whether an operator has declared this number of votes sufficient, and the time to answer is over. */
    private boolean isSufficient(int count) {
        return isLate && voters.isSufficient(count);
    }

    /**
     * The evidence that this node's storage is an old copy, although its own records are complete; empty if there is
     * none.
     */
    Optional<String> oldCopyEvidence() {
        if (Voters.isOldCopy(own, own, votes.values())) {
            return Optional.of(
                    "another node knows that this one had acknowledged more than its " + own.end() + " entries");
        }
        Optional<Epoch> last = own.currentEpoch().filter(currentEpoch -> wasPrimary());
        return last.flatMap(currentEpoch -> votes.entrySet().stream()
                .filter(vote -> vote.getValue().currentEpoch().equals(last)
                        && vote.getValue().committed() > own.end())
                .map(vote -> vote.getKey() + " has committed up to offset "
                        + vote.getValue().committed() + " in this node's own " + currentEpoch
                        + ", but this node's log ends at " + own.end())
                .findFirst());
    }

    private boolean wasPrimary() {
        return identity.primary().filter(voters.self().url()::equals).isPresent();
    }

    private ElectionResult electionResult(UUID log, boolean isForced, boolean isComplete) {
        int needed = Math.min(voters.needed(isComplete), voters.others().size());
        return new ElectionResult(
                new Epoch(log, epoch),
                members(log, isComplete),
                isForced ? Math.min(needed, voters.sufficient().orElse(0)) : needed,
                voters.isFixed() || isForced);
    }

    /**
     * The members of the log, in this epoch. Without a list from another node, a first list is made. It has the node
     * ids of the storages that have held the log from its start: of all voters, if the log is new; else of the complete
     * ones, because a storage that replaced a lost one is refilled first.
     */
    private Members members(UUID log, boolean isComplete) {
        boolean isStored = voters.members().isNewerThan(Members.NONE);
        if (isStored && (identity.isOf(log) || identity.members().isEmpty())) {
            return voters.members().inEpoch(epoch);
        }
        Map<Member, LogPosition> known = logs().isEmpty() ? votes : voters.complete(votes, own, log);
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>();
        for (Member member : voters.members().list()) {
            ids.put(member, Optional.ofNullable(known.get(member)).map(LogPosition::node));
        }
        ids.put(voters.self(), isComplete ? Optional.of(identity.node()) : Optional.empty());
        return new Members(new Members.Version(epoch, 0), ids);
    }

    private Optional<String> risk(boolean isForced, int missing) {
        if (isForced && voters.others().isEmpty()) {
            return Optional.of("this node had lost entries, and there is no other member that could have them");
        }
        return isForced
                ? Optional.of("replicatedlog.recovery-answers allowed an election without " + missing
                        + " of the votes that it needs; entries are lost if only these members have them: "
                        + summary.of(missing()))
                : Optional.empty();
    }
}
