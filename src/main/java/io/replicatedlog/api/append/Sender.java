package io.replicatedlog.api.append;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.tracing.Tracing;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.List;
import java.util.Map;

/**
 * The client of a request that appends. Valid on any thread, unlike the platform's objects.
 *
 * @param credentials the headers with the token. The primary checks the token again, and trusts no other node's word
 * @param isForwarded whether another node has forwarded the request; then this node does not
 */
public record Sender(
        Client connection,
        Permit permit,
        Map<String, List<String>> credentials,
        SpanContext trace,
        boolean isForwarded) {

    /** Must be called on the request's own thread. */
    public static Sender of(HttpHeaders headers, HttpServletRequest http, ClientAccess access) {
        return new Sender(
                Client.of(http),
                access.permit(http),
                Forwarder.passedOn(headers, Forwarder.CREDENTIALS),
                Tracing.current(),
                headers.getHeaderString(Forwarder.FORWARDED) != null);
    }
}
