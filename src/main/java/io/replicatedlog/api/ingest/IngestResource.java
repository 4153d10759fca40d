package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.StreamNames;
import io.replicatedlog.api.append.AppendCondition;
import io.replicatedlog.api.append.AppendJson;
import io.replicatedlog.api.append.AppendRequest;
import io.replicatedlog.api.append.AppendResult;
import io.replicatedlog.api.append.Appends;
import io.replicatedlog.api.append.Submission;
import io.replicatedlog.api.append.Submission.Sender;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.BodyReader;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.Json;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HEAD;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.OPTIONS;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** {@code POST /api/v1/ingest/STREAM}: stores the events of a body that is all data. The whole body is checked first. */
@Path(IngestResource.PATH)
@ApplicationScoped
@RolesAllowed({Rights.WRITER, Rights.ADMIN})
@LimitedRoles(Scope.WRITES_NAME)
public class IngestResource {

    static final String PATH = "/v1/ingest";

    /** The path that OpenTelemetry's exporters add to their endpoint. */
    static final String OTLP_LOGS = "/v1/logs";

    static final String WEBHOOK_ORIGIN = "WebHook-Request-Origin";

    private static final String SPLIT = "split";
    private static final String INVALID = "invalid";
    private static final String HEADERS = "headers";
    private static final String W = "w";
    private static final String TIMEOUT_MS = "timeoutMs";

    /** Ignored. Kubernetes replaces the query with it. */
    private static final String TIMEOUT = "timeout";

    private static final int MAX_BYTES = 16 << 20;

    /** The heap of a waiting request beside its events. */
    private static final int REQUEST_BYTES = 16 << 10;

    private static final String KEY = "Idempotency-Key";

    /** The headers in which senders name a delivery. */
    private static final List<String> SENDER_IDS = List.of("webhook-id", "X-GitHub-Delivery");

    @Inject
    private ClientAccess access;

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
    private InvalidEventMeters meters;

    @Inject
    @ConfigProperty(name = "CORS_ALLOWED_ORIGINS")
    private Optional<String> allowedOrigins;

    /** Finds the events of a body, as {@link EventFormat#decode} does. */
    private interface Decoder {
        Optional<String> decode(byte[] body, Events events, LongConsumer heap);
    }

    /** The events of a body. */
    private record Decoded(List<EventParts.Part> parts, Optional<String> id, Events.Invalid invalid) {}

    /** The stream and the options that all appends of a request have. */
    private record Target(String stream, Optional<String> w, Optional<Long> timeoutMs) {

        AppendRequest append(List<byte[]> messages, NodeConfig config) {
            AppendRequest.Builder append = new AppendRequest.Builder(config);
            messages.forEach(append::add);
            append.nameFrom(0, stream);
            w.ifPresent(append::w);
            timeoutMs.ifPresent(append::timeoutMs);
            return append.build(true);
        }
    }

    /** The parts of a request that all formats share. */
    private record Request(String stream, UriInfo uri, HttpHeaders headers, HttpServletRequest http, InputStream body) {

        /** {@code null} if the parameter is absent. */
        String query(String name) {
            return uri.getQueryParameters().getFirst(name);
        }
    }

