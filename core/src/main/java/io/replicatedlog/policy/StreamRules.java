package io.replicatedlog.policy;

import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.Rule.Kind;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleBook.Standing;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.PatternMap;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The holds, the protected streams and the expiry that apply on this node. In the settings as in the log, the most specific rule of expiry
 * counts for a stream, unless it is wider than a protection of that stream; of the two, the longer age wins. An erasure has no exceptions,
 * so a rule with exceptions is divided into narrower <em>selections</em>. Immutable.
 */
public final class StreamRules {

    private final PatternMap<Rule> holds;

    /** The protections, each with its source for a message. They include the stream of trims, if the log records those. */
    private final PatternMap<String> guarded = new PatternMap<>();

    /** The protections that are settings, of this node or a former primary. No token's rule of expiry passes them. */
    private final PatternMap<Rule> floor = new PatternMap<>();

    private final PatternMap<Rule> expireOfSettings = new PatternMap<>();
    private final PatternMap<Standing> expireOfLog = new PatternMap<>();

    /** The age at which a stream expires unless it is held, by the narrowest pattern around it. */
    private final PatternMap<Age> ages = new PatternMap<>();

    private final List<String> protect;

    /** A rule comes before every wider one. */
    private final List<Expire> expire;

    private final String text;

    /** A rule that erases old entries. */
    public record Expire(StreamPattern streams, Age age) {

        /** As in the setting. */
        @Override
        public String toString() {
            return streams + "=" + age;
        }
    }

    /** @param keep names the minimum age; empty for none */
    StreamRules(RuleBook book, List<Rule> settings, Optional<String> keep) {
        holds = book.holds();
        book.rules().forEach(this::addOfLog);
        settings.forEach(this::addSetting);
        protect = guarded.patterns().map(StreamPattern::toString).toList();
        keep.ifPresent(source -> {
            Rule trims = Rule.of(Kind.PROTECT, StreamName.TRIMS);
            guarded.put(trims.streams(), source + " protects " + StreamName.TRIMS);
            floor.put(trims.streams(), trims);
        });
        expire = Stream.concat(expireOfSettings.patterns(), expireOfLog.patterns())
                .distinct()
                .sorted(Comparator.comparing(StreamPattern::isPrefix)
                        .thenComparing(streams -> -streams.start().length())
                        .thenComparing(StreamPattern::start))
                .map(streams -> new Expire(streams, ageOf(streams)))
                .toList();
        expire.forEach(rule -> ages.put(rule.streams(), rule.age()));
        guarded.patterns()
                .filter(streams -> ages.around(streams).isPresent())
                .forEach(streams -> ages.put(streams, ageOf(streams)));
        boolean sparesTrims = keep.isPresent()
                && ages.around(StreamPattern.ofName(StreamName.TRIMS)).isPresent();
        text = protect + " " + expiryText() + (holds.isEmpty() ? "" : " " + holds()) + (sparesTrims ? " keep" : "");
    }

    private void addOfLog(Standing standing) {
        Rule rule = standing.rule();
        if (rule.kind() == Kind.EXPIRE) {
            expireOfLog.put(rule.streams(), standing);
        } else if (rule.kind() == Kind.PROTECT) {
            guarded.put(rule.streams(), "the log has the rule " + rule);
            if (standing.isSetting()) {
                floor.put(rule.streams(), rule);
            }
        }
    }

    private void addSetting(Rule rule) {
        if (rule.kind() == Kind.EXPIRE) {
            expireOfSettings.put(rule.streams(), rule);
        } else if (rule.kind() == Kind.PROTECT) {
            guarded.put(rule.streams(), "replicatedlog.protect has the rule " + rule.subject());
            floor.put(rule.streams(), rule);
        }
    }

    private Age ageOf(StreamPattern streams) {
        Optional<StreamPattern> protection = guarded.around(streams).map(Map.Entry::getKey);
        Optional<Rule> setting = expireOfSettings.valueAround(streams);
        Optional<Standing> logged = expireOfLog.valueAround(streams);
        Optional<Rule> ofToken = logged.filter(standing ->
                        !standing.isSetting() && floor.around(streams).isEmpty())
                .map(Standing::rule);
        boolean expires = Stream.concat(setting.stream(), ofToken.stream())
                .anyMatch(rule -> protection.isEmpty() || protection.get().includes(rule.streams()));
        return Stream.concat(setting.stream(), logged.map(Standing::rule).stream())
                .filter(_ -> expires)
                .max(Comparator.comparingLong(Rule::amount))
                .map(Rule::age)
                .orElse(Age.FOREVER);
    }

    /** The names and prefixes of the protected streams, in the order of their text. */
    public List<String> protect() {
        return protect;
    }

    /** The same for the held streams. */
    public List<String> holds() {
        return holds.patterns().map(StreamPattern::toString).toList();
    }

    /** The rules by which some stream expires, if it is not held. */
    public List<Expire> expire() {
        return expire.stream().filter(rule -> !rule.age().isForever()).toList();
    }

