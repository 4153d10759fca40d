package io.replicatedlog.log;

import io.replicatedlog.syntax.Age;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The age at which retention deletes entries.
 *
 * @param text the value of the setting
 */
public record RetentionAge(String text, long ms) {

    public static final String PROPERTY = "replicatedlog.retention";

    private static final String VARIABLE = "REPLICATEDLOG_RETENTION";
    private static final long MIN_MS = 1_000;

    /** Creates the exception for an invalid or ambiguous value. */
    @FunctionalInterface
    public interface Rejection {
        RuntimeException of(String property, String value, String allowed);
    }

    /** Returns empty if the setting has no value. */
    public static Optional<RetentionAge> read(Function<String, Optional<String>> settings, Rejection rejection) {
        return settings.apply(PROPERTY).filter(text -> !text.isEmpty()).map(text -> parse(text.strip(), rejection));
    }

    /** The age that a node with these variables applies. Empty if it is invalid, because that node does not start. */
    public static Optional<RetentionAge> ofEnvironment(Map<String, String> variables) {
        try {
            return read(
                    name -> Optional.ofNullable(variables.get(VARIABLE)),
                    (name, value, allowed) -> new IllegalArgumentException(name));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static RetentionAge parse(String text, Rejection rejection) {
        Age age = Age.parse(text)
                .filter(given -> given.ms() >= MIN_MS)
                .orElseThrow(() -> rejection.of(
                        PROPERTY,
                        text,
                        "an age above zero with a unit, such as 12h, 30d or 6mo; leave it unset for no age limit"));
        age.ambiguity().ifPresent(why -> {
            throw rejection.of(PROPERTY, text, "an age in another unit, because " + why);
        });
        return new RetentionAge(text, age.ms());
    }

    /** For a message, such as {@code REPLICATEDLOG_RETENTION=30d}. */
    public String asVariable() {
        return VARIABLE + "=" + text;
    }
}
