package io.replicatedlog.api;

import static java.util.logging.Level.FINE;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.settings.NodeConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.util.logging.Logger;

/**
 * Discards the rest of a forwarded body that this node had no room for. Otherwise the connection would break while the other node still
 * sends, and its client would be told that the outcome is unknown, instead of to retry. Thread-safe.
 */
@Provider
@ApplicationScoped
public class RejectedBodies implements ContainerResponseFilter {

    private static final Logger LOG = Logger.getLogger(RejectedBodies.class.getName());

    @Inject
    private NodeConfig config;

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        if (response.getStatus() == Response.Status.TOO_MANY_REQUESTS.getStatusCode()
                && request.getHeaderString(Forwarder.FORWARDED) != null) {
            try {
                long skipped = request.getEntityStream().skip(config.bounds().maxRequestBytes());
                LOG.fine(() -> "Discarded " + skipped + " bytes of a rejected body");
            } catch (IOException | BadRequestProblem e) {
                LOG.log(FINE, "A rejected body has broken off", e);
            }
        }
    }
}
