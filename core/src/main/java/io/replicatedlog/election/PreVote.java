package io.replicatedlog.election;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.replicatedlog.calls.ConnectionFault;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The pre-vote of Raft (Ongaro, 2014, section 9.6): asks the other members whether they would vote for this node,
 * before it starts an election. A node that cannot win does not disturb the others, and uses up no epoch.
 */
final class PreVote {

    private final Voters voters;
    private final LogPosition own;

    /** The positions of the members that would vote for this node. */
    private final Map<Member, LogPosition> granted = new LinkedHashMap<>();

    /** The reason of each member that would not vote for this node. */
    private final Map<Member, String> refusals = new LinkedHashMap<>();

    /** The log of each member that has refused because it holds another one. */
    private final Map<Member, UUID> foreignLogs = new LinkedHashMap<>();

    /** The highest epoch in the answers. */
    private long epoch;

    /** The number of members that have granted or refused the pre-vote. */
    private int answers;

    /** Set once a member has answered that it has a primary. */
    private boolean hasPrimary;

    /** @param own the position of this node's log */
    PreVote(Voters voters, LogPosition own) {
        this.voters = voters;
        this.own = own;
    }

    PreVoteRequest request() {
        return new PreVoteRequest(
                own.node(),
                voters.self().url(),
                own.currentEpoch().map(Epoch::logId),
                own.matched(),
                own.end(),
                Optional.of(voters.members()),
                own.known());
    }

    /** Returns whether a voter's log is more up to date than that of the node with this request. */
    static boolean outranks(LogPosition voter, PreVoteRequest request) {
        return voter.isFurtherThan(new LogPosition(
                request.candidate(),
                0,
                voter.currentEpoch(),
                request.matched(),
                request.end(),
                0,
                0,
                true,
                Optional.empty()));
    }

    void granted(Member member, LogPosition position) {
        answers++;
        granted.put(member, position);
        epoch = Math.max(epoch, position.epoch());
    }

    void failed(Member member, Throwable cause) {
        refusals.put(member, Failure.describe(cause));
        if (cause instanceof ReplicationRefusedException refusal) {
            answers++;
            epoch = Math.max(epoch, refusal.epoch());
            hasPrimary = hasPrimary || refusal.reason() == Reason.LED;
            refusal.currentEpoch()
                    .filter(any -> refusal.reason() == Reason.FOREIGN_LOG)
                    .ifPresent(other -> foreignLogs.put(member, other.logId()));
        }
    }

    /** Returns whether a member has answered that it has a primary. */
    boolean hasMetPrimary() {
        return hasPrimary;
    }

    /** Returns whether a majority of the members is there, whatever they have answered. */
    boolean hasReachedMajority() {
        return 1 + answers >= Quorum.majority(voters.members().list().size());
    }

    /** The highest epoch in the answers; 0 for none. */
    long epoch() {
        return epoch;
    }

    /**
     * Returns whether enough members would vote for this node.
     *
     * @param isLate whether the time to answer is over
     */
    boolean isWon(boolean isLate) {
        if (wouldFoundForbiddenLog()) {
            return false;
        }
        if (voters.others().isEmpty()) {
            return true;
        }
        Set<UUID> logs = Stream.concat(Stream.of(own), granted.values().stream())
                .flatMap(position -> position.currentEpoch().stream())
                .map(Epoch::logId)
                .collect(toSet());
        if (logs.size() == 1 && hasMajority(logs.iterator().next()) && hasFinishedCopy()) {
            return true;
        }
        boolean isNewLog = voters.createsLog()
                && logs.isEmpty()
                && granted.size() == voters.others().size();
        return isNewLog || isLate && !hasPrimary && voters.isSufficient(granted.size());
    }

    /** {@link VoteTally} would refuse such a log, after an election that has used up an epoch. */
    private boolean wouldFoundForbiddenLog() {
        return voters.forbidsEmptyLog()
                && EmptyLog.isAt(own)
                && granted.values().stream().allMatch(EmptyLog::isAt);
    }

    /** Otherwise {@link VoteTally} would reject the log, and the election would only interrupt the {@link FirstCopy}. */
    private boolean hasFinishedCopy() {
        return Stream.concat(Stream.of(own), granted.values().stream())
                .anyMatch(position -> FirstCopy.isFinished(position.matched()));
    }

    private boolean hasMajority(UUID log) {
        return voters.complete(granted, own, log).size() >= voters.needed(isComplete());
    }

