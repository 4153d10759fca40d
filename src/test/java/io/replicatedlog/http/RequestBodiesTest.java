package io.replicatedlog.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestBodiesTest {

    /** Nodes copy entries that were allowed when they were appended. */
    @Test
    void shouldFitEveryStoredRecordInACallBetweenNodes() {
        Map<String, String> values = Map.of("replicatedlog.max-message-bytes", "1000");
        NodeConfig config =
                new NodeConfigReader(name -> Optional.ofNullable(values.get(name)), 1 << 30, type -> false).read();

        assertThat(RequestBodies.callBytes(config.bounds()))
                .isGreaterThan(NodeConfig.MAX_MESSAGE_BYTES + RecordFormat.MAX_LABEL_BYTES + 100_000);
    }
}
