package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.client.internal.http.History;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A node that answers reads of pages from a list, which the test can change as no honest node would. Guarded by its monitor. */
final class FakeLog implements AutoCloseable {

    record Entry(long timestamp, String stream, String message, String by, String flag) {

        Entry(long timestamp, String stream, String message, String by) {
            this(timestamp, stream, message, by, "");
        }

        Entry(long timestamp, String stream, String message) {
            this(timestamp, stream, message, "");
        }
    }

    private final HttpServer server;
    private final List<Entry> entries = new ArrayList<>();

    /** The names and prefixes that were read; empty for the whole log. */
    final Set<String> asked = ConcurrentHashMap.newKeySet();

    volatile String id = "first";

    /** The header {@code Log-Forks}; empty for none. */
    volatile String forks = "";

    volatile long start;
    volatile int pageEntries = 10_000;
    volatile boolean hasMajority = true;

    /** Runs before each answer with entries, with the first offset. */
    volatile LongConsumer beforePage = from -> {};

    volatile UnaryOperator<String> forgery = UnaryOperator.identity();

    FakeLog() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/api/v1/entries", this::answer);
        server.createContext("/api/v1/streams/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Appends the messages {@code text} and their offsets; the timestamp is the offset too. */
    synchronized void fillTo(int end, String text) {
        while (entries.size() < end) {
            entries.add(new Entry(entries.size(), "", text + entries.size()));
        }
    }

    synchronized void set(int offset, Entry entry) {
        entries.set(offset, entry);
    }

    synchronized void blank(int offset) {
        Entry old = entries.get(offset);
        entries.set(offset, new Entry(old.timestamp(), old.stream(), "", "", "erased"));
    }

    /** Appends an erasure, and blanks entries. */
    synchronized void erase(String selection, int... offsets) {
        entries.add(erasure(entries.size(), selection));
        IntStream.of(offsets).forEach(this::blank);
    }

    /** @param selection members in JSON, with single quotes */
    static Entry erasure(long timestamp, String selection) {
        String message = ("{" + selection + ",'reason':'request 4711'}").replace("'", "\\'");
        return new Entry(timestamp, "log:erasures", message, "dpo", "erasure");
    }

    synchronized void cutTo(int end) {
        entries.subList(end, entries.size()).clear();
    }

    /** Becomes a new log, with the entries below an offset. */
    synchronized void restore(int end) {
        cutTo(end);
        forks = Stream.concat(history().forks().stream(), Stream.of(new History.Fork(end, id)))
                .map(fork -> new History.Fork(Math.min(end, fork.offset()), fork.logId()).toString())
                .collect(Collectors.joining(","));
        id = UUID.randomUUID().toString();
    }

    private History history() {
        return forks.isEmpty() ? new History(id, List.of()) : History.parse(id, forks);
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        Map<String, String> query = new HashMap<>();
        for (String parameter : exchange.getRequestURI().getQuery().split("&")) {
            query.put(parameter.split("=")[0], parameter.split("=")[1]);
        }
        String name = exchange.getRequestURI().getPath().replaceFirst("/api/v1/(entries|streams/)", "");
        String prefix = query.getOrDefault("prefix", "");
        Predicate<Entry> isShown = entry -> (name.isEmpty()
                        ? entry.stream().startsWith(prefix)
                        : entry.stream().equals(name))
                && (name.isEmpty() && prefix.isEmpty()
                        || query.containsKey("erased")
                        || !entry.flag().equals("erased"));
        asked.add(name + (prefix.isEmpty() ? "" : prefix + "*"));
        boolean isEnd = "end".equals(query.get("from"));
        int from = isEnd ? entries.size() : Integer.parseInt(query.getOrDefault("from", Long.toString(start)));
        if (!isEnd && name.isEmpty()) {
            beforePage.accept(from);
        }
        String expectedId = exchange.getRequestHeaders().getFirst("Log-Id");
        if (!hasMajority && query.get("level").equals("linearizable")) {
            send(exchange, 503, "{'detail':'No majority'}");
        } else if (expectedId != null
                && from
                        > history()
                                .sharedWith(new History(expectedId, List.of()))
                                .orElse(-1)) {
            send(exchange, 409, "{'type':'log-replaced','detail':'Another log'}");
        } else if (from < start) {
            send(exchange, 410, "{'type':'trimmed','start':" + start + "}");
        } else {
            send(
                    exchange,
                    200,
                    (name.isEmpty() ? forgery : UnaryOperator.<String>identity())
                            .apply(page(from, Integer.parseInt(query.get("limit")), isShown)));
        }
    }

    private String page(int from, int limit, Predicate<Entry> isShown) {
        List<String> page = new ArrayList<>();
        int offset = from;
        for (; offset < entries.size() && page.size() < Math.min(limit, pageEntries); offset++) {
            if (isShown.test(entries.get(offset))) {
                page.add(json(offset));
            }
        }
        return page(page, offset);
    }

    private String page(List<String> page, int next) {
        return "{'entries':" + page + ",'next':" + next + ",'start':" + start + ",'committed':" + entries.size() + "}";
    }

    private String json(int offset) {
        Entry entry = entries.get(offset);
        return "{'offset':" + offset + ",'epoch':1,'timestamp':" + entry.timestamp() + ",'stream':'" + entry.stream()
                + "','message':'" + entry.message() + "','by':'" + entry.by() + "'"
                + (entry.flag().isEmpty() ? "" : ",'" + entry.flag() + "':true") + "}";
    }

    private void send(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            byte[] body = json.replace('\'', '"').getBytes(UTF_8);
            exchange.getResponseHeaders().add("Log-Id", id);
            if (!forks.isEmpty()) {
                exchange.getResponseHeaders().add("Log-Forks", forks);
            }
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
