package io.replicatedlog.api.forward;

import static io.replicatedlog.metrics.ReplicationMeters.described;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.http.WaitingClients;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.wiring.ReplicationBean;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.HttpHeaders;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;

/**
 * Forwards appends to the present primary, within this node's limits. A waiting request holds only its body and a
 * connection to the primary.
 *
 * <p>Thread-safe. At most {@link NodeConfig.Bounds#maxForwarded} requests are in progress.
 */
@ApplicationScoped
public class AppendForwarder {

    /** At most the limit of appends in one request. */
    private static final int MAX_SHARED_MESSAGES = 1_000;

    /** Added to the longest wait of an append at the primary: the time to send a large body and its answer. */
    private static final long MARGIN_MS = 10_000;

    /** A smaller body takes no lease, so that large ones cannot lock it out. The limit of requests bounds their heap. */
    private static final int TINY_BYTES = 16 << 10;

    private static final long LOOK_MS = 250;

    private static final String IF_UNANSWERED =
            "send the append again if it has an Idempotency-Key, otherwise a repeat may store it twice";

    @Inject
    private NodeConfig config;

    @Inject
    private Leadership leadership;

    @Inject
    private ReplicationBean replication;

    @Inject
    private WaitingClients clients;

    @Inject
    private MetricRegistry registry;

    @Inject
    private Shutdown shutdown;

    @Inject
    private NodeThreads threads;

    @Inject
    private Forwarder forwarder;

    @Inject
    private ClientHeap heap;

    private ForwardBatcher gathered;
    private Semaphore places;

    private volatile boolean hasGivenUp;
    private Counter forwarded;

    /** The requests in progress, by the node that they were sent to. */
    private final Map<URI, Set<CompletableFuture<?>>> underWay = new ConcurrentHashMap<>();

    /** Creates this bean at startup, so that it observes each new primary and its metric exists from the start. */
    void start(@Observes Startup startup) {
        // Observing the event creates the bean.
    }

    @PostConstruct
    void open() {
        forwarded = registry.counter(
                described("replicatedlog.forwarded.appends", "Append requests that were sent on to the primary"));
        places = new Semaphore(config.bounds().maxForwarded());
        gathered = new ForwardBatcher(
                this::sendTogether,
                threads.answers(),
                Math.min(MAX_SHARED_MESSAGES, config.bounds().maxBatchEntries()),
                config.bounds().maxRequestBytes(),
                ForwardBatcher::slowAfter);
        replication.whenPrimaryChanges(this::giveUpFormerPrimaries);
        if (config.failover() == NodeConfig.Failover.AUTOMATIC) {
            threads.every(LOOK_MS, this::giveUpWithoutQuorum);
        }
    }

    /** Without a quorum, a primary that hangs gets no successor, and its clients would wait for an hour. */
    private void giveUpWithoutQuorum() {
        if (!leadership.expectsPrimary()) {
            cancelAllExcept(null);
        }
    }

    /**
     * Ends forwarding because the node stops. Most answers arrive within moments; the outcome of the other appends is
     * unknown.
     *
     * @param waitMs the longest wait for the primary's answers, in milliseconds
     */
    public void stop(long waitMs) throws InterruptedException {
        try {
            places.tryAcquire(config.bounds().maxForwarded(), waitMs, MILLISECONDS);
        } finally {
            hasGivenUp = true;
            cancelAllExcept(null);
        }
    }

    /**
     * Forwards an append to the primary. The request is cancelled if another node becomes primary or the client
     * disconnects.
     *
     * @param shared the same append for a request with others; empty if it must be sent alone
     * @return fails with a {@link BadRequestProblem} if the primary does not answer
     * @throws BadRequestProblem beyond this node's limits
     */
    public CompletionStage<Answer> append(ForwardedRequest request, Optional<SharedAppend> shared, Client from) {
        Supplier<CompletableFuture<Answer>> alone = () -> send(request);
        int bytes = request.body().length;
        return shared.isPresent()
                ? append(from, bytes + shared.get().line().length, () -> gathered.append(shared.get(), alone))
                : append(from, bytes, alone);
    }

