package io.replicatedlog.api.append;

import io.replicatedlog.api.StreamNames;
import io.replicatedlog.api.Roles;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.runtime.NodeConfig;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** {@code POST /api/v1/streams/NAME}: appends to a named stream. */
@Path("/v1/streams")
@ApplicationScoped
public class StreamAppendResource {

    @Inject
    private NodeConfig config;

    @Inject
    private Appends appends;

    @Context
    private HttpServletRequest request;

    @Context
    private UriInfo uri;

    @Context
    private HttpHeaders headers;

    @POST
    @Path("/{name}")
    @Consumes(MediaType.APPLICATION_JSON)
    @RolesAllowed({Roles.WRITER, Roles.ADMIN})
    public CompletionStage<Response> append(
            @PathParam("name") String name,
            @QueryParam("redirect") String redirect,
            @HeaderParam(AppendResource.IDEMPOTENCY_KEY) List<String> keys,
            @HeaderParam(AppendResource.IDEMPOTENCY_SINCE) List<String> sinces,
            @HeaderParam(HttpHeaders.IF_MATCH) List<String> ends,
            @HeaderParam(HttpHeaders.IF_NONE_MATCH) List<String> none,
            InputStream body)
            throws IOException {
        StreamCondition condition = StreamCondition.parse(ends, none);
        return appends.append(
                target(name, redirect),
                () -> AppendCondition.parse(keys, sinces, List.of()),
                body,
                (bytes, nodes) -> AppendRequest.parse(bytes, config, nodes).to(name, condition.expected()));
    }

    @POST
    @Path("/{name}")
    @Consumes(JsonBody.ND_JSON)
    @RolesAllowed({Roles.WRITER, Roles.ADMIN})
    public CompletionStage<Response> appendLines(
            @PathParam("name") String name,
            @QueryParam("w") String w,
            @QueryParam("timeoutMs") String timeoutMs,
            @QueryParam("redirect") String redirect,
            @HeaderParam(AppendResource.IDEMPOTENCY_KEY) List<String> keys,
            @HeaderParam(AppendResource.IDEMPOTENCY_SINCE) List<String> sinces,
            @HeaderParam(HttpHeaders.IF_MATCH) List<String> ends,
            @HeaderParam(HttpHeaders.IF_NONE_MATCH) List<String> none,
            InputStream body)
            throws IOException {
        StreamCondition condition = StreamCondition.parse(ends, none);
        return appends.append(
                target(name, redirect),
                () -> AppendCondition.parse(keys, sinces, List.of()),
                body,
                (bytes, nodes) -> AppendRequest.parseLines(bytes, w, timeoutMs, config, nodes)
                        .to(name, condition.expected()));
    }

    private Appends.Request target(String name, String redirect) {
        return new Appends.Request(uri, headers, request, StreamNames.require(name), "true".equals(redirect));
    }
}
