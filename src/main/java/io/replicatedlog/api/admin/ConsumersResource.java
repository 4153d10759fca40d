package io.replicatedlog.api.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.ConsumerInputs;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.consumers.ConsumerName;
import io.replicatedlog.consumers.ConsumerSurvey;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.JsonObjectBuilder;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@code /api/v1/consumers}: lists and changes consumers. Any node checks a request, and forwards it to the primary. A request
 * needs the roles with which a client could do the same in the consumer's streams.
 */
@Path("/v1/consumers")
@ApplicationScoped
@RolesAllowed({Rights.WRITER, Rights.ADMIN})
public class ConsumersResource {

    private static final String PATH = "/api/v1/consumers";
    private static final String NAME = "name";

    /** A body has at most ten errors, or some hundred offsets. */
    private static final int MAX_BODY_BYTES = 128 * 1024;

    private static final int FAILED_ENTRIES = 100;
    private static final int MAX_FAILED_ENTRIES = 1_000;

    /** The heap of one item of a response, with its copies. */
    private static final long CONSUMER_BYTES = 2_000;

    private static final long FAILED_ENTRY_BYTES = 6_000;

    @Inject
    private ClientHeap heap;

    @Inject
    private ClientAccess access;

    @Inject
    private RequestBodies bodies;

    @Inject
    private PrimaryClient toPrimary;

    @Inject
    private Shutdown shutdown;

    @Inject
    private NodeThreads threads;

    @Inject
    private ConsumerRequests consumers;

    /** The work of the primary for one request. */
    private interface Work extends Supplier<CompletionStage<JsonObjectBuilder>> {}

    @GET
    @RolesAllowed({Rights.READER, Rights.ADMIN})
    @LimitedRoles(Scope.READS_SOME)
    public CompletionStage<Response> list(
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            @QueryParam("after") String after,
            @QueryParam("limit") String limit) {
        int most = (int) Query.number("limit", limit, ConsumerSurvey.MAX_CONSUMERS, 1, ConsumerSurvey.MAX_CONSUMERS);
        String behind = after == null ? "" : after;
        Rights rights = access.permit(http).rights();
        reserve(http, most * CONSUMER_BYTES);
        return read(
                headers,
                PATH + "?limit=" + most + "&after=" + URLEncoder.encode(behind, UTF_8),
                () -> consumers.list(behind, most, rights));
    }

    @GET
    @Path("/{name}")
    @RolesAllowed({Rights.READER, Rights.ADMIN})
    @LimitedRoles(Scope.READS_SOME)
    public CompletionStage<Response> show(
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            @PathParam(NAME) String text,
            @QueryParam("from") String from,
            @QueryParam("limit") String limit) {
        ConsumerName name = name(text);
        Permit permit = access.permit(http);
        permit.requireRead(name.positions());
        long first = Query.number("from", from, 0, 0, Query.MAX_OFFSET);
        int most = (int) Query.number("limit", limit, FAILED_ENTRIES, 0, MAX_FAILED_ENTRIES);
        reserve(http, (1 + most) * FAILED_ENTRY_BYTES);
        return read(
                headers,
                path(name, "?from=" + first + "&limit=" + most),
                () -> consumers.show(name, first, most, permit.rights()));
    }

    @POST
    @Path("/{name}/set-aside")
    @LimitedRoles(Scope.WRITES_SOME)
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> setAside(
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            @PathParam(NAME) String text,
            InputStream body)
            throws IOException {
        ConsumerName name = name(text);
        Permit permit = permitToChange(http, name);
        permit.requireWrite(name.failed());
        return post(headers, path(name, "/set-aside"), body, bytes -> {
            long offset = ConsumerBodies.offset(bytes);
            return () -> consumers.setAside(name, offset, permit);
        });
    }

    @POST
    @Path("/{name}/retry")
    @LimitedRoles(Scope.WRITES_SOME)
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> retry(
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            @PathParam(NAME) String text,
            InputStream body)
            throws IOException {
        ConsumerName name = name(text);
        Permit permit = permitToChange(http, name);
        permit.requireRead(name.failed());
        return post(headers, path(name, "/retry"), body, bytes -> {
            ConsumerBodies.Chosen chosen = ConsumerBodies.chosen(bytes, false);
            return () -> consumers.retry(name, chosen, permit);
        });
    }

