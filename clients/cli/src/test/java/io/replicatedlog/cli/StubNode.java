package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.cli.entries.ExportedEntry;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An HTTP server that gives prepared answers, and records requests. */
final class StubNode implements AutoCloseable {

    record Request(String line, String authorization, String key, String body) {}

    private record Prepared(int status, byte[] body) {}

    private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());

    final List<Request> requests = new CopyOnWriteArrayList<>();

    /** Runs before each answer, with the path. */
    volatile Consumer<String> beforeAnswer = path -> {};

    private final HttpServer server;
    private final Map<String, List<Prepared>> answers = new HashMap<>();

    StubNode() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Adds an answer for a path; the last one is repeated. Single quotes stand for double ones. */
    StubNode on(String path, int status, String json) {
        return on(path, status, json.replace('\'', '"').getBytes(UTF_8));
    }

    synchronized StubNode on(String path, int status, byte[] body) {
        answers.computeIfAbsent("/api/v1" + path, any -> new ArrayList<>()).add(new Prepared(status, body));
        return this;
    }

    /** The entries of all requests to append, in their order. */
    List<ExportedEntry> appended() {
        return requests.stream()
                .filter(request -> request.line().startsWith("POST /api/v1/append"))
                .flatMap(request -> request.body().lines())
                .flatMap(StubNode::entries)
                .toList();
    }

    private static Stream<ExportedEntry> entries(String line) {
        try (JsonReader reader = READERS.createReader(new StringReader(line))) {
            JsonValue value = reader.readValue();
            if (!(value instanceof JsonObject body)) {
                return Stream.of(new ExportedEntry("", ((JsonString) value).getString()));
            }
            List<String> messages = body.containsKey("message")
                    ? List.of(body.getString("message"))
                    : body.getJsonArray("messages").getValuesAs(JsonString::getString);
            return messages.stream().map(message -> new ExportedEntry(body.getString("stream", ""), message));
        }
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(new Request(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders().getFirst("Authorization"),
                    exchange.getRequestHeaders().getFirst("Idempotency-Key"),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            beforeAnswer.accept(exchange.getRequestURI().getPath());
            List<Prepared> left =
                    answers.getOrDefault(exchange.getRequestURI().getPath(), List.of(new Prepared(404, new byte[0])));
            Prepared next = left.size() > 1 ? left.remove(0) : left.get(0);
            boolean isEvents = new String(next.body(), ISO_8859_1).startsWith("id:");
            exchange.getResponseHeaders().add("Content-Type", isEvents ? "text/event-stream" : "application/json");
            exchange.sendResponseHeaders(next.status(), 0);
            exchange.getResponseBody().write(next.body());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
