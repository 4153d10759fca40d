package io.replicatedlog.api.read;

import static io.replicatedlog.api.read.ReadParameters.AS;
import static io.replicatedlog.api.read.ReadParameters.BEFORE;
import static io.replicatedlog.api.read.ReadParameters.BY;
import static io.replicatedlog.api.read.ReadParameters.CASE;
import static io.replicatedlog.api.read.ReadParameters.CONTAINS;
import static io.replicatedlog.api.read.ReadParameters.DECIMAL;
import static io.replicatedlog.api.read.ReadParameters.ERASED;
import static io.replicatedlog.api.read.ReadParameters.ERASURES;
import static io.replicatedlog.api.read.ReadParameters.FIELD;
import static io.replicatedlog.api.read.ReadParameters.LIMIT_BYTES;
import static io.replicatedlog.api.read.ReadParameters.ORDER;
import static io.replicatedlog.api.read.ReadParameters.POSITIONS;
import static io.replicatedlog.api.read.ReadParameters.SINCE;
import static io.replicatedlog.api.read.ReadParameters.UNTIL;
import static io.replicatedlog.api.read.ReadParameters.WHERE;
import static io.replicatedlog.api.read.ReadParameters.ZONE;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.StreamNames;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Query;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadRequest;
import io.replicatedlog.reading.ReadShare;
import io.replicatedlog.streams.StreamSummary;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HEAD;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.Suspended;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.io.IOException;
import java.util.List;

/** {@code /api/v1/streams}: lists named streams, and reads and follows one. */
@Path("/v1/streams")
@ApplicationScoped
@LogIds.Checked
@RolesAllowed({Rights.READER, Rights.ADMIN})
public class StreamsResource {

    @Inject
    private ClientAccess access;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private EventStreams events;

    @Inject
    private ReadAnswers answers;

    @Inject
    private ReadShares shares;

    @Context
    private HttpHeaders headers;

    /** @param next the last name, from which the list continues; {@code null} if the list is empty */
    @JsonbPropertyOrder({"streams", "next"})
    public record ListDocument(List<StreamDocument> streams, String next) {}

    /** A stream, and the offsets of its first and last entry. */
    @JsonbPropertyOrder({"name", "first", "last"})
    public record StreamDocument(String name, long first, long last) {}

    @GET
    @LimitedRoles(Scope.READS_SOME)
    public void list(
            @Context HttpServletRequest request,
            @QueryParam("prefix") String prefix,
            @QueryParam("after") String after,
            @QueryParam("limit") String limit,
            @Suspended AsyncResponse suspended) {
        int most = (int) Query.number("limit", limit, ReadParameters.PAGE_ENTRIES, 1, ReadRequest.MAX_PAGE_ENTRIES);
        Rights rights = access.permit(request).rights();
        ReadShare share = shares.of(request);
        answers.answer(
                request,
                suspended,
                completedFuture(null),
                () -> completedFuture(shares.read(
                        share,
                        () -> list(prefix == null ? "" : prefix, after == null ? "" : after, most, rights, share))));
    }

    private Response list(String prefix, String after, int most, Rights rights, ReadShare share) {
        List<StreamSummary> found = new ReadableStreams(node.streams()::list, rights).list(prefix, after, most);
        share.hold(ReadShare.sizeOf(
                found.size(),
                found.stream().mapToLong(one -> one.name().length()).sum()));
        List<StreamDocument> streams = found.stream()
                .map(one -> new StreamDocument(one.name(), one.first(), one.last()))
                .toList();
        String last = streams.isEmpty() ? null : streams.getLast().name();
        return Response.ok(new ListDocument(streams, last), MediaType.APPLICATION_JSON_TYPE)
                .build();
    }

    @GET
    @Path("/{name}")
    @Produces({MediaType.APPLICATION_JSON, JsonBody.ND_JSON, MediaType.WILDCARD + ";qs=0.1"}) // last: never 406
    @Reads(
            query = {
                "from",
                "limit",
                "level",
                "waitMs",
                SINCE,
                UNTIL,
                BEFORE,
                LIMIT_BYTES,
                AS,
                ERASED,
                ERASURES,
                ORDER,
                BY,
                CASE,
                POSITIONS,
                ZONE,
                DECIMAL
            },
            lists = {WHERE, CONTAINS, FIELD})
    @LimitedRoles(Scope.READS_NAME)
    public void read(
            @Context HttpServletRequest request,
            @PathParam("name") String name,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) {
        ReadParameters given = ReadParameters.of(uri);
        answers.read(request, suspended, given.shown(stream(name, given)), given.format(headers), given);
    }

    /** The headers of {@link #read}. */
    @HEAD
    @Path("/{name}")
    @Reads(query = {"from", "limit", "level", "waitMs", SINCE, UNTIL, AS, ERASED, ERASURES})
    @LimitedRoles(Scope.READS_NAME)
    public void end(
            @Context HttpServletRequest request,
            @PathParam("name") String name,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) {
        ReadParameters given = ReadParameters.of(uri).fromEnd();
        answers.read(request, suspended, given.shown(stream(name, given)), ReadFormat.PAGE, given);
    }

    @GET
    @Path("/{name}")
    @Produces(MediaType.SERVER_SENT_EVENTS + ";qs=0.5") // below JSON, for clients that accept anything
    @Reads(
            query = {"from", "level", SINCE, AS, ERASED, ERASURES, BY, CASE, POSITIONS},
            lists = {WHERE, CONTAINS})
    @LimitedRoles(Scope.READS_NAME)
    public void follow(
            @Context HttpServletRequest request,
            @PathParam("name") String name,
            @HeaderParam(ReadParameters.LAST_EVENT_ID) String lastEventId,
            @QueryParam("lastEventId") String reconnected,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) // unused: the stream writes to the servlet response
            throws IOException {
        ReadParameters given = ReadParameters.of(uri);
        EntrySource stream = given.shown(stream(name, given));
        given.refuseLinearizable();
        events.open(request, stream, EventId.of(lastEventId, reconnected), given);
    }

    private EntrySource stream(String name, ReadParameters given) {
        StreamNames.require(name);
        ReadParameters.requireCommitted(given.level(), "a stream is \"committed\", the default, or \"linearizable\"");
        return node.streams().named(name, given.filter());
    }
}
