package io.replicatedlog.api;

import io.replicatedlog.http.StreamedBody;
import io.replicatedlog.http.Transfer;
import io.replicatedlog.runtime.ElasticThreads;
import io.replicatedlog.runtime.NodeThreads;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Threads that write responses to readers. A slow reader blocks one of these threads instead of a server thread: all
 * requests need those, and the server waits for them when it stops. Thread-safe.
 */
@ApplicationScoped
class ReaderThreads implements Executor {

    private static final int FEW = 2 * Runtime.getRuntime().availableProcessors();
    private static final int MOST = 1_000;

    @Resource
    private ManagedThreadFactory factory;

    @Inject
    private NodeThreads server;

    private ElasticThreads threads;

    @PostConstruct
    void start() {
        threads = new ElasticThreads(FEW, MOST, factory, server);
    }

    @PreDestroy
    void stop() {
        threads.stop().forEach(server::execute); // the remaining tasks end their streams
    }

    /**
     * Writes a response once it is complete. (JAX-RS may write the result of a returned stage on the thread that
     * received the request.) A streamed body that fails breaks the connection.
     *
     * @return completes when the response has been written or given up
     */
    CompletionStage<?> answer(HttpServletRequest request, AsyncResponse suspended, CompletionStage<Response> answer) {
        Transfer transfer = Transfer.of(request);
        return answer.whenCompleteAsync(
                (response, failure) ->
                        suspended.resume(failure == null ? guarded(response, transfer) : ProblemMapper.answer(failure)),
                this);
    }

    private static Response guarded(Response response, Transfer transfer) {
        return response.getEntity() instanceof StreamingOutput body
                ? Response.fromResponse(response)
                        .entity(new StreamedBody(body, transfer))
                        .build()
                : response;
    }

    @Override
    public void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            server.execute(task); // the node is stopping
        }
    }
}
