package io.replicatedlog.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.NodeTimes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FramesTest {

    private static final Acknowledgement FULL =
            new Acknowledgement(new UUID(1, 2), 3, 4, Optional.of(new Members.Version(5, 6)), NodeTimes.NONE);

    private static final Acknowledgement TIMED = FULL.with(new NodeTimes(7, 8));

    /** Nodes of different releases share this format. */
    @Test
    void shouldWriteTheDocumentedBytes() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        Frames.write(out, Frames.of(TIMED));

        assertThat(HexFormat.of().formatHex(out.toByteArray()))
                .isEqualTo("00000042" + "%016x".repeat(6).formatted(1, 2, 3, 4, 5, 6) + "0003"
                        + "%08x".repeat(4).formatted(7, 8, 0, -1));
    }

    @Test
    void shouldKeepEveryPartOfAnAcknowledgement() throws IOException {
        for (Acknowledgement answer : new Acknowledgement[] {
            FULL,
            TIMED,
            new Acknowledgement(new UUID(-1, -2), Long.MAX_VALUE, 0),
            new Acknowledgement(new UUID(1, 2), 0, 0, Optional.of(Members.Version.NONE))
        }) {
            assertThat(Frames.acknowledgement(Frames.of(answer))).isEqualTo(answer);
        }
    }

    @Test
    void shouldIgnoreWhatALaterReleaseAdds() throws IOException {
        assertThat(Frames.acknowledgement(Arrays.copyOf(Frames.of(TIMED), 80))).isEqualTo(TIMED);
    }

    @Test
    void shouldRefuseAShortAcknowledgement() {
        assertThatIOException().isThrownBy(() -> Frames.acknowledgement(new byte[65]));
    }

    /** The last one is the start of a proxy's page: {@code <htm}. */
    @ParameterizedTest
    @ValueSource(ints = {-1, Frames.MAX_BYTES + 1, 0x3c68746d})
    void shouldRefuseALengthBeforeItAllocates(int length) {
        byte[] frame = ByteBuffer.allocate(4).putInt(length).array();

        assertThatIOException()
                .isThrownBy(() -> Frames.read(new ByteArrayInputStream(frame)))
                .withMessageContaining("Invalid length");
    }
}
