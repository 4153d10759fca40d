package io.replicatedlog.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.NodeConfigReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
        "REPLICATEDLOG_PROTECTED, REPLICATEDLOG_PROTECT",
        "REPLICATEDLOG_PROTECTED_STREAMS, REPLICATEDLOG_PROTECT",
        "REPLICATED_LOG_PROTECT, REPLICATEDLOG_PROTECT",
        "REPLICATDLOG_PROTECT, REPLICATEDLOG_PROTECT",
        "REPLICATEDLOG_KEPE, REPLICATEDLOG_KEEP",
        "REPLICATEDLOG_KEEP_FOR, REPLICATEDLOG_KEEP",
        "REPLICATEDLOG_EXPIRATION, REPLICATEDLOG_EXPIRE",
        "REPLICATEDLOG_CLIENT_AUTHENTICATION, CLIENT_AUTHENTICATION",
        "REPLICATEDLOG_HTTP_PORT, HTTP_PORT",
        "CLIENT_AUTHENTIFICATION, CLIENT_AUTHENTICATION",
        "MP_JWT_VERIFY_AUDIENCE, MP_JWT_VERIFY_AUDIENCES",
        "SECONDARY_URL, SECONDARY_URLS"
    })
    void shouldRejectACloseNameAndSuggestTheNearest(String given, String suggested) {
        assertThatThrownBy(() -> warnings(given))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith(given + " is not a setting; did you mean " + suggested + "?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REPLICATEDLOG_RETENTION",
                "REPLICATEDLOG_NODES_SERVICE_PORT_HTTP",
                "REPLICATEDLOG_OUTBOX_KEEP",
                "REPLICATEDLOG_CONSUMER_BILLING_LEASE_MS",
                "HTTPS_PROXY",
                "SSL_KEY_FILE",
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
    void shouldNameAnEnvironmentVariableAsItWasWritten() {
        assertThatThrownBy(() ->
                        MisspelledSettings.check(List.of("replicatedlog.quorums", "REPLICATEDLOG_QUORUMS"), known()))
                .hasMessageStartingWith("REPLICATEDLOG_QUORUMS is not a setting; did you mean REPLICATEDLOG_QUORUM?");
    }

    @Test
    void shouldAcceptThePortOfAServiceOfKubernetes() {
        assertThat(MisspelledSettings.check(
                        List.of("REPLICATEDLOG_NODES_PORT", "REPLICATEDLOG_NODES_SERVICE_HOST"), known()))
                .isEmpty();
    }

    /** A shell that runs commands, or a consumer's program, may start a node too. */
    @Test
    void shouldStopForNoVariableOfTheManual() throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                Pattern.compile("\\b[A-Z]+(_[A-Z0-9]+)+\\b")
                        .matcher(Files.readString(page))
                        .results()
                        .forEach(name -> names.add(name.group()));
            }
        }

        assertThat(names).contains("REPLICATEDLOG_TOKEN_FILE", "REPLICATEDLOG_OFFSET", "MP_JWT_TOKEN_COOKIE");
        assertThatCode(() -> MisspelledSettings.check(names, known())).doesNotThrowAnyException();
    }

    @Test
    void shouldKnowEverySetting() {
        assertThat(known()).hasSizeGreaterThan(40).contains("replicatedlog.max-wait-ms", "SECONDARY_URLS");
    }

    private static List<String> warnings(String given) {
        return MisspelledSettings.check(List.of(given), known());
    }

    private static Set<String> known() {
        NodeConfigReader reader = new NodeConfigReader(name -> Optional.empty(), 1 << 30, type -> false);
        reader.read();
        return reader.names();
    }
}
