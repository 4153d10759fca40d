package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PositionTest {

    @Test
    void shouldParseTheTextOfAPosition() {
        Position position = new Position(17, 1797907213720L);

        assertThat(Position.parse(position + "\r\n")).isEqualTo(position);
        assertThat(Position.parse(Position.START.toString())).isEqualTo(Position.START);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "17", "17@", "-1@0", "17@3@4", "17@99999999999999999999"})
    void shouldRejectInvalidText(String text) {
        assertThatThrownBy(() -> Position.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("17@3");
    }
}
