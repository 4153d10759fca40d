package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.Roles;
import io.replicatedlog.api.StreamNames;
import io.replicatedlog.api.append.Appends;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.BodyReader;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.runtime.NodeThreads;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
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
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** {@code POST /api/v1/ingest/STREAM}: stores the events of a body that is all data. The whole body is checked first. */
@Path(IngestResource.PATH)
@ApplicationScoped
@RolesAllowed({Roles.WRITER, Roles.ADMIN})
public class IngestResource {

    static final String PATH = "/v1/ingest";

    private static final int MAX_BYTES = 16 << 20;

    /** The heap of a waiting request beside its events. */
    private static final int REQUEST_BYTES = 16 << 10;

    /** 192 bits. */
    private static final int DIGEST_CHARS = 32;

    private static final String KEY = "Idempotency-Key";

    /** The headers in which senders name a delivery. */
    private static final List<String> SENDER_IDS = List.of("webhook-id", "X-GitHub-Delivery");

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private Appends appends;

    @Inject
    private NodeThreads threads;

    @Inject
    private Shutdown shutdown;

    @Inject
    @ConfigProperty(name = "CORS_ALLOWED_ORIGINS")
    private Optional<String> allowedOrigins;

    /** The events of a body. */
    private record Decoded(List<byte[]> appends, Optional<String> id) {}

    @POST
    @Path("/{name}")
    @Consumes({MediaType.APPLICATION_JSON, JsonBody.ND_JSON, MediaType.TEXT_PLAIN, MediaType.WILDCARD})
    @Reads(query = "timeout", headers = KEY) // Kubernetes replaces the query with its own timeout
    public CompletionStage<Response> ingest(
            @PathParam("name") String name,
            @QueryParam("split") String split,
            @QueryParam("w") String w,
            @QueryParam("timeoutMs") String timeoutMs,
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            InputStream body) {
        Origins.require(headers.getHeaderString("Origin"), headers.getHeaderString(HttpHeaders.HOST), allowedOrigins);
        if (split != null && !"lines".equals(split)) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "\"split\" must be \"lines\", or absent");
        }
        String members = ",\"stream\":\"" + StreamNames.require(name) + '"' + options(w, timeoutMs);
        EventFormat format = new EventFormat(
                headers.getMediaType(),
                split != null,
                CloudEvent.of(headers.getRequestHeaders()),
                config.bounds().maxMessageBytes());
        String key = Appends.key(headers);
        Optional<String> sender = SENDER_IDS.stream()
                .flatMap(header -> Stream.ofNullable(headers.getHeaderString(header)))
                .filter(id -> !id.isBlank())
                .findFirst();
        List<String> authorization =
                List.copyOf(Objects.requireNonNullElse(headers.getRequestHeader(HttpHeaders.AUTHORIZATION), List.of()));
        Client client = Client.of(http);
        BodyReader.Lease heap = bodies.lease();
        return Failure.staged(() -> decode(body, format, members, heap))
                .thenCompose(decoded -> {
                    String first = key.isEmpty() ? key(name, sender.or(decoded::id)) : key;
                    return new Delivery(
                                    decoded.appends(),
                                    (json, part) -> appends.append(
                                            json,
                                            part == 0 ? first : digest(first + '\0' + part),
                                            authorization,
                                            client),
                                    threads,
                                    Clock.SYSTEM,
                                    shutdown)
                            .start();
                })
                .whenComplete((answer, failure) -> heap.release())
                .exceptionally(ProblemMapper::answer);
    }

    private CompletionStage<Decoded> decode(
            InputStream body, EventFormat format, String members, BodyReader.Lease heap) {
        heap.add(REQUEST_BYTES, 0);
        try {
            return bodies.read(body, MAX_BYTES, bytes -> {
                LongConsumer reserve = more -> heap.add(more, bytes.length);
                AppendBodies collected = new AppendBodies(config.bounds(), members, reserve);
                Optional<String> id = format.decode(bytes, collected, reserve);
                return new Decoded(collected.finish(), id);
            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The primary checks the values. */
    private static String options(String w, String timeoutMs) {
        if (w != null && !w.matches("[1-9][0-9]{0,8}|majority|all")) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_WRITE_CONCERN, "\"w\" must be a number of nodes, \"majority\" or \"all\"");
        }
        String concern = w == null ? "" : ",\"w\":" + (Character.isDigit(w.charAt(0)) ? w : '"' + w + '"');
        return timeoutMs == null
                ? concern
                : concern + ",\"timeoutMs\":" + Query.number("timeoutMs", timeoutMs, 0, 0, Integer.MAX_VALUE);
    }

    /** Never made from the body alone: equal log lines are different events. */
    private static String key(String stream, Optional<String> senderId) {
        return senderId.map(id -> digest(stream + '\0' + id))
                .orElseGet(() -> UUID.randomUUID().toString());
    }

    private static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
            return Base64.getUrlEncoder().encodeToString(hash).substring(0, DIGEST_CHARS);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every Java platform has SHA-256", e);
        }
    }
}
