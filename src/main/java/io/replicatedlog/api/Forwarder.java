package io.replicatedlog.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.logging.Level.FINE;

import io.replicatedlog.dns.MemberAddresses;
import io.replicatedlog.dns.MemberLookups;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.peers.HttpClients;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Forwards a client's request to another node. A waiting request holds no thread. A
 * request is forwarded at most once: the receiving node answers it, whatever its role. Thread-safe.
 */
@ApplicationScoped
public class Forwarder {

    /** The header of a forwarded request, which must not be forwarded again. */
    public static final String FORWARDED = "Replicated-Log-Forwarded";

    /** The request headers that can have a token. */
    public static final List<String> CREDENTIALS = List.of(HttpHeaders.AUTHORIZATION, HttpHeaders.COOKIE);

    private static final Logger LOG = Logger.getLogger(Forwarder.class.getName());

    /** Response headers that are returned to the client. */
    private static final List<String> ANSWERED = List.of(
            HttpHeaders.CONTENT_TYPE,
            HttpHeaders.LOCATION,
            HttpHeaders.RETRY_AFTER,
            HttpHeaders.WWW_AUTHENTICATE,
            HttpHeaders.ETAG,
            LogIds.HEADER);

    @Inject
    private NodeConfig config;

    @Inject
    private NodeThreads threads;

    @Inject
    private MemberLookups lookups;

    /** The parts of each {@link RequestId}. */
    private final String sender = UUID.randomUUID().toString();

    private final AtomicLong requests = new AtomicLong();

    private Supplier<HttpClient> client;

    /** A response of the other node. */
    public record Answer(int status, Map<String, String> headers, byte[] body) {}

    @PostConstruct
    void open() {
        client = HttpClients.open(config.requestTimeoutMs(), config.access().tls(), threads.answers());
    }

    /**
     * The headers with these names that a request has. Copied, because the platform's headers are invalid after the
     * request's thread has returned.
     */
    public static Map<String, List<String>> passedOn(HttpHeaders headers, List<String> names) {
        Map<String, List<String>> given = headers.getRequestHeaders(); // each call of the proxy uses reflection
        Map<String, List<String>> passedOn = new LinkedHashMap<>();
        for (String name : names) {
            List<String> values = given.get(name);
            if (values != null && !values.isEmpty()) {
                passedOn.put(name, List.copyOf(values));
            }
        }
        return passedOn;
    }

    /**
     * Sends a request. Cancelling the answer cancels the request.
     *
     * @param path with the query
     * @param timeoutMs after this time the answer fails with a {@link TimeoutException}
     * @throws IllegalArgumentException if a header value is invalid
     */
    public CompletableFuture<Answer> send(
            URI node, String method, String path, Map<String, List<String>> headers, byte[] body, long timeoutMs) {
        HttpRequest.Builder request = HttpRequest.newBuilder(node.resolve(path))
                .header(FORWARDED, config.url().toString())
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        if (!HttpMethod.GET.equals(method)) {
            request.header(RequestId.HEADER, new RequestId(sender, requests.getAndIncrement()).toString());
        }
        CompletableFuture<HttpResponse<byte[]>> sent = lookups.addresses()
                .callAny(node, () -> client.get().sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()));
        CompletableFuture<Answer> answer = sent.thenApply(Forwarder::answer);
        Runnable cancelTimeout =
                threads.answers().after(timeoutMs, () -> answer.completeExceptionally(new TimeoutException()));
        answer.whenComplete((done, failure) -> {
            cancelTimeout.run();
            sent.cancel(true);
        });
        return answer;
    }

    private static Answer answer(HttpResponse<byte[]> answer) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (String header : ANSWERED) {
            answer.headers().firstValue(header).ifPresent(value -> headers.put(header, value));
        }
        return fromNode(new Answer(answer.statusCode(), headers, answer.body()));
    }

    /**
     * Returns the answer if the node itself has made it. A server that starts or stops answers without a problem
     * document, and its status says nothing about the request.
     *
     * @throws UncheckedIOException otherwise, as if the connection were lost
     */
    static Answer fromNode(Answer answer) {
        int status = answer.status();
        if ((status == 400 || status == 404 || status >= 500)
                && Problem.json(new String(answer.body(), UTF_8)).isEmpty()) {
            throw new UncheckedIOException(new IOException("status " + status + " without a problem document"));
        }
        return answer;
    }

    /**
     * The response to the client: the answer, or {@link #unanswered} if the request has failed.
     */
    public static Response response(String primary, String advice, Answer answer, Throwable failure) {
        if (failure == null) {
            Response.ResponseBuilder response = Response.status(answer.status()).entity(new ShortBody(answer.body()));
            answer.headers().forEach(response::header);
            return response.build();
        }
        return ProblemMapper.answer(unanswered(primary, advice, failure));
    }

    /**
     * The problem of a request that has failed.
     *
     * @param primary names the other node in a sentence
     * @param advice for a client whose request may or may not have taken effect
     */
    public static BadRequestProblem unanswered(String primary, String advice, Throwable failure) {
        Throwable cause = Failure.unwrap(failure);
        LOG.log(FINE, cause, () -> primary + " did not answer a forwarded request");
        if (!MemberAddresses.hasNotConnected(cause)) {
            return new BadRequestProblem(ProblemType.OUTCOME_UNKNOWN, primary + " did not answer; " + advice);
        }
        String why = Failure.rootOf(cause) instanceof UnresolvedAddressException
                ? ", because the DNS lookup of its name fails"
                : "";
        return new BadRequestProblem(
                ProblemType.PRIMARY_UNKNOWN, primary + " cannot be reached" + why + "; try again in a moment");
    }
}
