package io.replicatedlog.api.read;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.LastEntries;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.Holds.Hold;
import io.replicatedlog.log.Log;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadShare;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.storage.BackupStream;
import io.replicatedlog.time.Clock;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.Suspended;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.logging.Logger;

/**
 * {@code GET /api/v1/backup}: all committed entries as records, from any node. A majority confirms the end, unless the level is
 * {@code committed}. It has a role of its own, because records
 * contain the clients' idempotency keys.
 */
@Path("/v1/backup")
@ApplicationScoped
@LogIds.Checked
@RolesAllowed({Rights.BACKUP, Rights.ADMIN})
public class BackupResource {

    private static final Logger LOG = Logger.getLogger(BackupResource.class.getName());

    /** The longest time for which a backup delays trimming. */
    private static final Duration MAX_HOLD = Duration.ofHours(6);

    @Inject
    private Log log;

    @Inject
    private ShownRecords shown;

    @Inject
    private IdentityStore identity;

    @Inject
    private WaitingReaders readers;

    @Inject
    private ReadAnswers answers;

    @Inject
    private ReadShares shares;

    @Inject
    private NodeConfig config;

    @GET
    @LogIds.Linearizable
    public void backup(
            @Context HttpServletRequest request,
            @QueryParam("from") String from,
            @QueryParam("level") String level,
            @Suspended AsyncResponse suspended) {
        ReadParameters.requireCommitted(level, "a backup is \"linearizable\", the default, or \"committed\"");
        Query.number("from", from, 0, 0, Query.MAX_OFFSET);
        LastEntries.of(request); // refuses a wrong header before the hold
        logId();
        LogPages.requireReadable(log);
        CompletionStage<Void> confirmed = answers.awaitLevel(level == null ? "linearizable" : level)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explained(Failure.unwrap(failure))));
        long untilMs = Clock.SYSTEM.nowMs() + MAX_HOLD.toMillis();
        Hold hold = log.holds().take(() -> Clock.SYSTEM.nowMs() > untilMs);
        ReadShare share = shares.of(request);
        answers.answer(request, suspended, confirmed, () -> {
                    share.keep(ReadShare.sizeOf(
                            1, LogPages.PAGE_BYTES + config.bounds().maxMessageBytes()));
                    return CompletableFuture.completedFuture(backup(from, hold));
                })
                .whenComplete((written, failure) -> hold.close());
    }

    private static Throwable explained(Throwable failure) {
        if (failure instanceof StandbyException) {
            return new BadRequestProblem(
                    ProblemType.STANDBY,
                    failure.getMessage()
                            + ". To save what this node has, use level=committed (backup commands: --level=committed)");
        }
        return failure instanceof NotConfirmedException
                ? new BadRequestProblem(
                        ProblemType.PRIMARY_UNKNOWN,
                        "No majority confirms that this node has the whole log (" + failure.getMessage()
                                + "). Try again, or ask another node. To save what this node has, which may lack the newest"
                                + " entries, use level=committed (backup commands: --level=committed)")
                : failure;
    }

    private UUID logId() {
        return identity.load()
                .currentEpoch()
                .map(Epoch::logId)
                .orElseThrow(() ->
                        new BadRequestProblem(ProblemType.NOT_FOUND, "This node has no log yet; ask another node"));
    }

    private Response backup(String from, Hold hold) {
        UUID id = logId();
        long start = Math.max(log.start(), hold.first());
        long end = readers.end(ReadLevel.COMMITTED);
        long first = Query.number("from", from, start, 0, Query.MAX_OFFSET);
        LogPages.requireKept(log, first);
        if (first > end) {
            throw RequestRefusedException.notCommitted(end, "be backed up from offset " + first + " on");
        }
        BackupStream stream = new BackupStream(shown, identity, id, first, end);
        hold.advance(first);
        StreamingOutput output = out -> {
            try {
                stream.write(out, hold::advance);
                LOG.info(() -> "Backup completed: offsets [" + first + ", " + end + ")");
            } catch (IOException | RuntimeException e) {
                LOG.info(() -> "Backup of offsets [" + first + ", " + end + ") failed: " + e.getMessage());
                throw e;
            }
        };
        return ReadFormat.ending(
                Response.ok(output, MediaType.APPLICATION_OCTET_STREAM_TYPE).header(ReadFormat.START, start), end);
    }
}
