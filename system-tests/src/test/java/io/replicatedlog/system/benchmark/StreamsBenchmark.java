package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.RawHttp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

/** Measures the cost of named streams. Not a test: only {@code ./lab bench} runs it. */
class StreamsBenchmark {

    private static final int STREAMS = 100_000;
    private static final int FOLLOWERS = 5_000;
    private static final int MESSAGE_BYTES = 100;
    private static final int CONNECTIONS = 64;
    private static final int WARM_S = Integer.getInteger("bench.warm", 60);
    private static final int MEASURED_S = 5;
    private static final int ROUNDS = 15;

    private static final Map<String, String> OPTIMIZING = LibertyCluster.NO_OPTIONS;

    private static final String APPEND = "/api/v1/append";
    private static final String STREAM = "/api/v1/streams/order-%d";
    private static final String MESSAGE = "{\"message\":\"" + "x".repeat(MESSAGE_BYTES) + "\"}";
    private static final String NAMED = MESSAGE.replace("}", ",\"stream\":\"order-%d\"}");

    @Test
    void shouldMeasureAppends() {
        try (LibertyCluster cluster = LibertyCluster.start("bench-streams", 2, OPTIMIZING)) {
            LibertyNode primary = cluster.primary();
            append(primary, STREAM, MESSAGE, WARM_S);
            append(primary, APPEND, NAMED, WARM_S);
            append(primary, APPEND, MESSAGE, WARM_S);

            DoubleSupplier plain = () -> append(primary, APPEND, MESSAGE, MEASURED_S);
            compare("stream in the body, against none", () -> append(primary, APPEND, NAMED, MEASURED_S), plain);
            compare("stream in the URL, against none", () -> append(primary, STREAM, MESSAGE, MEASURED_S), plain);
            compare(
                    FOLLOWERS + " followers of quiet streams, against one",
                    () -> appendBeside(primary, FOLLOWERS),
                    () -> appendBeside(primary, 1));
        }
    }

    /** Measures two rates in turn, because the speed of a machine drifts. */
    private static void compare(String title, DoubleSupplier measured, DoubleSupplier reference) {
        double[] rates = new double[ROUNDS];
        double[] costs = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            rates[round] = measured.getAsDouble();
            costs[round] = reference.getAsDouble() / rates[round];
        }
        say(
                "%s: %.0f appends/s; cost %.2f (median), %.2f to %.2f",
                title,
                median(rates),
                median(costs),
                DoubleStream.of(costs).min().orElseThrow(),
                DoubleStream.of(costs).max().orElseThrow());
    }

    private static double append(LibertyNode node, String path, String body, int seconds) {
        return Wrk.numbered(node.url(), CONNECTIONS, seconds, path, body, STREAMS)
                .withoutErrors()
                .requestsPerSecond();
    }

    private static double appendBeside(LibertyNode node, int followers) {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < followers; i++) {
                Socket socket = RawHttp.connect(node);
                sockets.add(socket);
                socket.getOutputStream()
                        .write(("GET /api/v1/streams/quiet-" + i + " HTTP/1.1\r\nHost: localhost\r\n"
                                        + "Accept: text/event-stream\r\n\r\n")
                                .getBytes(US_ASCII));
                assertThat(socket.getInputStream().readNBytes(12))
                        .asString(US_ASCII)
                        .isEqualTo("HTTP/1.1 200");
            }
            append(node, APPEND, NAMED, MEASURED_S); // until the cost of the new connections is over
            return append(node, APPEND, NAMED, MEASURED_S);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Closing.all(sockets);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Metrics.of(node.client()).value("replicatedlog_subscribers") == 0);
        }
    }
}
