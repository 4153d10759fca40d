package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Acknowledgement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rounds of replicate calls, and the latest round that a majority has answered. Each call belongs to the round in which
 * it was sent. Once enough members have answered calls of a round, no other primary was possible when that round
 * started.
 *
 * <p>A refilled member counts again only after such a round: it may have acknowledged entries in an epoch that it has
 * forgotten. The members that follow this epoch after the refill started make that epoch impossible (recovery in
 * Viewstamped Replication; Liskov and Cowling, 2012, section 4.3). Linearizable reads use the same rule:
 * {@link PendingReads}.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link PrimaryLog} that owns it.
 */
final class AckRounds {

    /** Changes under the monitor; replicators read it without. */
    private volatile long current;

    /** By member, the latest round in which it answered a call as a complete member. */
    private final Map<Member, Long> answered = new HashMap<>();

    private final Map<Member, Refill> refills = new HashMap<>();

    /** The other members. Answers of learners do not count. */
    private Set<Member> members = Set.of();

    private boolean isChanged;

    /**
     * The refill of a member that is not complete.
     *
     * @param number of the refill, chosen by the member
     * @param round the calls of this round were sent after the refill started
     */
    private record Refill(long number, long round) {}

    /**
     * Starts an epoch.
     *
     * @param isChanged whether the members have changed since the log was created
     */
    void start(List<Member> others, boolean isChanged) {
        answered.clear();
        refills.clear();
        members = Set.copyOf(others);
        this.isChanged = isChanged;
    }

    /** Replaces the other members. */
    void change(List<Member> others) {
        members = Set.copyOf(others);
        isChanged = true;
        next(); // sends the list to every receiver now, without waiting for entries
    }

    private int majority() {
        return Quorum.majority(members.size() + 1);
    }

    private Stream<Long> rounds() {
        return answered.entrySet().stream()
                .filter(member -> members.contains(member.getKey()))
                .map(Map.Entry::getValue);
    }

    /**
     * The round of calls that are sent now. Linearizable reads, a refill or a change of the members wait for its answers,
     * so each replicator sends a call in this round or a later one, even without entries.
     */
    long current() {
        return current;
    }

    /** Starts the next round. */
    long next() {
        return ++current;
    }

    /** The latest round in which, or after which, a majority has answered a call. This node counts as one of them. */
    long confirmed() {
        int needed = majority() - 1;
        return needed == 0
                ? Long.MAX_VALUE
                : rounds().sorted(Comparator.reverseOrder())
                        .skip(needed - 1L)
                        .findFirst()
                        .orElse(-1L);
    }

    /**
     * Records the answer to a call of this round. Starts the next round if a refill has started, which needs the answers
     * of all members, or if a refill was confirmed, which the refilled member does not know yet.
     */
    void answered(Member member, long round, Acknowledgement answer) {
        if (answer.isComplete()) {
            refills.remove(member);
            long before = confirmedRefills();
            answered.merge(member, round, Math::max);
            if (confirmedRefills() > before) {
                next();
            }
            return;
        }
        answered.remove(member);
        Refill known = refills.get(member);
        if (known == null || known.number() != answer.refill()) {
            refills.put(member, new Refill(answer.refill(), next()));
        }
    }

    private long confirmedRefills() {
        return refills.values().stream()
                .filter(refill -> isConfirmed(refill.round()))
                .count();
    }

    /** Forgets a member that no longer follows. */
    void forget(Member member) {
        answered.remove(member);
        refills.remove(member);
    }

    /**
     * The number of this member's refill that may count as complete.
     *
     * @param isTrusted as {@link ElectionResult#isTrusted}
     * @return 0 if there is no refill, or too few members have confirmed it
     */
    long confirmedRefill(Member member, boolean isTrusted) {
        Refill refill = refills.get(member);
        return refill != null && (isTrusted || isConfirmed(refill.round())) ? refill.number() : 0;
    }

    /**
     * Returns whether enough members have answered calls of this round or a later one. This node counts; the refilled
     * member does not. A majority is always enough: it overlaps every majority, also of a list with one member more or
     * less. While the members have never changed, it is enough that the remaining members are no majority.
     */
    private boolean isConfirmed(long round) {
        int nodes = members.size() + 1;
        int enough = isChanged ? majority() : nodes - majority() + 1;
        return 1 + rounds().filter(last -> last >= round).count() >= enough;
    }
}
