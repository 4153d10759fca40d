package io.replicatedlog.settings;

import io.replicatedlog.log.ReplicatedLogException;

/** An invalid configuration value. The message is one line with the property, the value and what is allowed. */
public final class ConfigurationException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    /** For a secret value, which the message must not contain. */
    public ConfigurationException(String property, String allowed) {
        super(property + " is wrong (value not shown); allowed: " + allowed);
    }

    public ConfigurationException(String property, String value, String allowed) {
        super(property + " is \"" + shown(value) + "\"; allowed: " + allowed);
    }

    private ConfigurationException(String message) {
        super(message);
    }

    /** For a name that is close to that of a setting. Its value may be secret. */
    public static ConfigurationException misspelled(String name, String meant) {
        return new ConfigurationException(name + " is not a setting; did you mean " + meant + "? Correct or remove it");
    }

    /** One line, without the user name and password of a URL. */
    private static String shown(String value) {
        return value.replaceAll("\\R", " ").replaceFirst("^(\\w+://)?.*:.*@", "$1***@");
    }
}
