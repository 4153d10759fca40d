package io.replicatedlog.api.read;

import io.replicatedlog.api.StreamNames;
import io.replicatedlog.api.Roles;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.WaitingClients;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.StreamSummary;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/** {@code /api/v1/streams}: lists named streams, and reads and follows one. */
@Path("/v1/streams")
@ApplicationScoped
public class StreamsResource {

    private static final int PAGE_ENTRIES = 1_000;
    private static final int MAX_PAGE_ENTRIES = 10_000;

    /** The limit of message bytes in a page, which is in memory. */
    private static final long PAGE_BYTES = 16 * 1024 * 1024;

    private static final String LAST = "last";

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private Log log;

    @Inject
    private CommittedOffset committed;

    @Inject
    private EventStreams events;

    @Inject
    private ReadParameters parameters;

    @Inject
    private WaitingClients clients;

    @Inject
    private ReaderThreads threads;

    @Context
    private HttpServletRequest request;

    @Context
    private HttpHeaders headers;

    /** @param next the last name, from which the list continues; {@code null} if the list is empty */
    @JsonbPropertyOrder({"streams", "next"})
    public record ListDocument(List<StreamDocument> streams, String next) {}

    /** A stream, and the offsets of its first and last entry. */
    @JsonbPropertyOrder({"name", "first", "last"})
    public record StreamDocument(String name, long first, long last) {}

    @GET
    @RolesAllowed({Roles.READER, Roles.ADMIN})
    public void list(
            @QueryParam("prefix") String prefix,
            @QueryParam("after") String after,
            @QueryParam("limit") String limit,
            @Suspended AsyncResponse suspended) {
        int most = (int) Query.number("limit", limit, PAGE_ENTRIES, 1, MAX_PAGE_ENTRIES);
        threads.answer(
                request,
                suspended,
                CompletableFuture.supplyAsync(
                        () -> list(prefix == null ? "" : prefix, after == null ? "" : after, most), threads));
    }

    private Response list(String prefix, String after, int most) {
        List<StreamSummary> found = node.streams().list(prefix, after, most);
        List<StreamDocument> streams = found.stream()
                .map(one -> new StreamDocument(one.name(), one.first(), one.last()))
                .toList();
        String last = streams.isEmpty() ? null : streams.get(streams.size() - 1).name();
        return Response.ok(new ListDocument(streams, last), MediaType.APPLICATION_JSON_TYPE)
                .build();
    }

    @GET
    @Path("/{name}")
    @Produces({MediaType.APPLICATION_JSON, JsonBody.ND_JSON, MediaType.WILDCARD + ";qs=0.1"}) // last: never 406
    @RolesAllowed({Roles.READER, Roles.ADMIN})
    public void read(
            @PathParam("name") String name,
            @QueryParam("from") String from,
            @QueryParam("limit") String limit,
            @QueryParam("level") String level,
            @QueryParam("waitMs") String waitMs,
            @Context SecurityContext security,
            @Suspended AsyncResponse suspended) {
        answer(name, from, limit, level, waitMs, ReadParameters.wantsLines(headers), security, suspended);
    }

    /** The headers of {@link #read}. */
    @HEAD
    @Path("/{name}")
    @RolesAllowed({Roles.READER, Roles.ADMIN})
    public void end(
            @PathParam("name") String name,
            @QueryParam("from") String from,
            @QueryParam("limit") String limit,
            @QueryParam("level") String level,
            @QueryParam("waitMs") String waitMs,
            @Context SecurityContext security,
            @Suspended AsyncResponse suspended) {
        answer(name, from == null ? "end" : from, limit, level, waitMs, false, security, suspended);
    }