    @POST
    @Path("/{name}")
    @Consumes({MediaType.APPLICATION_JSON, JsonBody.ND_JSON, MediaType.TEXT_PLAIN, MediaType.WILDCARD})
    @Reads(
            query = {SPLIT, INVALID, HEADERS, W, TIMEOUT_MS, TIMEOUT},
            headers = KEY)
    public CompletionStage<Response> ingest(
            @PathParam("name") String name,
            @Context UriInfo uri,
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            InputStream body) {
        Request request = request(name, uri, headers, http, body);
        String split = request.query(SPLIT);
        if (split != null && !"lines".equals(split)) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "\"split\" must be \"lines\", or absent");
        }
        EventFormat format = EventFormat.of(headers.getMediaType(), split != null, headers.getRequestHeaders());
        return store(
                request, format::decode, keepsInvalid(request) ? IngestResource::withCounts : (stored, none) -> stored);
    }

    /** Stores each log record of an OTLP/HTTP request. */
    @POST
    @Path("/{name}" + OTLP_LOGS)
    @Consumes({OtlpEncoding.PROTOBUF_TYPE, MediaType.APPLICATION_JSON})
    @Reads(
            query = {INVALID, W, TIMEOUT_MS},
            headers = KEY)
    public CompletionStage<Response> exportLogs(
            @PathParam("name") String name,
            @Context UriInfo uri,
            @Context HttpHeaders headers,
            @Context HttpServletRequest http,
            InputStream body) {
        Request request = request(name, uri, headers, http, body);
        OtlpEncoding encoding = OtlpEncoding.of(headers.getHeaderString(HttpHeaders.CONTENT_TYPE))
                .orElseThrow(OtlpEncoding::unsupported);
        return store(
                request,
                encoding::decode,
                (stored, invalid) -> Response.fromResponse(stored)
                        .entity(encoding.success(invalid))
                        .type(encoding.type())
                        .build());
    }

    /** Lets a sender check the name of its stream and its token before it sends events. */
    @HEAD
    @Path("/{name}")
    @Reads(query = {SPLIT, INVALID, HEADERS, W, TIMEOUT_MS, TIMEOUT})
    public Response check(@PathParam("name") String name) {
        StreamNames.require(name);
        return Response.ok().build();
    }

    /** The handshake of CloudEvents' webhook specification: a sender that may store events gets the consent to send them. */
    @OPTIONS
    @Path("/{name}")
    @Reads(query = {SPLIT, INVALID, HEADERS, W, TIMEOUT_MS, TIMEOUT})
    public Response consent(@PathParam("name") String name, @HeaderParam(WEBHOOK_ORIGIN) String sender) {
        StreamNames.require(name);
        Response.ResponseBuilder answer = Response.ok().header(HttpHeaders.ALLOW, "HEAD, OPTIONS, POST");
        if (sender != null) {
            answer.header("WebHook-Allowed-Origin", sender).header("WebHook-Allowed-Rate", "*");
        }
        return answer.build();
    }

    private Request request(String name, UriInfo uri, HttpHeaders headers, HttpServletRequest http, InputStream body) {
        Origins.require(headers.getHeaderString("Origin"), headers.getHeaderString(HttpHeaders.HOST), allowedOrigins);
        return new Request(StreamNames.require(name), uri, headers, http, body);
    }

    private boolean keepsInvalid(Request request) {
        String invalid = request.query(INVALID);
        if (invalid != null && !invalid.matches("keep|refuse")) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "\"invalid\" must be \"keep\" or \"refuse\"");
        }
        return invalid == null ? config.keepsInvalidEvents() : "keep".equals(invalid);
    }

    /** @param success makes the answer from that of the appends, if they have stored all entries */
    private CompletionStage<Response> store(
            Request request, Decoder decoder, BiFunction<Response, Events.Invalid, Response> success) {
        HttpHeaders headers = request.headers();
        String key = AppendCondition.keyOf(headers);
        Optional<String> senderId = SENDER_IDS.stream()
                .flatMap(header -> Stream.ofNullable(headers.getHeaderString(header)))
                .filter(id -> !id.isBlank())
                .findFirst();
        Sender sender = Sender.of(headers, request.http(), access);
        Target target = target(request);
        BodyReader.Lease heap = bodies.lease();
        return Failure.staged(() -> decode(request, target, decoder, heap))
                .thenCompose(decoded -> {
                    String first = key.isEmpty() ? key(target.stream(), senderId.or(decoded::id)) : key;
                    return deliver(decoded.parts(), first, target, sender).thenApply(answer -> {
                        if (answer.getStatus() != Response.Status.OK.getStatusCode()) {
                            return answer;
                        }
                        meters.count(decoded.invalid());
                        return success.apply(answer, decoded.invalid());
                    });
                })
                .whenComplete((answer, failure) -> heap.release())
                .exceptionally(ProblemMapper::answer);
    }

    /** @param key of the first part; the keys of the others derive from it */
    private CompletionStage<Response> deliver(List<EventParts.Part> parts, String key, Target target, Sender sender) {
        if (parts.isEmpty()) {
            return CompletableFuture.completedFuture(Response.ok("{\"count\":0}", MediaType.APPLICATION_JSON_TYPE)
                    .build());
        }
        IntFunction<CompletionStage<AppendResult>> append = part -> appends.submit(Submission.of(
                sender,
                target.append(parts.get(part).messages(), config)
                        .with(AppendCondition.ofKey(part == 0 ? key : Digest.of(key + '\0' + part)))));
        return new Delivery(parts.size(), append, threads, shutdown).start().thenApply(AppendResult::response);
    }

    private CompletionStage<Decoded> decode(Request request, Target target, Decoder decoder, BodyReader.Lease heap) {
        int frameBytes = AppendJson.body(target.append(List.of(new byte[0]), config)).length - "\"\"".length();
        boolean keepsInvalid = keepsInvalid(request);
        Optional<Map<String, String>> kept = Optional.ofNullable(request.query(HEADERS))
                .map(names -> KeptHeaders.of(names, request.headers()::getRequestHeader));
        heap.add(REQUEST_BYTES, 0);
        try {
            return bodies.read(request.body(), request.http().getContentLengthLong(), MAX_BYTES, bytes -> {
                LongConsumer reserve = more -> heap.add(more, bytes.length);
                EventParts parts = new EventParts(config.bounds(), frameBytes, reserve);
                Events events = new Events(parts, keepsInvalid, kept, reserve);
                Optional<String> id = decoder.decode(bytes, events, reserve);
                return new Decoded(events.finish(), id, events.invalid());
            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Response withCounts(Response stored, Events.Invalid invalid) {
        String json = Json.createObjectBuilder(IngestRefusals.json(stored.getEntity()))
                .add("keptAsText", invalid.keptAsText())
                .add("shortened", invalid.inPieces())
                .build()
                .toString();
        return Response.fromResponse(stored)
                .entity(new ShortBody(json.getBytes(UTF_8)))
                .build();
    }

    /** The primary compares {@code w} with the number of members. */
    private static Target target(Request request) {
        String w = request.query(W);
        if (w != null && !w.matches("[1-9][0-9]{0,8}|majority|all")) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_WRITE_CONCERN, "\"w\" must be a number of nodes, \"majority\" or \"all\"");
        }
        return new Target(
                request.stream(),
                Optional.ofNullable(w),
                Optional.ofNullable(request.query(TIMEOUT_MS))
                        .map(text -> Query.number(TIMEOUT_MS, text, 0, 0, Integer.MAX_VALUE)));
    }

    /** Never made from the body alone: equal log lines are different events. */
    private static String key(String stream, Optional<String> senderId) {
        return senderId.map(id -> Digest.of(stream + '\0' + id))
                .orElseGet(() -> UUID.randomUUID().toString());
    }
}
