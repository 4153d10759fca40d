package io.replicatedlog.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.settings.NodeConfigReader;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MisspelledSettingsTest {

    @ParameterizedTest
    @CsvSource({
        "REPLICATEDLOG_RETENTION_BYTE, REPLICATEDLOG_RETENTION_BYTES",
        "replicatedlog.retention-byte, replicatedlog.retention-bytes",
        "REPLICATEDLOG_MAX_MESSAGE_SIZE, REPLICATEDLOG_MAX_MESSAGE_BYTES",
        "HEALTHCHECK_PERIOD_MILLISECONDS, HEALTHCHECK_PERIOD_MILLISECOND",
        "SECONDARY_URL, SECONDARY_URLS"
    })
    void shouldSuggestTheNearestName(String given, String suggested) {
        assertThat(warnings(given))
                .containsExactly("Unknown setting " + given + " has no effect; did you mean " + suggested + "?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REPLICATEDLOG_RETENTION",
                "REPLICATEDLOG_RETENTION",
                "REPLICATEDLOG_RETENTION_BYTES",
                "replicatedlog.retention-bytes",
                "REPLICATEDLOG_TESTING_API_ENABLED",
                "REPLICATEDLOG_CLIENT_NODES",
                "REPLICATEDLOG_DEV_HOST",
                "REPLICATEDLOG_PORT_8080_TCP_ADDR",
                "REPLICATEDLOG_SERVICE_HOST",
                "REPLICATED_LOG_SERVICE_HOST",
                "HTTPS_PORT",
                "HTTP_PROXY",
                "TLS_KEY_STORE",
                "PATH"
            })
    void shouldAcceptSettingsAndOtherVariables(String given) {
        assertThat(warnings(given)).isEmpty();
    }

    @Test
    void shouldSuggestNoUnrelatedName() {
        assertThat(warnings("REPLICATEDLOG_WARM_UP"))
                .containsExactly("Unknown setting REPLICATEDLOG_WARM_UP has no effect");
    }

    @Test
    void shouldWarnOnceOfAnEnvironmentVariable() {
        assertThat(MisspelledSettings.warnings(List.of("replicatedlog.quorums", "REPLICATEDLOG_QUORUMS"), known()))
                .containsExactly(
                        "Unknown setting REPLICATEDLOG_QUORUMS has no effect; did you mean REPLICATEDLOG_QUORUM?");
    }

    @Test
    void shouldKnowEverySetting() {
        assertThat(known()).hasSizeGreaterThan(40).contains("replicatedlog.max-wait-ms", "SECONDARY_URLS");
    }

    private static List<String> warnings(String given) {
        return MisspelledSettings.warnings(List.of(given), known());
    }

    private static Set<String> known() {
        NodeConfigReader reader = new NodeConfigReader(name -> Optional.empty(), 1 << 30, type -> false);
        reader.read();
        return reader.names();
    }
}
