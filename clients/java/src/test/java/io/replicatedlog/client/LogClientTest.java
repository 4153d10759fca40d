package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings and the end of a client. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class LogClientTest {

    private HttpNode node;

    @BeforeEach
    void startNode() throws IOException {
        node = new HttpNode();
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:8080",
                "ftp://localhost",
                "http:///path",
                "http://a b",
                "//localhost",
                "http://localhost?a"
            })
    void shouldRejectInvalidUrls(String url) {
        assertThatThrownBy(() -> LogClient.of(url)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"abc", "abc\n", " abc\t\r\n", "\uFEFFabc"})
    void shouldSendTheTokenWithEachRequest(String token) {
        assertThat(authorization(token)).isEqualTo("Bearer abc");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "\n"})
    void shouldSendNoHeaderWithoutAToken(String token) {
        assertThat(authorization(token)).isNull();
    }

    private String authorization(String token) {
        CompletableFuture<String> sent = new CompletableFuture<>();
        node.answer("/api/v1/cluster", exchange -> {
            sent.complete(exchange.getRequestHeaders().getFirst("Authorization"));
            HttpNode.send(exchange, 200, "{\"role\":\"PRIMARY\"}");
        });

        try (LogClient client =
                LogClient.builder(node.url() + "/").token(() -> token).build()) {
            assertThat(client.cluster().toCompletableFuture().join().getString("role"))
                    .isEqualTo("PRIMARY");
        }

        return sent.join();
    }

    /** Proxies of CDI override the methods in the same way. */
    @Test
    void shouldLetMocksOverrideItsMethods() {
        LogClient mock = new LogClient() {
            @Override
            public CompletionStage<Appended> append(String message) {
                return CompletableFuture.completedFuture(new Appended(17, 1, 1));
            }
        };

        assertThat(mock.append("a").toCompletableFuture().join().offset()).isEqualTo(17);
    }

    @Test
    void shouldFailPendingRequestsWhenClosed() throws InterruptedException {
        CountDownLatch requests = new CountDownLatch(2);
        node.answer("/", exchange -> {
            requests.countDown();
            node.awaitClose();
        });
        LogClient client = LogClient.builder(node.url())
                .closeTimeout(Duration.ofMillis(100))
                .build();
        CompletionStage<?> append = client.append("a");
        CompletionStage<?> read = client.cluster();
        requests.await();

        client.close();

        assertThat(failure(append)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failure(read)).isInstanceOf(UnavailableException.class);
        assertThat(failure(client.append("b"))).isInstanceOf(UnavailableException.class);
        assertThat(failure(client.cluster())).isInstanceOf(UnavailableException.class);
    }

    private static Throwable failure(CompletionStage<?> stage) {
        assertThat(stage.toCompletableFuture()).isCompletedExceptionally();
        Throwable thrown =
                stage.handle((value, failure) -> failure).toCompletableFuture().join();
        return thrown instanceof CompletionException ? thrown.getCause() : thrown;
    }

    /** Otherwise the threads would keep the classes of the application in memory, and delay build tools. */
    @Test
    void shouldStopItsThreadsAndConnectionsWhenClosed() throws Exception {
        ThreadGroup group = new ThreadGroup("application");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<LogClient> built = new FutureTask<>(() -> {
                LogClient client = LogClient.of("http://127.0.0.1:" + server.getLocalPort());
                client.cluster().toCompletableFuture().join();
                return client;
            });
            new Thread(group, built).start();
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(5_000);
                assertThat(connection.getInputStream().read()).isEqualTo('G');
                connection.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}".getBytes(US_ASCII));

                built.get().close();

                assertThat(connection.getInputStream().readAllBytes())
                        .as("the request, up to the end of the connection")
                        .isNotEmpty();
            }
            await().atMost(Duration.ofSeconds(5)).until(() -> group.activeCount() == 0);
            Reference.reachabilityFence(built); // the garbage collector would stop the HTTP client, too
        }
    }
}
