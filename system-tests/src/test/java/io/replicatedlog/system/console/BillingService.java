package io.replicatedlog.system.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Bills each order that it receives. Until it is repaired, it fails for orders that pay by cheque, and quotes them. */
final class BillingService implements AutoCloseable {

    static final String ERROR = "no <b>bank</b> for ";

    /** The messages, each with a mark if its generation is above 0. */
    final List<String> billed = new CopyOnWriteArrayList<>();

    final AtomicInteger failedRetries = new AtomicInteger();

    volatile boolean isRepaired;

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    BillingService() throws IOException {
        server.createContext("/", exchange -> {
            try {
                bill(
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                        Long.parseLong(exchange.getRequestHeaders().getFirst("ce-generation")));
                exchange.sendResponseHeaders(204, -1);
            } catch (IllegalStateException e) {
                exchange.sendResponseHeaders(500, 0);
                exchange.getResponseBody().write(e.getMessage().getBytes(UTF_8));
            } finally {
                exchange.close();
            }
        });
        server.start();
    }

    void bill(String order, long generation) {
        if (order.contains("cheque") && !isRepaired) {
            failedRetries.addAndGet(generation < 0 ? 1 : 0);
            throw new IllegalStateException(ERROR + order);
        }
        billed.add(order + (generation > 0 ? " in a replay" : ""));
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
