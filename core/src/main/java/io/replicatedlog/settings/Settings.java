package io.replicatedlog.settings;

import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** The settings that the server itself uses, such as its ports and key stores. */
@FunctionalInterface
public interface Settings {

    /** The value of a setting; empty if it is not set, or set to an empty text. */
    Optional<String> get(String name);

    /** Only paths may refer to variables of the server: a password is used as it is. */
    static Settings of(Config config) {
        return name -> name.endsWith("PASSWORD")
                ? Optional.ofNullable(config.getConfigValue(name).getRawValue())
                : config.getOptionalValue(name, String.class);
    }
}
