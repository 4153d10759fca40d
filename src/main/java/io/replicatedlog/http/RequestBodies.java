package io.replicatedlog.http;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Reads request bodies so that slow senders cannot exhaust the server's threads. A read blocks its thread until the
 * body is complete or refused. A few reads at a time use the server's threads, and most finish at once; the others use
 * separate threads, one for each slow sender. (Non-blocking reads of the Servlet API need no threads, but this runtime
 * mixes up such requests under load.) Thread-safe.
 */
@ApplicationScoped
public class RequestBodies {

    /** The reads that may block a thread of the server at a time. */
    private static final int AT_ONCE = Runtime.getRuntime().availableProcessors();

    /** Parsing uses the CPU only, so one parser per processor. */
    private static final int PARSERS = Runtime.getRuntime().availableProcessors();

    /** Many times the duration of parsing the largest body. */
    private static final int PATIENCE_MS = 10_000;

    /** The size of a call beside its messages: headers and keys of records, and the list of members. */
    private static final int FRAME_BYTES = 1024 * 1024;

    private final Semaphore atOnce = new Semaphore(AT_ONCE);

    @Inject
    private NodeConfig config;

    @Inject
    private NodeThreads threads;

    @Inject
    private ClientHeap heap;

    private BodyReader clients;
    private BodyReader nodes;

    @PostConstruct
    void start() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        clients = new BodyReader(
                config.bounds().maxRequestBytes(),
                heap.budget(),
                ProblemType.TOO_MANY_WAITING,
                PARSERS,
                PATIENCE_MS,
                System::nanoTime);
        nodes = new BodyReader(
                callBytes(config.bounds()),
                new HeapBudget(heapBytes / 4),
                ProblemType.OVERLOADED,
                PARSERS,
                PATIENCE_MS,
                System::nanoTime);
    }

    /** The largest call between nodes. Every record that may be stored fits, whatever the limit for clients is now. */
    static int callBytes(NodeConfig.Bounds bounds) {
        return Math.max(bounds.maxRequestBytes(), NodeConfig.MAX_MESSAGE_BYTES + FRAME_BYTES);
    }

    /**
     * Reads and parses the JSON of a client, for a resource that answers asynchronously.
     *
     * @param announcedBytes by the request; negative if it has no length
     * @return the parsed body; completes exceptionally if a body that is read on a separate thread is refused or
     *     incomplete
     * @throws BadRequestProblem if the body is refused, or too many bodies are being read
     */
    public <T> CompletionStage<T> read(InputStream body, long announcedBytes, Function<byte[], T> parse)
            throws IOException {
        return read(clients, body, announcedBytes, clients.maxBytes(), BodyReader.Cost.OF_JSON, parse);
    }

    /** As {@link #read}, with another limit, for a parser that takes the heap for its results from a {@link #lease}. */
    public <T> CompletionStage<T> read(InputStream body, long announcedBytes, int maxBytes, Function<byte[], T> parse)
            throws IOException {
        return read(clients, body, announcedBytes, maxBytes, BodyReader.Cost.NONE, parse);
    }

    /** An empty share of the heap for clients' bodies. */
    public BodyReader.Lease lease() {
        return clients.new Lease();
    }

    /** As {@link #read}, for the JSON of another node. */
    public <T> CompletionStage<T> readCall(InputStream body, Function<byte[], T> parse) throws IOException {
        return read(nodes, body, 0, nodes.maxBytes(), BodyReader.Cost.OF_JSON, parse);
    }

    /** As {@link #readCall}, for records, which are parsed without copying. */
    public <T> CompletionStage<T> readRecords(InputStream body, Function<byte[], T> parse) throws IOException {
        return read(nodes, body, 0, nodes.maxBytes(), BodyReader.Cost.NONE, parse);
    }

    private <T> CompletionStage<T> read(
            BodyReader reader,
            InputStream body,
            long announcedBytes,
            int maxBytes,
            BodyReader.Cost cost,
            Function<byte[], T> parse)
            throws IOException {
        if (atOnce.tryAcquire()) {
            try {
                return CompletableFuture.completedFuture(reader.read(body, maxBytes, reader.reserve(0), cost, parse));
            } finally {
                atOnce.release();
            }
        }
        // Hundreds of threads that receive bodies without room would take the processors from heartbeats.
        HeapBudget.Lease held = reader.reserve(Math.min(announcedBytes, maxBytes));
        CompletableFuture<T> made = new CompletableFuture<>();
        Runnable reading = () -> {
            try {
                made.complete(reader.read(body, maxBytes, held, cost, parse));
            } catch (IOException | RuntimeException | Error e) {
                BrokenClasses.check(e);
                made.completeExceptionally(e);
            }
        };
        try {
            threads.bodies().execute(reading);
        } catch (RejectedExecutionException | OutOfMemoryError e) { // the system has no thread
            held.close();
            throw new BadRequestProblem(
                    ProblemType.OVERLOADED, "This node is reading too many request bodies; retry later");
        }
        return made;
    }
}
