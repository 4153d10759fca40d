package io.replicatedlog.api.read;

import io.replicatedlog.api.Roles;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.WaitingClients;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.WaitingReaders;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import jakarta.json.stream.JsonGenerator;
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
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** {@code GET /api/v1/entries}: pages, streams of lines, event streams, and single entries. */
@Path("/v1/entries")
@ApplicationScoped
@RolesAllowed({Roles.READER, Roles.ADMIN})
public class EntriesResource {

    private static final long PAGE_ENTRIES = 1_000;

    /** The limit of message bytes in a page of JSON, because clients keep the whole page in memory. */
    private static final long PAGE_BYTES = 16 * 1024 * 1024;

    /** The header with the start offset of the log. */
    static final String START = "Log-Start";

    /** The header with the end offset. The entity tag has the same value, but proxies may change it. */
    static final String END = "Log-End";

    @Inject
    private Log log;

    @Inject
    private PrimaryLog primaryLog;

    @Inject
    private PendingAppends pending;

    @Inject
    private WaitingReaders readers;

    @Inject
    private CommittedOffset committed;

    @Inject
    private ReadParameters parameters;

    @Inject
    private EventStreams streams;

    @Inject
    private ReplacedLogDetector whole;

    @Inject
    private WaitingClients clients;

    @Context
    private HttpServletRequest request;

    @Inject
    private ReaderThreads threads;

    /** One entry; on the primary, with the number of nodes that have stored it. */
    @JsonbPropertyOrder({"offset", "epoch", "timestamp", "message", "stream", "acks"})
    public record EntryDocument(long offset, long epoch, long timestamp, String message, String stream, Integer acks) {}

    @GET
    @Produces({MediaType.APPLICATION_JSON, JsonBody.ND_JSON, MediaType.WILDCARD + ";qs=0.1"}) // last: never 406
    public void entries(
            @QueryParam("from") String from,
            @QueryParam("limit") String limit,
            @QueryParam("level") String level,
            @QueryParam("waitMs") String waitMs,
            @Context HttpHeaders headers,
            @Context SecurityContext security,
            @Suspended AsyncResponse suspended) {
        answer(
                from,
                limit,
                level,
                waitMs,
                ReadParameters.wantsLines(headers) ? Form.LINES : Form.PAGE,
                security,
                suspended);
    }

    /** The headers of {@link #entries}. */
    @HEAD
    public void end(
            @QueryParam("from") String from,
            @QueryParam("limit") String limit,
            @QueryParam("level") String level,
            @QueryParam("waitMs") String waitMs,
            @Context SecurityContext security,
            @Suspended AsyncResponse suspended) {
        answer(from, limit, level, waitMs, Form.NONE, security, suspended);
    }

    private enum Form {
        PAGE,
        LINES,
        NONE
    }

    private void answer(
            String from,
            String limit,
            String level,
            String waitMs,
            Form form,
            SecurityContext security,
            AsyncResponse suspended) {
        ReadLevel shown = Query.level(level);
        LongSupplier first = parameters.from(from, shown);
        long most = Query.number("limit", limit, form == Form.LINES ? Long.MAX_VALUE : PAGE_ENTRIES, 1, Long.MAX_VALUE);
        long patience = parameters.waitMs(waitMs, security);
        if (form != Form.NONE) {
            LogPages.requireReadable(log);
        }
        Client client = Client.of(request);
        threads.answer(
                request,
                suspended,
                parameters
                        .awaitLevel(level)
                        .thenCompose(now -> entries(first.getAsLong(), most, shown, form, patience, client)));
    }

    private CompletionStage<Response> entries(
            long first, long most, ReadLevel shown, Form form, long patience, Client client) {
        LogPages.requireKept(log, first);
        if (patience == 0
                || readers.end(shown) > first
                || whole.endBefore(first, whole.calls()).isPresent()) {
            return CompletableFuture.completedFuture(entries(first, most, shown, form));
        }
        CompletableFuture<Void> wait = readers.await(shown, first);
        clients.watch(client, wait, () -> wait.complete(null));
        return wait.completeOnTimeout(null, patience, TimeUnit.MILLISECONDS)
                .thenApplyAsync(ready -> entries(first, most, shown, form), threads);
    }

    private Response entries(long first, long most, ReadLevel level, Form form) {
        LogPages.requireKept(log, first); // again, because the log may have been trimmed during the wait
        long end = readers.end(level);
        if (form == Form.NONE) {
            return ending(Response.ok().header(START, log.start()), end);
        }
        long until = first + Math.min(most, Math.max(0, end - first));
        StreamingOutput output = form == Form.LINES
                ? out -> LogPages.read(log, first, until, EntryJson.lines(out))
                : out -> {
                    JsonGenerator json = EntryJson.GENERATORS.createGenerator(out);
                    json.writeStartObject().writeStartArray("entries");
                    long next = LogPages.read(log, first, until, PAGE_BYTES, entry -> EntryJson.write(json, entry));
                    json.writeEnd()
                            .write("next", next)
                            .write("start", log.start())
                            .write("end", end)
                            .write("committed", committed.get())
                            .writeEnd()
                            .flush();
                };
        return ending(Response.ok(output, form == Form.LINES ? JsonBody.ND_JSON : MediaType.APPLICATION_JSON), end);
    }

    /**
     * Adds the end offset to a response.
     *
     * @param end of the readable entries; clients send it as {@code If-Match} of an append
     */
    static Response ending(Response.ResponseBuilder response, long end) {
        return response.header(END, end).tag(Long.toString(end)).build();
    }

    @GET
    @Produces(MediaType.SERVER_SENT_EVENTS + ";qs=0.5") // below JSON, for clients that accept anything
    public void events(
            @QueryParam("from") String from,
            @QueryParam("level") String level,
            @HeaderParam(ReadParameters.LAST_EVENT_ID) String lastEventId,
            @QueryParam("lastEventId") String reconnected,
            @Context SecurityContext security,
            @Suspended AsyncResponse suspended) // unused: the stream writes to the servlet response
            throws IOException {
        ReadParameters.refuseLinearizable(level);
        ReadLevel shown = Query.level(level);
        long first = ReadParameters.resumed(lastEventId, reconnected)
                .orElseGet(() -> parameters.from(from, shown).getAsLong());
        streams.open(request, shown, first, ReadParameters.leftMs(security));
    }

    @GET
    @Path("/{offset}")
    public Response entry(@PathParam("offset") String offset) {
        Records found = offset.matches("[0-9]{1,18}") ? log.read(Long.parseLong(offset), 1, 1) : Records.empty(0);
        long end = readers.end(ReadLevel.LOCAL);
        if (found.isEmpty() || found.first() >= end) {
            return Problem.response(ProblemType.NOT_FOUND, "No entry has this offset; the log ends at " + end);
        }
        Entry entry = found.iterator().next();
        Integer acks = primaryLog.isEstablished() ? pending.held().count(entry.offset()) : null;
        EntryDocument document = new EntryDocument(
                entry.offset(),
                entry.epoch(),
                entry.timestamp(),
                entry.message(),
                entry.stream().isEmpty() ? null : entry.stream(),
                acks);
        return Response.ok(document, MediaType.APPLICATION_JSON_TYPE).build();
    }
}
