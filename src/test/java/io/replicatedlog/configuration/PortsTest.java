package io.replicatedlog.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.settings.ConfigurationException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PortsTest {

    @Test
    void shouldWaitWhileOnlyAConnectionHasThePort() throws IOException {
        CompletableFuture<Void> check;
        try (LogLines lines = new LogLines(Ports.class);
                Socket connection = new Socket()) {
            connection.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            check = CompletableFuture.runAsync(() -> check(connection.getLocalPort()), Thread.ofPlatform()::start);
            await().until(() -> !lines.all().isEmpty());
            assertThat(check).isNotDone();
        }

        assertThat(check).succeedsWithin(Duration.ofSeconds(20));
    }

    @Test
    void shouldRefuseThePortOfAListenerAtOnce() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> check(other.getLocalPort()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("HTTP_PORT");
        }
    }

    private static void check(int port) {
        Map<String, String> settings = Map.of("HTTP_HOST", "127.0.0.1", "HTTP_PORT", Integer.toString(port));
        Ports.check(name -> Optional.ofNullable(settings.get(name)), false);
    }
}
