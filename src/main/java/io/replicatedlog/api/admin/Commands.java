package io.replicatedlog.api.admin;

import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.threads.NodeThreads;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs an operator's command on a virtual thread of its own, so that it can block while it waits for other nodes. Work on the
 * disk does not belong here, because it would occupy a carrier. Thread-safe.
 */
@ApplicationScoped
class Commands {

    @Inject
    private NodeThreads threads;

    @Inject
    private Shutdown shutdown;

    /** @return the command's response, or a problem document if it fails or the node stops first */
    <T> CompletionStage<Response> run(CompletionStage<T> input, Function<T, Response> command) {
        return input.thenCompose(given -> shutdown.unlessStopped(
                        CompletableFuture.supplyAsync(() -> command.apply(given), threads.commands())))
                .exceptionally(ProblemMapper::answer);
    }

    /** Waits for a stage, and throws an unchecked failure without its wrapper. Only for the thread of a command. */
    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
