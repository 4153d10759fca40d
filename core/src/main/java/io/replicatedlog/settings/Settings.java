package io.replicatedlog.settings;

import java.util.Optional;

/** The settings that the server itself uses, such as its ports and key stores. */
@FunctionalInterface
public interface Settings {

    /** The value of a setting; empty if it is not set, or set to an empty text. */
    Optional<String> get(String name);
}
