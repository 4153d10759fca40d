package io.replicatedlog.api.admin;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import jakarta.annotation.security.PermitAll;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;

/**
 * {@code /api/v1/ready}: the probe for load balancers, open like {@code /health}. It is no readiness check of
 * MicroProfile Health, because operators wait for {@code /health/ready} before they add a node to the members.
 */
@Path("/v1/ready")
@ApplicationScoped
@PermitAll
public class ReadyResource {

    @Inject
    private ReplicatedLogNode node;

    @GET
    public Response ready() {
        return node.readiness()
                .obstacle()
                .map(why -> Problem.response(ProblemType.NOT_READY, why))
                .orElseGet(() -> Response.ok("{\"ready\":true}", MediaType.APPLICATION_JSON_TYPE)
                        .build());
    }
}
