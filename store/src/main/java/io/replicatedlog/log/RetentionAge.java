package io.replicatedlog.log;

import io.replicatedlog.syntax.Age;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The age at which retention deletes entries. Either of two settings can specify it; if both do, they must agree.
 *
 * @param property the setting that specified it
 * @param text the value of that setting
 */
public record RetentionAge(String property, String text, long ms) {

    private static final String WITH_UNIT = "replicatedlog.retention";
    private static final String IN_MS = "replicatedlog.retention-ms";
    private static final long MIN_MS = 1_000;
    private static final long MAX_MS = Long.MAX_VALUE / 4;

    /** Creates the exception for an invalid, ambiguous or conflicting value. */
    @FunctionalInterface
    public interface Rejection {
        RuntimeException of(String property, String value, String allowed);
    }

    /** Returns empty if neither setting has a value. */
    public static Optional<RetentionAge> read(Function<String, Optional<String>> settings, Rejection rejection) {
        Function<String, Optional<String>> values =
                name -> settings.apply(name).filter(text -> !text.isEmpty()).map(String::strip);
        Optional<RetentionAge> withUnit = values.apply(WITH_UNIT).map(text -> parseAge(text, rejection));
        Optional<RetentionAge> inMs = values.apply(IN_MS).map(text -> parseMs(text, rejection));
        if (withUnit.isPresent() && inMs.isPresent() && withUnit.get().ms != inMs.get().ms) {
            throw rejection.of(
                    WITH_UNIT,
                    withUnit.get().text,
                    "the same age as " + IN_MS + "=" + inMs.get().text + "; remove one of the two settings");
        }
        return withUnit.or(() -> inMs);
    }

    /** The age that a node with these variables applies. Empty if they are invalid, because that node does not start. */
    public static Optional<RetentionAge> ofEnvironment(Map<String, String> variables) {
        try {
            return read(
                    name -> Optional.ofNullable(variables.get(variable(name))),
                    (name, value, allowed) -> new IllegalArgumentException(name));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static RetentionAge parseAge(String text, Rejection rejection) {
        Age age = Age.parse(text)
                .filter(given -> given.ms() >= MIN_MS)
                .orElseThrow(() -> rejection.of(
                        WITH_UNIT,
                        text,
                        "an age above zero with a unit, such as 12h, 30d or 6mo; leave it unset for no age limit"));
        age.ambiguity().ifPresent(why -> {
            throw rejection.of(WITH_UNIT, text, "an age in another unit, because " + why);
        });
        return new RetentionAge(WITH_UNIT, text, age.ms());
    }

    private static RetentionAge parseMs(String text, Rejection rejection) {
        try {
            long ms = Long.parseLong(text);
            if (ms >= MIN_MS && ms <= MAX_MS) {
                return new RetentionAge(IN_MS, text, ms);
            }
        } catch (NumberFormatException e) {
            // Rejected below, like a number out of range.
        }
        throw rejection.of(IN_MS, text, "a whole number from " + MIN_MS + " to " + MAX_MS);
    }

    private static String variable(String property) {
        return property.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }

    /** Writes another age in the form that this setting accepts. */
    public String format(Age age) {
        return IN_MS.equals(property) ? Long.toString(age.ms()) : age.text();
    }

    /** For a message, such as {@code REPLICATEDLOG_RETENTION=30d}. */
    public String asVariable() {
        return variable(property) + "=" + text;
    }
}
