package io.replicatedlog.settings;

import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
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
    private final List<StreamPattern> protect;

    /** With the stream of trims, if the log records them. */
    private final List<StreamPattern> guarded;

    /** The streams that each rule leaves out. A rule comes before every wider one. */
    private final Map<Expire, List<StreamPattern>> exceptions = new LinkedHashMap<>();

    /** A rule that erases old entries. */
    public record Expire(StreamPattern streams, Age age) {

        /** As in the setting. */
        @Override
        public String toString() {
            return streams + "=" + age;
        }
    }

    private StreamRules(List<StreamPattern> protect, List<Expire> expire, boolean recordsTrims) {
        this.protect = protect.stream()
                .distinct()
                .sorted(Comparator.comparing(StreamPattern::toString))
                .toList();
        this.guarded = Stream.concat(
                        this.protect.stream(),
                        Stream.of(StreamPattern.ofName(StreamName.TRIMS)).filter(any -> recordsTrims))
                .distinct()
                .toList();
        expire.stream()
                .sorted(Comparator.comparing((Expire rule) -> rule.streams().isPrefix())
                        .thenComparing(rule -> -rule.streams().start().length())
                        .thenComparing(rule -> rule.streams().start())
                        .thenComparing(rule -> rule.age().ms()))
                .filter(rule -> exceptions.keySet().stream()
                        .noneMatch(known -> known.streams().equals(rule.streams())))
                .forEachOrdered(rule -> exceptions.put(
                        rule,
                        Stream.concat(guarded.stream(), expire.stream().map(Expire::streams))
                                .filter(other -> !other.equals(rule.streams())
                                        && rule.streams().includes(other))
                                .toList()));
    }

    /** @throws ConfigurationException if a rule is invalid */
    public static StreamRules read(Function<String, Optional<String>> settings) {
        return new StreamRules(
                items(settings.apply(PROTECT)).map(StreamRules::protection).toList(),
                items(settings.apply(EXPIRE)).map(StreamRules::expiry).toList(),
                Keep.read(settings).isPresent());
    }

    /** Call it for a node with retention but no minimum age. Retention cannot spare a stream, so it would void the protection. */
    void rejectRetention() {
        if (!protect.isEmpty()) {
            throw new ConfigurationException(
                    PROTECT,
                    String.join(",", protect()),
                    "no value, because retention also deletes protected entries. Turn retention off, or set "
                            + Keep.PROPERTY + " to the age from which they may go");
        }
    }

    private static Stream<String> items(Optional<String> list) {
        return Stream.of(list.orElse("").split(",")).map(String::strip).filter(item -> !item.isEmpty());
    }

    private static StreamPattern protection(String text) {
        StreamPattern pattern = StreamPattern.of(text);
        if (!pattern.isValid()) {
            throw new ConfigurationException(
                    PROTECT,
                    text,
                    "STREAM or PREFIX*, comma-separated, such as audit-*,ledger; a name has " + StreamName.ALLOWED);
        }
        if (pattern.start().startsWith(StreamName.FAILED)) {
            throw new ConfigurationException(
                    PROTECT,
                    text,
                    "streams other than failed:…, whose records are erased with the entries that they copy");
        }
        return pattern;
    }

    private static Expire expiry(String text) {
        String[] parts = text.split("\\s*=\\s*", 2);
        Optional<Age> age =
                parts.length == 2 && parts[1].matches("[1-9][0-9]{0,5}[a-z]+") ? Age.parse(parts[1]) : Optional.empty();
        if (age.isEmpty() || !Erasure.isSelection(parts[0])) {
            throw new ConfigurationException(
                    EXPIRE,
                    text,
                    "STREAM=AGE or PREFIX*=AGE, comma-separated, with an age in s, h, d, w, mo or y, such as mail-*=90d");
        }
        age.get().ambiguity().ifPresent(why -> {
            throw new ConfigurationException(EXPIRE, text, "an age in another unit, because " + why);
        });
        return new Expire(StreamPattern.of(parts[0]), age.get());
    }

    /** The names and prefixes of the protected streams. */
    public List<String> protect() {
        return protect.stream().map(StreamPattern::toString).toList();
    }

    public List<Expire> expire() {
        return List.copyOf(exceptions.keySet());
    }

    /** A protection that covers some of these streams. */
    public Optional<StreamPattern> protectionIn(String streams) {
        return guarded.stream().filter(StreamPattern.of(streams)::overlaps).findFirst();
    }

    /** Names the setting behind a result of {@link #protectionIn}. */
    public String describe(StreamPattern protection) {
        return protect.contains(protection)
                ? PROTECT + " has the rule " + protection
                : Keep.PROPERTY + " protects " + protection;
    }

    /**
     * The age from which all protected ones of these streams have expired by their own rules.
     *
     * @return the rule with the longest age; empty if one of them never expires, or none is protected
     */
    public Optional<Expire> expiryOfProtected(String selection) {
        StreamPattern streams = StreamPattern.of(selection);

        // Each stream has the rules of the narrowest of these patterns that covers it.
        List<Optional<Expire>> rules = Stream.of(
                        Stream.of(streams), guarded.stream(), expire().stream().map(Expire::streams))
                .flatMap(patterns -> patterns)
                .filter(streams::includes)
                .filter(part -> guarded.stream().anyMatch(pattern -> pattern.includes(part)))
                .map(part -> ruleOf(part)
                        .filter(rule -> exceptions.get(rule).stream().noneMatch(other -> other.includes(part))))
                .toList();
        return rules.contains(Optional.empty())
                ? Optional.empty()
                : rules.stream()
                        .map(Optional::orElseThrow)
                        .max(Comparator.comparingLong(rule -> rule.age().ms()));
    }

    /** The most specific rule that covers a stream or a selection. */
    public Optional<Expire> ruleOf(String streams) {
        return ruleOf(StreamPattern.of(streams));
    }

    private Optional<Expire> ruleOf(StreamPattern streams) {
        for (Expire rule : exceptions.keySet()) {
            if (rule.streams().includes(streams)) {
                return Optional.of(rule);
            }
        }
        return Optional.empty();
    }

    /** The selection with which a stream expires; empty if it does not expire. */
    public Optional<String> selectionOf(String stream) {
        return ruleOf(stream).flatMap(rule -> {
            List<StreamPattern> leftOut = exceptions.get(rule);
            if (leftOut.isEmpty()) {
                return Optional.of(rule.streams().toString());
            }
            return Stream.concat(
                            IntStream.rangeClosed(rule.streams().start().length() + 1, stream.length())
                                    .mapToObj(length -> StreamPattern.ofPrefix(stream.substring(0, length))),
                            Stream.of(StreamPattern.ofName(stream)))
                    .filter(selection -> isFree(selection, leftOut))
                    .findFirst()
                    .map(StreamPattern::toString);
        });
    }

    /** All values of {@link #selectionOf}. */
    public List<String> selections() {
        List<String> all = new ArrayList<>();
        exceptions.forEach((rule, leftOut) -> divide(rule.streams(), leftOut, all));
        return all;
    }

    private static void divide(StreamPattern selection, List<StreamPattern> leftOut, List<String> all) {
        if (isFree(selection, leftOut)) {
            all.add(selection.toString());
        } else if (leftOut.stream().noneMatch(other -> other.includes(selection))) {
            String prefix = selection.start();
            Stream.concat(
                            Stream.of(StreamPattern.ofName(prefix)),
                            IntStream.range('!', '~' + 1)
                                    .mapToObj(next -> StreamPattern.ofPrefix(prefix + (char) next)))
                    .filter(part -> part.isValid() && selection.includes(part))
                    .forEach(part -> divide(part, leftOut, all));
        }
    }

    private static boolean isFree(StreamPattern selection, List<StreamPattern> leftOut) {
        return leftOut.stream().noneMatch(selection::overlaps);
    }

    /** The same for the same rules, however they were written. */
    public String expiryText() {
        return exceptions.keySet().stream()
                .map(rule -> rule.streams() + "=" + rule.age().ms())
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
        return "protect=" + protect + ", expire=" + expire();
    }
}
