package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server on the loopback interface that answers as a node does. Closing it also releases blocked handlers. */
final class HttpNode implements AutoCloseable {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final HttpServer server;

    /** The appended messages. Guarded by its monitor. */
    private final List<String> log = new ArrayList<>();

    HttpNode() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void answer(String path, HttpHandler handler) {
        server.createContext(path, exchange -> {
            try (exchange) {
                handler.handle(exchange);
            }
        });
    }

    /** Stores the messages of append requests. */
    void acceptAppends() {
        answer("/api/v1/append", this::append);
    }

    /** Answers append requests with status 404, like a server that is starting. */
    void rejectAppends() {
        server.removeContext("/api/v1/append");
    }

    void append(HttpExchange exchange) throws IOException {
        List<String> messages = messages(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        int offset;
        synchronized (log) {
            offset = log.size();
            log.addAll(messages);
        }
        send(exchange, 200, "{\"offset\":" + offset + ",\"count\":" + messages.size() + ",\"w\":2,\"acks\":2}");
    }

    /** Returns the messages of an append request; one with a stream as {@code stream: message}. */
    static List<String> messages(String body) {
        if (body.startsWith("{\"messages\":")) {
            JsonObject request = ClientJson.object(body);
            return request.getJsonArray("messages").getValuesAs(JsonString.class).stream()
                    .map(message -> named(request, message.getString()))
                    .toList();
        }
        return body.lines()
                .map(line -> ClientJson.object(line.startsWith("{") ? line : "{\"message\":" + line + "}"))
                .map(line -> named(line, line.getString("message")))
                .toList();
    }

    private static String named(JsonObject request, String message) {
        return request.containsKey("stream") ? request.getString("stream") + ": " + message : message;
    }

    List<String> log() {
        synchronized (log) {
            return List.copyOf(log);
        }
    }

    static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    /** Returns the offset that a follower requests. */
    static long from(HttpExchange exchange) {
        return Long.parseLong(exchange.getRequestURI().getQuery().replaceFirst("from=([0-9]+)&.*", "$1"));
    }

    static void sendEntries(HttpExchange exchange, long from, long end) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.getResponseHeaders().set("Log-Id", "log-1");
        exchange.sendResponseHeaders(200, 0);
        OutputStream lines = exchange.getResponseBody();
        for (long offset = from; offset < end; offset++) {
            lines.write(("event: entry\nid: " + offset + "\ndata: {\"offset\":" + offset
                            + ",\"epoch\":1,\"timestamp\":0,\"message\":\"m\"}\n\n")
                    .getBytes(UTF_8));
        }
    }

    /** Blocks a handler until the node is closed. */
    void awaitClose() {
        try {
            closed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
