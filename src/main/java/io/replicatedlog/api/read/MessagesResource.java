package io.replicatedlog.api.read;

import io.replicatedlog.api.Roles;
import io.replicatedlog.http.Query;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.WaitingReaders;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.stream.JsonGenerator;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HEAD;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.Suspended;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.util.concurrent.CompletableFuture;

/** {@code GET /api/v1/messages}: the messages of the log, without offsets and timestamps. */
@Path("/v1/messages")
@ApplicationScoped
@RolesAllowed({Roles.READER, Roles.ADMIN})
public class MessagesResource {

    @Inject
    private Log log;

    @Inject
    private WaitingReaders readers;

    @Inject
    private ReaderThreads threads;

    @Context
    private HttpServletRequest request;

    @GET
    public void messages(
            @QueryParam("from") String from, @QueryParam("limit") String limit, @Suspended AsyncResponse suspended) {
        long first = Query.number("from", from, log.start(), 0, Query.MAX_OFFSET);
        long most = Query.number("limit", limit, Long.MAX_VALUE, 1, Long.MAX_VALUE);
        boolean isPage = from != null || limit != null;
        LogPages.requireReadable(log);
        LogPages.requireKept(log, first);
        long until = first + Math.min(most, Math.max(0, readers.end(ReadLevel.LOCAL) - first));
        StreamingOutput output = out -> {
            // The generator is not closed, because that would close the container's stream.
            JsonGenerator json = EntryJson.GENERATORS.createGenerator(out);
            json.writeStartObject().writeStartArray("messages");
            long next = LogPages.read(log, first, until, entry -> json.write(entry.message()));
            json.writeEnd();
            if (isPage) {
                json.write("next", next);
            }
            json.writeEnd().flush();
        };
        threads.answer(
                request,
                suspended,
                CompletableFuture.completedFuture(
                        Response.ok(output, MediaType.APPLICATION_JSON_TYPE).build()));
    }

    /** The headers of the end of the log. The parameters are those of GET. */
    @HEAD
    public Response end(@QueryParam("from") String from, @QueryParam("limit") String limit) {
        LogPages.requireKept(log, Query.number("from", from, log.start(), 0, Query.MAX_OFFSET));
        Query.number("limit", limit, Long.MAX_VALUE, 1, Long.MAX_VALUE);
        return EntriesResource.ending(
                Response.ok().header(EntriesResource.START, log.start()), readers.end(ReadLevel.LOCAL));
    }
}
