package io.replicatedlog.settings;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code docs/reference/configuration.md} has every setting of a node, with the defaults and limits of the code. */
class ConfigurationPageTest {

    private static final long HEAP_BYTES = 512 << 20;

    /** A setting, its default (a literal value, or text for one that depends on others), and the allowed values. */
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `([A-Za-z_.-]+)` \\| (?:`([^`]*)`)?[^|]*\\| ([^|]*) \\| [^|]+ \\|$");

    record Row(String name, Optional<String> byDefault, String allowed) {}

    static Stream<Row> rows() throws IOException {
        return ROW.matcher(Files.readString(Path.of("docs/reference/configuration.md")))
                .results()
                .map(row -> new Row(row.group(1), Optional.ofNullable(row.group(2)), row.group(3)));
    }

    @Test
    void shouldHaveEverySettingThatANodeReads() throws IOException {
        NodeConfigReader reader = reader(Map.of());
        reader.read();
        String page = Files.readString(Path.of("docs/reference/configuration.md"));

        assertThat(reader.names())
                .filteredOn(name -> !name.equals("replicatedlog.tls") && !name.equals("replicatedlog.telemetry"))
                .allMatch(name -> page.contains("`" + name + "`"));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldHaveTheDefaultsOfTheCode(Row row) {
        Map<String, String> explicit = row.byDefault().stream().collect(toMap(value -> row.name(), value -> value));

        assertThat(reader(explicit).read()).isEqualTo(reader(Map.of()).read());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldHaveTheLimitsOfTheCode(Row row) {
        Matcher range = Pattern.compile("(\\d+) to (\\d+)").matcher(row.allowed());
        if (range.matches()) {
            assertThatThrownBy(() -> reader(Map.of(row.name(), "wrong")).read())
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("from " + range.group(1) + " to " + range.group(2));
        }
    }

    private static NodeConfigReader reader(Map<String, String> configured) {
        return new NodeConfigReader(name -> Optional.ofNullable(configured.get(name)), HEAP_BYTES, type -> false);
    }
}
