package io.replicatedlog.reading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextOutputTest {

    private int largestWrite;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream() {
        @Override
        public void write(byte[] piece, int from, int length) {
            largestWrite = Math.max(largestWrite, length);
            super.write(piece, from, length);
        }
    };

    /** With one of the two beginnings, a piece would end between the halves of a character. */
    @ParameterizedTest
    @ValueSource(strings = {"", "x"})
    void shouldWriteALargeTextInSmallPiecesAndSplitNoCharacter(String beginning) throws IOException {
        String text = beginning + "😀".repeat(250_000);

        new TextOutput(bytes).append(text).append(17).quote(text + "\"\n").flush();

        assertThat(bytes.toString(UTF_8)).isEqualTo(text + "17\"" + text + "\\\"\\n\"");
        assertThat(largestWrite).isLessThan(64 << 10);
    }
}