    private boolean isComplete() {
        return own.isComplete() && !Voters.isOldCopy(own, own, granted.values());
    }

    /** Describes the missing votes, and what an operator can do. */
    String describe() {
        String missing = voters.others().stream()
                .filter(member -> !granted.containsKey(member))
                .map(member -> member + ": " + refusals.getOrDefault(member, ConnectionFault.TIME_OUT.toString()))
                .collect(joining("; "));
        String why = missing.isEmpty() ? "" : " (" + missing + ")";
        Map<Member, UUID> logs = logs();
        Set<UUID> ids = Set.copyOf(logs.values());
        if (ids.size() > 1) {
            return "the members have different logs: "
                    + logs.entrySet().stream()
                            .map(log -> log.getKey() + " has " + log.getValue())
                            .collect(joining(", "))
                    + why + ". Move the data directories with the wrong log away";
        }
        if (!ids.isEmpty()
                && !hasPrimary
                && !hasFinishedCopy()
                && (own.isComplete() || hasMajority(ids.iterator().next()))) {
            return FirstCopy.obstacle(voters.members()) + why;
        }
        Optional<String> obstacle = ids.isEmpty() && !hasPrimary ? obstacleToNewLog(why) : Optional.empty();
        return obstacle.orElseGet(() -> describeVotes(ids, why));
    }

    /** @param why the missing votes */
    private Optional<String> obstacleToNewLog(String why) {
        if (wouldFoundForbiddenLog()) {
            return Optional.of(EmptyLog.FORBIDDEN + why + ". " + EmptyLog.REMEDY);
        }
        Stream<Member> restored = voters.createsLog()
                ? voters.others().stream()
                        .filter(member -> granted.containsKey(member)
                                && !granted.get(member).isEmpty())
                : Stream.of(voters.self()).filter(self -> !own.isEmpty());
        return Optional.of(restored.map(Member::toString).collect(joining(", ")))
                .filter(members -> !members.isEmpty())
                .map(VoteSummary::ofMisplacedRestore);
    }

    /** @param ids of the members' log; empty if they have none */
    private String describeVotes(Set<UUID> ids, String why) {
        Set<Member> counted = ids.isEmpty()
                ? granted.keySet()
                : voters.complete(granted, own, ids.iterator().next()).keySet();
        int needed = ids.isEmpty() ? voters.others().size() : voters.needed(isComplete());
        List<Member> incomplete = voters.others().stream()
                .filter(member -> granted.containsKey(member) && !counted.contains(member))
                .toList();
        return counted.size() + " of " + needed + " votes from other nodes" + why
                + (incomplete.isEmpty() ? "" : "; not counted, because they may lack entries: " + incomplete)
                + describeOldCopies()
                + (ids.isEmpty() && !hasPrimary && !isVetoed() ? ". A new log begins once every member runs" : "")
                + (hasPrimary || ids.isEmpty() ? "" : remedy(incomplete.size() + (isComplete() ? 0 : 1)));
    }

    /** @param incomplete the number of members that are known to be incomplete, including this node */
    private String remedy(int incomplete) {
        if (answers < voters.others().size()) {
            return voters.remedy(granted.size(), refusals.values());
        }
        return voters.hasMajorityWithout(incomplete) ? "" : voters.remedyForIncompleteMembers();
    }

    private boolean isVetoed() {
        return refusals.values().stream().anyMatch(why -> why.contains(EmptyLog.REFUSAL));
    }

    /** The known logs of all members, in the order of the members. */
    private Map<Member, UUID> logs() {
        Map<Member, UUID> logs = new LinkedHashMap<>();
        for (Member member : voters.members().list()) {
            Optional.ofNullable(member.equals(voters.self()) ? own : granted.get(member))
                    .flatMap(LogPosition::currentEpoch)
                    .map(Epoch::logId)
                    .or(() -> Optional.ofNullable(foreignLogs.get(member)))
                    .ifPresent(log -> logs.put(member, log));
        }
        return logs;
    }

    private String describeOldCopies() {
        Map<Member, LogPosition> known = new LinkedHashMap<>(granted);
        known.put(voters.self(), own);
        List<Member> old = known.entrySet().stream()
                .filter(answer -> Voters.isOldCopy(answer.getValue(), own, granted.values()))
                .map(Map.Entry::getKey)
                .toList();
        return old.isEmpty() ? "" : "; storage is an old copy, and lacks acknowledged entries: " + old;
    }
}
