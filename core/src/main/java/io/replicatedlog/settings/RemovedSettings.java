package io.replicatedlog.settings;

import java.util.Map;
import java.util.TreeMap;

/** Settings that stop a node, because ignoring them would change what it stores. */
final class RemovedSettings {

    /** By setting, what the operator must do. */
    private static final Map<String, String> STEPS = new TreeMap<>(Map.of(
            "replicatedlog.retention-ms",
            "give the same age with a unit in replicatedlog.retention, such as 3600s or 30d",
            "replicatedlog.record-version",
            "nodes always write the newest version of records, so remove it from every member"));

    private RemovedSettings() {}

    /** @throws ConfigurationException if one of them has a value */
    static void reject(Settings settings) {
        STEPS.forEach((name, step) -> settings.get(name).ifPresent(value -> {
            throw new ConfigurationException(name, value, "unset, because this setting was removed; " + step);
        }));
    }
}
