package io.replicatedlog.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.ShortBody;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.ext.Provider;
import java.util.Optional;

/**
 * Stops a forwarded request that a proxy between the nodes has sent again. It precedes all other filters, because any rejection of
 * the duplicate would claim that nothing was stored, and the forwarding node would then retry the append. Thread-safe.
 */
@Provider
@PreMatching
@Priority(0)
@ApplicationScoped
public class DuplicateRequests implements ContainerRequestFilter, ContainerResponseFilter {

    private final SeenRequests seen = new SeenRequests();

    @Override
    public void filter(ContainerRequestContext request) {
        id(request).flatMap(seen::arrived).ifPresent(problem -> request.abortWith(problem.response()));
    }

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        if (response.getStatus() >= 400) {
            id(request).ifPresent(id -> seen.failed(id, response.getStatus(), text(response.getEntity())));
        }
    }

    private static Optional<RequestId> id(ContainerRequestContext request) {
        return RequestId.parse(request.getHeaderString(RequestId.HEADER));
    }

    private static String text(Object entity) {
        return entity instanceof ShortBody body ? new String(body.bytes(), UTF_8) : String.valueOf(entity);
    }
}
