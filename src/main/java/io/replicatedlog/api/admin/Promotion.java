package io.replicatedlog.api.admin;

import static io.replicatedlog.api.admin.Commands.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.replicatedlog.election.Leadership;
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
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.storage.Storage;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Makes a node the primary on an operator's request. The current primary transfers its leadership; if there is none, or
 * it cannot be called, the node starts an election at once. Blocks the thread of a {@linkplain Commands command}.
 */
@ApplicationScoped
class Promotion {

    private static final String PATH = "/api/v1/cluster/primary";

    @Inject
    private NodeConfig config;

    @Inject
    private IdentityStore identity;

    @Inject
    private Leadership leadership;

    @Inject
    private Confirmations confirmations;

    @Inject
    private PrimaryLog primaryLog;

    @Inject
    private Storage storage;

    @Inject
    private PrimaryClient toPrimary;

    /** @param body {@code {"node":URL}} */
    Response promote(PrimaryClient.Request request, byte[] body) {
        Member named = new Member(named(body));

        StandbyException.requireActive(storage.identity().load(), config.sites());
        boolean isUnreachable = leadership.isPrimaryUnreachable();
        Optional<Member> primary = leadership.primary().filter(any -> !isUnreachable);
        Member self = new Member(config.url());
        boolean isPrimary = leadership.primary().equals(Optional.of(self));
        boolean isMember = members().contains(named);
        if (!isMember && isPrimary) {
            await(confirmations.ofEpoch());
            return notAMember(named, "");
        }
        if (!isMember && primary.isEmpty()) {
            // An operator promotes a node mostly when there is no primary, and must then learn of a mistyped URL.
            return notAMember(named, ", as far as this node knows");
        }
        if (primary.equals(Optional.of(self))) {
            if (named.equals(self)) {
                await(confirmations.ofEpoch());
                return leads(self);
            }
            return await(confirmations.withConfirmedRefusal(() -> completedFuture(transferLeadership(named))));
        }
        if (primary.isEmpty() && named.equals(self)) {
            // The election of a diverged node would depose the primary, and then fail.
            return storage.divergence()
                    .cause()
                    .map(why -> Problem.response(ProblemType.CANNOT_LEAD, why))
                    .orElseGet(() -> startElection(self));
        }
        if (request.isForwarded()) {
            return Problem.response(
                    ProblemType.PRIMARY_UNKNOWN, "No primary is known to this node now; try again in a moment");
        }
        return await(toPrimary.sendTo(primary.orElse(named), request, "POST", PATH, body));
    }

    private static URI named(byte[] body) {
        try {
            String url = JsonBody.url(body, "node");
            if (url.contains("@")) { // the answer would repeat a password
                throw new IllegalArgumentException();
            }
            return URI.create(url);
        } catch (IllegalArgumentException e) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "Send {\"node\":\"http://host:port\"}, the URL of a member");
        }
    }

    private Response notAMember(Member named, String doubt) {
        return Problem.response(
                ProblemType.NOT_FOUND, named + " is not a member" + doubt + "; the members are " + members());
    }

    private List<Member> members() {
        return identity.load().members().map(Members::list).orElseGet(() -> Member.of(config.members()));
    }

    private Response transferLeadership(Member named) {
        Optional<Epoch> epoch = primaryLog.currentEpoch();
        CompletionStage<Leadership.Transfer> transfer;
        try {
            transfer = leadership.transferLeadership(named);
        } catch (IllegalStateException e) {
            throw cannotLead(named, e.getMessage());
        }
        if (await(transfer) != Leadership.Transfer.DONE) {
            await(confirmations.after(epoch, InDoubtException.ofTransfer(named)));
            throw tooLate(named);
        }
        return leads(named);
    }

    private Response startElection(Member self) {
        try {
            if (await(leadership.becomePrimary()) != Leadership.Transfer.DONE) {
                throw tooLate(self);
            }
            return leads(self);
        } catch (ReplicationRefusedException e) {
            throw cannotLead(self, e.getMessage());
        }
    }

    private RequestRefusedException tooLate(Member named) {
        return cannotLead(named, "it did not become primary in time" + leadership.whyNoPrimary());
    }

    private static Response leads(Member named) {
        return Response.ok(Map.of("primary", named.toString()), MediaType.APPLICATION_JSON_TYPE)
                .build();
    }

    private static RequestRefusedException cannotLead(Member named, String why) {
        return new RequestRefusedException(Reason.CANNOT_LEAD, named + " cannot become primary now: " + why);
    }
}
