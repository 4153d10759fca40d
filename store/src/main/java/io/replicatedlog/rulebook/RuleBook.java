package io.replicatedlog.rulebook;

import io.replicatedlog.log.Entry;
import io.replicatedlog.rulebook.RuleChange.Logged;
import io.replicatedlog.syntax.PatternMap;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules and the waiting changes that the entries of a log add up to. It depends on no clock and no setting. Immutable. */
public final class RuleBook {

    public static final RuleBook EMPTY = new RuleBook(Map.of(), Collections.emptyNavigableMap(), Long.MAX_VALUE);

    private final Map<Rule.Key, Standing> rules;
    private final NavigableMap<Long, Logged> waiting;

    /** Changes only while {@link #after} builds this book. */
    private long neededFrom;

    /** A rule in force, and the change that has added it. */
    public record Standing(Rule rule, Logged origin) {

        public boolean isSetting() {
            return origin.change().isSetting();
        }
    }

    private RuleBook(Map<Rule.Key, Standing> rules, NavigableMap<Long, Logged> waiting, long neededFrom) {
        this.rules = rules;
        this.waiting = waiting;
        this.neededFrom = neededFrom;
    }

    /** @param entries of the kind {@code RULES}, in the order of the log */
    public RuleBook after(Iterable<Entry> entries) {
        RuleBook next = this;
        for (Entry entry : entries) {
            next = next == this ? mutableCopy() : next;
            next.read(entry.offset(), entry.timestamp(), entry.writer(), RulesEntry.parse(entry.message()));
        }
        return next;
    }

    /** The book as it would be with one more entry. */
    public RuleBook after(long offset, RulesEntry entry) {
        RuleBook next = mutableCopy();
        next.read(offset, 0, "", entry);
        return next;
    }

    /** The book as it would be once no change waits any more. */
    public RuleBook afterWaits() {
        return waiting.isEmpty() ? this : after(neededFrom, new RulesEntry.Apply(List.copyOf(waiting.keySet())));
    }

    private RuleBook mutableCopy() {
        return new RuleBook(new LinkedHashMap<>(rules), new TreeMap<>(waiting), neededFrom);
    }

    /** A trim may have left entries that name changes whose own entries are gone. A later copy replaces what they add up to. */
    private void read(long offset, long timestamp, String writer, RulesEntry entry) {
        switch (entry) {
            case RulesEntry.Change(RuleChange change, List<Long> cancelled) -> {
                cancelled.forEach(waiting::remove);
                add(new Logged(offset, timestamp, writer, change));
            }
            case RulesEntry.Cancel cancel -> cancel.cancelled().forEach(waiting::remove);
            case RulesEntry.Apply(List<Long> applied) ->
                applied.forEach(id -> Optional.ofNullable(waiting.remove(id)).ifPresent(this::apply));
            case RulesEntry.Switch _ -> {}
            case RulesEntry.Copy(List<Logged> changes) -> {
                rules.clear();
                waiting.clear();
                changes.forEach(this::add);
                neededFrom = offset;
            }
        }
        neededFrom = isEmpty() ? Long.MAX_VALUE : Math.min(neededFrom, offset);
    }

    private void add(Logged logged) {
        if (logged.change().waits()) {
            waiting.put(logged.offset(), logged);
        } else {
            apply(logged);
        }
    }

    private void apply(Logged logged) {
        Logged origin = logged.with(List.of(), false);
        for (Rule rule : logged.change().rules()) {
            if (logged.change().isRemoval()) {
                rules.remove(rule.key());
            } else {
                rules.put(rule.key(), new Standing(rule, origin));
            }
        }
    }

    public boolean isEmpty() {
        return rules.isEmpty() && waiting.isEmpty();
    }

    /** The entries from this offset on are enough to read this book again; the highest number if it is empty. */
    public long neededFrom() {
        return neededFrom;
    }

    public Collection<Standing> rules() {
        return Collections.unmodifiableCollection(rules.values());
    }

    public Optional<Standing> find(Rule.Key key) {
        return Optional.ofNullable(rules.get(key));
    }

    /** The oldest first. */
    public Collection<Logged> waiting() {
        return Collections.unmodifiableCollection(waiting.values());
    }

    /** The number of rules, with those that waiting changes name. */
    public int size() {
        return rules.size()
                + waiting.values().stream()
                        .mapToInt(logged -> logged.change().rules().size())
                        .sum();
    }

    public PatternMap<Rule> holds() {
        PatternMap<Rule> holds = new PatternMap<>();
        rules.values().stream()
                .map(Standing::rule)
                .filter(rule -> rule.kind() == Rule.Kind.HOLD)
                .forEach(hold -> holds.put(hold.streams(), hold));
        return holds;
    }

    /** The entry that repeats this book. */
    public RulesEntry.Copy copy() {
        return new RulesEntry.Copy(Stream.concat(copyInForce().changes().stream(), waiting.values().stream())
                .toList());
    }

    /** As {@link #copy}, without the waiting changes. */
    public RulesEntry.Copy copyInForce() {
        Map<Logged, List<Rule>> byOrigin = rules.values().stream()
                .collect(Collectors.groupingBy(
                        Standing::origin, LinkedHashMap::new, Collectors.mapping(Standing::rule, Collectors.toList())));
        return new RulesEntry.Copy(byOrigin.entrySet().stream()
                .map(added -> added.getKey().with(added.getValue(), false))
                .toList());
    }
}