    private CompletionStage<Answer> append(Client from, int bytes, Supplier<CompletableFuture<Answer>> send) {
        if (shutdown.isStopping()) {
            throw Shutdown.refusal();
        }
        if (!places.tryAcquire()) {
            throw new BadRequestProblem(
                    ProblemType.TOO_MANY_WAITING,
                    config.bounds().maxForwarded()
                            + " appends are being forwarded to the primary, the limit of this node (replicatedlog.max-forwarded);"
                            + " send this one to the primary itself (GET /api/v1/cluster names it), or try again later");
        }
        HeapBudget.Lease lease = heap.budget().lease("forwarded");
        if (!lease.resize(bytes > TINY_BYTES ? bytes : 0)) {
            places.release();
            throw new BadRequestProblem(
                    ProblemType.TOO_MANY_WAITING,
                    "This node has no free memory to forward appends; send this one to the primary itself"
                            + " (GET /api/v1/cluster names it), or try again later");
        }
        forwarded.inc();
        return holding(() -> giveBack(lease), () -> {
                    CompletableFuture<Answer> answer = send.get();
                    clients.watch(from, answer, () -> answer.cancel(true));
                    return answer;
                })
                .exceptionally(failure -> {
                    throw Forwarder.unanswered("The primary", IF_UNANSWERED, failure);
                });
    }

    /**
     * Makes a request that has acquired resources.
     *
     * @param giveBack releases them; runs once, when the request has ended or could not start
     */
    static <T> CompletableFuture<T> holding(Runnable giveBack, Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> answer;
        try {
            answer = request.get();
        } catch (RuntimeException | Error e) { // an Error too: the system may have no free thread
            giveBack.run();
            throw e;
        }
        return answer.whenComplete((done, failure) -> giveBack.run());
    }

    private CompletableFuture<Answer> sendTogether(SharedAppend.Kind kind, byte[] lines) {
        Map<String, List<String>> headers = new HashMap<>(kind.credentials());
        headers.put(HttpHeaders.CONTENT_TYPE, List.of(JsonBody.ND_JSON));
        return send(new ForwardedRequest("/api/v1/appends", headers, lines));
    }

    private void giveBack(HeapBudget.Lease lease) {
        lease.close();
        places.release();
    }

    /**
     * Sends an append to the current primary. The request is cancelled if another node becomes primary, or if the
     * returned answer is cancelled.
     */
    private CompletableFuture<Answer> send(ForwardedRequest request) {
        Optional<URI> leader = leadership.primary().map(Member::url).filter(url -> !url.equals(config.url()));
        if (leader.isEmpty() || hasGivenUp) {
            return CompletableFuture.failedFuture(
                    new ConnectException("no other node is the primary, or this node is stopping"));
        }
        URI primary = leader.get();
        CompletableFuture<Answer> answer = forwarder.send(
                primary,
                "POST",
                request.path(),
                request.headers(),
                request.body(),
                config.bounds().maxWaitMs() + MARGIN_MS);
        Set<CompletableFuture<?>> toPrimary = underWay.computeIfAbsent(primary, any -> ConcurrentHashMap.newKeySet());
        toPrimary.add(answer);
        answer.whenComplete((done, failure) -> {
            toPrimary.remove(answer);
            if (Failure.unwrap(failure) instanceof IOException) {
                leadership.suspectPrimary();
            }
        });
        giveUpFormerPrimaries(); // the primary may have changed meanwhile
        return answer;
    }

    /** Cancels requests to former primaries, which may never answer them. */
    private void giveUpFormerPrimaries() {
        leadership.primary().map(Member::url).ifPresent(this::cancelAllExcept);
    }

    private void cancelAllExcept(URI primary) {
        underWay.forEach((sentTo, requests) -> {
            if (!sentTo.equals(primary)) {
                List.copyOf(requests).forEach(request -> request.cancel(true));
            }
        });
    }
}
