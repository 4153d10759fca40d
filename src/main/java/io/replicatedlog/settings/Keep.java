package io.replicatedlog.settings;

import io.replicatedlog.log.Ages;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The minimum age of entries, which no trim and no retention passes.
 *
 * @param text as the operator wrote it, such as {@code 90d}
 * @param ms {@code Long.MAX_VALUE} for ever
 */
public record Keep(String text, long ms) {

    public static final String PROPERTY = "replicatedlog.keep";

    private static final Keep FOREVER = new Keep("forever", Long.MAX_VALUE);

    /** @throws ConfigurationException if the setting is invalid */
    static Optional<Keep> read(Function<String, Optional<String>> settings) {
        return settings.apply(PROPERTY)
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .map(Keep::parse);
    }

    private static Keep parse(String text) {
        return FOREVER.text.equals(text)
                ? FOREVER
                : Ages.parse(text)
                        .filter(age -> !age.isZero() && !Ages.isInMinutes(text))
                        .map(Duration::toMillis)
                        .map(ms -> new Keep(text, ms))
                        .orElseThrow(
                                () -> new ConfigurationException(
                                        PROPERTY,
                                        text,
                                        "forever, or an age in s, h, d or y, such as 90d; m is refused, because a person might mean months"));
    }

    public boolean isForever() {
        return equals(FOREVER);
    }

    /** The setting with its value, for a message. */
    @Override
    public String toString() {
        return PROPERTY + "=" + text;
    }
}
