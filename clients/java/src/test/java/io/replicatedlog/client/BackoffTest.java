package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.internal.threads.Backoff;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {

    @ParameterizedTest
    @CsvSource({"0, 50", "1, 100", "5, 1600", "6, 2000", "64, 2000", "2147483647, 2000"})
    void shouldDoubleUpToItsLimit(int doublings, long ms) {
        assertThat(new Backoff(50, 2_000).ms(doublings)).isEqualTo(ms);
    }
}
