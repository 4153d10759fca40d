package io.replicatedlog.consumers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConsumerMessagesTest {

    @Test
    void shouldAcceptEveryPositionThatClientsCanRead() throws IOException {
        assertThat(PositionsFile.lines().filter(line -> !line.verdict().startsWith("invalid")))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(ConsumerMessages.fault(
                                "consumer:c", line.message().getBytes(UTF_8)))
                        .isEmpty());
    }

    @Test
    void shouldNameTheStreamAndTheFault() {
        assertThat(ConsumerMessages.fault("consumer:c", "{\"streams\":\"a\"}".getBytes(UTF_8))
                        .orElseThrow())
                .contains("consumer:c is reserved", "\"next\" is missing", "another name");
    }
}
