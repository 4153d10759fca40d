package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimpleAppendTest {

    @Test
    void shouldReadAMessageAndItsOptions() {
        assertThat(read("{\"w\" : 2 ,\"message\":\"a\",\"timeoutMs\":50}"))
                .contains(new SimpleAppend("a", "", ",\"w\":2,\"timeoutMs\":50"));
        assertThat(read("{\"message\":\"\",\"w\":\"all\"}")).contains(new SimpleAppend("", "", ",\"w\":\"all\""));
    }

    /** The primary refuses these bodies with a reason, or accepts them unchanged. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"messages\":[\"a\"]}",
                "{\"w\":2}",
                "{}",
                "{\"message\":\"a\",\"message\":\"b\"}",
                "{\"message\":7}",
                "{\"message\":\"too long for it\"}",
                "{\"message\":\"\\ud800\"}",
                "{\"message\":\"a\",\"w\":\"some\"}",
                "{\"message\":\"a\",\"w\":[1]}",
                "{\"message\":\"a\",\"to\":1}",
                "\"a\"",
                "{\"message\":\"a\"} {}",
                ""
            })
    void shouldLeaveOtherBodiesToThePrimary(String body) {
        assertThat(read(body)).isEmpty();
    }

    @Test
    void shouldWriteTheBodyOfAnAppendOfSeveralMessages() {
        List<String> messages = List.of("a\"\\\n\u0001", "\u00e4\ud83d\ude00");

        assertThat(SimpleAppend.body(messages.stream()
                        .map(message -> new SimpleAppend(message, "", ",\"w\":2"))
                        .toList()))
                .isEqualTo("{\"messages\":[\"a\\\"\\\\\\n\\u0001\",\"\u00e4\ud83d\ude00\"],\"w\":2}");
        for (String message : messages) {
            SimpleAppend append = new SimpleAppend(message, "orders", "");
            assertThat(read(SimpleAppend.body(List.of(append)))).contains(append);
        }
    }

    private static Optional<SimpleAppend> read(String body) {
        return SimpleAppend.read(body.getBytes(UTF_8), 10, "");
    }
}
