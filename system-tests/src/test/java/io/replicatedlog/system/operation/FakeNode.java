package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Replaces a node in tests of {@code ./cluster}: starts immediately, is always the primary, and refuses as many changes of the
 * members as the environment says.
 */
final class FakeNode {

    /** The statuses of the first answers to changes of the members, separated by spaces; later answers have status 200. */
    static final String REFUSALS = "FAKE_REFUSALS";

    private static final String STATE = """
            {"role":"PRIMARY","mode":"READ_WRITE","leadership":[{"at":"2026-01-01T00:00:00Z","epoch":1,"primary":"%s"}],\
            "end":0}""";

    /** A directory; the file with the number of a node's port replaces that node's state. */
    static final String STATES = "FAKE_STATES";

    private final Queue<String> refusals =
            new ArrayDeque<>(List.of(System.getenv(REFUSALS).split(" ")));

    private FakeNode() {}

    public static void main(String[] arguments) throws IOException {
        String host = System.getenv("HTTP_HOST");
        int port = Integer.parseInt(System.getenv("HTTP_PORT"));
        String state = STATE.formatted("http://" + host + ":" + port);
        FakeNode node = new FakeNode();
        HttpServer server = HttpServer.create(new InetSocketAddress(host, port), 0);
        server.createContext("/health/ready", exchange -> answer(exchange, 200, "{}"));
        server.createContext("/api/v1/cluster", exchange -> {
            Path other = Path.of(System.getenv().getOrDefault(STATES, "none"), String.valueOf(port));
            answer(exchange, 200, Files.exists(other) ? Files.readString(other) : state);
        });
        server.createContext("/api/v1/cluster/nodes", node::change);
        server.start();
    }

    private void change(HttpExchange exchange) throws IOException {
        String refusal = refusals.poll();
        if (refusal == null || refusal.isEmpty()) {
            String state = exchange.getRequestMethod().equals("DELETE") ? "removed" : "member";
            answer(exchange, 200, "{\"state\":\"" + state + "\",\"done\":true}");
        } else {
            answer(exchange, Integer.parseInt(refusal), "{\"detail\":\"refused with " + refusal + "\"}");
        }
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        exchange.getRequestBody().readAllBytes();
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }
}
