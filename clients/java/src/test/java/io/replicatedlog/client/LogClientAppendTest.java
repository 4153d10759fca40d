package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
