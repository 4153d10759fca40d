package io.replicatedlog.api.append;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.append.Submission.Item;
import io.replicatedlog.api.append.Submission.Sender;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.reading.Place;
import io.replicatedlog.settings.NodeConfig;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** {@code POST /api/v1/append}: appends messages, or forwards them to the primary. */
@Path("/v1/append")
@ApplicationScoped
@RolesAllowed({Rights.WRITER, Rights.ADMIN})
public class AppendResource {

    static final String PATH = "/api/v1/append";
    static final String REDIRECT = "redirect";
    static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    static final String IDEMPOTENCY_SINCE = "Idempotency-Since";
    static final String TRACE = "traceparent";

    private static final List<String> FORWARDED_HEADERS = List.of(
            HttpHeaders.CONTENT_TYPE,
            HttpHeaders.AUTHORIZATION,
            HttpHeaders.COOKIE,
            HttpHeaders.IF_MATCH,
            HttpHeaders.IF_NONE_MATCH,
            IDEMPOTENCY_KEY,
            IDEMPOTENCY_SINCE,
            LogIds.HEADER,
            LastEntry.HEADER,
            Place.HEADER,
            TRACE,
            "tracestate");

    @Inject
    private ClientAccess access;

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private BodyFormats formats;

    @Inject
    private Appends appends;

    @Inject
    private SecondaryAppends secondary;

    @Inject
    private AppendMeters meters;

    /** Fields, because the platform would build a new proxy for a parameter in each request. */
    @Context
    private UriInfo uri;

    @Context
    private HttpHeaders headers;

    @POST
    @BodyFormats.Accepted
    @Reads(
            query = REDIRECT,
            headers = {
                IDEMPOTENCY_KEY,
                IDEMPOTENCY_SINCE,
                LogIds.HEADER,
                LastEntry.HEADER,
                Place.HEADER,
                HttpHeaders.IF_MATCH
            })
    @LimitedRoles(Scope.WRITES_SOME)
    public CompletionStage<Response> append(@Context HttpServletRequest http, InputStream body) throws IOException {
        return decodeAndSubmit("", OptionalLong.empty(), http, body);
    }

    /**
     * Also serves the route with a stream in its URL. The parameters are no {@code @BeanParam}, which would be filled by
     * reflection for each request, and name the same query parameters for every format.
     *
     * @param stream the name in the URL; empty if there is none
     * @param expected of that stream, as in {@link AppendCondition#ofStream}
     */
    CompletionStage<Response> decodeAndSubmit(
            String stream, OptionalLong expected, HttpServletRequest http, InputStream body) throws IOException {
        Sender sender = Sender.of(headers, http, access);
        UnaryOperator<String> query = uri.getQueryParameters()::getFirst;
        String path = path(stream, uri);

        boolean redirects = "true".equals(query.apply(REDIRECT)) && !sender.isForwarded();
        Optional<URI> primary = redirects ? secondary.otherPrimary() : Optional.empty();
        if (primary.isPresent()) {
            return CompletableFuture.completedFuture(meters.answered(
                    Response.temporaryRedirect(primary.get().resolve(path)).build()));
        }

        return appends.answer(sender, http.getContentLengthLong(), () -> {
            // The body may be read on another thread, where the platform's objects are invalid.
            AppendCondition condition = condition(headers, stream);
            BodyFormat format = formats.of(headers.getMediaType());
            Map<String, List<String>> forwarded = forwarded(headers);
            return bodies.read(body, http.getContentLengthLong(), bytes -> {
                Item item = Item.decoded(() ->
                        format.decode(bytes, query, config).to(stream, expected).with(condition));
                return new Submission(sender, List.of(item), false, () -> new ForwardedRequest(path, forwarded, bytes));
            });
        });
    }

    /** With a stream in the URL, {@code If-Match} is about the stream, not about the log. */
    private static AppendCondition condition(HttpHeaders headers, String stream) {
        return AppendCondition.parse(
                        header(headers, IDEMPOTENCY_KEY),
                        header(headers, IDEMPOTENCY_SINCE),
                        stream.isEmpty() ? header(headers, HttpHeaders.IF_MATCH) : List.of())
                .in(LogIds.parse(headers.getHeaderString(LogIds.HEADER)));
    }

    /** The path and the query of the same request to another node. */
    private static String path(String stream, UriInfo uri) {
        String query = uri.getRequestUri().getRawQuery();
        return (stream.isEmpty() ? PATH : "/api/v1/streams/" + stream) + (query == null ? "" : "?" + query);
    }

    /** The headers of a request that the primary needs. */
    static Map<String, List<String>> forwarded(HttpHeaders headers) {
        return Forwarder.passedOn(headers, FORWARDED_HEADERS);
    }

    static List<String> header(HttpHeaders headers, String name) {
        return Objects.requireNonNullElse(headers.getRequestHeader(name), List.of());
    }
}
