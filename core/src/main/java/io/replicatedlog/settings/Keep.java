package io.replicatedlog.settings;

import io.replicatedlog.syntax.Age;
import java.util.Optional;
import java.util.function.Function;

/** The setting for the minimum age of entries, which no trim and no retention passes. */
public final class Keep {

    public static final String PROPERTY = "replicatedlog.keep";

    private Keep() {}

    /** @throws ConfigurationException if the setting is invalid */
    static Optional<Age> read(Function<String, Optional<String>> settings) {
        return settings.apply(PROPERTY)
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .map(Keep::parse);
    }

    private static Age parse(String text) {
        Age age = Age.parseOrForever(text)
                .filter(given -> given.ms() > 0)
                .orElseThrow(
                        () -> new ConfigurationException(PROPERTY, text, "forever, or an age such as 90d, 6mo or 7y"));
        age.ambiguity().ifPresent(why -> {
            throw new ConfigurationException(PROPERTY, text, "forever, or an age in another unit, because " + why);
        });
        return age;
    }

    /** The setting with its value, for a message. */
    public static String describe(Age age) {
        return PROPERTY + "=" + age;
    }
}
