package io.replicatedlog.api;

import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.runtime.RoleSettings;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.ext.Provider;
import java.security.Principal;
import org.eclipse.microprofile.jwt.JsonWebToken;

/**
 * Lets {@code @RolesAllowed} see the roles of {@link TokenClaims}. The platform verifies the token, but reads only one
 * claim for the name, and none inside an object for the roles.
 */
@Provider
@Priority(Priorities.AUTHENTICATION)
@ApplicationScoped
public class ClientRoles implements ContainerRequestFilter {

    @Inject
    private NodeConfig config;

    @Override
    public void filter(ContainerRequestContext request) {
        if (config.access().clientAuthentication()) {
            request.setSecurityContext(
                    new Client(request.getSecurityContext(), config.access().roles()));
        }
    }

    /** A class of its own, because that of tokens exists only with client authentication. */
    private record Client(SecurityContext platform, RoleSettings settings) implements SecurityContext {

        /** A token without a name counts as none. */
        @Override
        public Principal getUserPrincipal() {
            Principal client = platform.getUserPrincipal();
            return client != null && claims(client).name().isPresent() ? client : null;
        }

        @Override
        public boolean isUserInRole(String role) {
            Principal client = getUserPrincipal();
            return client != null
                    && (platform.isUserInRole(role) || claims(client).hasRole(role));
        }

        private TokenClaims claims(Principal client) {
            return new TokenClaims(((JsonWebToken) client)::getClaim, settings);
        }

        @Override
        public boolean isSecure() {
            return platform.isSecure();
        }

        @Override
        public String getAuthenticationScheme() {
            return platform.getAuthenticationScheme();
        }
    }
}
