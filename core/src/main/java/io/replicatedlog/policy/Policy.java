package io.replicatedlog.policy;

import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.Rule.Kind;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleBook.Standing;
import io.replicatedlog.rulebook.RuleChange.Logged;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules of the log together with the settings of this node. Where they disagree, the side that deletes less wins. A setting that is
 * recorded in the log goes on protecting without the setting, but deletes nothing by itself. Immutable.
 */
public final class Policy {

    private static final Rule.Key KEEP = new Rule.Key(Kind.KEEP, "");
    private static final List<Kind> RETENTIONS = List.of(Kind.RETENTION, Kind.RETENTION_BYTES);

    private final RuleBook book;
    private final Settings settings;

    /** Built when first needed, as is the next field. */
    private volatile StreamRules streams;

    private volatile List<Listed> listed;

    /** The rules that the settings and the file of revoked tokens give. */
    record Settings(List<Rule> rules, Map<Rule.Key, Rule> byKey) {

        static Settings of(List<Rule> rules) {
            return new Settings(rules, rules.stream().collect(Collectors.toMap(Rule::key, rule -> rule)));
        }
    }

    /**
     * A rule for an operator.
     *
     * @param origin empty for a setting that the log has not recorded
     * @param note how the settings and the log disagree about it
     */
    public record Listed(Rule rule, boolean isSetting, Optional<Logged> origin, Optional<String> note) {}

    public Policy(RuleBook book, List<Rule> settings) {
        this(book, Settings.of(settings));
    }

    Policy(RuleBook book, Settings settings) {
        this.book = book;
        this.settings = settings;
    }

    public RuleBook book() {
        return book;
    }

    Policy with(RuleBook other) {
        return other == book ? this : new Policy(other, settings);
    }

    Policy with(Settings other) {
        return other == settings ? this : new Policy(book, other);
    }

    public StreamRules streams() {
        StreamRules known = streams;
        if (known == null) {
            known = new StreamRules(book, settings.rules(), keep().map(this::describe));
            streams = known;
        }
        return known;
    }

    /** The minimum age, which no trim and no retention passes. */
    public Optional<Rule> keep() {
        return longest(KEEP);
    }

    /** @param kind {@code RETENTION} or {@code RETENTION_BYTES} */
    public OptionalLong retention(Kind kind) {
        return wantedRetention(kind).filter(_ -> !suspendsRetention()).stream()
                .mapToLong(Rule::amount)
                .findAny();
    }

    public boolean hasRetention() {
        return RETENTIONS.stream().anyMatch(kind -> wantedRetention(kind).isPresent());
    }

    private Optional<Rule> wantedRetention(Kind kind) {
        Rule.Key key = new Rule.Key(kind, "");
        return longest(key)
                .filter(_ -> settings.byKey().containsKey(key)
                        || book.find(key).filter(rule -> !rule.isSetting()).isPresent());
    }

    /** Retention cannot spare a stream, so without a minimum age it would void a protection. */
    boolean suspendsRetention() {
        return hasRetention() && keep().isEmpty() && !streams().protect().isEmpty();
    }

    private Optional<Rule> longest(Rule.Key key) {
        return Stream.concat(Stream.ofNullable(settings.byKey().get(key)), book.find(key).map(Standing::rule).stream())
                .max(Comparator.comparingLong(Rule::amount));
    }

    boolean revokes(String name, String id) {
        return book.find(new Rule.Key(Kind.REVOKE, name)).isPresent()
                || book.find(new Rule.Key(Kind.REVOKE, id)).isPresent();
    }

    /** Names a rule that forbids to empty the log. */
    public Optional<String> againstEmptying() {
        return keep().map(this::describe)
                .or(() -> streams().holds().stream().findFirst().map(held -> "the rule hold " + held));
    }

    /** Returns whether expiry or retention would delete an entry that they keep under other rules, once no hold prevents that. */
    boolean deletesMoreThan(Policy other) {
        return RETENTIONS.stream()
                        .anyMatch(kind -> retention(kind).orElse(Long.MAX_VALUE)
                                < other.retention(kind).orElse(Long.MAX_VALUE))
                || streams().expireSoonerThan(other.streams());
    }

    /** Names a rule in a message. */
    public String describe(Rule rule) {
        return isSetting(rule) ? rule.asSetting() : "the rule " + rule;
    }

    // --- the settings against the log

    boolean isSetting(Rule rule) {
        return Optional.ofNullable(settings.byKey().get(rule.key()))
                .filter(rule::isSame)
                .isPresent();
    }

    /** The setting that decides about the same entries as a rule. */
    Optional<Rule> settingAround(Rule rule) {
        return rule.kind() == Kind.EXPIRE
                ? streams().settingAround(rule.streams())
                : Optional.ofNullable(settings.byKey().get(rule.key()));
    }

    private Optional<Rule> loggedAround(Rule rule) {
        return rule.kind() == Kind.EXPIRE
                ? streams().loggedAround(rule.streams())
                : book.find(rule.key()).map(Standing::rule);
    }

    /** The settings that the log lacks, except those that would make it delete more. */
    List<Rule> unrecorded() {
        return settings.rules().stream()
                .filter(setting -> loggedAround(setting)
                        .filter(logged -> logged.amount() > setting.amount())
                        .isEmpty())
                .filter(setting -> book.find(setting.key())
                        .filter(logged -> logged.rule().isSame(setting)
                                && (logged.isSetting() || setting.kind().deletes()))
                        .isEmpty())
                .toList();
    }

    /** The rules of the log, and the settings that differ from them, by kind and subject. */
    public List<Listed> listed() {
        List<Listed> known = listed;
        if (known == null) {
            known = list();
            listed = known;
        }
        return known;
    }

    private List<Listed> list() {
        Stream<Listed> logged = book.rules().stream()
                .map(one -> new Listed(one.rule(), one.isSetting(), Optional.of(one.origin()), noteOf(one)));
        Stream<Listed> others = settings.rules().stream()
                .filter(setting -> book.find(setting.key())
                        .filter(one -> one.rule().isSame(setting))
                        .isEmpty())
                .map(setting -> new Listed(setting, true, Optional.empty(), noteOfSetting(setting)));
        return Stream.concat(logged, others)
                .sorted(Comparator.comparing((Listed one) -> one.rule().kind())
                        .thenComparing(one -> one.rule().subject()))
                .toList();
    }

    private Optional<String> noteOf(Standing logged) {
        Rule rule = logged.rule();
        if (logged.isSetting() && !settings.byKey().containsKey(rule.key())) {
            return Optional.of(
                    rule.kind().deletes()
                            ? "deletes nothing, because this node lacks that setting"
                            : "stays in effect, although this node lacks that setting");
        }
        return settingAround(rule)
                .filter(setting -> setting.amount() > rule.amount())
                .map(setting -> "is overridden by " + setting.asSetting() + ", which deletes less")
                .or(() -> noteOfRetention(rule));
    }

    private Optional<String> noteOfSetting(Rule setting) {
        return loggedAround(setting)
                .filter(logged -> logged.amount() > setting.amount())
                .map(logged -> "is a setting that the log's rule " + logged + " overrides, because that deletes less")
                .or(() -> noteOfRetention(setting));
    }

    private Optional<String> noteOfRetention(Rule rule) {
        return Optional.of("deletes nothing while streams are protected and no keep is set")
                .filter(_ -> RETENTIONS.contains(rule.kind()) && suspendsRetention());
    }
}
