package io.replicatedlog.retention;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.RulesWriter.Cleared;
import io.replicatedlog.primary.SamplePrimary;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleBook;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Retention by settings alone, on a primary whose log has no rules. */
final class SampleRetention {

    private SampleRetention() {}

    /** @param keep {@code null} for none */
    static Retention of(SamplePrimary node, Retention.Limits limits, String keep) {
        return of(node, limits, keep, completedStage(null));
    }

    static Retention of(SamplePrimary node, Retention.Limits limits, String keep, CompletionStage<Void> confirmed) {
        List<Rule> settings = new ArrayList<>();
        limits.bytes().ifPresent(bytes -> settings.add(Rule.ofBytes(bytes)));
        limits.ms().ifPresent(ms -> settings.add(new Rule(Rule.Kind.RETENTION, "", ms + "ms", ms)));
        if (keep != null) {
            settings.add(Rule.parse("keep " + keep));
        }
        Policy policy = new Policy(RuleBook.EMPTY, settings);
        return new Retention(
                node.primary,
                new Retention.Rules(
                        () -> new Seen(node.primary.markRules(), policy, policy),
                        () -> confirmed,
                        (seen, before) -> completedStage(new Cleared(seen.mark(), before))),
                new TrimGuards(node.log, null, node.ages),
                Runnable::run);
    }
}
