package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppendOptionsTest {

    @Test
    void shouldKeepTheOtherOptions() {
        AppendOptions all = new AppendOptions()
                .w(WriteConcern.ALL)
                .key("payment-17")
                .since(3)
                .expectedEnd(9);

        assertThat(all.w()).isEqualTo(WriteConcern.ALL);
        assertThat(all.key()).isEqualTo("payment-17");
        assertThat(all.since()).hasValue(3);
        assertThat(all.expectedEnd()).hasValue(9);
        assertThat(all.expectedEmpty().key()).isEqualTo("payment-17");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "\"a\"", "ä", "a\n"})
    void shouldRejectInvalidKeys(String key) {
        assertThatThrownBy(() -> new AppendOptions().key(key)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new AppendOptions().key("k".repeat(201))).isInstanceOf(IllegalArgumentException.class);
    }
}
