package io.replicatedlog.client.consumer;

import io.replicatedlog.consumers.PositionsFile;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The server and the Java client agree with {@code clients/positions.txt}. */
class PositionsFileTest {

    private static final String LINES = "io.replicatedlog.consumers.PositionsFile#lines";

    @ParameterizedTest
    @MethodSource(LINES)
    void shouldGetItsVerdictFromTheServer(PositionsFile line) {
        line.assertOfServer();
    }

    @ParameterizedTest
    @MethodSource(LINES)
    void shouldGetItsVerdictFromTheClient(PositionsFile line) {
        try {
            StoredPosition position = StoredPosition.require(PositionsFile.OFFSET, line.message());
            line.assertValid(
                    position.isDeleted(),
                    List.of(
                            position.setbacks().aside(),
                            position.plan().closed(),
                            position.plan().retryOnly()));
        } catch (IllegalArgumentException e) {
            line.assertInvalid(e.getMessage());
        }
    }
}
