package io.replicatedlog.api.admin;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.sites.Site;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletionStage;

/** {@code POST /api/v1/site}: an operator's commands for the site of the node that is called. */
@Path("/v1/site")
@ApplicationScoped
@RolesAllowed(Rights.ADMIN)
public class SiteResource {

    @Inject
    private Site site;

    @Inject
    private ClientAccess access;

    @Inject
    private RequestBodies bodies;

    @Inject
    private Shutdown shutdown;

    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> change(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        String author = access.permit(http).caller().name();
        return bodies.read(body, headers.getLength(), SiteRequest::new)
                .thenCompose(request -> shutdown.unlessStopped(request.carryOut(site.commands(), author)))
                .thenApply(outcome -> Response.ok(SiteDocuments.of(outcome), MediaType.APPLICATION_JSON_TYPE)
                        .build())
                .exceptionally(ProblemMapper::answer);
    }
}
