package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.LogConsumer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer with its real threads and requests. The node has the entries 0 and 1 in the stream {@code orders}. */
@Timeout(60)
@Tag("slow")
class ConsumerThreadsTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final ConsumerOptions SHORT_LEASE = new ConsumerOptions().lease(Duration.ofSeconds(3));

    private final List<String> positions = new CopyOnWriteArrayList<>();
    private final List<Long> handled = new CopyOnWriteArrayList<>();
    private HttpNode node;
    private LogClient log;

    /** The status of the answers to positions. */
    private final AtomicInteger status = new AtomicInteger(200);

    @BeforeEach
    void start() throws IOException {
        node = new HttpNode();
        node.answer("/api/v1/append", this::append);
        node.answer("/api/v1/streams/", exchange -> {
            if (exchange.getRequestURI().getQuery().contains("from=last")) {
                HttpNode.send(exchange, 200, "{\"entries\":[],\"next\":2,\"start\":0,\"committed\":2}");
                return;
            }
            exchange.getResponseHeaders().set("Log-Id", "log");
            if (exchange.getRequestURI()
                    .getQuery()
                    .contains("level=linearizable")) { // whether a waiting entry is erased
                HttpNode.send(exchange, 200, "{\"entries\":[],\"next\":2,\"start\":0,\"committed\":2}");
                return;
            }
            boolean hasEntries = exchange.getRequestURI().getPath().endsWith("orders");
            HttpNode.sendEntries(exchange, HttpNode.from(exchange), hasEntries ? 2 : 0);
            exchange.getResponseBody().flush();
            node.awaitClose();
        });
        log = LogClient.builder(node.url())
                .executor(Runnable::run)
                .closeTimeout(Duration.ZERO)
                .build();
    }

    private void append(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        int answer = status.get();
        if (!body.contains("consumer:billing")) {
            node.awaitClose();
        } else if (answer == 200) {
            positions.add(body.replace("\\", ""));
            HttpNode.send(exchange, 200, "{\"offset\":" + (1 + positions.size()) + ",\"w\":1,\"acks\":1}");
        } else {
            HttpNode.send(exchange, answer, "{\"detail\":\"The node says no\",\"appended\":\"no\"}");
        }
    }

    @AfterEach
    void stop() {
        log.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRenewWhileItsHandlerAndAnAppendOfTheApplicationWait(boolean hasExecutor) {
        if (!hasExecutor) {
            log.close();
            log = LogClient.builder(node.url()).closeTimeout(Duration.ZERO).build();
        }
        CompletableFuture<Void> release = new CompletableFuture<>();
        log.append("never answered");

        log.consume("billing", "orders", SHORT_LEASE, entry -> release.join());

        await().atMost(SOON).until(() -> positions.size() >= 3);
        release.complete(null);
    }

    @Test
    void shouldCountTheEntryWhoseHandlerCloses() {
        CompletableFuture<LogConsumer> consumer = new CompletableFuture<>();

        consumer.complete(log.consume("billing", "orders", entry -> {
            handled.add(entry.offset());
            consumer.join().close();
        }));

        consumer.join().ended().toCompletableFuture().join();
        assertThat(handled).containsExactly(0L);
        assertThat(positions).last().asString().contains("\"next\":1").doesNotContain("owner");
    }

    @Test
    void shouldSurviveWhateverItsHandlerDoes() {
        AtomicInteger calls = new AtomicInteger();

        log.consumeAsync("billing", "orders", new ConsumerOptions().maxUnacknowledged(1), entry -> {
            handled.add(Thread.currentThread().isInterrupted() ? -1L : entry.offset());
            Thread.currentThread().interrupt();
            return switch (calls.incrementAndGet()) {
                case 1 -> throw new Unprintable();
                case 3 -> null;
                default -> CompletableFuture.completedStage("done");
            };
        });

        await().atMost(SOON).until(() -> positions.stream().anyMatch(position -> position.contains("\"next\":2")));
        assertThat(handled).containsExactly(0L, 0L, 1L, 1L);
    }

    private static final class Unprintable extends Error {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new IllegalStateException("No message");
        }
    }

    @Test
    @Tag("exhaustive")
    void shouldSayWhyItWaitsForAReadOnlyLog() {
        status.set(503);

        LogConsumer consumer = log.consume("billing", "orders", entry -> handled.add(entry.offset()));

        await().atMost(SOON).until(() -> consumer.failure().orElse("").contains("The node says no"));
        assertThat(handled).isEmpty();
        status.set(200);
        await().atMost(SOON).until(() -> handled.size() == 2);
        assertThat(consumer.failure()).isEmpty();
    }

    @Test
    @Tag("exhaustive")
    void shouldSayThatItIsCutOffAlthoughItIsIdle() {
        LogConsumer consumer = log.consume("billing", "orders", entry -> {});
        await().atMost(SOON).until(() -> positions.stream().anyMatch(position -> position.contains("\"next\":2")));
        assertThat(consumer.failure()).isEmpty();

        node.close();

        await().atMost(SOON).until(() -> consumer.failure().orElse("").contains("billing cannot follow the log"));
    }

    @Test
    void shouldEndIfItMayNotWrite() {
        status.set(403);

        LogConsumer consumer = log.consume("billing", "orders", entry -> handled.add(entry.offset()));

        assertThatThrownBy(consumer.ended().toCompletableFuture()::join).hasCauseInstanceOf(RefusedException.class);
        assertThat(consumer.failure().orElseThrow()).contains("log-writer");
        assertThat(handled).isEmpty();
    }

    @Test
    void shouldShareAnExecutorOfOneThreadWhileItHasABacklog() {
        ExecutorService oneThread = Executors.newSingleThreadExecutor();
        log.close();
        log = LogClient.builder(node.url())
                .executor(oneThread)
                .closeTimeout(Duration.ZERO)
                .build();
        CompletableFuture<Future<Integer>> handledBeforeOtherWork = new CompletableFuture<>();

        log.consume("billing", "orders", entry -> {
            handledBeforeOtherWork.complete(oneThread.submit(handled::size));
            handled.add(entry.offset());
            long startNs = System.nanoTime();
            await().pollInSameThread().until(() -> System.nanoTime() - startNs > 20_000_000);
        });

        assertThat(handledBeforeOtherWork.join()).succeedsWithin(SOON).isEqualTo(1);
        log.close();
        oneThread.shutdown();
    }

    @Test
    void shouldContinueAfterTheThreadOfItsConnectionsHasEnded() {
        Set<Thread> others = Thread.getAllStackTraces().keySet();
        try (LogClient own =
                LogClient.builder(node.url()).closeTimeout(Duration.ZERO).build()) {
            Thread selector = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            !others.contains(thread) && thread.getName().endsWith("SelectorManager"))
                    .findAny()
                    .orElseThrow();
            selector.interrupt();
            await().until(() -> !selector.isAlive());

            own.consume("billing", "orders", entry -> handled.add(entry.offset()));

            await().atMost(SOON).until(() -> handled.size() == 2);
        }
    }

    @Test
    void shouldCloseWithItsClient() {
        LogConsumer consumer = log.consume("billing", "orders", entry -> handled.add(entry.offset()));
        await().atMost(SOON).until(() -> handled.size() == 2);

        log.close();

        assertThat(consumer.ended().toCompletableFuture()).isCompleted();
        assertThat(positions).last().asString().contains("\"next\":2").doesNotContain("owner");
        assertThatIllegalStateException().isThrownBy(() -> log.consume("billing", "orders", entry -> {}));
    }
}
