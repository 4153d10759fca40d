package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupSourceTest {

    @ParameterizedTest
    @ValueSource(strings = {"secret", "secret\n", " secret\r\n", "\uFEFFsecret"})
    void shouldStripAToken(String token) {
        assertThat(BackupSource.of("http://node", token, true).token()).contains("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "http://node, 'a\nsecret', TOKEN",
        "http://name:secret@node, a, URL",
        "http://name:a secret@node, a, URL"
    })
    void shouldRefuseWithoutRepeatingASecret(String url, String token, String cause) {
        assertThatThrownBy(() -> BackupSource.of(url, token, true))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("secret");
    }
}
