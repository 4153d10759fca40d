package io.replicatedlog.api.admin;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.admin.RulesDocuments.ListDocument;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.RuleUpkeep;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletionStage;

/** {@code /api/v1/rules}: lists and changes the rules of the log. Any node accepts the requests and forwards them to the primary. */
@Path("/v1/rules")
@ApplicationScoped
@RolesAllowed(Rights.ADMIN)
public class RulesResource {

    private static final String PATH = "/api/v1/rules";

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private Confirmations confirmations;

    @Inject
    private ClientAccess access;

    @Inject
    private RequestBodies bodies;

    @Inject
    private PrimaryClient toPrimary;

    @Inject
    private Shutdown shutdown;

    /** Reads the rules and counts messages, which may wait for the disk. */
    @Inject
    private NodeThreads threads;

    @GET
    @LimitedRoles(Scope.NO_STREAM)
    public CompletionStage<Response> list(@Context HttpHeaders headers, @Context HttpServletRequest http) {
        Rights rights = access.permit(http).rights();
        return shutdown.unlessStopped(toPrimary.search(
                        PrimaryClient.Request.of(headers),
                        PATH,
                        () -> confirmations.ofEpoch().thenApplyAsync(_ -> ok(list(rights)), threads)))
                .exceptionally(ProblemMapper::answer);
    }

    private ListDocument list(Rights rights) {
        Policy policy = node.ruleRequests().committed();
        VisibleRules visible = new VisibleRules(policy, rights);
        RuleUpkeep upkeep = node.ruleUpkeep();
        return new ListDocument(
                visible.rules(),
                visible.waiting(upkeep.waiting(policy.book()), Integer.MAX_VALUE)
                        .toList(),
                upkeep.waitAge().text(),
                visible.filtered());
    }

    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> change(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        PrimaryClient.Request request = PrimaryClient.Request.of(headers);
        Permit permit = access.permit(http);
        return bodies.read(body, headers.getLength(), bytes -> bytes)
                .thenCompose(bytes -> {
                    RulesRequest wanted = new RulesRequest(bytes);
                    return shutdown.unlessStopped(toPrimary.send(
                            request,
                            "POST",
                            PATH,
                            bytes,
                            () -> confirmations
                                    .ofEpoch()
                                    .thenComposeAsync(
                                            _ -> wanted.carryOut(
                                                    node, permit.caller().name()),
                                            threads)
                                    .thenApply(RulesResource::ok)));
                })
                .exceptionally(ProblemMapper::answer);
    }

    private static Response ok(Record document) {
        return Response.ok(document, MediaType.APPLICATION_JSON_TYPE).build();
    }
}
