package io.replicatedlog.api.append;

import static io.replicatedlog.api.append.AppendParameters.IDEMPOTENCY_KEY;
import static io.replicatedlog.api.append.AppendParameters.IDEMPOTENCY_SINCE;
import static io.replicatedlog.api.append.AppendParameters.REDIRECT;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.append.Submission.Item;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.runtime.NodeConfig;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** {@code POST /api/v1/append}: appends messages, or forwards them to the primary. */
@Path("/v1/append")
@ApplicationScoped
@RolesAllowed({Rights.WRITER, Rights.ADMIN})
public class AppendResource {

    static final String PATH = "/api/v1/append";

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

    @POST
    @BodyFormats.Accepted
    @Reads(
            query = REDIRECT,
            headers = {IDEMPOTENCY_KEY, IDEMPOTENCY_SINCE, LogIds.HEADER, HttpHeaders.IF_MATCH})
    @LimitedRoles(Scope.WRITES_SOME)
    public CompletionStage<Response> append(
            @Context UriInfo uri, @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body)
            throws IOException {
        return decodeAndSubmit(AppendParameters.of(uri, headers, http), body);
    }

    /** Also serves the route with a stream in its URL. */
    CompletionStage<Response> decodeAndSubmit(AppendParameters request, InputStream body) throws IOException {
        Sender sender = Sender.of(request.headers(), request.http(), access);
        Optional<URI> primary =
                request.redirects() && !sender.isForwarded() ? secondary.otherPrimary() : Optional.empty();
        if (primary.isPresent()) {
            return CompletableFuture.completedFuture(
                    meters.answered(Response.temporaryRedirect(primary.get().resolve(request.path()))
                            .build()));
        }
        return appends.answer(sender, () -> decode(request, sender, body));
    }

    private CompletionStage<Submission> decode(AppendParameters request, Sender sender, InputStream body)
            throws IOException {
        // The body may be read on another thread, where the platform's objects are invalid.
        AppendCondition condition = request.condition();
        BodyFormat format = formats.of(request.headers().getMediaType());
        UnaryOperator<String> query = request.uri().getQueryParameters()::getFirst;
        String path = request.path();
        Map<String, List<String>> headers = AppendParameters.forwarded(request.headers());
        return bodies.read(body, bytes -> {
            Item item = Item.decoded(() -> format.decode(bytes, query, config)
                    .to(request.stream(), request.expected())
                    .with(condition));
            return new Submission(sender, List.of(item), false, () -> new ForwardedRequest(path, headers, bytes));
        });
    }
}
