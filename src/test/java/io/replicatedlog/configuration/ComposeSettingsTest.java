package io.replicatedlog.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Compose silently ignores a variable that its file does not list, so the files must list the whole configuration reference. */
class ComposeSettingsTest {

    /** The image and the files decide these. */
    private static final Set<String> FIXED = Set.of(
            "REPLICATEDLOG_NODES",
            "REPLICATEDLOG_OTHER_SITE",
            "REPLICATEDLOG_ADVERTISED_URL",
            "HTTP_PORT",
            "HTTPS_PORT",
            "HTTP_HOST",
            "TLS",
            "REPLICATEDLOG_DATA_DIRECTORY",
            "REPLICATEDLOG_CLUSTER_SECRET",
            "WLP_OUTPUT_DIR",
            "LOG_DIR",
            "WLP_JAR_EXTRACT_ROOT",
            "WLP_SKIP_BOOTSTRAP_AGENT",
            "UPDATE_TRIGGER");

    /** A variable that is left over in a shell must not open a secure cluster. */
    private static final Set<String> OF_ACCESS = Set.of(
            "CLIENT_AUTHENTICATION",
            "REPLICATEDLOG_ROLES_CLAIM",
            "REPLICATEDLOG_SUBJECT_ROLES",
            "REPLICATEDLOG_REVOKED_FILE",
            "REPLICATEDLOG_TESTING_API_ENABLED");

    @ParameterizedTest
    @ValueSource(strings = {"node1", "node2", "node3"})
    void shouldPassEverySettingOn(String node) throws IOException {
        List<String> documented = Files.readAllLines(Path.of("docs/reference/configuration.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .flatMap(row ->
                        Stream.of(row.split("\\|")[1].replaceAll("[` ]", "").split(",")))
                .map(name -> name.toUpperCase(Locale.ROOT).replaceAll("\\W", "_"))
                .filter(name -> !FIXED.contains(name))
                .toList();

        assertThat(documented).contains("REPLICATEDLOG_RETENTION", "LOG_LEVEL");
        assertThat(passed("compose.yaml", node)).containsAll(documented);
        assertThat(passed("compose.secure.yaml", node))
                .containsAll(documented.stream()
                        .filter(name -> !OF_ACCESS.contains(name))
                        .toList())
                .doesNotContainAnyElementsOf(OF_ACCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node4", "node5", "node6"})
    void shouldPassTheSameSettingsToTheStandbySite(String node) throws IOException {
        assertThat(passed("compose.standby.yaml", node))
                .containsExactlyInAnyOrderElementsOf(passed("compose.yaml", "node1").stream()
                        .filter(name -> !"REPLICATEDLOG_CREATE_LOG".equals(name))
                        .toList());
    }

    /** Otherwise the node would start, and silently store something else than the operator has asked for. */
    @ParameterizedTest
    @ValueSource(strings = {"compose.yaml", "compose.secure.yaml"})
    void shouldPassOnTheRemovedSettingsThatStopANode(String file) throws IOException {
        assertThat(passed(file, "node1")).contains("REPLICATEDLOG_RETENTION_MS", "REPLICATEDLOG_RECORD_VERSION");
    }

    private static List<String> passed(String file, String node) throws IOException {
        Map<String, Map<String, Map<String, Map<String, String>>>> compose =
                new Yaml().load(Files.readString(Path.of(file)));
        return compose.get("services").get(node).get("environment").entrySet().stream()
                .filter(variable ->
                        variable.getValue() == null || variable.getValue().startsWith("${" + variable.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
