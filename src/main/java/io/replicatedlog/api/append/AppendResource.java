package io.replicatedlog.api.append;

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

/** {@code POST /api/v1/append}: appends messages, or forwards them to the primary. */
@Path("/v1/append")
@ApplicationScoped
@RolesAllowed({Roles.WRITER, Roles.ADMIN})
public class AppendResource {

    static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    static final String IDEMPOTENCY_SINCE = "Idempotency-Since";

    @Inject
    private NodeConfig config;

    @Inject
    private Appends appends;

    @Context
    private UriInfo uri;

    @Context
    private HttpHeaders headers;

    @Context
    private HttpServletRequest request;

    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> append(
            @QueryParam("redirect") String redirect,
            @HeaderParam(IDEMPOTENCY_KEY) List<String> keys,
            @HeaderParam(IDEMPOTENCY_SINCE) List<String> sinces,
            @HeaderParam(HttpHeaders.IF_MATCH) List<String> ends,
            InputStream body)
            throws IOException {
        return appends.append(
                new Appends.Request(uri, headers, request, "", "true".equals(redirect)),
                () -> AppendCondition.parse(keys, sinces, ends),
                body,
                (bytes, nodes) -> AppendRequest.parse(bytes, config, nodes));
    }

    @POST
    @Consumes(JsonBody.ND_JSON)
    public CompletionStage<Response> appendLines(
            @QueryParam("w") String w,
            @QueryParam("timeoutMs") String timeoutMs,
            @QueryParam("redirect") String redirect,
            @HeaderParam(IDEMPOTENCY_KEY) List<String> keys,
            @HeaderParam(IDEMPOTENCY_SINCE) List<String> sinces,
            @HeaderParam(HttpHeaders.IF_MATCH) List<String> ends,
            InputStream body)
            throws IOException {
        return appends.append(
                new Appends.Request(uri, headers, request, "", "true".equals(redirect)),
                () -> AppendCondition.parse(keys, sinces, ends),
                body,
                (bytes, nodes) -> AppendRequest.parseLines(bytes, w, timeoutMs, config, nodes));
    }
}
