package io.replicatedlog.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.rulebook.Rule;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetentionSettingTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1s      | '' | 1000
            ' 30d ' | '' | 2592000000
            1mo     | '' | 2678400000
            24h     | 1d | 86400000
            """)
    void shouldReadTheAge(String age, String keep, long expectedMs) {
        assertThat(read(age, keep).rules().of(Rule.Kind.RETENTION))
                .map(Rule::amount)
                .containsExactly(expectedMs);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            30      | ''      | with a unit
            6M      | ''      | with a unit
            0       | ''      | above zero
            0d      | ''      | above zero
            -1d     | ''      | above zero
            forever | ''      | leave it unset
            6m      | ''      | write 6mo for months, or 360s
            23h     | 1d      | at least 1d, because of replicatedlog.keep=1d
            7y      | forever | no value, because of replicatedlog.keep=forever
            """)
    void shouldRejectAnAmbiguousOrConflictingAge(String age, String keep, String advice) {
        assertThatThrownBy(() -> read(age, keep))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("replicatedlog.retention is \"" + age + "\"")
                .hasMessageContaining(advice);
    }

    @ParameterizedTest
    @CsvSource({
        "replicatedlog.retention-ms, 3600000, with a unit in replicatedlog.retention",
        "replicatedlog.record-version, 3, remove it from every member"
    })
    void shouldStopForARemovedSettingAndNameTheStep(String name, String value, String step) {
        Map<String, String> values = Map.of(name, value, "replicatedlog.retention", "1h");

        assertThatThrownBy(
                        new NodeConfigReader(any -> Optional.ofNullable(values.get(any)), 1 << 30, type -> false)::read)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(name, "was removed", step);
    }

    @ParameterizedTest
    @CsvSource({"replicatedlog.retention, 30d", "replicatedlog.retention-bytes, 5000000"})
    void shouldDeleteProtectedEntriesOnlyFromAStatedAge(String name, String value) {
        Map<String, String> values = new HashMap<>(Map.of(name, value, "replicatedlog.protect", "audit-*"));
        Supplier<StorageConfig> read =
                () -> new NodeConfigReader(any -> Optional.ofNullable(values.get(any)), 1 << 30, type -> false)
                        .read()
                        .storage();

        assertThatThrownBy(read::get)
                .hasMessageContainingAll("audit-*", "retention also deletes", "replicatedlog.keep");
        values.put("replicatedlog.keep", "30d");
        assertThat(read.get().rules().rules()).hasSize(3);
    }

    private static StorageConfig read(String age, String keep) {
        Map<String, String> values = Map.of("replicatedlog.retention", age, "replicatedlog.keep", keep);
        return new NodeConfigReader(name -> Optional.ofNullable(values.get(name)), 1 << 30, type -> false)
                .read()
                .storage();
    }
}
