package io.replicatedlog.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.runtime.LogLines;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

/** {@code FirewallBetweenNodesIT} has the platform's own client. */
class IdleConnectionsTest {

    private final IdleConnections idle = new IdleConnections();

    /** Has the methods of the platform's client, engine and pool. */
    private static final class Client {
        final List<Long> closedAfterMs = new ArrayList<>();

        public Client httpEngine() {
            return this;
        }

        public Client getHttpClient() {
            return this;
        }

        public Client getConnectionManager() {
            return this;
        }

        public void closeIdleConnections(long time, TimeUnit unit) {
            closedAfterMs.add(unit.toMillis(time));
        }
    }

    @Test
    void shouldCloseIdleConnectionsBeforeEachCall() {
        Client client = new Client();

        idle.closeIn(client);
        idle.closeIn(client);

        assertThat(client.closedAfterMs).containsExactly(5_000L, 5_000L);
    }

    @Test
    void shouldWarnOnceAndFailNoCallOnAnotherPlatform() {
        try (LogLines lines = new LogLines(IdleConnections.class)) {
            idle.closeIn("another client");
            idle.closeIn("another client");

            assertThat(lines.at(Level.WARNING)).singleElement().asString().contains("firewall");
        }
    }
}
