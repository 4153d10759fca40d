package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import io.replicatedlog.client.internal.http.HttpTransport;
import io.replicatedlog.client.internal.http.NodeRequest;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Appends over HTTP. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class LogClientAppendTest {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpNode node;

    @BeforeEach
    void startNode() throws IOException {
        node = new HttpNode();
        node.acceptAppends();
    }

    @AfterEach
    void stopNode() {
        node.close();
        threads.shutdownNow();
    }

    @Test
    void shouldReturnTheOffsetsOfConcurrentAppends() {
        int writers = 8;
        int each = 3_000;
        try (LogClient client = LogClient.of(node.url())) {
            List<CompletableFuture<List<Long>>> offsets = IntStream.range(0, writers)
                    .mapToObj(writer -> CompletableFuture.supplyAsync(
                            () -> IntStream.range(0, each)
                                    .mapToObj(
                                            i -> client.append(writer + " " + i).toCompletableFuture())
                                    .toList()
                                    .stream()
                                    .map(stage -> stage.join().offset())
                                    .toList(),
                            threads))
                    .toList();
            offsets.forEach(CompletableFuture::join);

            List<String> log = node.log();
            for (int writer = 0; writer < writers; writer++) {
                List<Long> own = offsets.get(writer).join();
                assertThat(own).isSorted();
                for (int i = 0; i < each; i++) {
                    assertThat(log.get(own.get(i).intValue())).isEqualTo(writer + " " + i);
                }
            }
        }
        assertThat(node.log()).hasSize(writers * each);
    }

    /** The only thread of the executor is blocked. */
    @Test
    void shouldAppendWhileTheExecutorIsBlocked() {
        ExecutorService application = Executors.newSingleThreadExecutor();
        application.execute(node::awaitClose);
        try (LogClient client = LogClient.builder(node.url())
                        .executor(application)
                        .closeTimeout(Duration.ZERO)
                        .build();
                LogClient impatient = LogClient.builder(node.url())
                        .executor(application)
                        .closeTimeout(Duration.ZERO)
                        .timeout(Duration.ofMillis(500))
                        .build()) {
            assertThat(client.append("a").toCompletableFuture().join().offset()).isZero();
            assertThat(client.append("b").toCompletableFuture().join().offset()).isEqualTo(1);

            node.rejectAppends();
            assertThat(impatient.append("late").handle((appended, failure) -> failure))
                    .as("a callback needs the executor")
                    .isNotCompleted();
            assertThatThrownBy(
                            () -> impatient.append("late").toCompletableFuture().join())
                    .hasCauseInstanceOf(UnavailableException.class);
        } finally {
            application.shutdown();
        }
    }

    static Stream<Named<Consumer<LogClient>>> waits() {
        return Stream.of(
                Named.of("join", log -> log.append("b").toCompletableFuture().join()),
                Named.of(
                        "allOf",
                        log -> CompletableFuture.allOf(
                                        log.append("b").toCompletableFuture(),
                                        log.append("c").toCompletableFuture())
                                .join()),
                Named.of(
                        "thenCompose",
                        log -> CompletableFuture.completedFuture("b")
                                .thenCompose(log::append)
                                .join()),
                Named.of(
                        "a read",
                        log -> CompletableFuture.allOf(log.cluster().toCompletableFuture())
                                .join()),
                Named.of(
                        "ready",
                        log -> IntStream.range(0, 20).forEach(i -> {
                            CompletableFuture.allOf(log.ready().toCompletableFuture())
                                    .join();
                            log.append("b");
                        })));
    }

    @ParameterizedTest
    @MethodSource("waits")
    void shouldLetCallbacksAndHandlersWaitOnTheOnlyThreadOfTheExecutor(Consumer<LogClient> wait) throws Exception {
        node.answer("/api/v1/cluster", exchange -> HttpNode.send(exchange, 200, "{}"));
        node.answer("/api/v1/entries", exchange -> HttpNode.sendEntries(exchange, 0, 1));
        ExecutorService application = Executors.newSingleThreadExecutor();
        try (LogClient client = LogClient.builder(node.url())
                .executor(application)
                .maxUnderWay(5, 1_000)
                .build()) {
            client.append("a")
                    .thenRun(() -> wait.accept(client))
                    .toCompletableFuture()
                    .get(20, TimeUnit.SECONDS);

            CountDownLatch handled = new CountDownLatch(1);
            client.feed().follow(Bookmark.START, event -> {
                wait.accept(client);
                handled.countDown();
            });
            assertThat(handled.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            application.shutdownNow();
        }
    }

    @Test
    void shouldReportTheProgressOfAnUpload() {
        byte[] body = new byte[1 << 20];
        AtomicInteger parts = new AtomicInteger();
        CompletableFuture<Integer> beforeAnswer = new CompletableFuture<>();
        node.answer("/upload", exchange -> {
            exchange.getRequestBody().readAllBytes();
            beforeAnswer.complete(parts.get());
            HttpNode.send(exchange, 200, "{}");
        });
        HttpTransport transport = new HttpTransport(HttpClient::newHttpClient, List.of(node.url()), null);
        OptionalLong none = OptionalLong.empty();

        transport
                .send(0, new NodeRequest("/upload", "k", none, false, none, "", "a/b", body), parts::incrementAndGet)
                .join();
        transport.close();

        assertThat(beforeAnswer.join()).isGreaterThan(10);
    }

    @Test
    void shouldSendTheKeyAndTheConditionOfAMessage() {
        CompletableFuture<Headers> sent = new CompletableFuture<>();
        node.rejectAppends();
        node.answer("/api/v1/append", exchange -> {
            sent.complete(exchange.getRequestHeaders());
            node.append(exchange);
        });
        try (LogClient client = LogClient.of(node.url())) {
            client.append("a", new AppendOptions().key("payment-17").since(3).expectedEnd(9))
                    .toCompletableFuture()
                    .join();
        }

        assertThat(sent.join().getFirst("Idempotency-Key")).isEqualTo("payment-17");
        assertThat(sent.join().getFirst("Idempotency-Since")).isEqualTo("3");
        assertThat(sent.join().getFirst("If-Match")).isEqualTo("\"9\"");
    }
}
