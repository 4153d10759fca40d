package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.ProcessUsage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Measures the time from the append of an entry until every follower of a node has it by server-sent events. Not a test: only
 * {@code ./lab bench} runs it.
 */
class EventsBenchmark {

    private static final int READERS = Integer.getInteger("bench.readers", 1_000);
    private static final int WARM_S = Integer.getInteger("bench.warm", 60);
    private static final int MEASURED_S = 20;
    private static final int PER_S = 20;

    /** The start of a message that contains the time at which it was sent. */
    private static final String MARK = "sent=";

    @Test
    void shouldMeasureManyReaders() throws IOException {
        Map<String, String> environment =
                Map.of("REPLICATEDLOG_MAX_SUBSCRIBERS", Integer.toString(READERS), "JVM_ARGS", "");
        try (LibertyCluster cluster = LibertyCluster.start("bench-events", 2, environment);
                Selector selector = Selector.open()) {
            LibertyNode read = cluster.primary();
            for (int i = 0; i < READERS; i++) {
                follow(read, selector);
            }
            appendAndRead(cluster.primary(), selector, WARM_S);
            ProcessUsage before = ProcessUsage.of(read.pid());
            long[] ns = appendAndRead(cluster.primary(), selector, MEASURED_S);
            ProcessUsage after = ProcessUsage.of(read.pid());
            assertThat(ns).hasSize(MEASURED_S * PER_S * READERS);
            say(
                    "%d readers of events, %d appends/s: p50 %.1f ms, p99 %.1f ms, max %.1f ms; %d threads, %d MB resident, %d before;"
                            + " %.2f processors",
                    READERS,
                    PER_S,
                    ms(ns, 0.5),
                    ms(ns, 0.99),
                    ms(ns, 1),
                    after.threads(),
                    after.residentMb(),
                    before.residentMb(),
                    after.cpu().minus(before.cpu()).toMillis() / 1000.0 / MEASURED_S);
            for (SelectionKey reader : selector.keys()) {
                reader.channel().close();
            }
        }
    }

    private static void follow(LibertyNode node, Selector selector) throws IOException {
        URI url = URI.create(node.url());
        SocketChannel reader = SocketChannel.open(new InetSocketAddress(url.getHost(), url.getPort()));
        reader.write(StandardCharsets.US_ASCII.encode(
                "GET /api/v1/entries?from=" + node.client().end() + " HTTP/1.1\r\nHost: " + url.getHost()
                        + "\r\nAccept: text/event-stream\r\n\r\n"));
        reader.configureBlocking(false);
        reader.register(selector, SelectionKey.OP_READ);
    }

    /** @return the time of each event to each reader, sorted, in nanoseconds */
    private static long[] appendAndRead(LibertyNode primary, Selector selector, int seconds) throws IOException {
        Thread appends = new Thread(() -> {
            for (int i = 0; i < seconds * PER_S; i++) {
                primary.client().appendAsync(MARK + System.nanoTime() + ".", 1);
                Pause.ofMs(1_000 / PER_S);
            }
        });
        appends.start();
        long[] ns = new long[seconds * PER_S * READERS];
        int count = 0;
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        while (count < ns.length && selector.select(10_000) > 0) {
            for (SelectionKey ready : selector.selectedKeys()) {
                buffer.clear();
                ((SocketChannel) ready.channel()).read(buffer);
                long now = System.nanoTime();
                String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.US_ASCII);
                for (int at = text.indexOf(MARK); at >= 0; at = text.indexOf(MARK, at + 1)) {
                    ns[count++] = now - Long.parseLong(text.substring(at + MARK.length(), text.indexOf('.', at)));
                }
            }
            selector.selectedKeys().clear();
        }
        long[] counted = Arrays.copyOf(ns, count);
        Arrays.sort(counted);
        return counted;
    }

    private static double ms(long[] sorted, double share) {
        return sorted[(int) Math.min(sorted.length - 1, sorted.length * share)] / 1e6;
    }
}
