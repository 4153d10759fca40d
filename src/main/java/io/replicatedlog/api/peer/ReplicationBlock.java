package io.replicatedlog.api.peer;

import io.replicatedlog.threads.NodeThreads;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Delays replicate calls to this node for the testing API, each for at most a minute. A delayed call holds no thread,
 * and its body is not read yet. Thread-safe.
 */
@ApplicationScoped
public class ReplicationBlock {

    private static final long LONGEST_WAIT_MS = 60_000;

    @Inject
    private NodeThreads threads;

    /** Written under the monitor. */
    private volatile boolean isOn;

    /** For each delayed call, the stage that starts it, and its answer. Guarded by this. */
    private final Map<CompletableFuture<Void>, CompletableFuture<Response>> delayed = new LinkedHashMap<>();

    /** Reads the body of a call, and answers it. */
    @FunctionalInterface
    interface Call {
        CompletionStage<Response> run() throws IOException;
    }

    public synchronized void on() {
        isOn = true;
    }

    boolean isOn() {
        return isOn;
    }

    /** @return completes when the delayed calls have been answered */
    public synchronized CompletableFuture<Void> off() {
        isOn = false;
        CompletableFuture<Void> answered =
                CompletableFuture.allOf(delayed.values().toArray(CompletableFuture[]::new));
        delayed.keySet().forEach(start -> threads.answers().execute(() -> start.complete(null)));
        delayed.clear();
        return answered.exceptionally(failure -> null);
    }

    /** Runs a call now, or when the block ends. */
    CompletionStage<Response> pass(Call call) throws IOException {
        return isOn ? delay(call) : call.run();
    }

    private synchronized CompletionStage<Response> delay(Call call) {
        CompletableFuture<Void> start = new CompletableFuture<>();
        CompletableFuture<Response> answer = start.thenCompose(now -> {
            try {
                return call.run();
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
        delayed.put(start, answer);
        threads.answers().after(isOn ? LONGEST_WAIT_MS : 0, () -> {
            forget(start);
            start.complete(null);
        });
        return answer;
    }

    private synchronized void forget(CompletableFuture<Void> start) {
        delayed.remove(start);
    }
}
