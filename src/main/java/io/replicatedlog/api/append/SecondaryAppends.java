package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.forward.AppendForwarder;
import io.replicatedlog.api.forward.SharedAppend;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.runtime.NodeConfig;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Forwards or redirects appends that reach a node which is not the primary. Thread-safe. */
@ApplicationScoped
class SecondaryAppends {

    private static final String TRACE = "traceparent";

    /** Request headers that are forwarded. */
    private static final List<String> FORWARDED_HEADERS = List.of(
            HttpHeaders.CONTENT_TYPE,
            HttpHeaders.AUTHORIZATION,
            HttpHeaders.IF_MATCH,
            HttpHeaders.IF_NONE_MATCH,
            AppendParameters.IDEMPOTENCY_KEY,
            AppendParameters.IDEMPOTENCY_SINCE,
            LogIds.HEADER,
            TRACE,
            "tracestate");

    /** The largest body that shares a request: for larger ones, that costs more than it saves. */
    private static final int MAX_SHARED_BYTES = 16 * 1024;

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private BodyFormats formats;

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
        Optional<URI> primary = primary(isForwarded);
        if (primary.isEmpty()) {
            return noPrimary();
        }
        String query = request.uri().getRequestUri().getRawQuery();
        String path = (request.stream().isEmpty() ? "/api/v1/append" : "/api/v1/streams/" + request.stream())
                + (query == null ? "" : "?" + query);
        if (request.redirects()) {
            return CompletableFuture.completedFuture(
                    Response.temporaryRedirect(primary.get().resolve(path)).build());
        }
        Map<String, List<String>> headers = Forwarder.passedOn(request.headers(), FORWARDED_HEADERS);
        Optional<String> members = query == null
                        && !headers.containsKey(TRACE)
                        && formats.of(request.headers().getMediaType()) instanceof JsonFormat
                ? request.asMembers()
                : Optional.empty();
        List<String> authorization = headers.getOrDefault(HttpHeaders.AUTHORIZATION, List.of());
        boolean hasStream = !request.stream().isEmpty();
        return forward(
                path,
                headers,
                body,
                client,
                bytes -> members.flatMap(more -> shared(bytes, more, hasStream, authorization)));
    }

    /** Sends the JSON of an append to the primary. */
    CompletionStage<Response> forward(byte[] json, String key, List<String> authorization, Client client) {
        Map<String, List<String>> headers = Map.of(
                HttpHeaders.CONTENT_TYPE, List.of(MediaType.APPLICATION_JSON),
                HttpHeaders.AUTHORIZATION, authorization,
                // Earlier releases know no escapes in quotes.
                AppendParameters.IDEMPOTENCY_KEY,
                        List.of(key.contains(" ") || key.contains("\"") ? AppendCondition.quoted(key) : key));
        return primary(false).isEmpty()
                ? noPrimary()
                : forwarder.append(
                        "/api/v1/append",
                        headers,
                        json,
                        shared(json, ",\"key\":" + AppendCondition.quoted(key), false, authorization),
                        client);
    }

    /** Answers any request that appends with the primary's answer. */
    CompletionStage<Response> forward(
            String path, HttpHeaders headers, boolean isForwarded, InputStream body, Client client) throws IOException {
        return primary(isForwarded).isEmpty()
                ? noPrimary()
                : forward(
                        path, Forwarder.passedOn(headers, FORWARDED_HEADERS), body, client, bytes -> Optional.empty());
    }

    private CompletionStage<Response> forward(
            String path,
            Map<String, List<String>> headers,
            InputStream body,
            Client client,
            Function<byte[], Optional<SharedAppend>> share)
            throws IOException {
        return bodies.<Supplier<CompletionStage<Response>>>read(body, bytes -> {
                    Optional<SharedAppend> shared = share.apply(bytes);
                    return () -> forwarder.append(path, headers, bytes, shared, client);
                })
                .thenCompose(Supplier::get);
    }

    private Optional<URI> primary(boolean isForwarded) {
        return leadership.primary().map(Member::url).filter(url -> !url.equals(config.url()) && !isForwarded);
    }

    private CompletionStage<Response> noPrimary() {
        String last = identity.load()
                .primary()
                .map(url -> " (the last one was " + url + ")")
                .orElse("");
        return CompletableFuture.completedFuture(Problem.response(
                ProblemType.PRIMARY_UNKNOWN,
                "No primary is known to this node now" + last + "; try again in a moment"));
    }

    /**
     * @param members from the request's URL and headers
     * @return empty unless the body is small and valid; then the primary gets it as it is, and words the refusal
     */
    private Optional<SharedAppend> shared(byte[] body, String members, boolean hasStream, List<String> authorization) {
        if (body.length > MAX_SHARED_BYTES) {
            return Optional.empty();
        }
        int nodes = identity.load().members().map(known -> known.list().size()).orElse(1);
        AppendRequest read;
        try {
            read = new JsonFormat().decode(body, name -> null, config, nodes);
        } catch (BadRequestProblem e) {
            return Optional.empty();
        }
        // In valid JSON, line ends are white space.
        String json = new String(body, UTF_8).replace('\n', ' ');
        if (hasStream
                && (json.contains("\"stream\"")
                        || json.contains("\"entries\"")
                        || json.contains("\"expect\"")
                        || json.contains("\\u"))) {
            return Optional.empty(); // the members might contradict the URL
        }
        boolean mayBeRefused = members.contains("\"key\"")
                || members.contains("\"expect")
                || !read.streams().expected().isEmpty();
        if (mayBeRefused && read.w().nodes() > nodes / 2 + 1) {
            return Optional.empty(); // its refusal would wait with its neighbours for a node that is down
        }
        String line = json.substring(0, json.lastIndexOf('}')) + members + '}';
        return Optional.of(new SharedAppend(
                new SharedAppend.Kind(authorization, List.of(read.w(), read.timeoutMs())),
                line.getBytes(UTF_8),
                read.messages().size()));
    }
}
