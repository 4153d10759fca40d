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
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.StreamNames;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadShare;
import io.replicatedlog.search.EntryFilter;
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

/** {@code GET /api/v1/entries}: pages, streams of lines, event streams, and single entries. */
@Path("/v1/entries")
@ApplicationScoped
@LogIds.Checked
@RolesAllowed({Rights.READER, Rights.ADMIN})
public class EntriesResource {

    @Inject
    private ClientAccess access;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private ReadAnswers answers;

    @Inject
    private ReadShares shares;

    @Inject
    private EventStreams streams;

    /** One entry; on the primary, with the number of nodes that have stored it. */
    @JsonbPropertyOrder({"offset", "epoch", "timestamp", "message", "stream", "by", "erased", "erasure", "acks"})
    public record EntryDocument(
            long offset,
            long epoch,
            long timestamp,
            String message,
            String stream,
            String by,
            Boolean erased,
            Boolean erasure,
            Integer acks) {}

    @GET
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
    @LimitedRoles(Scope.READS_PREFIX)
    public void entries(
            @Context HttpServletRequest request,
            @QueryParam("prefix") String prefix,
            @Context UriInfo uri,
            @Context HttpHeaders headers,
            @Suspended AsyncResponse suspended) {
        ReadParameters given = ReadParameters.of(uri);
        answers.read(request, suspended, given.shown(source(given, prefix)), given.format(headers), given);
    }

    /** The headers of {@link #entries}. */
    @HEAD
    @Reads(query = {"from", "limit", "level", "waitMs", SINCE, UNTIL, AS, ERASED, ERASURES})
    @LimitedRoles(Scope.READS_PREFIX)
    public void end(
            @Context HttpServletRequest request,
            @QueryParam("prefix") String prefix,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) {
        ReadParameters given = ReadParameters.of(uri);
        answers.read(
                request,
                suspended,
                given.shown(source(given, prefix)),
                prefix == null ? ReadFormat.HEADERS : ReadFormat.PAGE,
                given);
    }

    @GET
    @Produces(MediaType.SERVER_SENT_EVENTS + ";qs=0.5") // below JSON, for clients that accept anything
    @Reads(
            query = {"from", "level", SINCE, AS, ERASED, ERASURES, BY, CASE, POSITIONS},
            lists = {WHERE, CONTAINS})
    @LimitedRoles(Scope.READS_PREFIX)
    public void events(
            @Context HttpServletRequest request,
            @QueryParam("prefix") String prefix,
            @HeaderParam(ReadParameters.LAST_EVENT_ID) String lastEventId,
            @QueryParam("lastEventId") String reconnected,
            @Context UriInfo uri,
            @Suspended AsyncResponse suspended) // unused: the stream writes to the servlet response
            throws IOException {
        ReadParameters given = ReadParameters.of(uri);
        given.refuseLinearizable();
        EntrySource log = given.shown(source(given, prefix));
        streams.open(request, log, EventId.of(lastEventId, reconnected), given);
    }

    /** The whole log, or the entries that a prefix and a filter select. */
    private EntrySource source(ReadParameters given, String prefix) {
        EntryFilter filter = given.filter();
        if (prefix == null && filter.isEmpty()) {
            return node.wholeLog(Query.level(given.level()));
        }
        ReadParameters.requireCommitted(
                given.level(),
                (prefix == null ? "a filter" : "a prefix") + " is \"committed\", the default, or \"linearizable\"");
        return prefix == null
                ? node.streams().matching(filter)
                : node.streams().withPrefix(StreamNames.requirePrefix(prefix), filter);
    }

    @GET
    @Path("/{offset}")
    @LimitedRoles(Scope.READS_SOME)
    public void entry(
            @Context HttpServletRequest request,
            @PathParam("offset") String offset,
            @Suspended AsyncResponse suspended) {
        Permit permit = access.permit(request);
        ReadShare share = shares.of(request);
        answers.answer(
                request,
                suspended,
                completedFuture(null),
                () -> completedFuture(shares.read(share, () -> entry(offset, permit, share))));
    }

    private Response entry(String offset, Permit permit, ReadShare share) {
        Records found = offset.matches("[0-9]{1,18}")
                ? node.shown().one(Long.parseLong(offset), ReadLevel.LOCAL)
                : Records.empty(0);
        long end = node.readers().end(ReadLevel.LOCAL);
        if (found.isEmpty() || found.first() >= end) {
            return Problem.response(
                    ProblemType.NOT_FOUND, "No entry has this offset; the log ends at " + end + " on this node");
        }
        Entry entry = found.iterator().next();
        permit.require(permit.rights().reads(entry.stream()), Rights.READER); // a limited role would name the stream
        share.hold(ReadShare.sizeOf(1, 2L * found.sizeInBytes())); // with its JSON
        Integer acks = node.primaryLog().isEstablished() ? node.pending().count(entry.offset()) : null;
        EntryDocument document = new EntryDocument(
                entry.offset(),
                entry.epoch(),
                entry.timestamp(),
                entry.message(),
                entry.stream().isEmpty() ? null : entry.stream(),
                entry.writer().isEmpty() ? null : entry.writer(),
                entry.kind() == Entry.Kind.ERASED ? Boolean.TRUE : null,
                entry.kind() == Entry.Kind.ERASURE ? Boolean.TRUE : null,
                acks);
        return Response.ok(document, MediaType.APPLICATION_JSON_TYPE).build();
    }
}
