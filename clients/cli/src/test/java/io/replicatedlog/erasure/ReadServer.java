package io.replicatedlog.erasure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntryJson;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Excerpt;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadRequest;
import io.replicatedlog.reading.TextOutput;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.storage.BackupStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers the reads and the backups of commands from a single node in this process, without the platform. */
public final class ReadServer implements AutoCloseable {

    /** A backup succeeds without these endpoints. */
    private static final Set<String> UNKNOWN = Set.of("/api/v1/ages", "/api/v1/backup/result");

    private final HttpServer server;
    private final Supplier<ReplicatedLogNode> nodes;

    public ReadServer(Supplier<ReplicatedLogNode> nodes) throws IOException {
        this.nodes = nodes;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/v1/", this::answer);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        ReplicatedLogNode node = nodes.get();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        int status = 200;
        try {
            if (UNKNOWN.contains(exchange.getRequestURI().getPath())) {
                status = 404;
            } else {
                write(node, exchange.getRequestURI(), body);
            }
        } catch (TrimmedException e) {
            status = 410;
            body.writeBytes(("{\"type\":\"trimmed\",\"start\":" + e.start() + "}").getBytes(UTF_8));
        }
        try (exchange) {
            exchange.getResponseHeaders()
                    .add("Log-Id", node.primaryLog().logId().orElseThrow().toString());
            exchange.sendResponseHeaders(status, body.size());
            body.writeTo(exchange.getResponseBody());
        }
    }

    private static void write(ReplicatedLogNode node, URI uri, OutputStream out) throws IOException {
        Map<String, String> query = new HashMap<>();
        for (String pair : Objects.requireNonNullElse(uri.getQuery(), "none=").split("&")) {
            query.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        }
        Log log = node.storage().log();
        String path = uri.getPath().substring("/api/v1/".length());
        if ("cluster".equals(path)) {
            out.write("""
                    {"role":"PRIMARY","mode":"READ_WRITE","logId":"%s","start":%d,"end":%d,"committed":%<d}""".formatted(node.primaryLog().logId().orElseThrow(), log.start(), log.end())
                    .getBytes(UTF_8));
        } else if ("history".equals(path)) {
            String forks = node.storage().identity().load().lineage().forks().stream()
                    .map(fork -> "{\"logId\":\"%s\",\"offset\":%d}".formatted(fork.logId(), fork.offset()))
                    .collect(Collectors.joining(","));
            out.write("{\"logId\":\"%s\",\"forks\":[%s]}"
                    .formatted(node.primaryLog().logId().orElseThrow(), forks)
                    .getBytes(UTF_8));
        } else if ("backup".equals(path)) {
            long from = query.containsKey("from") ? Long.parseLong(query.get("from")) : log.start();
            new BackupStream(
                            node.shown(),
                            node.storage().identity(),
                            node.primaryLog().logId().orElseThrow(),
                            from,
                            log.end())
                    .write(out);
        } else {
            assertThat(query.keySet())
                    .isSubsetOf("none", "from", "limit", "limitBytes", "level", "prefix", "erased", "erasures");
            EntrySource source = source(node, path, query.get("prefix"));
            source = query.containsKey("erased") ? source.withErased() : source;
            source = query.containsKey("erasures") ? source.withErasures() : source;
            ReadRequest request = new ReadRequest(
                    from(query.get("from")),
                    Long.parseLong(query.getOrDefault("limit", "1000")),
                    true,
                    0,
                    TimeRange.ALL,
                    query.containsKey("limitBytes") ? Long.parseLong(query.get("limitBytes")) : ReadRequest.PAGE_BYTES);
            Excerpt excerpt = node.logReads()
                    .read(source, request, Runnable::run, wait -> {})
                    .toCompletableFuture()
                    .join();
            EntryJson.writePage(excerpt, false, new TextOutput(out));
        }
    }

    private static long from(String given) {
        if (given == null) {
            return ReadRequest.START;
        }
        return "end".equals(given) ? ReadRequest.END : Long.parseLong(given);
    }

    private static EntrySource source(ReplicatedLogNode node, String path, String prefix) {
        if (path.startsWith("streams/")) {
            return node.streams().named(path.substring("streams/".length()));
        }
        return prefix == null
                ? node.wholeLog(ReadLevel.COMMITTED)
                : node.streams().withPrefix(prefix);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
