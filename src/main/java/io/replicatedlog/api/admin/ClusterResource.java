package io.replicatedlog.api.admin;

import io.replicatedlog.access.Caller;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.http.RequestBodies;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code /api/v1/cluster}: the state of the cluster, as this node or the primary knows it, and commands that change the
 * primary or the members.
 */
@Path("/v1/cluster")
@ApplicationScoped
@RolesAllowed({Rights.READER, Rights.ADMIN})
public class ClusterResource {

    @Inject
    private ClusterState state;

    @Inject
    private RequestBodies bodies;

    @Inject
    private Promotion promotion;

    @Inject
    private MemberNodes nodes;

    @Inject
    private PrimaryClient toPrimary;

    @Inject
    private Commands commands;

    @Inject
    private ClientAccess access;

    @GET
    @LimitedRoles(Scope.NO_STREAM)
    public Response cluster(@Context HttpServletRequest request) {
        return state(access.permit(request).caller());
    }

    private Response state(Caller caller) {
        return Response.ok(state.current(caller), MediaType.APPLICATION_JSON_TYPE)
                .build();
    }

    /** The state as the primary knows it. Any node accepts the request and asks the primary. */
    @GET
    @Path("/primary")
    @LimitedRoles(Scope.NO_STREAM)
    public CompletionStage<Response> ofPrimary(@Context HttpHeaders headers, @Context HttpServletRequest request) {
        Caller caller = access.permit(request).caller();
        return toPrimary.get(PrimaryClient.Request.of(headers), "/api/v1/cluster", () -> state(caller));
    }

    /**
     * Transfers the leadership to the node that the body names. Any node accepts the request and forwards it to the
     * primary.
     */
    @POST
    @Path("/primary")
    @Consumes(MediaType.APPLICATION_JSON)
    @RolesAllowed(Rights.ADMIN)
    public CompletionStage<Response> promote(@Context HttpHeaders headers, InputStream body) throws IOException {
        PrimaryClient.Request request = PrimaryClient.Request.of(headers);
        return commands.run(read(headers, body), bytes -> promotion.promote(request, bytes));
    }

    /**
     * Adds the node that the body names, as a learner that becomes a member automatically. Any node accepts the request
     * and forwards it to the primary.
     */
    @POST
    @Path("/nodes")
    @Consumes(MediaType.APPLICATION_JSON)
    @RolesAllowed(Rights.ADMIN)
    public CompletionStage<Response> add(@Context HttpHeaders headers, InputStream body) throws IOException {
        PrimaryClient.Request request = PrimaryClient.Request.of(headers);
        return commands.run(read(headers, body), bytes -> nodes.add(request, bytes));
    }

    /** Removes a member or learner. Any node accepts the request and forwards it to the primary. */
    @DELETE
    @Path("/nodes")
    @RolesAllowed(Rights.ADMIN)
    public CompletionStage<Response> remove(@Context HttpHeaders headers, @QueryParam("url") String url) {
        return commands.run(
                CompletableFuture.completedFuture(PrimaryClient.Request.of(headers)),
                request -> nodes.remove(request, url));
    }

    private CompletionStage<byte[]> read(HttpHeaders headers, InputStream body) throws IOException {
        return bodies.read(body, headers.getLength(), bytes -> bytes);
    }
}
