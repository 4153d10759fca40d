package io.replicatedlog.api.admin;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.metrics.ConsumerWatch;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.retention.TrimRequests;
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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code POST /api/v1/trim}: deletes the oldest entries. Any node accepts the request and forwards it to the primary.
 */
@Path("/v1/trim")
@ApplicationScoped
@RolesAllowed({Rights.TRIMMER, Rights.ADMIN})
public class TrimResource {

    private static final String PATH = "/api/v1/trim";

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private ClientAccess access;

    @Inject
    private ConsumerWatch consumers;

    @Inject
    private Confirmations confirmations;

    @Inject
    private RequestBodies bodies;

    @Inject
    private PrimaryClient toPrimary;

    @Inject
    private Shutdown shutdown;

    /** Runs the trim, which forces files to disk and must not block a container thread that reads requests. */
    @Inject
    private NodeThreads threads;

    /**
     * The answer, also of a dry run.
     *
     * @param start of the log now
     * @param entries the number of entries that the trim deletes
     * @param recorded the offset of the trim's entry in {@code log:trims}; {@code null} for none
     */
    @JsonbPropertyOrder({"start", "entries", "protect", "consumers", "complete", "recorded"})
    public record TrimDocument(
            long start, long entries, List<String> protect, List<String> consumers, boolean complete, Long recorded) {}

    /** The body of a request. */
    private static final class Wanted {
        long before = -1;
        boolean isDryRun;
        boolean isForced;

        /** The caller has found the entries in an archive, so the protected ones are not lost. */
        boolean isArchived;
    }

    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> trim(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        PrimaryClient.Request request = PrimaryClient.Request.of(headers);
        Permit permit = access.permit(http);
        return bodies.read(body, headers.getLength(), bytes -> bytes)
                .thenCompose(bytes -> shutdown.unlessStopped(trim(request, bytes, permit)))
                .exceptionally(ProblemMapper::answer);
    }

    private CompletionStage<Response> trim(PrimaryClient.Request request, byte[] body, Permit permit) {
        Wanted wanted = parse(body);
        return toPrimary.send(
                request,
                "POST",
                PATH,
                body,
                () -> confirmations.ofEpoch().thenComposeAsync(sure -> carryOut(wanted, permit), threads));
    }

    private CompletionStage<Response> carryOut(Wanted wanted, Permit permit) {
        Optional<Epoch> epoch = node.primaryLog().currentEpoch();
        TrimRequests.Checked trim = node.trims().check(wanted.before);
        List<String> protect = wanted.isArchived
                ? List.of()
                : trim.rules()
                        .both()
                        .flatMap(policy -> policy.streams().protect().stream())
                        .distinct()
                        .toList();
        TrimEffects effects = trim.entries() == 0
                ? TrimEffects.NONE
                : TrimEffects.of(wanted.before, protect, consumers.log(), Clock.SYSTEM);
        if (!wanted.isDryRun && !wanted.isForced) {
            effects.requireNone();
        }
        CompletionStage<TrimRequests.Done> done = wanted.isDryRun
                ? CompletableFuture.completedStage(new TrimRequests.Done(trim.from(), OptionalLong.empty()))
                : node.trims()
                        .carryOut(trim, permit.caller().name())
                        .thenCompose(result -> passedOn(trim, result, epoch));
        return done.thenApply(result -> Response.ok(
                        new TrimDocument(
                                result.start(),
                                trim.entries(),
                                effects.protect(),
                                effects.consumers(),
                                effects.isComplete(),
                                result.recorded().isPresent()
                                        ? result.recorded().getAsLong()
                                        : null),
                        MediaType.APPLICATION_JSON_TYPE)
                .build());
    }

    /** Each call has the start of the log, so a confirmation brings the trim to a majority. */
    private CompletionStage<TrimRequests.Done> passedOn(
            TrimRequests.Checked trim, TrimRequests.Done done, Optional<Epoch> epoch) {
        return trim.entries() == 0
                ? CompletableFuture.completedStage(done)
                : confirmations
                        .after(epoch, InDoubtException.ofTrim(done.start()))
                        .thenApply(sure -> done);
    }

    private static Wanted parse(byte[] body) {
        Wanted wanted = new Wanted();
        JsonBody.parse(body, (name, value, parser) -> {
            switch (name) {
                case "before" -> wanted.before = JsonBody.number(value, parser, Query.MAX_OFFSET);
                case "dryRun" -> wanted.isDryRun = JsonBody.isTrue(name, value);
                case "force" -> wanted.isForced = JsonBody.isTrue(name, value);
                case "archived" -> wanted.isArchived = JsonBody.isTrue(name, value);
                default ->
                    throw BadRequestProblem.unread(
                            name, "the body has only \"before\", \"dryRun\", \"force\" and \"archived\"");
            }
        });
        if (wanted.before < 0) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "Send {\"before\":N}, the offset of the first entry to keep: a whole number of at least 0");
        }
        return wanted;
    }
}
