package io.replicatedlog.api;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.reading.WrongLogException;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps a client with the URLs of several logs at one of them. It names the log's ancestors in each answer, and refuses a client that
 * knows another log than this one or an ancestor. Routes that need no token reveal neither. Thread-safe.
 */
@Provider
@ApplicationScoped
public class KnownLogs implements ContainerRequestFilter {

    /** The request header with the id of the log that the client uses. */
    public static final String KNOWN = "Log-Known";

    /** The response header with the {@link io.replicatedlog.identity.Lineage}. */
    public static final String FORKS = "Log-Forks";

    @Context
    private ResourceInfo resource;

    @Context
    private HttpServletResponse response;

    /** Looked up at the first request, as in {@link LogIds}. */
    @Inject
    private Instance<IdentityStore> identities;

    private volatile IdentityStore identity;

    @Override
    public void filter(ContainerRequestContext request) {
        Method route = resource.getResourceMethod();
        if (!route.isAnnotationPresent(RolesAllowed.class)
                && !route.getDeclaringClass().isAnnotationPresent(RolesAllowed.class)) {
            return;
        }
        if (identity == null) {
            identity = identities.get();
        }
        Identity node = identity.load();
        Optional<UUID> present = node.currentEpoch().map(Epoch::logId);
        if (present.isEmpty()) {
            return;
        }
        if (!node.lineage().isEmpty()) {
            response.setHeader(FORKS, node.lineage().toString());
        }
        String header = request.getHeaderString(KNOWN);
        if (header != null && !header.equals(present.get().toString())) {
            UUID known = LogIds.parse(header).orElseThrow();
            if (!known.equals(present.get()) && node.lineage().forkFrom(known).isEmpty()) {
                throw WrongLogException.ofUnknown(present.get(), known);
            }
        }
    }
}
