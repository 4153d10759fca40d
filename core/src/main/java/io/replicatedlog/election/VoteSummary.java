package io.replicatedlog.election;

import static java.util.stream.Collectors.joining;

import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Describes the answers to vote requests, for operators. Reads the collections of the {@link VoteTally}.
 *
 * @param own the position of the candidate's log
 * @param votes the positions of the voters
 * @param refusals the reason of each member that did not vote
 */
record VoteSummary(LogPosition own, Map<Member, LogPosition> votes, Map<Member, String> refusals) {

    /** Describes these members, each with its log or the reason of its refusal */
    String of(Collection<Member> members) {
        return members.stream().map(member -> member + answer(member)).collect(joining(", "));
    }

    /** @param members that have restored entries, although they do not create the log */
    static String ofMisplacedRestore(String members) {
        return "members hold entries of an unknown log, as after a restore: " + members
                + ". Restore only on the node that creates the log; move the other data directories away";
    }

    /** Describes the voters that hold another log; empty if there are none. */
    String ofOtherLogsThan(UUID log) {
        List<Member> foreign = votes.entrySet().stream()
                .filter(vote -> !vote.getValue().isEmpty() && !vote.getValue().isOf(log))
                .map(Map.Entry::getKey)
                .toList();
        return foreign.isEmpty()
                ? ""
                : ". Not counted, because their log is not " + log + ": " + of(foreign)
                        + "; move their data directories away";
    }

    private String answer(Member member) {
        LogPosition vote = votes.get(member);
        if (vote != null) {
            String log = vote.currentEpoch()
                    .map(currentEpoch -> " of log " + currentEpoch.logId())
                    .orElse("");
            return " (holds " + vote.end() + " entries" + log + flaw(vote) + ")";
        }
        return Optional.ofNullable(refusals.get(member))
                .map(why -> " (" + why + ")")
                .orElse("");
    }

    private String flaw(LogPosition vote) {
        if (Voters.isOldCopy(vote, own, votes.values())) {
            return ", an old copy that lacks acknowledged entries";
        }
        return vote.isComplete() ? "" : ", incomplete";
    }
}
