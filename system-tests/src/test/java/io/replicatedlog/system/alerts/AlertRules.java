package io.replicatedlog.system.alerts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.yaml.snakeyaml.Yaml;

/** The shipped alert rules. */
final class AlertRules {

    static final String PREFIX = "ReplicatedLog";

    private AlertRules() {}

    /** By the name of the alert, without its prefix. */
    static Map<String, Map<String, Object>> shipped() {
        try {
            Map<String, List<Map<String, List<Map<String, Object>>>>> file =
                    new Yaml().load(Files.readString(Path.of("monitoring", "alerts.yaml")));
            Map<String, Map<String, Object>> rules = new TreeMap<>();
            file.get("groups").stream()
                    .flatMap(group -> group.get("rules").stream())
                    .forEach(rule -> rules.put(rule.get("alert").toString().replace(PREFIX, ""), rule));
            return rules;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
