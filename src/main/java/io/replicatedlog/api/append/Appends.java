package io.replicatedlog.api.append;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.WaitingClients;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.identity.Members;
import io.replicatedlog.primary.AcceptedAppend;
import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.tracing.Tracing;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Appends the messages of a request if this node is the primary, or forwards the request to it. Thread-safe. */
@ApplicationScoped
public class Appends {

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private BodyFormats formats;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private SecondaryAppends secondary;

    @Inject
    private AppendMeters meters;

    @Inject
    private WaitingClients clients;

    CompletionStage<Response> append(AppendParameters request, InputStream body) throws IOException {
        boolean isForwarded = request.headers().getHeaderString(Forwarder.FORWARDED) != null;
        Client client = Client.of(request.http());
        Optional<Members> members = node.primaryLog().members(); // empty unless this node is the primary
        CompletionStage<Response> answered;
        try {
            if (members.isPresent()) {
                int nodes = members.get().list().size();
                AppendCondition condition = request.condition();
                Optional<UUID> logId = request.logId();
                BodyFormat format = formats.of(request.headers().getMediaType());
                UnaryOperator<String> query = request.uri().getQueryParameters()::getFirst;
                SpanContext trace = Tracing.current(); // of this thread; the body may be read on another one
                answered = bodies.read(body, bytes -> format.decode(bytes, query, config, nodes))
                        .thenCompose(read ->
                                append(read.to(request.stream(), request.expected()), condition, logId, trace, client));
            } else {
                answered = secondary.append(request, isForwarded, body, client);
            }
        } catch (BadRequestProblem e) {
            answered = CompletableFuture.failedFuture(e);
        }
        return answered.handle((answer, failure) -> {
            Response response = failure == null ? answer : ProblemMapper.answer(failure);
            return isForwarded ? response : meters.answered(response); // counted by the node that the client called
        });
    }

    /**
     * Makes an append for a request of another form.
     *
     * @param json the body of the append
     * @param authorization the header's values, for the primary
     */
    public CompletionStage<Response> append(byte[] json, String key, List<String> authorization, Client client) {
        Optional<Members> members = node.primaryLog().members();
        if (members.isEmpty()) {
            return secondary.forward(json, key, authorization, client);
        }
        return append(
                new JsonFormat()
                        .decode(json, name -> null, config, members.get().list().size()),
                new AppendCondition(key, OptionalLong.empty(), Set.of()),
                Optional.empty(),
                Tracing.current(),
                client);
    }

    /** The Idempotency-Key of a request; empty if it has none. */
    public static String key(HttpHeaders headers) {
        List<String> values = headers.getRequestHeader(AppendParameters.IDEMPOTENCY_KEY);
        return AppendCondition.parse(values == null ? List.of() : values, List.of(), List.of())
                .key();
    }

    private CompletionStage<Response> append(
            AppendRequest read, AppendCondition condition, Optional<UUID> logId, SpanContext trace, Client client) {
        long startNs = System.nanoTime();
        AcceptedAppend accepted = node.append(read.append(condition, logId, trace), read.timeoutMs());
        clients.watch(client, accepted.outcome(), () -> node.pending().leave(accepted.outcome()));
        return meters.answer(accepted, read, startNs).thenApply(answer -> response(answer, accepted));
    }

    private static Response response(AppendAnswer answer, AcceptedAppend accepted) {
        Response.ResponseBuilder response = answer.satisfied() == null
                ? Response.ok()
                : Response.accepted().location(URI.create(answer.location()));
        return response.type(MediaType.APPLICATION_JSON_TYPE)
                .header(LogIds.HEADER, accepted.epoch().logId().toString())
                .entity(answer.toBody())
                .build();
    }
}