    private void answer(
            String name,
            String from,
            String limit,
            String level,
            String waitMs,
            boolean lines,
            SecurityContext security,
            AsyncResponse suspended) {
        StreamNames.require(name);
        requireCommitted(level);
        long most = lines
                ? Query.number("limit", limit, Long.MAX_VALUE, 1, Long.MAX_VALUE)
                : Query.number("limit", limit, PAGE_ENTRIES, 1, MAX_PAGE_ENTRIES);
        int inPage = (int) Math.min(most, MAX_PAGE_ENTRIES);
        long patience = parameters.waitMs(waitMs, security);
        boolean isLast = LAST.equals(from);
        LongSupplier first = parameters.from(isLast ? null : from, ReadLevel.COMMITTED);
        LongFunction<NamedStreams.Page> read =
                offset -> isLast ? node.streams().last(name) : node.streams().read(name, offset, inPage, PAGE_BYTES);
        Client client = Client.of(request);
        threads.answer(
                request,
                suspended,
                parameters
                        .awaitLevel(level)
                        .thenComposeAsync(now -> page(name, first.getAsLong(), read, patience, client), threads)
                        .thenApplyAsync(page -> lines ? lines(name, page, isLast ? 1 : most) : json(page), threads));
    }

    /** Reads a page; if it is empty, waits for an entry and reads again. */
    private CompletionStage<NamedStreams.Page> page(
            String name, long first, LongFunction<NamedStreams.Page> read, long patience, Client client) {
        NamedStreams.Page now = read.apply(first);
        if (patience == 0 || !now.entries().isEmpty()) {
            return CompletableFuture.completedFuture(now);
        }
        CompletableFuture<Void> wait = node.streams().await(name, now.next());
        clients.watch(client, wait, () -> wait.complete(null));
        return wait.completeOnTimeout(null, patience, TimeUnit.MILLISECONDS)
                .thenApplyAsync(ready -> read.apply(now.next()), threads);
    }

    /** The entries of the first page and of those that follow now, up to a number of entries. */
    private Response lines(String name, NamedStreams.Page first, long most) {
        long end = first.entries().isEmpty()
                ? first.next()
                : node.streams()
                        .endAfter(name, first.next(), most - first.entries().size());
        return response(out -> node.streams().readOn(name, first, end, EntryJson.lines(out)), JsonBody.ND_JSON, end);
    }

    private Response json(NamedStreams.Page page) {
        StreamingOutput output = out -> {
            JsonGenerator json = EntryJson.GENERATORS.createGenerator(out);
            json.writeStartObject().writeStartArray("entries");
            page.entries().forEach(entry -> EntryJson.write(json, entry));
            json.writeEnd()
                    .write("next", page.next())
                    .write("start", log.start())
                    .write("committed", committed.get())
                    .writeEnd()
                    .flush();
        };
        return response(output, MediaType.APPLICATION_JSON, page.next());
    }

    private Response response(StreamingOutput output, String type, long end) {
        return EntriesResource.ending(Response.ok(output, type).header(EntriesResource.START, log.start()), end);
    }

    @GET
    @Path("/{name}")
    @Produces(MediaType.SERVER_SENT_EVENTS + ";qs=0.5") // below JSON, for clients that accept anything
    @RolesAllowed({Roles.READER, Roles.ADMIN})
    public void follow(
            @PathParam("name") String name,
            @QueryParam("from") String from,
            @QueryParam("level") String level,
            @HeaderParam(ReadParameters.LAST_EVENT_ID) String lastEventId,
            @QueryParam("lastEventId") String reconnected,
            @Context SecurityContext security,
            @Suspended AsyncResponse suspended) // unused: the stream writes to the servlet response
            throws IOException {
        StreamNames.require(name);
        ReadParameters.refuseLinearizable(level);
        requireCommitted(level);
        long first = ReadParameters.resumed(lastEventId, reconnected).orElseGet(() -> firstEvent(from));
        events.open(request, name, first, ReadParameters.leftMs(security));
    }

    private long firstEvent(String from) {
        return LAST.equals(from)
                ? StreamCursor.NEWEST
                : parameters.from(from, ReadLevel.COMMITTED).getAsLong();
    }

    private static void requireCommitted(String level) {
        ReadParameters.requireCommitted(level, "a stream is \"committed\", the default, or \"linearizable\"");
    }
}
