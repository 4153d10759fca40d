package io.replicatedlog.api.admin;

import static io.replicatedlog.api.admin.Commands.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.replicatedlog.configuration.Loopback;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.election.MemberChanges;
import io.replicatedlog.election.MemberChanges.Standing;
import io.replicatedlog.election.Membership;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeUrl;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Adds and removes nodes of the cluster on an operator's request. Blocks the thread of a {@linkplain Commands command}. */
@ApplicationScoped
public class MemberNodes {

    private static final String PATH = "/api/v1/cluster/nodes";

    @Inject
    private NodeConfig config;

    @Inject
    private Leadership leadership;

    @Inject
    private PrimaryLog primaryLog;

    @Inject
    private IdentityStore identity;

    @Inject
    private Confirmations confirmations;

    @Inject
    private PrimaryClient toPrimary;

    /**
     * The result of a change.
     *
     * @param done whether a majority of the members has stored the change
     */
    @JsonbPropertyOrder({"url", "state", "done", "members", "learners"})
    public record NodeDocument(URI url, String state, boolean done, List<URI> members, List<URI> learners) {}

    /** @param body {@code {"url":URL}} */
    Response add(PrimaryClient.Request request, byte[] body) {
        Member named =
                new Member(parse(JsonBody.url(body, "url"), config.access().tls() && NodeUrl.isHttps(config.url())));
        if (config.access().isLocalOnly() && !Loopback.isHost(named.url().getHost())) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "No other machine can reach this cluster; first " + Loopback.REMEDY);
        }
        Supplier<Response> change = () -> response(await(leadership.membership().add(known(named))));
        return await(toPrimary.send(request, "POST", PATH, body, () -> carryOut(named, true, change)));
    }

    /** @param url of the node; {@code null} if the request has none */
    Response remove(PrimaryClient.Request request, String url) {
        Member named = new Member(parse(url, false)); // also a member that has not moved to TLS yet
        String path = PATH + "?url=" + URLEncoder.encode(named.toString(), UTF_8);
        Supplier<Response> change = () -> remove(request, known(named), path);
        return await(toPrimary.send(request, "DELETE", path, new byte[0], () -> carryOut(named, false, change)));
    }

    /** A majority stores a change, which confirms it. Every other answer needs a confirmation of its own. */
    private CompletionStage<Response> carryOut(Member named, boolean adds, Supplier<Response> change) {
        return confirmations.withConfirmedRefusal(() -> {
            boolean isListed = MemberChanges.standing(present(), known(named)) != Standing.REMOVED;
            if (isListed == adds) {
                await(confirmations.ofEpoch());
            }
            return completedFuture(change.get());
        });
    }

    private Response remove(PrimaryClient.Request request, Member node, String path) {
        Members members = present();
        boolean isPrimary = node.url().equals(config.url());
        if (MemberChanges.standing(members, node) == Standing.REMOVED) {
            boolean wasRemoved = leadership
                    .memberChanges()
                    .last(node)
                    .filter(change -> change.standing() == Standing.REMOVED)
                    .isPresent();
            return wasRemoved
                    ? response(new Membership.Outcome(node, Standing.REMOVED, true))
                    : Problem.response(
                            ProblemType.NOT_FOUND, node + " is not a member; the members are " + members.list());
        }
        if (!isPrimary || members.list().size() == 1) {
            return response(await(leadership.membership().remove(node)));
        }
        return removeAtSuccessor(request, path);
    }

    /** The primary cannot remove itself, so its successor does. */
    private Response removeAtSuccessor(PrimaryClient.Request request, String path) {
        Member next = await(leadership.successor())
                .orElseThrow(
                        () -> RequestRefusedException.membersUnchanged(
                                "The primary must transfer its leadership before it is removed, but no other member follows it"));
        Optional<Epoch> epoch = primaryLog.currentEpoch();
        if (await(leadership.transferLeadership(next)) == Leadership.Transfer.DONE) {
            return await(toPrimary.sendTo(next, request, "DELETE", path, new byte[0]));
        }
        await(confirmations.after(epoch, InDoubtException.ofTransfer(next)));
        return Problem.response(
                ProblemType.MEMBERS_UNCHANGED,
                "The primary must transfer its leadership before it is removed, but " + next
                        + " did not become primary in time");
    }

    private Response response(Membership.Outcome outcome) {
        // The stored list, because this node may have stepped down since the change.
        Members members = identity.load().members().orElseThrow();
        NodeDocument document = new NodeDocument(
                outcome.node().url(),
                outcome.standing().toString(),
                outcome.isDone(),
                members.list().stream().map(Member::url).toList(),
                members.learners().keySet().stream().map(Member::url).toList());
        return Response.status(outcome.isDone() ? 200 : 202)
                .type(MediaType.APPLICATION_JSON_TYPE)
                .entity(document)
                .build();
    }

    private Members present() {
        return primaryLog
                .members()
                .orElseThrow(() -> RequestRefusedException.membersUnchanged("This node is not the primary now"));
    }

    /** The member with the same host and port, because a URL can be written in several ways. */
    private Member known(Member named) {
        Members members = present();
        return Stream.concat(members.list().stream(), members.learners().keySet().stream())
                .filter(member -> NodeUrl.place(member.url()).equals(NodeUrl.place(named.url())))
                .findFirst()
                .orElse(named);
    }

    private static URI parse(String url, boolean httpsOnly) {
        try {
            return NodeUrl.parse(Optional.ofNullable(url).orElse("").strip(), httpsOnly);
        } catch (IllegalArgumentException e) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "\"url\" must be the URL of a node: " + e.getMessage());
        }
    }
}
