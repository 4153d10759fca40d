package io.replicatedlog.api.append;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.append.AppendResult.AppendAnswer;
import io.replicatedlog.http.BodyReader;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.NodeConfig;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletionStage;

/**
 * {@code POST /api/test/echo} and {@code /api/test/echo/later}, which only the benchmark adds to the application: they
 * read the body of an append and answer without appending, which is the lower bound for the time of an append. The
 * second one answers on another thread, like an append that waits for other nodes.
 */
@Path("/test/echo")
@ApplicationScoped
@RolesAllowed(Rights.ADMIN)
public class EchoResource {

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Resource
    private ManagedExecutorService executor;

    private BodyReader reader;

    @PostConstruct
    void start() {
        Runtime runtime = Runtime.getRuntime();
        reader = new BodyReader(
                config.bounds().maxRequestBytes(),
                new HeapBudget(runtime.maxMemory() / 4),
                ProblemType.OVERLOADED,
                runtime.availableProcessors(),
                10_000,
                System::nanoTime);
    }

    /** Reads and answers on the server's thread. */
    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    public Response echo(InputStream body) throws IOException {
        return answer(reader.read(body, this::request));
    }

    @POST
    @Path("/later")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> echoLater(InputStream body) throws IOException {
        return bodies.read(body, 0, this::request)
                .thenApplyAsync(this::answer, executor)
                .exceptionally(ProblemMapper::answer);
    }

    private AppendRequest request(byte[] body) {
        return new JsonFormat().decode(body, name -> null, config);
    }

    private Response answer(AppendRequest request) {
        int nodes = request.quorum(config, config.members().size()).nodes();
        int count = request.messages().size();
        AppendAnswer answer = AppendAnswer.of(
                new Outcome(count - 1, nodes, nodes, true), System.currentTimeMillis(), count, request.isBulk());
        return Response.ok(answer.toBody(), MediaType.APPLICATION_JSON_TYPE).build();
    }
}
