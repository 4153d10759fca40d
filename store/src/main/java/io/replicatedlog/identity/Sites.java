package io.replicatedlog.identity;

import java.util.List;

/**
 * The configured nodes of two sites. The site with the members of the log is the active one.
 *
 * @param own with this node
 * @param other empty if there is no other site
 */
public record Sites(List<Member> own, List<Member> other) {

    /** Returns whether a stored list makes this site a standby. */
    public boolean isElsewhere(Members members) {
        return members.isNewerThan(Members.NONE) && (members.turn() > 0 || !other.isEmpty()) && !isOwn(members);
    }

    public boolean isStandby(Identity node) {
        return node.members().filter(this::isElsewhere).isPresent();
    }

    public boolean isOwn(Members members) {
        return own.stream().anyMatch(members::isMemberOrLearner);
    }

    public boolean isOther(Members members) {
        return other.stream().anyMatch(members::contains);
    }
}
