package io.replicatedlog.client.cdi;

import io.replicatedlog.client.service.ServiceSettings;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;

/**
 * Reads MicroProfile Config, and reports the settings that it silently treats as absent. These are only warnings, because a service may
 * work with the default. No message quotes a value, which may be a secret. Thread-safe.
 */
final class ConfigValues {
    private static final Logger LOG = Logger.getLogger(ServiceSettings.class.getName());

    private final Config config;
    private final Set<String> checked = ConcurrentHashMap.newKeySet();

    ConfigValues(Config config) {
        this.config = config;
    }

    ServiceSettings settings() {
        return ServiceSettings.of(this::read, () -> config.getPropertyNames().iterator());
    }

    private Optional<String> read(String name) {
        Optional<String> value = config.getOptionalValue(name, String.class);
        if (checked.add(name)) {
            for (String other : config.getPropertyNames()) {
                if (!other.equals(name) && ServiceSettings.areAlike(name, other) && isIgnored(other, name, value)) {
                    LOG.warning(() -> other + " has no effect. Write " + name);
                }
            }
        }
        return value;
    }

    /** A variable and the elements of a YAML list appear under other names, although they are correct. */
    private boolean isIgnored(String other, String name, Optional<String> effective) {
        boolean mayBeCorrect = asVariable(other.replaceFirst("\\[\\d+]$", "")).equalsIgnoreCase(asVariable(name));
        return !(mayBeCorrect && effective.isPresent()) && !resolved(other).equals(effective);
    }

    private static String asVariable(String name) {
        return name.replaceAll("\\W", "_");
    }

    /** Covers the attributes of the connector's channels, too. */
    void warnOfUnresolvedExpressions() {
        for (String name : config.getPropertyNames()) {
            if (isOurs(name) && isUnresolved(name)) {
                LOG.warning(() -> name + " has no effect, because its expression has no value."
                        + " Set the variable, or write ${NAME:} if it is optional");
            }
        }
    }

    private boolean isOurs(String name) {
        return name.matches("(?i)replicated[-_]?log[._].*")
                || name.startsWith("mp.messaging.")
                        && resolved(name.replaceFirst("[^.]+$", "connector")).equals(Optional.of("replicated-log"));
    }

    private boolean isUnresolved(String name) {
        try {
            ConfigValue found = config.getConfigValue(name);
            return found.getValue() == null && found.getRawValue() != null;
        } catch (NoSuchElementException | IllegalArgumentException e) { // an older implementation, or a cycle
            return true;
        }
    }

    private Optional<String> resolved(String name) {
        return isUnresolved(name) ? Optional.empty() : config.getOptionalValue(name, String.class);
    }
}
