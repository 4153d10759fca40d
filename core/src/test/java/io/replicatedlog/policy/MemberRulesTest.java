package io.replicatedlog.policy;

import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.policy.MemberRules.Report;
import io.replicatedlog.primary.SamplePrimary;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleChange;
import io.replicatedlog.rulebook.RulesEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A primary with two secondaries. */
class MemberRulesTest {

    private static final Report SAME = new Report(true, false, false);

    private final SamplePrimary node = new SamplePrimary(new InMemoryLog(1_000)).establish(FIRST);
    private final List<Member> all = node.primary.members().orElseThrow().list();
    private final Map<Member, Report> reports = new HashMap<>();
    private final MemberRules members =
            new MemberRules(all.getFirst(), node.primary, member -> Optional.ofNullable(reports.get(member)));

    private static RuleChange change(String rule) {
        return new RuleChange(false, List.of(Rule.parse(rule)), false, false, "");
    }

    @Test
    void shouldChangeNothingWhileAMemberMayIgnoreTheRules() {
        RuleBook ruled = RuleBook.EMPTY.after(0, new RulesEntry.Change(change("hold a"), List.of()));
        reports.put(all.get(1), SAME);
        assertThat(members.obstacleToAny(RuleBook.EMPTY).orElseThrow()).contains(all.get(2) + " has not answered");
        assertThat(members.obstacleToAny(ruled)).as("a member is down").isEmpty();

        reports.put(all.get(2), new Report(false, false, false));
        assertThat(members.obstacleToAny(ruled).orElseThrow()).contains(all.get(2) + " runs release 0.11.0");

        reports.put(all.get(2), SAME);
        assertThat(members.obstacleToAny(RuleBook.EMPTY)).isEmpty();
    }

    @Test
    void shouldLiftNothingWhileAMemberMayHaveTheSetting() {
        assertThat(members.obstacleToLifting(change("keep 1d")).orElseThrow()).contains("not known yet");

        reports.put(all.get(1), new Report(true, true, false));
        assertThat(members.obstacleToLifting(change("keep 1d")).orElseThrow()).contains("has other settings");
        assertThat(members.obstacleToLifting(change("revoke eve"))).isEmpty();

        reports.put(all.get(1), new Report(true, false, true));
        assertThat(members.obstacleToLifting(change("keep 1d"))).isEmpty();
        assertThat(members.obstacleToLifting(change("revoke eve")).orElseThrow())
                .contains("another file");
    }
}
