package io.replicatedlog.election;

import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The last {@value #MAX_CHANGES} changes of members that this node has seen since its process started. Immutable.
 *
 * @param changes the newest first
 */
public record MemberChanges(List<Change> changes) {

    static final MemberChanges NONE = new MemberChanges(List.of());

    private static final int MAX_CHANGES = 20;

    /** The membership of a node. */
    public enum Standing {
        /** Receives the log; does not count for {@code w}, quorum and elections. */
        LEARNER,
        /** Counts for {@code w}, quorum and elections. */
        MEMBER,
        /** Neither a learner nor a member. */
        REMOVED;

        /** The form in the API and the log file. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A change of one node's membership.
     *
     * @param atMs in milliseconds since 1970-01-01T00:00Z, by this node's clock
     */
    public record Change(long atMs, Member node, Standing standing) {}

    /** The changes that lead from one list to another. */
    static List<Change> between(Members before, Members now, long atMs) {
        if (before.version().equals(now.version())) {
            return List.of();
        }
        Set<Member> known = new LinkedHashSet<>(now.list());
        known.addAll(now.learners().keySet());
        known.addAll(before.list());
        known.addAll(before.learners().keySet());
        return known.stream()
                .filter(node -> standing(before, node) != standing(now, node))
                .map(node -> new Change(atMs, node, standing(now, node)))
                .toList();
    }

    /** Adds newer changes, and forgets the oldest ones beyond the limit. */
    MemberChanges with(List<Change> newer) {
        Deque<Change> all = new ArrayDeque<>(changes);
        newer.forEach(all::addFirst);
        return new MemberChanges(all.stream().limit(MAX_CHANGES).toList());
    }

    /** The membership of a node in a list. */
    public static Standing standing(Members members, Member node) {
        if (members.contains(node)) {
            return Standing.MEMBER;
        }
        return members.isLearner(node) ? Standing.LEARNER : Standing.REMOVED;
    }

    /** The last remembered change of a node; empty if there is none. */
    public Optional<Change> last(Member node) {
        return changes.stream().filter(change -> change.node().equals(node)).findFirst();
    }
}
