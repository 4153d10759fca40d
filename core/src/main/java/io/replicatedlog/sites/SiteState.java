package io.replicatedlog.sites;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.protocol.SiteReport.Grade;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Both sites, as one node knows them.
 *
 * @param lagMs of this standby node; at the active site, of the standby node that is least behind. Empty if it is unknown
 * @param problem what an operator must know
 * @param other the nodes of the other site
 */
public record SiteState(Role role, OptionalLong lagMs, Optional<String> problem, List<Node> other) {

    /** The part that a node's site plays. */
    public enum Role {
        ACTIVE,
        STANDBY,
        /** The site was active, and follows no other one yet. */
        FENCED,
        /** The node has no log yet. */
        EMPTY;

        static Role of(SiteReport report) {
            return report.copy()
                    .map(copy -> copy.members().isFenced()
                            ? FENCED
                            : copy.members().isMemberOrLearner(report.sender()) ? ACTIVE : STANDBY)
                    .orElse(EMPTY);
        }
    }

    /**
     * A node of the other site.
     *
     * @param report its last one; empty if this process has had none
     * @param lagMs includes the age of that report
     */
    public record Node(Member member, Optional<SiteReport> report, OptionalLong lagMs, Optional<String> problem) {

        public Optional<Role> role() {
            return report.map(Role::of);
        }
    }

    static SiteState of(SiteReport own, Contacts contacts, long nowMs) {
        List<Node> other = contacts.otherSite().stream()
                .map(member -> node(member, contacts.of(member), own, nowMs))
                .toList();
        Role role = Role.of(own);
        OptionalLong lagMs = role == Role.ACTIVE
                ? other.stream().flatMapToLong(node -> node.lagMs().stream()).min()
                : own.lagMs();
        Optional<String> problem = own.problem()
                .filter(_ -> role != Role.ACTIVE)
                .or(() -> other.stream()
                        .flatMap(node -> node.report().flatMap(theirs -> conflict(own, theirs)).stream())
                        .findFirst())
                .or(() -> other.stream().allMatch(node -> node.problem().isPresent())
                        ? other.stream()
                                .findFirst()
                                .map(node ->
                                        node.member() + ": " + node.problem().orElseThrow())
                        : Optional.empty());
        return new SiteState(role, lagMs, problem, other);
    }

    private static Node node(Member member, Contacts.Contact contact, SiteReport own, long nowMs) {
        OptionalLong lagMs =
                contact
                        .report()
                        .filter(theirs ->
                                own.copy().map(Copy::logId).filter(theirs::isOf).isPresent())
                        .stream()
                        .flatMapToLong(theirs -> theirs.lagMs().stream())
                        .map(reported -> reported + nowMs - contact.heardMs())
                        .findFirst();
        Optional<String> problem = contact.failure()
                .or(() -> contact.report().isEmpty() ? Optional.of("no answer yet") : Optional.empty())
                .or(() -> contact.report().flatMap(SiteReport::problem));
        return new Node(member, contact.report(), lagMs, problem);
    }

    /** Describes two logs that do not become one by themselves. */
    private static Optional<String> conflict(SiteReport ownReport, SiteReport report) {
        if (ownReport.copy().isEmpty()) {
            return report.copy()
                    .filter(theirs -> theirs.members().contains(ownReport.sender()))
                    .map(theirs -> report.sender() + " has log " + theirs.logId()
                            + ". If all nodes of this site have lost it, take over there");
        }
        if (report.copy().isEmpty() || report.isOf(ownReport.copy().get().logId())) {
            return Optional.empty();
        }
        Copy own = ownReport.copy().get();
        Copy theirs = report.copy().get();
        OptionalLong fork = own.sharedWith(theirs);
        if (fork.isEmpty()) {
            return Optional.of(report.sender() + " has the unrelated log " + theirs.logId() + " up to offset "
                    + theirs.committed() + ", and " + ownReport.sender() + " has log " + own.logId() + " up to offset "
                    + own.committed() + ". Restart the site that has the wrong one with empty data directories and"
                    + " replicatedlog.create-log=false. If that was the active site, take over at the other one");
        }
        if (ownReport.isMember() && report.isAtLeast(Grade.PRIMARY)) {
            return Optional.of("both sites are active, and their logs differ from offset " + fork.getAsLong()
                    + " on. Run site fence and site rejoin at the one to give up");
        }
        SiteReport behind = ownReport.isMember() ? report : ownReport;
        return Optional.of(behind.sender() + " has the old log "
                        + behind.copy().orElseThrow().logId() + ", which the active site has left at offset "
                        + fork.getAsLong() + ". Run site rejoin " + behind.sender())
                .filter(_ -> ownReport.isMember() != report.isMember());
    }
}
