package io.replicatedlog.api.admin;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.admin.RulesDocuments.RuleDocument;
import io.replicatedlog.api.admin.RulesDocuments.SummaryDocument;
import io.replicatedlog.api.admin.RulesDocuments.WaitingDocument;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.RuleUpkeep.Waiting;
import io.replicatedlog.policy.StreamRules;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleChange.Logged;
import io.replicatedlog.syntax.StreamPattern;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules that a token may see. One whose roles name its streams sees no revocation, and no author or reason. */
record VisibleRules(Policy all, Rights rights) {

    /** The limit of each list in the state of the cluster, which clients poll. */
    private static final int MAX_SUMMARIZED = 100;

    List<String> protect() {
        return seen(all.streams().protect()).limit(MAX_SUMMARIZED).toList();
    }

    /** As in the setting. */
    List<String> expire() {
        return expiring().limit(MAX_SUMMARIZED).toList();
    }

    private Stream<String> seen(List<String> patterns) {
        return patterns.stream().filter(streams -> rights.seesRule(StreamPattern.of(streams)));
    }

    private Stream<String> expiring() {
        return all.streams().expire().stream()
                .filter(rule -> rights.seesRule(rule.streams()))
                .map(StreamRules.Expire::toString);
    }

    /** {@code null} for an unlimited token. It does not reveal whether any rule is hidden. */
    Boolean filtered() {
        return rights.isLimited() ? Boolean.TRUE : null;
    }

    /** {@code null} if there is nothing to say. */
    SummaryDocument summary(List<Waiting> changes) {
        List<String> holds = seen(all.streams().holds()).toList();
        List<WaitingDocument> waiting = waiting(changes, 1).toList();
        List<String> notes = all.listed().stream()
                .filter(one -> one.note().isPresent() && sees(one.rule()))
                .map(one -> one.rule() + " " + one.note().get())
                .toList();
        long omitted = Stream.of(
                        holds.stream(),
                        waiting.stream(),
                        notes.stream(),
                        seen(all.streams().protect()),
                        expiring())
                .mapToLong(items -> Math.max(0, items.count() - MAX_SUMMARIZED))
                .sum();
        return holds.isEmpty() && waiting.isEmpty() && notes.isEmpty() && omitted == 0
                ? null
                : new SummaryDocument(first(holds), first(waiting), first(notes), omitted);
    }

    private static <T> List<T> first(List<T> items) {
        return items.subList(0, Math.min(items.size(), MAX_SUMMARIZED));
    }

    List<RuleDocument> rules() {
        return all.listed().stream()
                .filter(one -> sees(one.rule()))
                .map(one -> new RuleDocument(
                        one.rule().toString(),
                        one.isSetting(),
                        one.origin().map(Logged::offset).orElse(null),
                        one.origin().map(VisibleRules::time).orElse(null),
                        unlessLimited(one.origin().map(Logged::writer)),
                        unlessLimited(one.origin().map(origin -> origin.change().reason())),
                        one.note().orElse(null)))
                .toList();
    }

    /** @param mostRules of each change */
    Stream<WaitingDocument> waiting(List<Waiting> changes, int mostRules) {
        return changes.stream().flatMap(waiting -> {
            Logged logged = waiting.change();
            List<Rule> rules =
                    logged.change().rules().stream().filter(this::sees).toList();
            return Stream.of(rules)
                    .filter(visible -> !visible.isEmpty())
                    .map(visible -> new WaitingDocument(
                            logged.offset(),
                            logged.change().isRemoval() ? "remove" : "add",
                            visible.stream()
                                    .limit(mostRules)
                                    .map(Rule::toString)
                                    .toList(),
                            visible.size(),
                            time(logged),
                            unlessLimited(Optional.of(logged.writer())),
                            unlessLimited(Optional.of(logged.change().reason())),
                            Math.ceilDiv(waiting.remainingMs(), 1_000),
                            waiting.obstacle().orElse(null)));
        });
    }

    private boolean sees(Rule rule) {
        return rule.kind().hasStreams()
                ? rights.seesRule(rule.streams())
                : rule.kind() != Rule.Kind.REVOKE || !rights.isLimited();
    }

    private String unlessLimited(Optional<String> text) {
        return text.filter(given -> !given.isEmpty() && !rights.isLimited()).orElse(null);
    }

    private static String time(Logged logged) {
        return Instant.ofEpochMilli(logged.timestamp()).toString();
    }
}
