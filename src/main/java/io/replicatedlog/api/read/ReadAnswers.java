package io.replicatedlog.api.read;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LastEntries;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.http.SpooledBody;
import io.replicatedlog.http.StreamedBody;
import io.replicatedlog.http.Transfer;
import io.replicatedlog.http.WaitingClients;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Excerpt;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.Place;
import io.replicatedlog.reading.ReadRequest;
import io.replicatedlog.reading.SharedSource;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers readers on the threads that {@link NodeThreads#writeToReader} has for them. Thread-safe. */
@ApplicationScoped
class ReadAnswers {

    @Inject
    private ClientAccess access;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private NodeConfig config;

    @Inject
    private NodeThreads threads;

    @Inject
    private Shutdown shutdown;

    @Inject
    private WaitingClients clients;

    @Inject
    private ReadShares shares;

    /** Answers a read of any source. */
    void read(
            HttpServletRequest request,
            AsyncResponse suspended,
            EntrySource source,
            ReadFormat format,
            ReadParameters given) {
        AtomicBoolean hasLeft = new AtomicBoolean();
        Client client = Client.of(request);
        SharedSource limited = shares.of(request, source, given, hasLeft::get);
        CompletionStage<?> written = given.isNewestFirst(format)
                ? readNewest(request, suspended, limited, given)
                : readForwards(request, suspended, limited, format, given);
        if (given.filter().isSearch()) {
            clients.watch(client, written, () -> hasLeft.set(true));
        }
    }

    private CompletionStage<?> readForwards(
            HttpServletRequest request,
            AsyncResponse suspended,
            SharedSource source,
            ReadFormat format,
            ReadParameters given) {
        ReadRequest read = given.request(source, format, config.bounds().maxReadWaitMs(), access.permit(request));
        if (format != ReadFormat.HEADERS && !source.hasGaps()) {
            LogPages.requireReadable(node.storage().log());
        }
        Function<Excerpt, Response> responses = format.responses(given, source.share());
        long formatBytes = format.heapBytes(given);
        Client client = Client.of(request);
        Runnable checkLog = repeatedCheck(request);
        Consumer<CompletableFuture<Void>> watch = wait -> clients.watch(client, wait, () -> wait.complete(null));
        return answer(request, suspended, awaitLevel(given.level()), () -> {
            source.share().keep(formatBytes);
            return node.logReads()
                    .read(source, read, threads::writeToReader, watch)
                    .thenApply(excerpt -> {
                        checkLog.run();
                        source.share().begin(excerpt.first().next() < excerpt.until());
                        return responses.apply(excerpt);
                    });
        });
    }

    private CompletionStage<?> readNewest(
            HttpServletRequest request, AsyncResponse suspended, EntrySource source, ReadParameters given) {
        long from = given.newestFrom();
        long limit = given.newestLimit();
        TimeRange times = given.times();
        boolean asJson = given.asJson();
        Runnable checkLog = repeatedCheck(request);
        return answer(request, suspended, awaitLevel(given.level()), () -> {
            NewestFirst page = node.logReads().readNewest(source, from, limit, times);
            checkLog.run();
            return CompletableFuture.completedFuture(ReadFormat.response(page, source, node.logReads(), asJson));
        });
    }

    /** Checks after a wait that this node still has the log and the history that the client names. */
    private Runnable repeatedCheck(HttpServletRequest request) {
        Runnable checkLogId = LogIds.repeatedCheck(request);
        Optional<LastEntry> last = LastEntries.of(request);
        return () -> {
            checkLogId.run();
            last.ifPresent(node.witnesses()::requireStill);
        };
    }

    /** Completes when this node has the entry that a client names. */
    CompletionStage<Void> awaitHistory(Optional<LastEntry> last) {
        return last.filter(named -> !node.witnesses().has(named))
                .map(lacking -> shutdown.unlessStopped(node.witnesses().await(lacking)))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Completes when this node's log continues the place that a client names. */
    CompletionStage<Void> awaitPlace(Optional<Place> place) {
        return place.map(named -> shutdown.unlessStopped(node.witnesses().await(named)))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Completes when this node may answer a read of this level. */
    CompletionStage<Void> awaitLevel(String level) {
        return Query.isLinearizable(level)
                ? shutdown.unlessStopped(node.witnesses().awaitPresent())
                : CompletableFuture.completedFuture(null);
    }

    /**
     * Makes a response and writes it. (JAX-RS may write the result of a returned stage on the thread that received the
     * request.) A streamed body that fails breaks the connection.
     *
     * @param ready completes when the response may be made
     * @param answer runs on a thread for readers, and completes on one
     * @return completes when the response has been written or given up
     */
    CompletionStage<?> answer(
            HttpServletRequest request,
            AsyncResponse suspended,
            CompletionStage<Void> ready,
            Supplier<CompletionStage<Response>> answer) {
        Transfer transfer = Transfer.of(request);
        Permit permit = access.permit(request);
        Optional<LastEntry> last = LastEntries.of(request);
        CompletionStage<Void> checked =
                ready.thenRun(LogIds.repeatedCheck(request)).thenCompose(same -> awaitHistory(last));
        // All further steps are attached on the thread for readers, so none of them can run on the thread of the
        // request.
        return checked.handleAsync(
                        (now, failure) -> write(checked.thenCompose(same -> answer.get()), suspended, transfer, permit),
                        threads::writeToReader)
                .thenCompose(written -> written);
    }

    /** Writes the response, or its failure. */
    private static CompletionStage<Response> write(
            CompletionStage<Response> made, AsyncResponse suspended, Transfer transfer, Permit permit) {
        return made.thenApply(response -> {
                    permit.requireUnrevoked(); // after a wait for entries
                    return response;
                })
                .whenComplete((response, failure) -> suspended.resume(
                        failure == null ? guarded(response, transfer, permit) : ProblemMapper.answer(failure)));
    }

    private static Response guarded(Response response, Transfer transfer, Permit permit) {
        if (!(response.getEntity() instanceof StreamingOutput body)) {
            return response;
        }
        StreamingOutput permitted = out -> body.write(untilRevoked(out, permit));
        boolean spools = SpooledBody.isNeededFor(response.getMediaType()) && !transfer.canAbort();
        return Response.fromResponse(response)
                .entity(spools ? new SpooledBody(permitted) : new StreamedBody(permitted, transfer))
                .build();
    }

    /** A long answer, such as a backup, breaks off when its token is revoked. */
    private static OutputStream untilRevoked(OutputStream client, Permit permit) {
        return new FilterOutputStream(client) {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                if (permit.isRevoked()) {
                    throw new IOException("The token is revoked");
                }
                client.write(bytes, from, length);
            }
        };
    }
}
