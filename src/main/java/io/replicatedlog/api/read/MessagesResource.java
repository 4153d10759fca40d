package io.replicatedlog.api.read;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.Reads;
import io.replicatedlog.http.Query;
import io.replicatedlog.reading.EntrySource;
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
            @QueryParam("level") String level,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) {
        ReadFormat format = from == null && limit == null ? ReadFormat.MESSAGES : ReadFormat.MESSAGES_AND_NEXT;
        answers.read(request, suspended, source(from, level), format, ReadParameters.of(uri));
    }

    /** The headers of the end of the log. The parameters are those of GET. */
    @HEAD
    @Reads(query = "limit")
    public void end(
            @Context HttpServletRequest request,
            @QueryParam("from") String from,
            @QueryParam("level") String level,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) {
        answers.read(request, suspended, source(from, level), ReadFormat.HEADERS, ReadParameters.of(uri));
    }

    /** Unlike every other list, this one has the node's uncommitted entries by default. */
    private EntrySource source(String from, String level) {
        Query.number("from", from, 0, 0, Query.MAX_OFFSET); // only an offset, not "end"
        return node.wholeLog(level == null ? ReadLevel.LOCAL : Query.level(level));
    }
}
