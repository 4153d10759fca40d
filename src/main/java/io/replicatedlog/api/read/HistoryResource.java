package io.replicatedlog.api.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ForkDocument;
import io.replicatedlog.api.KnownLogs;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.Reads;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.Suspended;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.List;

/**
 * {@code GET /api/v1/history}: the log's id and its ancestors, for any token. A majority confirms the answer, so a forgotten node does not
 * pass for a second log.
 */
@Path("/v1/history")
@ApplicationScoped
@RolesAllowed({Rights.READER, Rights.ADMIN})
public class HistoryResource {

    @Inject
    private IdentityStore identity;

    @Inject
    private ReadAnswers answers;

    /** @param forks the oldest ancestor first */
    @JsonbPropertyOrder({"logId", "forks"})
    public record HistoryDocument(String logId, List<ForkDocument> forks) {}

    @GET
    @Reads(headers = KnownLogs.KNOWN)
    @LimitedRoles(Scope.NO_STREAM)
    public void history(@Context HttpServletRequest request, @Suspended AsyncResponse suspended) {
        answers.answer(request, suspended, answers.awaitLevel("linearizable"), () -> completedFuture(response()));
    }

    private Response response() {
        Identity node = identity.load();
        String logId = node.currentEpoch().orElseThrow().logId().toString();
        List<ForkDocument> forks = ForkDocument.of(node.lineage());
        return Response.ok(new HistoryDocument(logId, forks), MediaType.APPLICATION_JSON_TYPE)
                .header(LogIds.HEADER, logId)
                .header(KnownLogs.FORKS, forks.isEmpty() ? null : node.lineage().toString())
                .build();
    }
}
