package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.age.AgeReading;
import io.replicatedlog.age.Ages;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.RecordFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A node that answers the requests of a backup. */
final class SampleSource implements AutoCloseable {

    /** The query and the last entry of each request for a backup. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    volatile UUID log = new UUID(1, 2);

    volatile Lineage lineage = Lineage.NONE;

    /** From offset 0 on, also those that are trimmed. */
    volatile List<Entry> entries = List.of();

    volatile int start;

    /** The answer about the cluster; {@code null} for the true one, and empty for a refusal. */
    volatile String state;

    /** The answer to a backup; {@code null} for the true one. */
    volatile byte[] body;

    volatile int status = 200;

    /** So many requests for a backup get 429 first. */
    final AtomicInteger overloads = new AtomicInteger();

    /** The query of each result of a backup. */
    final List<String> results = new CopyOnWriteArrayList<>();

    /** {@code null} for a node of 0.11.0, which measures nothing for others. */
    volatile UUID process = new UUID(0, 1);

    final AtomicLong uptimeMs = new AtomicLong();
    volatile Ages ages = Ages.NONE;

    private final HttpServer server;

    SampleSource() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/v1/cluster", this::answerState);
        server.createContext("/api/v1/backup", this::answerBackup);
        server.createContext("/api/v1/backup/result", this::answerResult);
        server.createContext(AgeReading.PATH, this::answerAges);
        server.start();
    }

    BackupSource source(boolean isConfirmed) {
        return new BackupSource(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                Optional.empty(),
                Optional.empty(),
                isConfirmed,
                Duration.ofSeconds(30));
    }

    void refuse(int refusal, String problem) {
        status = refusal;
        body = problem.getBytes(UTF_8);
    }

    byte[] part(int from) {
        Part header = new Part(
                log, lineage, from, from == 0 ? 0 : entries.get(from - 1).epoch(), RecordFormat.VERSION);
        return SampleArchive.part(header, entries.subList(from, entries.size()));
    }

    private void answerState(HttpExchange exchange) throws IOException {
        String text = state == null ? "{\"logId\":\"" + log + "\",\"start\":" + start + "}" : state;
        send(exchange, text.isEmpty() ? 403 : 200, text.getBytes(UTF_8));
    }

    private void answerResult(HttpExchange exchange) throws IOException {
        results.add(exchange.getRequestURI().getQuery());
        send(exchange, process == null ? 404 : 200, new byte[0]);
    }

    private void answerAges(HttpExchange exchange) throws IOException {
        String text = new AgeReading(log, ages, process, uptimeMs.get()).text();
        send(exchange, process == null ? 404 : 200, text.getBytes(UTF_8));
    }

    private void answerBackup(HttpExchange exchange) throws IOException {
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        requests.add(query + " " + exchange.getRequestHeaders().getFirst(LastEntry.HEADER));
        int from = query.startsWith("from=") ? Integer.parseInt(query.split("[=&]")[1]) : start;
        if (overloads.getAndDecrement() > 0) {
            send(exchange, 429, "{}".getBytes(UTF_8));
        } else if (from < start) {
            send(exchange, 410, ("{\"start\":" + start + "}").getBytes(UTF_8));
        } else {
            send(exchange, status, body == null ? part(from) : body);
        }
    }

    private static void send(HttpExchange exchange, int code, byte[] content) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(code, 0);
            exchange.getResponseBody().write(content);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
