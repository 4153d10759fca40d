package io.replicatedlog.api.read;

import static io.replicatedlog.metrics.ReplicationMeters.described;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.storage.LastBackup;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.Clock;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.UUID;
import org.eclipse.microprofile.metrics.MetricRegistry;

/** {@code POST /api/v1/backup/result}: what became of a backup. Only the client knows whether it has stored what a node has sent. */
@Path("/v1/backup/result")
@ApplicationScoped
@LogIds.Checked
@RolesAllowed({Rights.BACKUP, Rights.ADMIN})
public class BackupResultResource {

    @Inject
    Storage storage;

    @Inject
    private MetricRegistry registry;

    private volatile double failedSeconds = Double.NaN;

    void register(@Observes Startup startup) {
        registry.gauge(
                described(
                        "replicatedlog.last.backup.timestamp.seconds",
                        "When a client last reported to this node that it has stored a backup; NaN for never"),
                this::storedSeconds);
        registry.gauge(
                described(
                        "replicatedlog.last.backup.failure.timestamp.seconds",
                        "When a client last reported a failed backup to this process; NaN for never"),
                this::failedSeconds);
    }

    double storedSeconds() {
        return storage.lastBackup().map(backup -> backup.atMs() / 1e3).orElse(Double.NaN);
    }

    double failedSeconds() {
        return failedSeconds;
    }

    @POST
    public Response report(@QueryParam("before") String before, @QueryParam("failed") String failed) {
        long end = Query.number("before", before, -1, 0, Query.MAX_OFFSET);
        if (failed == null ? end < 0 : !"true".equals(failed)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "Send \"before\" with the end of the stored entries, failed=true, or both");
        }
        long nowMs = Clock.SYSTEM.wallClockMs();
        if (failed != null) {
            failedSeconds = nowMs / 1e3;
        }
        if (end >= 0) {
            storage.requireResponsive();
            // No report covers entries that are still to come.
            storage.backedUp(new LastBackup(logId(), Math.min(end, storage.log().end()), nowMs));
        }
        return Response.ok("{}", MediaType.APPLICATION_JSON_TYPE).build();
    }

    private UUID logId() {
        return storage.identity()
                .load()
                .currentEpoch()
                .map(Epoch::logId)
                .orElseThrow(() ->
                        new BadRequestProblem(ProblemType.NOT_FOUND, "This node has no log yet; ask another node"));
    }
}
