package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.replicatedlog.client.LogEvent.Entry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams over HTTP. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class LogStreamTest {

    private static final String PATH = "/api/v1/streams/order-17";

    private HttpNode node;
    private LogClient client;
    private LogStream order;

    @BeforeEach
    void start() throws IOException {
        node = new HttpNode();
        client = LogClient.of(node.url());
        order = client.stream("order-17");
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private static String entry(long offset) {
        return "{\"offset\":" + offset + ",\"epoch\":1,\"timestamp\":5,\"message\":\"m\",\"stream\":\"order-17\"}";
    }

    private static void sendEvents(HttpExchange exchange, String events) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(events.getBytes(UTF_8));
        exchange.getResponseBody().flush();
    }

    private static String event(long offset) {
        return "event: entry\nid: " + offset + "\ndata: " + entry(offset) + "\n\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a/b", "ä", "a\n", "a?b", "\""})
    void shouldRejectInvalidNames(String name) {
        assertThatThrownBy(() -> client.stream(name))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("A-Z");
        assertThatThrownBy(() -> client.stream("n".repeat(201))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldAppendToSeveralStreamsInOrder() {
        node.acceptAppends();
        LogStream other = client.stream("A.b_c~d:9");

        List<CompletionStage<Appended>> appends = IntStream.range(0, 3_000)
                .mapToObj(i -> switch (i % 3) {
                    case 0 -> order.append("m" + i);
                    case 1 -> other.append("m" + i);
                    default -> client.append("m" + i);
                })
                .toList();

        for (int i = 0; i < appends.size(); i++) {
            assertThat(appends.get(i).toCompletableFuture().join().offset()).isEqualTo(i);
        }
        assertThat(node.log().subList(0, 4)).containsExactly("order-17: m0", "A.b_c~d:9: m1", "m2", "order-17: m3");
        assertThat(node.log())
                .extracting(message -> message.replaceFirst(".*: ", ""))
                .isEqualTo(IntStream.range(0, 3_000).mapToObj(i -> "m" + i).toList());
    }

    @Test
    void shouldReportThatSomebodyElseWasFaster() {
        CompletableFuture<String> sent = new CompletableFuture<>();
        node.answer("/api/v1/append", exchange -> {
            sent.complete(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            HttpNode.send(
                    exchange,
                    412,
                    "{\"type\":\"urn:replicated-log:problem:end-moved\",\"detail\":\"new entries\",\"appended\":\"no\",\"end\":41}");
        });

        Throwable failure = order.append("shipped", new AppendOptions().expectedEnd(18))
                .handle((appended, thrown) -> thrown)
                .toCompletableFuture()
                .join();

        assertThat(sent.join()).contains("\"expect\":{\"order-17\":18}");
        assertThat(failure).isInstanceOfSatisfying(RefusedException.class, refused -> {
            assertThat(refused.type()).isEqualTo("end-moved");
            assertThat(refused.end()).hasValue(41);
        });
    }

    @Test
    void shouldExpectOnlyAStreamToBeEmpty() {
        assertThatThrownBy(() -> client.append("a", new AppendOptions().expectedEmpty()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldReadAPageWithGaps() {
        node.answer(PATH, exchange -> {
            assertThat(exchange.getRequestURI().getQuery()).isEqualTo("from=7&limit=10&level=linearizable");
            HttpNode.send(
                    exchange,
                    200,
                    "{\"entries\":[" + entry(9) + "," + entry(30) + "],\"next\":50,\"start\":1,\"committed\":50}");
        });

        assertThat(order.read(7, 10).toCompletableFuture().join())
                .isEqualTo(new Page(List.of(new Entry(9, 1, 5, "m"), new Entry(30, 1, 5, "m")), 50, 1, 50, 50));
    }

    @Test
    void shouldReadCommittedEntriesOfAnyNode() {
        node.answer(PATH, exchange -> {
            assertThat(exchange.getRequestURI().getQuery()).endsWith("level=committed");
            HttpNode.send(exchange, 200, "{\"entries\":[],\"next\":50,\"start\":1,\"committed\":50}");
        });

        assertThat(order.read(0, 10, Level.COMMITTED)
                        .toCompletableFuture()
                        .join()
                        .entries())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 30})
    void shouldReadTheLastEntry(long last) {
        node.answer(PATH, exchange -> {
            assertThat(exchange.getRequestURI().getQuery()).isEqualTo("from=last&level=linearizable");
            String entries = last < 0 ? "" : entry(last);
            HttpNode.send(exchange, 200, "{\"entries\":[" + entries + "],\"next\":50,\"start\":1,\"committed\":50}");
        });

        assertThat(order.last().toCompletableFuture().join().map(Entry::offset).orElse(-1L))
                .isEqualTo(last);
    }

    /** Each connection breaks after one new entry. */
    @Test
    void shouldFollowThroughBrokenConnectionsAndGaps() throws InterruptedException {
        node.answer(PATH, exchange -> {
            long from = HttpNode.from(exchange);
            String last = from == 0 ? "" : event(from);
            sendEvents(exchange, "retry: 1000\nid: " + (from - 1) + "\n\n" + last + event(from + 10));
        });
        List<LogEvent> handled = new CopyOnWriteArrayList<>();
        CountDownLatch five = new CountDownLatch(5);
        try (Follower follower = order.follow(Position.parse("20@1"), event -> {
            handled.add(event);
            five.countDown();
        })) {
            five.await();
            assertThat(follower.ended().toCompletableFuture()).isNotDone();
        }

        assertThat(handled.subList(0, 5))
                .extracting(event -> ((Entry) event).offset())
                .containsExactly(30L, 40L, 50L, 60L, 70L);
    }

    @Test
    void shouldEndAFollowerWhoseLogWasReplaced() {
        node.answer(PATH, exchange -> {
            sendEvents(exchange, "id: 19\n\nid: 99\n\n");
            node.awaitClose();
        });

        Follower follower = order.follow(Position.parse("20@1"), event -> {});

        assertThatThrownBy(() -> follower.ended().toCompletableFuture().join())
                .hasCauseInstanceOf(LogReplacedException.class);
    }

    /** From offset 0, a node treats a stream that has lost all entries as one that never existed. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAskForAPageWhetherTheEntryAtOffsetZeroWasTrimmed(boolean isTrimmed) {
        node.answer(PATH, exchange -> {
            if (exchange.getRequestURI().getQuery().contains("limit=1")) {
                HttpNode.send(exchange, 200, "{\"entries\":[],\"start\":" + (isTrimmed ? 9 : 0) + ",\"committed\":41}");
            } else {
                sendEvents(exchange, HttpNode.from(exchange) == 0 ? "id: 40\n\n" : event(41));
            }
        });
        CompletableFuture<Object> first = new CompletableFuture<>();

        order.follow(Position.parse("0@2"), first::complete)
                .ended()
                .whenComplete((none, failure) -> first.complete(failure));

        assertThat(first.join()).isInstanceOf(isTrimmed ? Entry.class : LogReplacedException.class);
    }

    /** Applications test their own code in this way. */
    @Test
    void shouldLetMocksOverrideItsMethods() {
        LogStream mock = new LogStream() {
            @Override
            public CompletionStage<Appended> append(String message) {
                return CompletableFuture.completedFuture(new Appended(17, 1, 1));
            }
        };

        assertThat(mock.append("a").toCompletableFuture().join().offset()).isEqualTo(17);
    }
}
