package io.replicatedlog.calls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpServer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodeCallTest {

    private static final String CHUNK = "0123456789".repeat(5);
    private static final int CHUNKS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** A backup falls behind like this while it waits for an fsync. */
    @Test
    void shouldAllocateLittleWhenManyChunksWaitInTheSocket() throws IOException {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        HttpServer node = serveChunks(sent);
        URI uri = URI.create("http://127.0.0.1:" + node.getAddress().getPort());
        try (NodeCall call = new NodeCall(uri, Optional.empty(), Optional.empty(), TIMEOUT, TIMEOUT);
                InputStream body = new BufferedInputStream(call.body())) {
            assertThat(sent).succeedsWithin(TIMEOUT);

            long before = threads.getCurrentThreadAllocatedBytes();
            byte[] received = body.readAllBytes();
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;

            assertThat(received).asString(US_ASCII).isEqualTo(CHUNK.repeat(CHUNKS));
            assertThat(allocated).isBetween((long) received.length, 40L * received.length);
        } finally {
            node.stop(0);
        }
    }

    private static HttpServer serveChunks(CompletableFuture<Void> sent) throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            try (OutputStream body = exchange.getResponseBody()) {
                for (int i = 0; i < CHUNKS; i++) {
                    body.write(CHUNK.getBytes(US_ASCII));
                    body.flush();
                }
            }
            sent.complete(null);
        });
        node.start();
        return node;
    }
}
