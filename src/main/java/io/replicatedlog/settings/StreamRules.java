package io.replicatedlog.settings;

import io.replicatedlog.log.Ages;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.StreamName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The protected streams and the rules of expiry. A stream expires by the most specific rule that covers it, unless that rule is wider than
 * a protection of the stream. An erasure has no exceptions, so a rule with exceptions is divided into narrower <em>selections</em>.
 * Immutable.
 */
public final class StreamRules {

    private static final String PROTECT = "replicatedlog.protect";
    private static final String EXPIRE = "replicatedlog.expire";

    /** In the order of their text. */
    private final List<String> protect;

    /** With the stream of trims, if the log records them. */
    private final List<String> guarded;

    /** The streams that each rule leaves out. A rule comes before every wider one. */
    private final Map<Expire, List<String>> exceptions = new LinkedHashMap<>();

    /**
     * A rule that erases old entries.
     *
     * @param streams a name, or a prefix with {@code *}
     * @param age as the operator wrote it, such as {@code 90d}
     */
    public record Expire(String streams, String age, long ageMs) {}

    private StreamRules(List<String> protect, List<Expire> expire, boolean recordsTrims) {
        this.protect = protect.stream().distinct().sorted().toList();
        this.guarded = Stream.concat(
                        this.protect.stream(), Stream.of(StreamName.TRIMS).filter(any -> recordsTrims))
                .distinct()
                .toList();
        expire.stream()
                .sorted(Comparator.comparing((Expire rule) -> rule.streams().endsWith("*"))
                        .thenComparing(rule -> -rule.streams().length())
                        .thenComparing(Expire::streams)
                        .thenComparing(Expire::ageMs))
                .filter(rule -> exceptions.keySet().stream()
                        .noneMatch(known -> known.streams().equals(rule.streams())))
                .forEachOrdered(rule -> exceptions.put(
                        rule,
                        Stream.concat(guarded.stream(), expire.stream().map(Expire::streams))
                                .filter(other ->
                                        !other.equals(rule.streams()) && StreamName.includes(rule.streams(), other))
                                .toList()));
    }

    /** @throws ConfigurationException if a rule is invalid */
    public static StreamRules read(Function<String, Optional<String>> settings) {
        boolean hasKeep = Keep.read(settings).isPresent();
        StreamRules rules = new StreamRules(
                items(settings.apply(PROTECT)).map(StreamRules::protection).toList(),
                items(settings.apply(EXPIRE)).map(StreamRules::expiry).toList(),
                hasKeep);
        if (hasKeep) { // other settings may be those of an earlier release, which must stay valid
            rules.expire().forEach(rules::refuseMinutes);
        }
        return rules;
    }

    /** A person who means months would erase a protected stream at once. */
    private void refuseMinutes(Expire rule) {
        if (Ages.isInMinutes(rule.age())
                && protect.stream().anyMatch(pattern -> StreamName.includes(pattern, rule.streams()))) {
            throw new ConfigurationException(
                    EXPIRE,
                    rule.streams() + "=" + rule.age(),
                    "an age in d, y, h or s for a protected stream, because m means minutes, not months");
        }
    }

    /** A warning for each rule of expiry by which a person might mean months. */
    List<String> warnings() {
        return expire().stream()
                .filter(rule -> Ages.isInMinutes(rule.age()))
                .map(rule -> EXPIRE + " erases the entries of " + rule.streams() + " after " + Ages.inWords(rule.age())
                        + ", because m means minutes. For months, give days")
                .toList();
    }

    private static Stream<String> items(Optional<String> list) {
        return Stream.of(list.orElse("").split(",")).map(String::strip).filter(item -> !item.isEmpty());
    }

    private static String protection(String pattern) {
        if (!StreamName.isPattern(pattern)) {
            throw new ConfigurationException(
                    PROTECT,
                    pattern,
                    "STREAM or PREFIX*, comma-separated, such as audit-*,ledger; a name has " + StreamName.ALLOWED);
        }
        if (pattern.startsWith(StreamName.FAILED)) {
            throw new ConfigurationException(
                    PROTECT,
                    pattern,
                    "streams other than failed:…, whose records are erased with the entries that they copy");
        }
        return pattern;
    }

