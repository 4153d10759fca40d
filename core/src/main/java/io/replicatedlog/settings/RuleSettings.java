package io.replicatedlog.settings;

import io.replicatedlog.log.RetentionAge;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.Rule.Kind;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.StreamName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules that the settings of this node give.
 *
 * @param rules in the order of their text, and one for each key
 * @param waitAge how long a change that deletes more has to wait
 */
public record RuleSettings(List<Rule> rules, Age waitAge) {

    public static final String WAIT = "replicatedlog.rules-wait";

    private static final String PROTECT = "replicatedlog.protect";
    private static final String EXPIRE = "replicatedlog.expire";
    private static final String KEEP = "replicatedlog.keep";
    private static final String BYTES = "replicatedlog.retention-bytes";

    /** @throws ConfigurationException if a rule is invalid, or contradicts another one */
    public static RuleSettings read(Function<String, Optional<String>> settings) {
        Function<String, Optional<String>> given =
                name -> settings.apply(name).map(String::strip).filter(text -> !text.isEmpty());
        Optional<Rule> keep = given.apply(KEEP).map(text -> Rule.of(Kind.KEEP, "", age(KEEP, text, 1)));
        List<Rule> protect =
                items(given.apply(PROTECT)).map(RuleSettings::protection).toList();
        List<Rule> expire = items(given.apply(EXPIRE)).map(RuleSettings::expiry).toList();
        List<Rule> retention = Stream.concat(
                        settings.apply(BYTES).filter(text -> !text.isEmpty()).map(RuleSettings::bytes).stream(),
                        RetentionAge.read(settings, ConfigurationException::new).stream()
                                .map(age -> new Rule(Kind.RETENTION, "", age.text(), age.ms())))
                .toList();
        retention.forEach(limit -> requireAllowed(limit, keep, protect));
        return new RuleSettings(
                Stream.of(keep.stream().toList(), protect, expire, retention)
                        .flatMap(List::stream)
                        .collect(Collectors.toMap(
                                Rule::key, rule -> rule, BinaryOperator.minBy(Comparator.comparingLong(Rule::amount))))
                        .values()
                        .stream()
                        .sorted(Comparator.comparing(Rule::toString))
                        .toList(),
                age(WAIT, given.apply(WAIT).orElse("1d"), 0));
    }

    /** Retention cannot spare a stream, so without a minimum age it would void a protection. */
    private static void requireAllowed(Rule retention, Optional<Rule> keep, List<Rule> protect) {
        keep.filter(retention::contradicts).ifPresent(least -> {
            throw new ConfigurationException(
                    "replicatedlog." + retention.kind(),
                    retention.limit(),
                    (least.age().isForever() ? "no value" : "at least " + least.limit()) + ", because of "
                            + least.asSetting());
        });
        if (keep.isEmpty() && !protect.isEmpty()) {
            throw new ConfigurationException(
                    PROTECT,
                    protect.stream().map(Rule::subject).collect(Collectors.joining(",")),
                    "no value, because retention also deletes protected entries. Turn retention off, or set " + KEEP
                            + " to the age from which they may go");
        }
    }

    private static Stream<String> items(Optional<String> list) {
        return Stream.of(list.orElse("").split(",")).map(String::strip).filter(item -> !item.isEmpty());
    }

    private static Rule protection(String text) {
        return rule(
                PROTECT,
                text,
                Kind.PROTECT + " " + text,
                text.startsWith(StreamName.FAILED)
                        ? "streams other than failed:…, whose records are erased with the entries that they copy"
                        : "STREAM or PREFIX*, comma-separated, such as audit-*,ledger; a name has "
                                + StreamName.ALLOWED);
    }

    private static Rule expiry(String text) {
        String allowed =
                "STREAM=AGE or PREFIX*=AGE, comma-separated, with an age in s, h, d, w, mo or y, such as mail-*=90d";
        String[] parts = text.split("\\s*=\\s*", 2);
        if (parts.length < 2 || !parts[1].matches("[1-9][0-9]{0,5}[a-z]+")) {
            throw new ConfigurationException(EXPIRE, text, allowed);
        }
        Age.parse(parts[1]).flatMap(Age::ambiguity).ifPresent(why -> {
            throw new ConfigurationException(EXPIRE, text, "an age in another unit, because " + why);
        });
        return rule(EXPIRE, text, Kind.EXPIRE + " " + parts[0] + " " + parts[1], allowed);
    }

    private static Rule bytes(String text) {
        return Rule.ofBytes(
                NodeConfigReader.number(BYTES, text.strip(), "a whole number", Rule.MIN_BYTES, Rule.MAX_BYTES));
    }

    private static Rule rule(String property, String value, String rule, String allowed) {
        try {
            return Rule.parse(rule);
        } catch (IllegalArgumentException _) {
            throw new ConfigurationException(property, value, allowed);
        }
    }

    private static Age age(String property, String text, long leastMs) {
        Age age = Age.parseOrForever(text)
                .filter(given -> given.ms() >= leastMs)
                .orElseThrow(
                        () -> new ConfigurationException(property, text, "forever, or an age such as 90d, 6mo or 7y"));
        age.ambiguity().ifPresent(why -> {
            throw new ConfigurationException(property, text, "forever, or an age in another unit, because " + why);
        });
        return age;
    }

    public List<Rule> of(Kind kind) {
        return rules.stream().filter(rule -> rule.kind() == kind).toList();
    }
}
