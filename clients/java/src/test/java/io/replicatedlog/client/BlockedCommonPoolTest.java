package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.internal.http.HttpTransport;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Reply;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client works while other code of the process blocks every thread of the common pool. */
class BlockedCommonPoolTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final NodeRequest READ = NodeRequest.read("/read");

    private final Semaphore unblocked = new Semaphore(0);
    private final int workers = ForkJoinPool.getCommonPoolParallelism();
    private HttpNode node;
    private HttpTransport transport;

    @BeforeEach
    void blockThePool() throws IOException, InterruptedException {
        node = new HttpNode();
        transport = transportTo(node.url());
        CountDownLatch blocked = new CountDownLatch(workers);
        for (int i = 0; i < workers; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                blocked.countDown();
                unblocked.acquireUninterruptibly();
            });
        }
        blocked.await();
    }

    @AfterEach
    void releaseThePool() {
        unblocked.release(workers);
        transport.close();
        node.close();
    }

    @Test
    void shouldReportARefusedConnection() {
        node.close();

        assertThat(transport.send(0, READ, () -> {}))
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(ConnectException.class);
    }

    @Test
    void shouldRetryAnAppendAsSoonAsItsConnectionBreaks() {
        AtomicBoolean hasBroken = new AtomicBoolean();
        node.answer("/api/v1/append", exchange -> {
            if (hasBroken.getAndSet(true)) {
                node.append(exchange);
            }
        });
        try (LogClient client = LogClient.builder(node.url())
                .answerTimeout(SOON.multipliedBy(3))
                .closeTimeout(Duration.ZERO)
                .build()) {
            assertThat(client.append("a")).succeedsWithin(SOON);
        }

        assertThat(node.log()).containsExactly("a");
    }

    @Test
    void shouldReportTheEndOfAnEventStream() {
        node.answer(READ.path(), exchange -> HttpNode.sendEntries(exchange, 0, 1));

        assertThat(transport.stream(0, READ, logId -> {}, BodySubscribers.discarding()))
                .succeedsWithin(SOON)
                .returns(200, Reply::status);
    }

    @Test
    void shouldCloseTheConnectionOfACancelledRequest() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            transport.close();
            transport = transportTo("http://127.0.0.1:" + silent.getLocalPort());
            CompletableFuture<Reply> sent = transport.send(0, READ, () -> {});
            try (Socket connection = silent.accept()) {
                connection.setSoTimeout((int) SOON.toMillis());
                assertThat(connection.getInputStream().readNBytes(3)).asString().isEqualTo("GET");

                sent.cancel(true);

                assertThat(connection.getInputStream().readAllBytes())
                        .asString()
                        .endsWith("\r\n\r\n");
            }
        }
    }

    private static HttpTransport transportTo(String url) {
        return new HttpTransport(HttpClient::newHttpClient, List.of(url), null);
    }
}
