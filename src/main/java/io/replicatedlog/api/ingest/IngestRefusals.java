package io.replicatedlog.api.ingest;

import static io.replicatedlog.primary.ReplicationMeters.described;

import io.replicatedlog.protocol.WireJson;
import io.replicatedlog.runtime.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.ext.Provider;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/**
 * Gives each refusal a status that senders handle well, and shows it to the operator, because senders hide refusals. Some
 * senders repeat a 400, 413 or 415 without end; others drop their events after a 429 or 507. Thread-safe.
 */
@Provider
@ApplicationScoped
public class IngestRefusals implements ContainerResponseFilter {

    private static final Logger LOG = Logger.getLogger(IngestRefusals.class.getName());

    private static final Metadata REFUSED = described(
            "replicatedlog.ingest.refused", "Requests with events that were refused, by the type of the problem");

    private static final long LOG_PERIOD_MS = 60_000;
    private static final int MAX_LOGGED_CHARS = 500;

    @Inject
    private MetricRegistry registry;

    /** By the type of a problem, the period in which it was logged last. */
    private final Map<String, Long> logged = new ConcurrentHashMap<>();

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        // Not bound to the resource: the platform refuses some requests before it has chosen one.
        if (response.getStatus() < 400
                || !HttpMethod.POST.equals(request.getMethod())
                || !request.getUriInfo().getPath().startsWith(IngestResource.PATH + "/")) {
            return;
        }
        int status = forSenders(response.getStatus());
        JsonObject problem = Delivery.json(response.getEntity());
        if (status != response.getStatus()) {
            response.setStatus(status);
            response.setEntity(Json.createObjectBuilder(problem)
                    .add("status", status)
                    .build()
                    .toString());
            if (status == 503) {
                response.getHeaders().putSingle(HttpHeaders.RETRY_AFTER, 1);
            }
        }
        String type = problem.getString("type", "other").replace(WireJson.PROBLEM, "");
        registry.counter(REFUSED, new Tag("problem", type)).inc();
        Long period = Clock.SYSTEM.nowMs() / LOG_PERIOD_MS;
        if (!period.equals(logged.put(type, period))) {
            String what = (request.getUriInfo().getPath() + " with " + status + " " + type + ": "
                            + problem.getString("detail", ""))
                    .replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
            LOG.warning("Refused events for " + what.substring(0, Math.min(what.length(), MAX_LOGGED_CHARS))
                    + " (logged once a minute; replicatedlog_ingest_refused_total counts all)");
        }
    }

    /** 422 for a request that will never pass, 503 for one that may. */
    public static int forSenders(int status) {
        return switch (status) {
            case 401, 403 -> status;
            case 400, 404, 413, 415, 422 -> 422;
            default -> 503;
        };
    }
}