    private static Expire expiry(String text) {
        String[] parts = text.split("\\s*=\\s*", 2);
        Optional<Duration> age =
                parts.length == 2 && parts[1].matches("[1-9][0-9]{0,5}.") ? Ages.parse(parts[1]) : Optional.empty();
        if (age.isEmpty() || !Erasure.isSelection(parts[0])) {
            throw new ConfigurationException(
                    EXPIRE,
                    text,
                    "STREAM=AGE or PREFIX*=AGE, comma-separated, with an age in s, m, h, d or y, such as mail-*=90d");
        }
        return new Expire(parts[0], parts[1], age.get().toMillis());
    }

    /** The names and prefixes of the protected streams. */
    public List<String> protect() {
        return protect;
    }

    public List<Expire> expire() {
        return List.copyOf(exceptions.keySet());
    }

    /** A protection that covers some of these streams. */
    public Optional<String> protectionIn(String streams) {
        return guarded.stream()
                .filter(pattern -> StreamName.overlap(pattern, streams))
                .findFirst();
    }

    /** Names the setting behind a result of {@link #protectionIn}. */
    public String describe(String protection) {
        return protect.contains(protection)
                ? PROTECT + " has the rule " + protection
                : Keep.PROPERTY + " protects " + protection;
    }

    /**
     * The age from which all protected ones of these streams have expired by their own rules.
     *
     * @return the rule with the longest age; empty if one of them never expires, or none is protected
     */
    public Optional<Expire> expiryOfProtected(String streams) {
        // Each stream has the rules of the narrowest of these patterns that covers it.
        List<Optional<Expire>> rules = Stream.of(
                        Stream.of(streams), guarded.stream(), expire().stream().map(Expire::streams))
                .flatMap(patterns -> patterns)
                .filter(part -> StreamName.includes(streams, part))
                .filter(part -> guarded.stream().anyMatch(pattern -> StreamName.includes(pattern, part)))
                .map(part -> ruleOf(part)
                        .filter(rule ->
                                exceptions.get(rule).stream().noneMatch(other -> StreamName.includes(other, part))))
                .toList();
        return rules.contains(Optional.empty())
                ? Optional.empty()
                : rules.stream().map(Optional::orElseThrow).max(Comparator.comparingLong(Expire::ageMs));
    }

    /** The most specific rule that covers a stream or a selection. */
    public Optional<Expire> ruleOf(String streams) {
        for (Expire rule : exceptions.keySet()) {
            if (StreamName.includes(rule.streams(), streams)) {
                return Optional.of(rule);
            }
        }
        return Optional.empty();
    }

    /** The selection with which a stream expires; empty if it does not expire. */
    public Optional<String> selectionOf(String stream) {
        return ruleOf(stream).flatMap(rule -> {
            List<String> leftOut = exceptions.get(rule);
            if (leftOut.isEmpty()) {
                return Optional.of(rule.streams());
            }
            return Stream.concat(
                            IntStream.rangeClosed(rule.streams().length(), stream.length())
                                    .mapToObj(length -> stream.substring(0, length) + '*'),
                            Stream.of(stream))
                    .filter(selection -> isFree(selection, leftOut))
                    .findFirst();
        });
    }

    /** All values of {@link #selectionOf}. */
    public List<String> selections() {
        List<String> all = new ArrayList<>();
        exceptions.forEach((rule, leftOut) -> divide(rule.streams(), leftOut, all));
        return all;
    }

    private static void divide(String selection, List<String> leftOut, List<String> all) {
        if (isFree(selection, leftOut)) {
            all.add(selection);
        } else if (leftOut.stream().noneMatch(other -> StreamName.includes(other, selection))) {
            String prefix = selection.substring(0, selection.length() - 1);
            Stream.concat(Stream.of(prefix), IntStream.range('!', '~' + 1).mapToObj(next -> prefix + (char) next + '*'))
                    .filter(part -> StreamName.isPattern(part) && StreamName.includes(selection, part))
                    .forEach(part -> divide(part, leftOut, all));
        }
    }

    private static boolean isFree(String selection, List<String> leftOut) {
        return leftOut.stream().noneMatch(other -> StreamName.overlap(other, selection));
    }

    /** The same for the same rules, however they were written. */
    public String expiryText() {
        return exceptions.keySet().stream()
                .map(rule -> rule.streams() + "=" + rule.ageMs())
                .toList()
                .toString();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StreamRules rules && guarded.equals(rules.guarded) && expire().equals(rules.expire());
    }

    @Override
    public int hashCode() {
        return Objects.hash(guarded, expire());
    }

    @Override
    public String toString() {
        return "protect=" + protect + ", expire="
                + expire().stream()
                        .map(rule -> rule.streams() + "=" + rule.age())
                        .toList();
    }
}
