package io.replicatedlog.policy;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleChange;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the primary must know of the other nodes before it changes the rules. Thread-safe.
 *
 * @param reports the last heartbeat of a node; empty if it has not answered this process
 */
public record MemberRules(Member self, PrimaryLog primary, Function<Member, Optional<Report>> reports) {

    /**
     * @param obeysLog false for release 0.11.0, which would ignore the rules as the primary
     * @param hasOtherSettings whether its protection, expiry or retention differ from this node's
     * @param revokesOthers whether its file of revoked tokens differs
     */
    public record Report(boolean obeysLog, boolean hasOtherSettings, boolean revokesOthers) {}

    private List<Member> others() {
        return primary.members().map(members -> members.receivers(self)).orElse(List.of());
    }

    /** Why a rule might not bind every node. Once the log has rules, the members are known to have obeyed them. */
    public Optional<String> obstacleToAny(RuleBook book) {
        return others().stream()
                .flatMap(member -> reports
                        .apply(member)
                        .map(report -> Optional.of(member + " runs release 0.11.0; upgrade it first")
                                .filter(_ -> !report.obeysLog()))
                        .orElseGet(() -> Optional.of(member + " has not answered yet, and may run release 0.11.0;"
                                        + " start or remove it first")
                                .filter(_ -> book.isEmpty()))
                        .stream())
                .findFirst();
    }

    /** Why a change that deletes more must go on waiting: no token may lift a setting, and this node may have lost its own. */
    Optional<String> obstacleToLifting(RuleChange change) {
        boolean isOfTokens = change.rules().getFirst().kind() == Rule.Kind.REVOKE;
        List<Member> members = primary.members().map(Members::list).orElse(List.of(self));
        long known = members.stream()
                .filter(member -> member.equals(self) || reports.apply(member).isPresent())
                .count();
        if (known < Quorum.majority(members.size())) {
            return Optional.of("the settings of the other members are not known yet");
        }
        return others().stream()
                .filter(member -> reports.apply(member)
                        .filter(report -> isOfTokens ? report.revokesOthers() : report.hasOtherSettings())
                        .isPresent())
                .findFirst()
                .map(member -> member + " has " + (isOfTokens ? "another file of revoked tokens" : "other settings")
                        + " than the primary");
    }
}
