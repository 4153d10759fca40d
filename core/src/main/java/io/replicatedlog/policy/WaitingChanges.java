package io.replicatedlog.policy;

import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleChange.Logged;
import io.replicatedlog.syntax.PatternMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * How the waiting changes of a book depend on each other. A narrower rule of expiry is an exception to a wider one, so the wider one must
 * never apply without it: it waits for it, and is cancelled with it.
 */
record WaitingChanges(RuleBook book) {

    /** The offsets of the changes that go if these are cancelled, in order. */
    List<Long> cancelledWith(long offset) {
        return offsets(withWider(logged -> logged.offset() == offset, Set.of()));
    }

    /** The same for the changes that a new one supersedes, because they name one of its rules. */
    List<Long> supersededBy(List<Rule> rules) {
        Set<Rule.Key> keys = rules.stream().map(Rule::key).collect(Collectors.toSet());
        return offsets(withWider(
                logged -> logged.change().rules().stream().map(Rule::key).anyMatch(keys::contains), keys));
    }

    /** The offset of a change that names a rule. */
    Optional<Long> naming(Rule.Key key) {
        return book.waiting().stream()
                .filter(logged ->
                        logged.change().rules().stream().map(Rule::key).anyMatch(key::equals))
                .map(Logged::offset)
                .findFirst();
    }

    /** The changes that must go on waiting, if these do. */
    List<Logged> heldBackWith(Predicate<Logged> isWaiting) {
        return withWider(isWaiting, Set.of());
    }

    static List<Long> offsets(List<Logged> changes) {
        return changes.stream().map(Logged::offset).sorted().toList();
    }

    /** @param replaced the exceptions that stay, in a new form */
    private List<Logged> withWider(Predicate<Logged> isChosen, Set<Rule.Key> replaced) {
        List<Logged> chosen = new ArrayList<>();
        List<Logged> rest = new ArrayList<>(book.waiting());
        PatternMap<Rule> exceptions = new PatternMap<>();
        for (List<Logged> more = rest.stream().filter(isChosen).toList(); !more.isEmpty(); ) {
            chosen.addAll(more);
            Set<Long> taken = Set.copyOf(offsets(more));
            rest.removeIf(logged -> taken.contains(logged.offset()));
            more.stream()
                    .flatMap(logged -> logged.change().rules().stream())
                    .filter(rule -> rule.kind() == Rule.Kind.EXPIRE && !replaced.contains(rule.key()))
                    .forEach(rule -> exceptions.put(rule.streams(), rule));
            more = rest.stream()
                    .filter(logged -> logged.change().rules().stream()
                            .anyMatch(rule -> rule.kind() == Rule.Kind.EXPIRE
                                    && exceptions
                                            .within(rule.streams())
                                            .findFirst()
                                            .isPresent()))
                    .toList();
        }
        return chosen;
    }
}
