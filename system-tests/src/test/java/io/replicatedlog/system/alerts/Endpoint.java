package io.replicatedlog.system.alerts;

import io.replicatedlog.system.fixture.LogClient;
import java.net.http.HttpRequest;

/** The endpoints that append. */
enum Endpoint {
    APPEND("append", "json", "{\"message\":\"%s\"}"),
    STREAM("streams/orders", "json", "{\"message\":\"%s\"}"),
    LINES("appends", "x-ndjson", "{\"message\":\"%s\"}\n"),
    ARRAY("appends", "json", "[{\"message\":\"%s\"}]"),
    INGEST("ingest/orders", "json", "{\"order\":\"%s\"}"),
    OTLP(
            "ingest/orders/v1/logs",
            "json",
            "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{\"body\":{\"stringValue\":\"%s\"}}]}]}]}");

    private final String path;
    private final String type;
    private final String body;

    Endpoint(String path, String type, String body) {
        this.path = path;
        this.type = type;
        this.body = body;
    }

    /** @param message needs no escapes in JSON */
    LogClient.Answer append(LogClient node, String message) {
        return node.send(node.request("/api/v1/" + path)
                .header("Content-Type", "application/" + type)
                .POST(HttpRequest.BodyPublishers.ofString(body.formatted(message)))
                .build());
    }
}
