package io.replicatedlog.api.admin;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LastEntries;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.Reads;
import io.replicatedlog.erasure.ErasureRequests.Preview;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** {@code POST /api/v1/erase}: erases streams or one entry. Any node accepts the request and forwards it to the primary. */
@Path("/v1/erase")
@ApplicationScoped
@RolesAllowed({Rights.ERASER, Rights.ADMIN})
public class EraseResource {

    private static final String PATH = "/api/v1/erase";

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private Confirmations confirmations;

    @Inject
    private ClientAccess access;

    @Inject
    private RequestBodies bodies;

    @Inject
    private PrimaryClient toPrimary;

    @Inject
    private Shutdown shutdown;

    /** Runs the search for a selected message, which may read much of the log. */
    @Inject
    private NodeThreads threads;

    /**
     * @param offset of the erasure itself
     * @param before only entries below this offset are erased
     * @param keptFiles of the primary
     * @param erased counted just before the erasure
     */
    @JsonbPropertyOrder({"offset", "timestamp", "before", "keptFiles", "erased"})
    public record ErasureDocument(
            long offset, long timestamp, long before, List<String> keptFiles, PreviewDocument erased) {}

    /** The answer of a dry run, as in {@link Preview}. */
    @JsonbPropertyOrder({"messages", "streams", "copies", "complete"})
    public record PreviewDocument(long messages, long streams, long copies, boolean complete) {}

    @POST
    @LimitedRoles(Scope.ERASES_SOME)
    @Consumes(MediaType.APPLICATION_JSON)
    @Reads(headers = LastEntry.HEADER)
    public CompletionStage<Response> erase(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        PrimaryClient.Request request = PrimaryClient.Request.of(headers);
        Permit permit = access.permit(http);
        LastEntry last = LastEntries.of(http).orElse(LastEntry.START);
        return bodies.read(body, headers.getLength(), bytes -> bytes)
                .thenCompose(bytes -> {
                    EraseRequest wanted = new EraseRequest(bytes, permit, Clock.SYSTEM);
                    return shutdown.unlessStopped(toPrimary.send(
                            request,
                            "POST",
                            PATH,
                            bytes,
                            () -> confirmations
                                    .ofEntries(node.primaryLog().currentEpoch(), Long.MAX_VALUE)
                                    .thenCompose(sure -> node.witnesses().await(last))
                                    .thenComposeAsync(sure -> wanted.carryOut(node), threads)
                                    .thenApply(document -> Response.ok(document, MediaType.APPLICATION_JSON_TYPE)
                                            .build())));
                })
                .exceptionally(ProblemMapper::answer);
    }
}
