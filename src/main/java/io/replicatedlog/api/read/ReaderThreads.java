package io.replicatedlog.api.read;

import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.http.StreamedBody;
import io.replicatedlog.http.Transfer;
import io.replicatedlog.runtime.NodeThreads;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Writes responses to readers on the threads that {@link NodeThreads#writeToReader} has for them. Thread-safe. */
@ApplicationScoped
class ReaderThreads implements Executor {

    @Inject
    private NodeThreads threads;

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
        threads.writeToReader(task);
    }
}
