package io.replicatedlog.api.admin;

import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.settings.NodeConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs an operator's command on the primary: directly if this node is the primary, otherwise by forwarding the request
 * once. Thread-safe.
 */
@ApplicationScoped
class PrimaryClient {

    /** The time for the files that a command writes or deletes. */
    private static final long MARGIN_MS = 5_000;

    private static final String IF_UNANSWERED = "the command may have taken effect, and can be repeated";

    @Inject
    private NodeConfig config;

    @Inject
    private Leadership leadership;

    @Inject
    private IdentityStore identity;

    @Inject
    private Forwarder forwarder;

    /**
     * The forwarded parts of a request. Copied at once, because the platform's headers are invalid after the request's
     * thread has returned.
     *
     * @param isForwarded whether another node has already forwarded the request
     */
    record Request(Map<String, List<String>> headers, boolean isForwarded) {

        static Request of(HttpHeaders headers) {
            return new Request(
                    Forwarder.passedOn(
                            headers,
                            List.of(
                                    HttpHeaders.CONTENT_TYPE,
                                    HttpHeaders.AUTHORIZATION,
                                    HttpHeaders.COOKIE,
                                    LastEntry.HEADER)),
                    headers.getHeaderString(Forwarder.FORWARDED) != null);
        }
    }

    /**
     * Runs or forwards a command.
     *
     * @param path with the query
     * @param here runs the command, if this node is the primary
     */
    CompletionStage<Response> send(
            Request request, String method, String path, byte[] body, Supplier<CompletionStage<Response>> here) {
        return route(request, here, primary -> sendTo(primary, request, method, path, body));
    }

    /** As {@link #send}, for a GET. It changes nothing, so a primary that is slow counts as unknown. */
    CompletionStage<Response> get(Request request, String path, Supplier<Response> here) {
        return get(request, path, config.requestTimeoutMs(), () -> CompletableFuture.completedFuture(here.get()));
    }

    /** As {@link #get}, for an answer that needs a majority and a search. */
    CompletionStage<Response> search(Request request, String path, Supplier<CompletionStage<Response>> here) {
        return get(request, path, config.requestTimeoutMs() + MARGIN_MS, here);
    }

    private CompletionStage<Response> get(
            Request request, String path, long timeoutMs, Supplier<CompletionStage<Response>> here) {
        return route(
                request,
                here,
                primary -> forwarder
                        .send(primary.url(), "GET", path, request.headers(), new byte[0], timeoutMs)
                        .handle((answer, failure) -> failure == null
                                ? Forwarder.response("The primary " + primary, IF_UNANSWERED, answer, null)
                                : Problem.response(
                                        ProblemType.PRIMARY_UNKNOWN,
                                        "The primary " + primary + " does not answer; try again in a moment")));
    }

    private CompletionStage<Response> route(
            Request request,
            Supplier<CompletionStage<Response>> here,
            Function<Member, CompletionStage<Response>> there) {
        Optional<Member> primary = leadership.primary();
        if (primary.equals(Optional.of(new Member(config.url())))) {
            return here.get();
        }
        return primary.filter(known -> !request.isForwarded())
                .map(there)
                .orElseGet(() -> CompletableFuture.completedFuture(withoutPrimary()));
    }

    private Response withoutPrimary() {
        return StandbyException.at(identity.load(), config.sites())
                .map(ProblemMapper::answer)
                .orElseGet(() -> Problem.response(
                        ProblemType.PRIMARY_UNKNOWN,
                        "No primary is known to this node now; try again in a moment" + leadership.whyNoPrimary()));
    }

    /** Forwards a command to the given node. The longest command transfers the leadership and then changes the members. */
    CompletionStage<Response> sendTo(Member node, Request request, String method, String path, byte[] body) {
        return forwarder
                .send(node.url(), method, path, request.headers(), body, 4L * config.electionTimeoutMs() + MARGIN_MS)
                .handle((answer, failure) -> Forwarder.response("The primary " + node, IF_UNANSWERED, answer, failure));
    }
}
