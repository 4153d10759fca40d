package io.replicatedlog.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class OffsetRunTest {

    /** The flag, 5, and the differences 127, 128 and 2^14. */
    private static final byte[] STORED = HexFormat.of().parseHex("01" + "05" + "7f" + "8001" + "808001");

    @Test
    void shouldKeepTheStoredFormat() {
        OffsetRun read = OffsetRun.decode(STORED);

        assertThat(OffsetRun.of(4, true, 131).with(259).with(16_643).encode()).isEqualTo(STORED);
        assertThat(read.between(0, Long.MAX_VALUE)).containsExactly(131, 259, 16_643);
        assertThat(new long[] {read.before(), read.first(), read.last(), read.size()})
                .containsExactly(4, 131, 16_643, 3);
    }
}
