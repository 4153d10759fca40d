package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.FeedEvent.Entry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

    @ParameterizedTest
    @ValueSource(longs = {-1, 30})
    void shouldReadTheLastEntry(long last) {
        node.answer(PATH, exchange -> {
            assertThat(exchange.getRequestURI().getQuery()).isEqualTo("from=last&limit=1&level=linearizable");
            String entries = last < 0 ? "" : entry(last);
            HttpNode.send(exchange, 200, "{\"entries\":[" + entries + "],\"next\":50,\"start\":1,\"committed\":50}");
        });

        assertThat(order.readLast().toCompletableFuture().join().entries())
                .map(Entry::offset)
                .isEqualTo(last < 0 ? List.of() : List.of(last));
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
