package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.json.MessageJson;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageJsonTest {

    private static final int MAX_BYTES = 1_000;

    /** Characters of one to four bytes, and characters that need an escape sequence. */
    private static final String[] PARTS = {"a", "?", "\"", "\\", "\n", "\u0000", "\u001f", "\u007f", "é", "€", "😀"};

    @Test
    void shouldEncodeTextThatAParserReadsUnchanged() {
        Random random = new Random(20);
        for (int i = 0; i < 2_000; i++) {
            StringBuilder text = new StringBuilder();
            for (int length = random.nextInt(20); length > 0; length--) {
                text.append(PARTS[random.nextInt(PARTS.length)]);
            }
            String json = new String(MessageJson.of(text.toString(), MAX_BYTES), UTF_8);

            assertThat(ClientJson.object("{\"message\":\"" + json + "\"}").getString("message"))
                    .isEqualTo(text.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\uD800", "a\uDC00", "\uD800\uD800\uDC00", "\uDC00\uD800", "is \uD83D? it"})
    void shouldRejectUnpairedSurrogates(String text) {
        assertThatThrownBy(() -> MessageJson.of(text, MAX_BYTES))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("surrogate");
    }

    @Test
    void shouldRejectAMessageThatIsTooLargeInUtf8() {
        assertThat(MessageJson.of("é".repeat(MAX_BYTES / 2), MAX_BYTES)).hasSize(MAX_BYTES);
        assertThatThrownBy(() -> MessageJson.of("é".repeat(MAX_BYTES / 2) + "a", MAX_BYTES))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1000 bytes");
    }
}
