package io.replicatedlog.api.append;

import com.sun.management.OperatingSystemMXBean;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.api.FromNodes;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.append.AppendResult.AppendAnswer;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.Append;
import io.replicatedlog.protocol.HttpClients;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;

/**
 * Warms up the JVM after the node has started: appends to a separate log in memory through this node's HTTP port, so
 * that the code of an append is compiled before the first client connects. Sends one request at a time, because many
 * would take the CPU from the compiler.
 */
@Path(WarmUp.PATH)
@FromNodes
@ApplicationScoped
public class WarmUp {

    public static final String PATH = "/v1/internal/warm-up";

    private static final Logger LOG = Logger.getLogger(WarmUp.class.getName());
    private static final long MAX_MS = 60_000;
    private static final long MAX_CPU_MS = 30_000;

    private static final long QUIET_MS = 50; // the warm-up ends if a second of it has less compile time

    /** Looked up after the start, like the log: if either is invalid, the node stops and has logged the reason. */
    @Inject
    private Instance<NodeConfig> configured;

    @Inject
    private Instance<Log> log;

    @Inject
    private NodeThreads threads;

    @Inject
    private RequestBodies bodies;

    private final CountDownLatch stopped = new CountDownLatch(1);

    /** The separate log; {@code null} except during the warm-up. */
    private volatile ReplicatedLogNode scratch;

    /** Appends as {@link AppendResource} does. */
    @POST
    public CompletionStage<Response> append(InputStream body) throws IOException {
        ReplicatedLogNode node = scratch;
        if (node == null) {
            throw new BadRequestProblem(ProblemType.NOT_FOUND, "This path exists only while the node warms up");
        }
        return bodies.read(body, bytes -> new JsonFormat().decode(bytes, name -> null, configured.get()))
                .thenCompose(read -> node.append(
                                Append.of(read.messages(), read.quorum(configured.get(), 1)), read.timeoutMs())
                        .outcome())
                .thenApply(outcome -> Response.ok(
                                AppendAnswer.of(outcome, 0, 1, false).toBody())
                        .build())
                .exceptionally(ProblemMapper::answer);
    }

    void start(@Observes Startup startup) {
        threads.execute(() -> {
            try {
                if (configured.get().warmsUp()) {
                    run(configured.get(), log.get());
                }
            } catch (RuntimeException e) {
                LOG.fine(() -> "Warm-up failed: the node has not started, or does not answer its own requests: " + e);
            }
        });
    }

    @PreDestroy
    void stop() {
        stopped.countDown();
    }

    private void run(NodeConfig config, Log log) {
        scratch = ReplicatedLogNode.alone(config, threads, threads, Clock.SYSTEM, RandomGenerator.getDefault());
        HttpClient client =
                HttpClients.open(config.requestTimeoutMs(), config.access().tls(), threads);
        HttpRequest.Builder request = HttpRequest.newBuilder(config.url().resolve("/api" + PATH))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"" + "x".repeat(100) + "\"}"));
        config.access().clusterSecret().ifPresent(secret -> request.header("Authorization", secret.authorization()));
        long startMs = Clock.SYSTEM.nowMs();
        long startCpuMs = cpuMs();
        long answered = 0;
        boolean isQuiet = false;
        try {
            while (!isQuiet && Clock.SYSTEM.nowMs() - startMs < MAX_MS && cpuMs() - startCpuMs < MAX_CPU_MS) {
                long compiledMs = ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
                long before = answered;
                for (long untilMs = Clock.SYSTEM.nowMs() + 1_000; Clock.SYSTEM.nowMs() < untilMs; ) {
                    long end = log.end();
                    boolean isAnswered = isAnswered(client, request.build());
                    answered += isAnswered ? 1 : 0;
                    boolean isAlone = isAnswered && log.end() == end; // pauses while clients append
                    if (stopped.await(isAlone ? 0 : 100, TimeUnit.MILLISECONDS)) {
                        return;
                    }
                }
                compiledMs = ManagementFactory.getCompilationMXBean().getTotalCompilationTime() - compiledMs;
                isQuiet = answered > before && compiledMs < QUIET_MS;
            }
            LOG.info("Warm-up finished after " + answered + " requests, " + (Clock.SYSTEM.nowMs() - startMs) / 1_000
                    + " s, " + (cpuMs() - startCpuMs) / 1_000 + " s CPU");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            scratch = null;
        }
    }

    /** Sends one append; fails while the server does not answer yet. */
    private boolean isAnswered(HttpClient client, HttpRequest request) throws InterruptedException {
        try {
            scratch.primaryLog().trim(scratch.storage().committed().get());
            return client.send(request, HttpResponse.BodyHandlers.ofByteArray()).statusCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    private static long cpuMs() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1_000_000;
    }
}
