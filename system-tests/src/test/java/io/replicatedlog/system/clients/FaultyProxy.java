package io.replicatedlog.system.clients;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Passes requests on to a node, with the faults of {@code clients/scenarios.txt}. Thread-safe. */
final class FaultyProxy implements AutoCloseable {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final Pattern SINCE = Pattern.compile("\"since\":([0-9]+)");

    private final Map<String, Queue<String>> faults =
            Map.of("append", new ConcurrentLinkedQueue<>(), "read", new ConcurrentLinkedQueue<>());
    private final Queue<HttpRequest> late = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<String> reads = new ConcurrentLinkedQueue<>();
    private final Queue<Long> sinces = new ConcurrentLinkedQueue<>();
    private final Consumer<String> meddle;
    private final int port;
    private final ConflictPauses pauses = new ConflictPauses();

    /** The time of the answer to an overtaken append, until the next request; otherwise 0. */
    private final AtomicLong overtakenNanos = new AtomicLong();

    private volatile String node;
    private volatile HttpServer server;
    private volatile boolean isDead;

    /** @param meddle changes the log as the fault with the given name says */
    FaultyProxy(String node, Consumer<String> meddle) throws IOException {
        this.node = node;
        this.meddle = meddle;
        listen(0);
        port = server.getAddress().getPort();
    }

    private void listen(int wantedPort) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), wantedPort), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** The offsets that appends have named for their keys so far. */
    List<Long> sinces() {
        return List.copyOf(sinces);
    }

    /** The queries of the reads so far. */
    List<String> reads() {
        return List.copyOf(reads);
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Passes the requests on to another node, from the present one on. */
    void leadTo(String other) {
        node = other;
    }

    /** Ends the open connections. */
    void restart() throws IOException {
        server.stop(0);
        listen(port);
    }

    ConflictPauses pauses() {
        return pauses;
    }

    void plan(String fault, String kind, int times) {
        faults.get(kind).addAll(Collections.nCopies(times, fault));
    }

    /** Sends the late requests, and forgets the other faults. @return the number of those */
    int finishCall() throws IOException {
        for (HttpRequest request = late.poll(); request != null; request = late.poll()) {
            send(request).body().close();
        }
        if (isDead) {
            isDead = false;
            listen(port);
        }
        pauses.finishCall();
        int left = faults.values().stream().mapToInt(Queue::size).sum();
        faults.values().forEach(Queue::clear);
        return left;
    }

    /** An exception closes the connection. */
    private void handle(HttpExchange exchange) throws IOException {
        long since = overtakenNanos.getAndSet(0);
        if (since != 0) {
            pauses.add(System.nanoTime() - since);
        }
        byte[] body = exchange.getRequestBody().readAllBytes();
        HttpRequest request = copy(exchange, body);
        request.headers().firstValueAsLong("Idempotency-Since").ifPresent(sinces::add);
        SINCE.matcher(new String(body, StandardCharsets.UTF_8))
                .results()
                .forEach(field -> sinces.add(Long.valueOf(field.group(1))));
        String fault = nextFault(request);
        if (fault != null && fault.startsWith("to-")) {
            meddle.accept(fault);
            request = copy(exchange, body);
        }
        switch (String.valueOf(fault)) {
            case "drop" -> throw new IOException("dropped");
            case "lose" -> {
                send(request).body().close();
                throw new IOException("lost");
            }
            case "late" -> late.add(request);
            case "shed" -> reject(exchange, 503, "overloaded");
            case "forbid" -> reject(exchange, 403, "forbidden");
            case "die" -> {
                send(request).body().close();
                isDead = true;
                server.stop(0);
            }
            case "stall" -> send(request).body().close();
            case "replace" -> {
                meddle.accept(fault);
                answer(exchange, send(request), false);
            }
            case "busy" -> {
                exchange.sendResponseHeaders(502, -1);
                exchange.close();
            }
            case "repeat" -> {
                send(request).body().close();
                answer(exchange, send(request), false);
            }
            case "overtake" -> {
                meddle.accept(fault);
                HttpResponse<InputStream> conflict = send(request);
                overtakenNanos.set(System.nanoTime());
                answer(exchange, conflict, false);
            }
            default -> answer(exchange, send(request), "cut".equals(fault));
        }
    }

    private String nextFault(HttpRequest request) {
        if (request.uri().getPath().matches(".*/(cluster|history)")) {
            return "pass";
        }
        if ("POST".equals(request.method())) {
            return faults.get("append").poll();
        }
        reads.add(request.uri().getQuery());
        return faults.get("read").poll();
    }

    private static void reject(HttpExchange exchange, int status, String type) throws IOException {
        byte[] problem = "{\"type\":\"urn:replicated-log:problem:%s\",\"status\":%d,\"appended\":\"no\"}"
                .formatted(type, status)
                .getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
        exchange.sendResponseHeaders(status, problem.length);
        exchange.getResponseBody().write(problem);
        exchange.close();
    }

    /** A redirect would lead past this proxy. */
    private HttpRequest copy(HttpExchange exchange, byte[] body) throws IOException {
        String path = exchange.getRequestURI().toString().replace("redirect=true", "redirect=false");
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + path))
                .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!name.matches("(?i)host|connection|content-length|transfer-encoding|accept-encoding|upgrade|expect")) {
                request.header(name, values.get(0));
            }
        });
        return request.build();
    }

    private static HttpResponse<InputStream> send(HttpRequest request) throws IOException {
        try {
            return HTTP.send(request, BodyHandlers.ofInputStream());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private static void answer(HttpExchange exchange, HttpResponse<InputStream> answer, boolean isCut)
            throws IOException {
        answer.headers().map().forEach((name, values) -> {
            if (!name.matches("(?i)connection|content-length|transfer-encoding")) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        exchange.sendResponseHeaders(answer.statusCode(), 0);
        OutputStream out = exchange.getResponseBody();
        try (InputStream in = answer.body()) {
            byte[] buffer = new byte[8_192];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, isCut ? count / 2 : count);
                out.flush();
                if (isCut) {
                    throw new IOException("cut");
                }
            }
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
