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
import java.util.Collections;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** Passes requests on to a node, with the faults of {@code clients/scenarios.txt}. Thread-safe. */
final class FaultyProxy implements AutoCloseable {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Map<String, Queue<String>> faults =
            Map.of("append", new ConcurrentLinkedQueue<>(), "read", new ConcurrentLinkedQueue<>());
    private final Queue<HttpRequest> late = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String node;
    private final Runnable overtake;
    private final ConflictPauses pauses = new ConflictPauses();

    /** The time of the answer to an overtaken append, until the next request; otherwise 0. */
    private final AtomicLong overtakenNanos = new AtomicLong();

    FaultyProxy(String node, Runnable overtake) throws IOException {
        this.node = node;
        this.overtake = overtake;
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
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
        HttpRequest request = copy(exchange);
        String fault = request.uri().getPath().contains("/cluster")
                ? null
                : faults.get("POST".equals(request.method()) ? "append" : "read")
                        .poll();
        switch (String.valueOf(fault)) {
            case "drop" -> throw new IOException("dropped");
            case "lose" -> {
                send(request).body().close();
                throw new IOException("lost");
            }
            case "late" -> late.add(request);
            case "busy" -> {
                exchange.sendResponseHeaders(502, -1);
                exchange.close();
            }
            case "repeat" -> {
                send(request).body().close();
                answer(exchange, send(request), false);
            }
            case "overtake" -> {
                overtake.run();
                HttpResponse<InputStream> conflict = send(request);
                overtakenNanos.set(System.nanoTime());
                answer(exchange, conflict, false);
            }
            default -> answer(exchange, send(request), "cut".equals(fault));
        }
    }

    /** A redirect would lead past this proxy. */
    private HttpRequest copy(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().toString().replace("redirect=true", "redirect=false");
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + path))
                .method(
                        exchange.getRequestMethod(),
                        BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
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
