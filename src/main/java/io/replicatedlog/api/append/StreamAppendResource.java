package io.replicatedlog.api.append;

import static io.replicatedlog.api.append.AppendResource.IDEMPOTENCY_KEY;
import static io.replicatedlog.api.append.AppendResource.IDEMPOTENCY_SINCE;
import static io.replicatedlog.api.append.AppendResource.REDIRECT;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.StreamNames;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.reading.Place;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** {@code POST /api/v1/streams/NAME}: appends to a named stream. */
@Path("/v1/streams")
@ApplicationScoped
public class StreamAppendResource {

    @Inject
    private AppendResource log;

    @Context
    private HttpHeaders headers;

    @POST
    @Path("/{name}")
    @RolesAllowed({Rights.WRITER, Rights.ADMIN})
    @BodyFormats.Accepted
    @Reads(
            query = REDIRECT,
            headers = {
                IDEMPOTENCY_KEY,
                IDEMPOTENCY_SINCE,
                LogIds.HEADER,
                LastEntry.HEADER,
                Place.HEADER,
                HttpHeaders.IF_MATCH,
                HttpHeaders.IF_NONE_MATCH
            })
    @LimitedRoles(Scope.WRITES_NAME)
    public CompletionStage<Response> append(
            @PathParam("name") String name, @Context HttpServletRequest http, InputStream body) throws IOException {
        // Every node refuses an invalid condition or name at once.
        OptionalLong expected = AppendCondition.ofStream(
                AppendResource.header(headers, HttpHeaders.IF_MATCH),
                AppendResource.header(headers, HttpHeaders.IF_NONE_MATCH));
        return log.decodeAndSubmit(StreamNames.require(name), expected, http, body);
    }
}
