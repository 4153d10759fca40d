package io.replicatedlog.api.append;

import io.replicatedlog.api.append.Submission.Item;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.runtime.NodeConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Decodes a request with one append, to the log or to a stream in the URL. Thread-safe. */
@ApplicationScoped
class SingleAppends {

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

    CompletionStage<Response> answer(AppendParameters request, InputStream body) throws IOException {
        Sender sender = Sender.of(request.headers(), request.http());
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
