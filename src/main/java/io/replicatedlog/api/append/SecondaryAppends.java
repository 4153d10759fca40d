package io.replicatedlog.api.append;

import io.replicatedlog.api.append.Submission.Item;
import io.replicatedlog.api.forward.AppendForwarder;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.api.forward.SharedAppend;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.settings.NodeConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Forwards the appends that reach a node which is not the primary. Thread-safe. */
@ApplicationScoped
class SecondaryAppends {

    /** The largest body that shares a request: for larger ones, that costs more than it saves. */
    private static final int MAX_SHARED_BYTES = 16 * 1024;

    @Inject
    private NodeConfig config;

    @Inject
    private Leadership leadership;

    @Inject
    private IdentityStore identity;

    @Inject
    private AppendForwarder forwarder;

    /** Empty if this node is the primary, or knows none. */
    Optional<URI> otherPrimary() {
        return leadership.primary().map(Member::url).filter(url -> !url.equals(config.url()));
    }

    /** Also forwards an append that this node could not decode, because the primary's limits count. */
    CompletionStage<AppendResult> forward(Submission submission) {
        if (submission.sender().isForwarded() || otherPrimary().isEmpty()) {
            StandbyException.requireActive(identity.load(), config.sites());
            String last = identity.load()
                    .primary()
                    .map(url -> " (the last one was " + url + ")")
                    .orElse("");
            throw new BadRequestProblem(
                    ProblemType.PRIMARY_UNKNOWN,
                    "No primary is known to this node now" + last + "; try again in a moment"
                            + leadership.whyNoPrimary());
        }
        ForwardedRequest alone = submission.forPrimary().get();
        boolean mayShare = !submission.hasIndependentAppends()
                && submission.sender().lastEntry().isEmpty()
                && submission.sender().place().isEmpty()
                && alone.body().length <= MAX_SHARED_BYTES
                && !alone.headers().containsKey(AppendResource.TRACE);
        Optional<SharedAppend> shared = mayShare ? shared(submission) : Optional.empty();
        return forwarder.append(alone, shared, submission.sender().connection()).thenApply(AppendResult::of);
    }

    /** The append as a line of a request with other clients' appends; empty if it must be sent alone. */
    private Optional<SharedAppend> shared(Submission submission) {
        int nodes = identity.load().members().map(known -> known.list().size()).orElse(1);
        Item item = submission.items().get(0).checked(request -> request.quorum(config, nodes));
        if (item.isRefused()) {
            return Optional.empty();
        }
        AppendRequest request = item.request();
        WriteQuorum w = request.quorum(config, nodes);
        boolean hasCondition = !request.condition().expectedEnds().isEmpty()
                || !request.streams().expected().isEmpty();
        boolean mayBeRefused = hasCondition || !request.condition().key().isEmpty();
        if (mayBeRefused && w.nodes() > Quorum.majority(nodes)) {
            return Optional.empty(); // its refusal would wait with its neighbours for a node that is down
        }
        boolean mayWaitLonger = hasCondition && w.nodes() < Quorum.majority(nodes); // a conflict waits for one
        SharedAppend.Kind kind = new SharedAppend.Kind(
                submission.sender().credentials(), List.of(w, request.timeoutMs(), mayWaitLonger));
        return AppendJson.line(request)
                .map(line -> new SharedAppend(kind, line, request.messages().size()));
    }
}