    @POST
    @Path("/{name}/dismiss")
    @LimitedRoles(Scope.WRITES_SOME)
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> dismiss(
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            @PathParam(NAME) String text,
            InputStream body)
            throws IOException {
        ConsumerName name = name(text);
        Permit permit = permitToChange(http, name);
        return post(headers, path(name, "/dismiss"), body, bytes -> {
            ConsumerBodies.Chosen chosen = ConsumerBodies.chosen(bytes, true);
            if (!chosen.offsets().isEmpty()) {
                permit.requireRead(name.failed());
            }
            return () -> consumers.dismiss(name, chosen, permit);
        });
    }

    @POST
    @Path("/{name}/rewind")
    @LimitedRoles(Scope.WRITES_SOME)
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> rewind(
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            @PathParam(NAME) String text,
            InputStream body)
            throws IOException {
        ConsumerName name = name(text);
        Permit permit = permitToChange(http, name);
        return post(headers, path(name, "/rewind"), body, bytes -> {
            ConsumerBodies.Target target = ConsumerBodies.target(bytes, name);
            target.streams().ifPresent(streams -> ConsumerInputs.requireChoice(permit, streams));
            return () -> consumers.rewind(name, target, permit);
        });
    }

    /** An instance reports the errors of its failing entries. */
    @POST
    @Path("/{name}/errors")
    @LimitedRoles(Scope.WRITES_SOME)
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> report(
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            @PathParam(NAME) String text,
            InputStream body)
            throws IOException {
        ConsumerName name = name(text);
        access.permit(http).requireWrite(name.positions());
        return post(headers, path(name, "/errors"), body, bytes -> {
            Map<Long, String> errors = ConsumerBodies.errors(bytes);
            return () -> consumers.report(name, errors);
        });
    }

    @DELETE
    @Path("/{name}")
    @LimitedRoles(Scope.WRITES_SOME)
    public CompletionStage<Response> delete(
            @Context HttpHeaders headers, @Context HttpServletRequest http, @PathParam(NAME) String text) {
        ConsumerName name = name(text);
        Permit permit = permitToChange(http, name);
        return answer(toPrimary.send(
                PrimaryClient.Request.of(headers),
                "DELETE",
                path(name, ""),
                new byte[0],
                () -> response(() -> consumers.delete(name, permit))));
    }

    private Permit permitToChange(HttpServletRequest http, ConsumerName name) {
        Permit permit = access.permit(http);
        permit.requireWrite(name.positions());
        permit.requireRead(name.positions());
        return permit;
    }

    /** The names {@code .} and {@code ..} disappear from URLs, so they come with the prefix of their stream. */
    private static ConsumerName name(String given) {
        String text = given.replaceFirst("^consumer:(\\.{1,2})$", "$1");
        if (!ConsumerName.isValid(text)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "The name of a consumer has 1 to 191 of the characters A-Z a-z 0-9 - _ . ~ :");
        }
        return new ConsumerName(text);
    }

    private static String path(ConsumerName name, String rest) {
        return PATH + "/" + (name.text().matches("\\.{1,2}") ? name.positions() : name.text()) + rest;
    }

    /** The size of the response is known only once it is made, perhaps by the primary. */
    private void reserve(HttpServletRequest http, long bytes) {
        ClientHeap.reserve(heap.forResponse(http, access.permit(http).caller().name()), bytes);
    }

    /** The answer may be long, so a thread for readers writes it. */
    private CompletionStage<Response> read(HttpHeaders headers, String path, Work work) {
        return answer(toPrimary.search(PrimaryClient.Request.of(headers), path, () -> response(work)))
                .thenApplyAsync(Function.identity(), threads::writeToReader);
    }

    private CompletionStage<Response> post(
            HttpHeaders headers, String path, InputStream body, Function<byte[], Work> parse) throws IOException {
        PrimaryClient.Request request = PrimaryClient.Request.of(headers);
        return answer(bodies.read(body, headers.getLength(), MAX_BODY_BYTES, bytes -> bytes)
                .thenCompose(bytes -> {
                    Work work = parse.apply(bytes);
                    return toPrimary.send(request, "POST", path, bytes, () -> response(work));
                }));
    }

    private CompletionStage<Response> answer(CompletionStage<Response> response) {
        return shutdown.unlessStopped(response).exceptionally(ProblemMapper::answer);
    }

    private static CompletionStage<Response> response(Work work) {
        return work.get()
                .thenApply(json -> Response.ok(
                                new ShortBody(json.build().toString().getBytes(UTF_8)), MediaType.APPLICATION_JSON_TYPE)
                        .build());
    }
}
