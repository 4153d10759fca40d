package io.replicatedlog.system.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;

/** Passes GET requests below a path prefix on to a node, without the prefix. Every other path is 404. */
final class PrefixProxy implements AutoCloseable {

    private static final String PREFIX = "/logs/orders";

    private final HttpServer server;

    PrefixProxy(String node) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(PREFIX, exchange -> pass(exchange, node));
        server.start();
    }

    private static void pass(HttpExchange exchange, String node) throws IOException {
        String path = exchange.getRequestURI().toString().substring(PREFIX.length());
        URLConnection call = URI.create(node + path).toURL().openConnection();
        call.setRequestProperty("Accept", "*/*");
        try (exchange;
                InputStream body = call.getInputStream()) {
            for (String header : new String[] {"Content-Type", "Content-Security-Policy"}) {
                if (call.getHeaderField(header) != null) {
                    exchange.getResponseHeaders().add(header, call.getHeaderField(header));
                }
            }
            exchange.sendResponseHeaders(200, 0);
            body.transferTo(exchange.getResponseBody());
        }
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + PREFIX;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
