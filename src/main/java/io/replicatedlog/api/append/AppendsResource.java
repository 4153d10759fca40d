package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.Roles;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.http.WaitingClients;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.identity.Members;
import io.replicatedlog.primary.AcceptedAppend;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.tracing.Tracing;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code POST /api/v1/appends}: independent appends in one request, each with its own key, conditions and outcome. */
@Path("/v1/appends")
@ApplicationScoped
@RolesAllowed({Roles.WRITER, Roles.ADMIN})
public class AppendsResource {

    private static final String PATH = "/api/v1/appends";

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private SecondaryAppends secondary;

    @Inject
    private AppendMeters meters;

    @Inject
    private WaitingClients clients;

    @POST
    @Consumes(JsonBody.ND_JSON)
    public CompletionStage<Response> append(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        AppendCondition.refuseHeaders(headers);
        boolean isForwarded = headers.getHeaderString(Forwarder.FORWARDED) != null;
        Client client = Client.of(http);
        SpanContext trace = Tracing.current();
        Optional<Members> members = node.primaryLog().members();
        int nodes = members.map(list -> list.list().size()).orElse(0);
        CompletionStage<Response> answered = members.isPresent()
                ? bodies.read(body, bytes -> AppendLine.readAll(bytes, config, nodes))
                        .thenCompose(lines -> append(lines, trace, client))
                : secondary.forward(PATH, headers, isForwarded, body, client);
        return answered.handle((answer, failure) -> {
            Response response = failure == null ? answer : ProblemMapper.answer(failure);
            return isForwarded ? response : meters.answered(response);
        });
    }

    private CompletionStage<Response> append(List<AppendLine> lines, SpanContext trace, Client client) {
        List<AcceptedAppend> accepted = new ArrayList<>();
        List<CompletableFuture<byte[]>> answers = node.intake()
                .take(request -> lines.stream()
                        .map(line -> append(line, request, trace, accepted))
                        .toList());
        String logId = (accepted.isEmpty()
                        ? node.primaryLog().logId().orElseThrow()
                        : accepted.get(0).epoch().logId())
                .toString();
        CompletableFuture<Void> all = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
        clients.watch(client, all, () -> accepted.forEach(one -> node.pending().leave(one.outcome())));
        return all.thenApply(done -> {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            for (CompletableFuture<byte[]> answer : answers) {
                text.writeBytes(answer.join());
                text.write('\n');
            }
            return Response.ok(new ShortBody(text.toByteArray()), JsonBody.ND_JSON)
                    .header(LogIds.HEADER, logId)
                    .build();
        });
    }

    /** @return the line of the answer */
    private CompletableFuture<byte[]> append(
            AppendLine line, AppendIntake.Request request, SpanContext trace, List<AcceptedAppend> accepted) {
        return Failure.staged(() -> {
                    long startNs = System.nanoTime();
                    AcceptedAppend one =
                            request.append(line.append(trace), line.request().timeoutMs());
                    accepted.add(one);
                    return meters.answer(one, line.request(), startNs);
                })
                .handle((answer, failure) -> {
                    if (failure == null) {
                        return answer.toBody().bytes();
                    }
                    Problem problem = ProblemMapper.problem(Failure.unwrap(failure));
                    return problem.document().getBytes(UTF_8);
                })
                .toCompletableFuture();
    }
}
