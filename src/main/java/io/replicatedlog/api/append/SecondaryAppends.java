package io.replicatedlog.api.append;

import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.storage.IdentityStore;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Forwards or redirects appends that reach a node which is not the primary. Thread-safe. */
@ApplicationScoped
class SecondaryAppends {

    /** Request headers that are forwarded. */
    private static final List<String> FORWARDED_HEADERS = List.of(
            HttpHeaders.CONTENT_TYPE,
            HttpHeaders.AUTHORIZATION,
            HttpHeaders.IF_MATCH,
            HttpHeaders.IF_NONE_MATCH,
            AppendParameters.IDEMPOTENCY_KEY,
            AppendParameters.IDEMPOTENCY_SINCE,
            LogIds.HEADER,
            "traceparent",
            "tracestate");

    /** An append with only these headers may be forwarded in one request with appends of other clients. */
    private static final Set<String> BATCHED_HEADERS = Set.of(HttpHeaders.CONTENT_TYPE, HttpHeaders.AUTHORIZATION);

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private Leadership leadership;

    @Inject
    private IdentityStore identity;

    @Inject
    private AppendForwarder forwarder;

    /**
     * Answers an append with a redirect to the primary, or with the primary's answer.
     *
     * @param isForwarded whether another node has forwarded the request already; then this node does not
     */
    CompletionStage<Response> append(AppendParameters request, boolean isForwarded, InputStream body, Client client)
            throws IOException {
        Optional<URI> primary = leadership.primary().map(Member::url).filter(url -> !url.equals(config.url()));
        if (primary.isEmpty() || isForwarded) {
            String last = identity.load()
                    .primary()
                    .map(url -> " (the last one was " + url + ")")
                    .orElse("");
            return CompletableFuture.completedFuture(Problem.response(
                    ProblemType.PRIMARY_UNKNOWN,
                    "No primary is known to this node now" + last + "; try again in a moment"));
        }
        String query = request.uri().getRequestUri().getRawQuery();
        String path = (request.stream().isEmpty() ? "/api/v1/append" : "/api/v1/streams/" + request.stream())
                + (query == null ? "" : "?" + query);
        if (request.redirects()) {
            return CompletableFuture.completedFuture(
                    Response.temporaryRedirect(primary.get().resolve(path)).build());
        }
        Map<String, List<String>> forwarded = Forwarder.passedOn(request.headers(), FORWARDED_HEADERS);
        boolean mayBeBatched = query == null
                && forwarded.keySet().stream().allMatch(BATCHED_HEADERS::contains)
                && request.headers().getMediaType().isCompatible(MediaType.APPLICATION_JSON_TYPE);
        List<String> authorization = forwarded.getOrDefault(HttpHeaders.AUTHORIZATION, List.of());
        return bodies.<Supplier<CompletionStage<Response>>>read(body, bytes -> {
                    Optional<SimpleAppend> simple = mayBeBatched
                            ? SimpleAppend.read(bytes, config.bounds().maxMessageBytes(), request.stream())
                            : Optional.empty();
                    return () -> simple.isPresent()
                            ? forwarder.append(authorization, simple.get(), client)
                            : forwarder.append(path, forwarded, bytes, client);
                })
                .thenCompose(Supplier::get);
    }
}
