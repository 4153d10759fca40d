package io.replicatedlog.primary;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WriteQuorumTest {

    @ParameterizedTest
    @CsvSource({"1,1", "2,2", "3,2", "4,3", "5,3", "6,4", "7,4"})
    void shouldParseMajorityAndAll(int nodes, int majority) {
        assertThat(WriteQuorum.named("majority", nodes)).contains(new WriteQuorum(majority, true));
        assertThat(WriteQuorum.named("all", nodes)).contains(new WriteQuorum(nodes));
        assertThat(WriteQuorum.parse("majority", nodes)).contains(new WriteQuorum(majority, true));
        assertThat(WriteQuorum.parse("all", nodes)).contains(new WriteQuorum(nodes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "most", "ALL", "Majority", " all", "2"})
    void shouldRefuseAnyOtherName(String name) {
        assertThat(WriteQuorum.named(name, 3)).isEmpty();
    }

    @Test
    void shouldAcceptEveryNumberUpToTheNumberOfNodes() {
        for (int nodes = 1; nodes <= 7; nodes++) {
            for (int w = 1; w <= nodes; w++) {
                assertThat(WriteQuorum.of(w, nodes)).contains(new WriteQuorum(w));
                assertThat(WriteQuorum.parse(String.valueOf(w), nodes)).contains(new WriteQuorum(w));
            }
            assertThat(WriteQuorum.parse(String.valueOf(nodes + 1), nodes)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, 4, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 40, (1L << 32) + 1, (1L << 32) + 2})
    void shouldRefuseAnyOtherNumber(long nodes) {
        assertThat(WriteQuorum.of(nodes, 3)).isEmpty();
        assertThat(WriteQuorum.parse(String.valueOf(nodes), 3)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "+2", "-2", "2.0", "2e0", " 2", "2 ", "0x2", "99999999999999999999", "\u0662"})
    void shouldRefuseATextThatIsNoPlainNumber(String text) {
        assertThat(WriteQuorum.parse(text, 3)).isEmpty();
    }
}
