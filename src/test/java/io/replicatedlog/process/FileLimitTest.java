package io.replicatedlog.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The warning about a system limit below the server's number of connections. */
class FileLimitTest {

    @Test
    void shouldWarnIfTheSystemAllowsFewerFilesThanConnections() {
        assertThat(FileLimit.warning(25_000, 1_024, true).orElseThrow())
                .contains("HTTP_MAX_CONNECTIONS is 25000", "allows only 1024", "ulimit -n");
        assertThat(FileLimit.warning(25_000, 25_001, true)).isEmpty();
    }

    @Test
    void shouldSayThatConnectionsAreCapped() {
        assertThat(FileLimit.warning(384, 384, true).orElseThrow()).contains("is 384, the most", "ulimit -n");
    }

    @Test
    void shouldWarnOfAnAmpleCapOnlyIfTheOperatorAskedForMore() {
        assertThat(FileLimit.warning(8_238, 8_238, true)).isEmpty();
        assertThat(FileLimit.warning(8_238, 8_238, false)).isPresent();
    }
}
