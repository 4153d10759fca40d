package io.replicatedlog.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextEncodingTest {

    @ParameterizedTest
    @CsvSource({"UTF-8, 3, 3", "UTF-16LE, 2, 0", "UTF-16BE, 2, 0", "UTF-32LE, 4, 0", "UTF-32BE, 4, 0"})
    void shouldReadTheCharsetOfAMark(Charset charset, int markBytes, int utf8MarkBytes)
            throws CharacterCodingException {
        byte[] joined = "\uFEFFZoë\n\uFEFFb".getBytes(charset);

        assertThat(TextEncoding.of("\uFEFF".getBytes(charset))).isEqualTo(new TextEncoding(charset, markBytes));
        assertThat(TextEncoding.of(joined).utf8MarkBytes()).isEqualTo(utf8MarkBytes);
        assertThat(TextEncoding.decode(joined)).isEqualTo("Zoë\nb");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "\0\0", "\uFEC0"})
    void shouldTakeTextWithoutAMarkForUtf8(String text) {
        assertThat(TextEncoding.of(text.getBytes(UTF_8))).isEqualTo(new TextEncoding(UTF_8, 0));
    }

    @Test
    void shouldReplaceInvalidBytesOnlyOnRequest() {
        byte[] latin = "Zoë!".getBytes(ISO_8859_1);

        assertThatThrownBy(() -> TextEncoding.decode(latin)).isInstanceOf(CharacterCodingException.class);
        assertThat(TextEncoding.decodeLeniently(latin)).isEqualTo("Zo\uFFFD!");
    }
}