    /** A hold on some of these streams. */
    public Optional<Rule> holdIn(String streams) {
        return holds.overlapping(StreamPattern.of(streams));
    }

    /** Names the source of a protection of some of these streams. */
    public Optional<String> protectionIn(String streams) {
        return guarded.overlapping(StreamPattern.of(streams));
    }

    /** A protection from the settings that covers all of these streams. */
    Optional<Rule> floorAround(StreamPattern streams) {
        return floor.valueAround(streams);
    }

    Optional<Rule> settingAround(StreamPattern streams) {
        return expireOfSettings.valueAround(streams);
    }

    Optional<Rule> loggedAround(StreamPattern streams) {
        return expireOfLog.valueAround(streams).map(Standing::rule);
    }

    /** Returns whether some stream expires sooner than under other rules, once no hold prevents that. */
    boolean expireSoonerThan(StreamRules other) {
        return Stream.concat(ages.patterns(), other.ages.patterns())
                .anyMatch(streams -> ageMs(streams) < other.ageMs(streams));
    }

    private long ageMs(StreamPattern streams) {
        return ages.valueAround(streams).orElse(Age.FOREVER).ms();
    }

    /**
     * The age from which all protected ones of these streams have expired by their own rules.
     *
     * @return the rule with the longest age; empty if one of them never expires, or none is protected
     */
    public Optional<Expire> expiryOfProtected(String selection) {
        StreamPattern streams = StreamPattern.of(selection);

        // Each stream has the rules of the narrowest of these patterns that covers it.
        List<Optional<Expire>> rules = Stream.of(Stream.of(streams), guarded.within(streams), ages.within(streams))
                .flatMap(patterns -> patterns)
                .filter(part -> guarded.around(part).isPresent())
                .map(this::ruleOf)
                .toList();
        return rules.contains(Optional.empty())
                ? Optional.empty()
                : rules.stream()
                        .map(Optional::orElseThrow)
                        .max(Comparator.comparingLong(rule -> rule.age().ms()));
    }

    /** The rule by which a stream or a selection expires. */
    public Optional<Expire> ruleOf(String streams) {
        return ruleOf(StreamPattern.of(streams));
    }

    private Optional<Expire> ruleOf(StreamPattern streams) {
        return ages.around(streams)
                .filter(rule ->
                        !rule.getValue().isForever() && holds.around(streams).isEmpty())
                .map(rule -> new Expire(rule.getKey(), rule.getValue()));
    }

    /** The selection with which a stream, or all streams of a prefix, expire; empty if there is none. */
    public Optional<String> selectionOf(String streams) {
        StreamPattern own = StreamPattern.of(streams);
        return ruleOf(own).flatMap(rule -> {
            if (isFree(rule.streams(), rule)) {
                return Optional.of(rule.streams().toString());
            }
            return Stream.concat(
                            IntStream.rangeClosed(
                                            rule.streams().start().length() + 1,
                                            own.start().length())
                                    .mapToObj(length ->
                                            StreamPattern.ofPrefix(own.start().substring(0, length))),
                            Stream.of(own))
                    .filter(selection -> isFree(selection, rule))
                    .findFirst()
                    .map(StreamPattern::toString);
        });
    }

    /** All values of {@link #selectionOf}. Each character of an exception adds up to 67, so take them as you need them. */
    public Stream<String> selections() {
        return expire.stream().flatMap(rule -> divide(rule.streams(), rule));
    }

    private Stream<String> divide(StreamPattern selection, Expire rule) {
        if (!ruleOf(selection).equals(Optional.of(rule))) {
            return Stream.empty();
        }
        if (isFree(selection, rule)) {
            return Stream.of(selection.toString());
        }
        String prefix = selection.start();
        return Stream.concat(
                        Stream.of(StreamPattern.ofName(prefix)),
                        IntStream.range('!', '~' + 1).mapToObj(next -> StreamPattern.ofPrefix(prefix + (char) next)))
                .filter(part -> part.isValid() && selection.includes(part))
                .flatMap(part -> divide(part, rule));
    }

    private boolean isFree(StreamPattern selection, Expire rule) {
        return ages.within(selection).allMatch(rule.streams()::equals)
                && holds.within(selection).findFirst().isEmpty();
    }

    /** Returns whether both divide the streams that expire in the same way, whatever their ages are. */
    public boolean hasSelectionsOf(StreamRules other) {
        return shape().equals(other.shape());
    }

    private List<String> shape() {
        return Stream.concat(
                        ages.patterns().map(streams -> streams + " " + (ageMs(streams) == Age.FOREVER.ms())),
                        holds.patterns()
                                .filter(held -> ages.overlapping(held).isPresent())
                                .map(StreamPattern::toString))
                .toList();
    }

    /** The same for the same rules of expiry, however they were written. */
    public String expiryText() {
        return expire.stream()
                .map(rule -> rule.streams() + "=" + rule.age().ms())
                .toList()
                .toString();
    }

    /** The same for all these rules. A note of expiry stores it. */
    @Override
    public String toString() {
        return text;
    }
}
