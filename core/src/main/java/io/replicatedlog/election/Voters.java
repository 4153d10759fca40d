package io.replicatedlog.election;

import io.replicatedlog.calls.ConnectionFault;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The members whose votes a candidate needs.
 *
 * @param self this node
 * @param members the voters, including this node
 * @param createsLog whether this node may create a log where no member has one
 * @param forbidsEmptyLog whether such a log must begin with restored entries
 * @param isFixed whether no other node can ever be the primary: the answers of all others are then everything that can
 *     be known
 * @param sufficient the number of votes of other members that an operator has declared sufficient
 */
record Voters(
        Member self,
        Members members,
        boolean createsLog,
        boolean forbidsEmptyLog,
        boolean isFixed,
        OptionalInt sufficient) {

    /** All members but this node. */
    List<Member> others() {
        return members.without(self);
    }

    /** Returns whether an operator has declared this number of votes sufficient. */
    boolean isSufficient(int count) {
        return sufficient.isPresent() && count >= sufficient.getAsInt();
    }

    /**
     * Describes how an operator can let this node win with this number of votes; empty if a number has been declared
     * sufficient already, or if a missing member evidently runs.
     *
     * @param refusals the reasons of the members that have not voted
     */
    String remedy(int count, Collection<String> refusals) {
        if (count == others().size()) {
            return remedyForIncompleteMembers();
        }
        return sufficient.isEmpty() && refusals.stream().noneMatch(ConnectionFault::showsRunningServer)
                ? ". Start the missing members, or wait for them. Only if they are lost for good: replicatedlog.recovery-answers="
                        + count
                        + " lets this node become the primary without them; entries that only they hold are lost"
                : "";
    }

    /** Returns whether the members without this many incomplete ones are still a majority. */
    boolean hasMajorityWithout(int incomplete) {
        return members.list().size() - incomplete >= majority();
    }

    /** Describes the remedy if all members respond, but too few are complete; empty if the operator has applied it. */
    String remedyForIncompleteMembers() {
        return sufficient.isPresent()
                ? ""
                : ". Waiting will not help: all members are running, but too many may have lost entries."
                        + " Restart every member with replicatedlog.recovery-answers=" + others().size()
                        + " to continue with the most up-to-date log among them; entries that none of them holds are lost";
    }

    /** The smallest number that is more than half of the members. */
    private int majority() {
        return Quorum.majority(members.list().size());
    }

    /**
     * The number of <em>other</em> complete members whose votes are needed.
     *
     * <p>These, with this node if it is complete, are a majority. A smaller set could miss an acknowledged entry, leave
     * a majority to an older primary, or miss the majority of a list with one member more or less. A fixed primary that
     * is incomplete needs {@code n - m + 1} others: any such set overlaps with the others of every majority, as long as
     * the members never change.
     *
     * @param isComplete whether this node is complete
     */
    int needed(boolean isComplete) {
        int majority = majority();
        if (isComplete) {
            return majority - 1;
        }
        return isFixed ? members.list().size() - majority + 1 : majority;
    }

    /**
     * Selects the answers of complete members: those that hold everything of this log that they have ever acknowledged.
     * A member is complete if it says so. A member that follows no log yet is complete if its storage is the one in the
     * first list of members. No member is complete if another node knows that it had acknowledged more.
     *
     * @param own the position of this node's log
     */
    Map<Member, LogPosition> complete(Map<Member, LogPosition> answers, LogPosition own, UUID log) {
        Map<Member, LogPosition> complete = new LinkedHashMap<>(answers);
        complete.values().removeIf(answer -> !isComplete(answer, log) || isOldCopy(answer, own, answers.values()));
        return complete;
    }

    private boolean isComplete(LogPosition answer, UUID log) {
        return answer.currentEpoch().isEmpty() ? members.lists(answer.node()) : answer.isComplete() && answer.isOf(log);
    }

    /**
     * Returns whether another node knows that the node at this position had acknowledged entries that it lacks. A
     * node's knowledge of itself does not count: no disk is replaced under a running process, so the node has truncated
     * those entries as a candidate.
     *
     * @param own the position of the node that evaluates the answers
     * @param answers of the others
     */
    static boolean isOldCopy(LogPosition position, LogPosition own, Collection<LogPosition> answers) {
        return Stream.concat(Stream.of(own), answers.stream())
                .filter(other -> !other.node().equals(position.node()))
                .flatMap(other -> other.known().stream())
                .anyMatch(known -> known.areMissingAt(position));
    }
}
