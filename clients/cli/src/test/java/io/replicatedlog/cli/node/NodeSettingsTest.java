package io.replicatedlog.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSettingsTest {

    @TempDir
    private Path folder;

    @Test
    void shouldStartPathsAtTheDirectoryAndLetTheEnvironmentOverride() throws IOException {
        Files.writeString(folder.resolve(NodeSettings.FILE), """
                TLS=on
                HTTPS_PORT=1
                TLS_KEY_FILE=node.key
                LOG_DIR=logs
                VARIABLE_SOURCE_DIRS=a:/b
                MP_JWT_VERIFY_PUBLICKEY_LOCATION=https://issuer/keys
                """);

        assertThat(NodeSettings.environment(folder.toString(), Map.of("TLS", "", "HTTPS_PORT", "2", "LOG_DIR", "mine")))
                .isEqualTo(Map.of(
                        "TLS", "on",
                        "HTTPS_PORT", "2",
                        "TLS_KEY_FILE", folder + "/node.key",
                        "LOG_DIR", "mine",
                        "VARIABLE_SOURCE_DIRS", folder + "/a:/b",
                        "MP_JWT_VERIFY_PUBLICKEY_LOCATION", "https://issuer/keys"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadAFileAsEditorsWriteIt(String encoding) throws IOException {
        String text = "\uFEFFA=on \r\n\r\n# B=1\r\nexport C=\"x y\"\r\nD = 'é=#$'";
        Files.writeString(folder.resolve(NodeSettings.FILE), text, Charset.forName(encoding));

        assertThat(NodeSettings.read(folder)).isEqualTo(Map.of("A", "on", "C", "x y", "D", "é=#$"));
    }

    @ParameterizedTest
    @CsvSource({"'', has no settings", "hush, Line 1 of", "replicatedlog.cluster-secret=hush, Line 1 of"})
    void shouldRefuseAFileWithoutShowingIt(String text, String cause) throws IOException {
        Files.writeString(folder.resolve(NodeSettings.FILE), text);

        assertThatThrownBy(() -> NodeSettings.read(folder))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hush");
    }
}
