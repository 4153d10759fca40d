package io.replicatedlog.api.read;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.http.Query;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadLevel;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HEAD;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.Suspended;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;

/** {@code GET /api/v1/messages}: the messages of the log, without offsets and timestamps. */
@Path("/v1/messages")
@ApplicationScoped
@LogIds.Checked
@RolesAllowed({Rights.READER, Rights.ADMIN})
public class MessagesResource {

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private ReadAnswers answers;

    @GET
    public void messages(
            @Context HttpServletRequest request,
            @QueryParam("from") String from,
            @QueryParam("limit") String limit,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) {
        Query.number("from", from, 0, 0, Query.MAX_OFFSET); // only an offset, not "end"
        ReadFormat format = from == null && limit == null ? ReadFormat.MESSAGES : ReadFormat.MESSAGES_AND_NEXT;
        answers.read(request, suspended, node.wholeLog(ReadLevel.LOCAL), format, ReadParameters.of(uri));
    }

    /** The headers of the end of the log. The parameters are those of GET. */
    @HEAD
    public Response end(@QueryParam("from") String from, @QueryParam("limit") String limit) {
        Log log = node.storage().log();
        LogPages.requireKept(log, Query.number("from", from, log.start(), 0, Query.MAX_OFFSET));
        Query.number("limit", limit, Long.MAX_VALUE, 1, Long.MAX_VALUE);
        return ReadFormat.ending(
                Response.ok().header(ReadFormat.START, log.start()),
                node.readers().end(ReadLevel.LOCAL));
    }
}
