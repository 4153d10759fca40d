package io.replicatedlog.api.ingest;

import static io.replicatedlog.metrics.ReplicationMeters.described;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.protocol.WireJson;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.time.OnceAMinute;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.util.Optional;
import java.util.logging.Logger;
import org.eclipse.microprofile.metrics.Counter;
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

    private static final String OTLP_PATH = IngestResource.PATH + "/[^/]+" + IngestResource.OTLP_LOGS + "/?";

    @Inject
    private MetricRegistry registry;

    private final OnceAMinute<String> logged = new OnceAMinute<>();

    /** Prometheus sees no increase in the first value of a series, so each begins at 0. */
    void start(@Observes Startup startup) {
        for (ProblemType type : ProblemType.values()) {
            counter(type.uri().replace(WireJson.PROBLEM, ""));
        }
    }

    private Counter counter(String problem) {
        return registry.counter(REFUSED, new Tag("problem", problem));
    }

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        // Not bound to the resource: the platform refuses some requests before it has chosen one.
        if (response.getStatus() < 400
                || !HttpMethod.POST.equals(request.getMethod())
                || !request.getUriInfo().getPath().startsWith(IngestResource.PATH + "/")) {
            return;
        }
        boolean isOtlp = request.getUriInfo().getPath().matches(OTLP_PATH);
        int status = isOtlp ? forOtlp(response.getStatus()) : forSenders(response.getStatus(), isWebhook(request));
        JsonObject problem = json(response.getEntity());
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
        if (isOtlp) {
            problem = answerAsOtlp(request, response, problem);
        }
        String type = problem.getString("type", "other").replace(WireJson.PROBLEM, "");
        counter(type).inc();
        if (logged.isDue(type)) {
            String what = request.getUriInfo().getPath() + " with " + status + " " + type + ": "
                    + problem.getString("detail", "");
            LOG.warning("Refused events for " + LogText.of(what)
                    + " (logged once a minute; replicatedlog_ingest_refused_total counts all)");
        }
    }

    /** The JSON object in the body of a response; empty if it has none. */
    static JsonObject json(Object entity) {
        return Problem.json(
                entity instanceof ShortBody body ? new String(body.bytes(), UTF_8) : String.valueOf(entity));
    }

    private static boolean isWebhook(ContainerRequestContext request) {
        return request.getHeaderString(IngestResource.WEBHOOK_ORIGIN) != null;
    }

    /** @return the problem, with the message of the answer as its detail */
    private static JsonObject answerAsOtlp(
            ContainerRequestContext request, ContainerResponseContext response, JsonObject problem) {
        Optional<OtlpEncoding> known = OtlpEncoding.of(request.getHeaderString(HttpHeaders.CONTENT_TYPE));
        OtlpEncoding encoding = known.orElse(OtlpEncoding.JSON);
        boolean isUnknownType = response.getStatus() == 415 && known.isEmpty();
        String message = isUnknownType
                ? OtlpEncoding.unsupported().getMessage()
                : problem.getString("detail", response.getStatusInfo().getReasonPhrase());
        response.setEntity(encoding.failure(message), new Annotation[0], MediaType.valueOf(encoding.type()));
        return Json.createObjectBuilder(problem).add("detail", message).build();
    }

    /** The statuses of OTLP/HTTP. Its senders repeat a request after 503, but not after 408, 500 or 507. */
    public static int forOtlp(int status) {
        return switch (status) {
            case 401, 403, 413, 415 -> status;
            case 400, 404, 422 -> 400;
            default -> 503;
        };
    }

    /**
     * 422 for a request that will never pass, 503 for one that may.
     *
     * @param isWebhook whether the sender follows the webhook specification of CloudEvents, which prescribes 415
     */
    public static int forSenders(int status, boolean isWebhook) {
        return switch (status) {
            case 401, 403 -> status;
            case 415 -> isWebhook ? status : 422;
            case 400, 404, 413, 422 -> 422;
            default -> 503;
        };
    }
}
