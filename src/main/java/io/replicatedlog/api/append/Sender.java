package io.replicatedlog.api.append;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.tracing.Tracing;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.List;
import java.util.Objects;

/**
 * The client of a request that appends. Valid on any thread, unlike the platform's objects.
 *
 * @param authorization the values of that header, for the primary
 * @param isForwarded whether another node has forwarded the request; then this node does not
 */
public record Sender(Client connection, List<String> authorization, SpanContext trace, boolean isForwarded) {

    /** Must be called on the request's own thread. */
    public static Sender of(HttpHeaders headers, HttpServletRequest http) {
        return new Sender(
                Client.of(http),
                List.copyOf(Objects.requireNonNullElse(headers.getRequestHeader(HttpHeaders.AUTHORIZATION), List.of())),
                Tracing.current(),
                headers.getHeaderString(Forwarder.FORWARDED) != null);
    }
}
