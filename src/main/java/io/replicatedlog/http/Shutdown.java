package io.replicatedlog.http;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses requests once the process is told to end. The server accepts requests on open connections for 10 s more, but
 * the node's timer stops, so requests that wait would never be answered. Thread-safe.
 */
@ApplicationScoped
public class Shutdown {

    private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** Refuses all later requests, and those that wait in {@link #unlessStopped}. */
    public void refuseRequests() {
        isStopping = true;
        List.copyOf(waiting).forEach(wait -> wait.completeExceptionally(refusal()));
    }

    /** Returns whether the node is stopping. */
    public boolean isStopping() {
        return isStopping;
    }

    /**
     * The answer to a request that arrives during the shutdown, or still waits then. No message was stored for it. An
     * operator's command may have taken effect, and can be repeated.
     */
    public static BadRequestProblem refusal() {
        return new BadRequestProblem(ProblemType.STOPPING, "This node is stopping; send the request to another node");
    }

    /** A stage that completes as the given one, or fails with {@link #refusal} if the node stops first. */
    public <T> CompletionStage<T> unlessStopped(CompletionStage<T> stage) {
        CompletableFuture<T> wait = new CompletableFuture<>();
        waiting.add(wait);
        wait.whenComplete((value, failure) -> waiting.remove(wait));
        stage.whenComplete((value, failure) -> {
            if (failure == null) {
                wait.complete(value);
            } else {
                wait.completeExceptionally(failure);
            }
        });
        if (isStopping) {
            wait.completeExceptionally(refusal());
        }
        return wait;
    }
}
