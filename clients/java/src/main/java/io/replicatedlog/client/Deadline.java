package io.replicatedlog.client;

import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The waits of one blocking call. An interrupt ends a wait as the deadline does, and stays set. */
final class Deadline {
    /** A request that ends at the same time names the cause, so it gets a moment for that. */
    private static final long GRACE_MS = 100;

    private final long timeoutMs;
    private final long startNanos = System.nanoTime();

    Deadline(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    /** Sends a request without an effect, and waits for it. */
    <T> T read(Supplier<CompletionStage<T>> request) {
        return await(request, (why, cause) -> new UnavailableException(UnavailableException.Reason.NODES, why, cause));
    }

    /** Sends a request that changes the log, and waits for it. */
    <T> T change(Supplier<CompletionStage<T>> request) {
        return await(
                request,
                (why, cause) -> new OutcomeUnknownException(
                        why + "; the log may still store the change", OptionalLong.empty(), cause));
    }

    private <T> T await(Supplier<CompletionStage<T>> request, BiFunction<String, Throwable, LogException> givenUp) {
        long leftMs = timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (Thread.currentThread().isInterrupted() || leftMs < 0) {
            throw new UnavailableException(
                    UnavailableException.Reason.NODES,
                    "Not sent: " + (leftMs < 0 ? "the call has timed out" : "the thread is interrupted"),
                    null);
        }
        try {
            return request.get().toCompletableFuture().get(Math.max(leftMs, leftMs + GRACE_MS), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException plain ? plain : givenUp.apply("The client has failed", e);
        } catch (TimeoutException e) {
            throw givenUp.apply("No answer within " + timeoutMs + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw givenUp.apply("The thread was interrupted", e);
        }
    }
}
