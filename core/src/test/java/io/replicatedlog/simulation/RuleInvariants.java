package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Entry;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.Rule.Kind;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleChange;
import io.replicatedlog.rulebook.RulesEntry;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Adds up the committed changes of the rules in the plainest way, and compares every deletion and every node with the result. */
final class RuleInvariants {

    static final long WAIT_MS = 2_000;

    /** From its confirmation, a trim may take this long. It then precedes the rules of later epochs, although it ends after them. */
    private static final long TRIM_MS = 3 * NodeFaults.MAX_FAULT_MS;

    /** How often each kind of event has happened. */
    final Map<String, Integer> seen = new TreeMap<>();

    private final Cluster cluster;
    private final VirtualTime time;

    /** By offset, when a log first had it. No entry is older. */
    private final List<Long> appendedMs = new ArrayList<>();

    private final List<Entry> committed = new ArrayList<>();
    private final Set<Long> erased = new HashSet<>();
    private final Map<Rule.Key, InForce> rules = new HashMap<>();
    private final Map<Long, RuleChange> waiting = new HashMap<>();

    /** The highest start of any log. */
    private long trimmed;

    private record InForce(Rule rule, long epoch, long sinceMs) {}

    RuleInvariants(Cluster cluster, VirtualTime time) {
        this.cluster = cluster;
        this.time = time;
    }

    List<Entry> committed() {
        return committed;
    }

    List<Long> waiting() {
        return waiting.keySet().stream().sorted().toList();
    }

    /** Call it after each step. */
    void check() {
        for (Node node : cluster.nodes) {
            if (node.isUp()) {
                follow(node);
            }
        }
    }

    private void follow(Node node) {
        while (appendedMs.size() < node.log().end()) {
            appendedMs.add(time.nowMs());
        }
        while (committed.size() < Math.min(node.committed(), node.log().end())) {
            Entry entry = node.log().read(committed.size(), 1, 1).entryAt(committed.size());
            entry.asErasure().ifPresent(erasure -> checkErasure(erasure, entry));
            if (entry.kind() == Entry.Kind.RULES) {
                read(entry);
            }
            committed.add(entry);
        }
        for (; trimmed < node.log().start(); trimmed++) {
            checkTrim(
                    committed.get((int) trimmed),
                    node.identity().currentEpoch().map(Epoch::number).orElse(0L));
        }
    }

    private void checkErasure(Erasure erasure, Entry own) {
        boolean isExpiry = own.message().contains("expired after");
        for (Entry entry : committed) {
            if (entry.kind() == Entry.Kind.MESSAGE
                    && erasure.selects(entry.offset(), entry.stream())
                    && erased.add(entry.offset())) {
                assertThat(covering(entry.stream(), Kind.HOLD, Kind.PROTECT))
                        .as("the rules against erasure %s of %s", own.message(), entry)
                        .isEmpty();
                if (isExpiry) {
                    expiryOf(StreamPattern.ofName(entry.stream()))
                            .ifPresent(rule -> requireAge(entry.offset(), rule.amount(), "expired"));
                }
                seen.merge(isExpiry ? "expiry" : "erasure", 1, Integer::sum);
            }
        }
    }

    private void checkTrim(Entry entry, long epoch) {
        Stream.concat(covering(entry.stream(), Kind.HOLD), Stream.ofNullable(rules.get(new Rule.Key(Kind.KEEP, ""))))
                .filter(rule -> rule.epoch() <= epoch || time.nowMs() - rule.sinceMs() > TRIM_MS)
                .map(InForce::rule)
                .forEach(rule -> {
                    if (rule.kind() == Kind.KEEP) {
                        requireAge(entry.offset(), rule.amount(), "trimmed");
                    } else {
                        assertThat(erased)
                                .as("%s is trimmed despite %s", entry, rule)
                                .contains(entry.offset());
                    }
                });
        seen.merge(entry.kind() == Entry.Kind.RULES ? "trim of rules" : "trim", 1, Integer::sum);
    }

    private Stream<InForce> covering(String stream, Kind... kinds) {
        return rules.values().stream()
                .filter(one -> List.of(kinds).contains(one.rule().kind())
                        && one.rule().streams().covers(stream));
    }

    private Optional<Rule> expiryOf(StreamPattern streams) {
        return rules.values().stream()
                .map(InForce::rule)
                .filter(rule -> rule.kind() == Kind.EXPIRE && rule.streams().includes(streams))
                .max(Comparator.comparingInt(
                        rule -> rule.streams().isPrefix() ? rule.subject().length() : Integer.MAX_VALUE));
    }

    private void requireAge(long offset, long leastMs, String what) {
        assertThat(time.nowMs() - appendedMs.get((int) offset))
                .as("the age of the entry at offset %d when it is %s", offset, what)
                .isGreaterThanOrEqualTo(leastMs);
    }

    private void read(Entry entry) {
        RulesEntry read = RulesEntry.parse(entry.message());
        seen.merge(read.getClass().getSimpleName(), 1, Integer::sum);
        switch (read) {
            case RulesEntry.Change(RuleChange change, List<Long> cancelled) -> {
                cancelled.forEach(waiting::remove);
                if (change.waits()) {
                    waiting.put(entry.offset(), change);
                } else {
                    change.rules().forEach(rule -> requireHarmless(rule, change));
                    apply(change, entry);
                }
            }
            case RulesEntry.Switch _ -> throw new AssertionError("This cluster has one site");
            case RulesEntry.Cancel cancel -> cancel.cancelled().forEach(waiting::remove);
            case RulesEntry.Apply(List<Long> applied) ->
                applied.forEach(offset -> {
                    requireAge(offset, WAIT_MS, "applied");
                    assertThat(waiting).as("the changes that wait").containsKey(offset);
                    apply(waiting.remove(offset), entry);
                });
            case RulesEntry.Copy copy -> requireAll(RuleBook.EMPTY.after(entry.offset(), copy), entry.message());
        }
    }

    private void requireHarmless(Rule rule, RuleChange atOnce) {
        Optional<Rule> before = rule.kind() == Kind.EXPIRE
                ? expiryOf(rule.streams())
                : Optional.ofNullable(rules.get(rule.key())).map(InForce::rule);
        boolean isHarmless = atOnce.isRemoval()
                ? rule.kind().deletes()
                : before.map(former -> former.amount() <= rule.amount()).orElse(true);
        assertThat(isHarmless)
                .as("%s may apply at once, after %s", atOnce, before)
                .isTrue();
    }

    private void apply(RuleChange change, Entry entry) {
        for (Rule rule : change.rules()) {
            if (change.isRemoval()) {
                rules.remove(rule.key());
            } else {
                rules.put(rule.key(), new InForce(rule, entry.epoch(), time.nowMs()));
            }
        }
    }

    /** Checks the nodes that have all committed entries. */
    void checkNoRuleIsLost() {
        for (Node node : cluster.nodes) {
            if (node.isUp()
                    && !node.machine.isPaused()
                    && node.committed() == committed.size()
                    && node.log().end() >= committed.size()) {
                requireAll(node.process().rules().committed().book(), node.toString());
            }
        }
    }

    private void requireAll(RuleBook book, String where) {
        assertThat(book.rules().stream().map(RuleBook.Standing::rule))
                .as("the rules of %s", where)
                .containsExactlyInAnyOrderElementsOf(
                        rules.values().stream().map(InForce::rule).toList());
        assertThat(book.waiting().stream().map(RuleChange.Logged::offset))
                .as("the waiting changes of %s", where)
                .containsExactlyElementsOf(waiting());
    }
}
