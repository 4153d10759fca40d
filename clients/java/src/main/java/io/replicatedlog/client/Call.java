package io.replicatedlog.client;

import io.replicatedlog.client.UnavailableException.Reason;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One request with its retries: sent to one node after another until an answer is final or the time-out expires. All
 * attempts of an append have the same key, so the log stores the messages once.
 *
 * <p>Thread-safe: only one attempt is pending at a time, and its end starts the next one. The monitor guards the state
 * that {@link #abort} reads.
 */
final class Call {

    private final Nodes nodes;
    private final NodeRequest request;
    private final long startedMs;
    private final long deadlineMs;
    private final CompletableFuture<Reply> result = new CompletableFuture<>();

    /** The latest attempt. */
    private volatile CompletableFuture<Reply> attempt = result;

    /** Set once no further attempt may start. */
    private boolean isOver;

    /** Set while the log may have the messages, or may still receive them from an earlier attempt. */
    private boolean mayBeStored;

    private final TokenGracePeriod token;

    /** The failure of the latest attempt; {@code null} before the first failure. */
    private String lastFailure;

    /**
     * The latest failure that was an answer of a node. Kept because later attempts may reach only nodes that are down,
     * whose failures contain no information about the log.
     */
    private String lastAnswer;

    /** @param deadlineMs the end of the time-out, on the clock of the nodes' {@link Time} */
    Call(Nodes nodes, NodeRequest request, long deadlineMs) {
        this.nodes = nodes;
        this.request = request;
        this.startedMs = nodes.time().nowMs();
        this.deadlineMs = deadlineMs;
        this.token = new TokenGracePeriod(nodes.hasToken());
    }

    /** @return an answer with status 200; completes exceptionally with a {@link LogException} */
    CompletableFuture<Reply> send() {
        Runnable cancelTimeout =
                nodes.time().after(Math.max(0, deadlineMs - startedMs), () -> abort(Reason.NODES, "Timed out"));
        result.whenComplete((reply, failure) -> cancelTimeout.run());
        startAttempt();
        return result;
    }

    /** Fails the call, and cancels the pending attempt. */
    void abort(Reason reason, String why) {
        LogException failure;
        synchronized (this) {
            isOver = true;
            String message = lastFailures().map(last -> why + "; " + last).orElse(why);
            failure = mayBeStored
                    ? new OutcomeUnknownException(message, request.since(), null)
                    : new UnavailableException(reason, message, null);
        }
        result.completeExceptionally(failure);
        attempt.cancel(true);
    }

    /**
     * Converts a failure to the exception for the caller. An answer that the client cannot parse leaves the outcome of
     * an append unknown.
     */
    LogException exception(Throwable thrown) {
        Throwable cause = unwrap(thrown);
        if (cause instanceof LogException known) {
            return known;
        }
        String message = "Invalid answer: " + cause;
        return request.isAppend()
                ? new OutcomeUnknownException(message, request.since(), cause)
                : new UnavailableException(Reason.NODES, message, cause);
    }

    /** Returns why the call is late; empty before a silent node would have timed out, and after the end of the call. */
    synchronized Optional<String> failure() {
        boolean isLate = nodes.time().nowMs() - startedMs > nodes.answerTimeoutMs();
        return isLate && !isOver ? lastFailures() : Optional.empty();
    }

    private Optional<String> lastFailures() {
        return lastAnswer == null || lastAnswer.equals(lastFailure)
                ? Optional.ofNullable(lastFailure)
                : Optional.of(lastAnswer + "; " + lastFailure);
    }

    private void startAttempt() {
        long nowMs = nodes.time().nowMs();
        Route.Next next = nodes.route().next(nowMs);
        if (next.waitMs() > 0) {
            nodes.time().after(next.waitMs(), this::startAttempt);
        } else {
            send(next, nowMs);
        }
    }

    private void send(Route.Next next, long nowMs) {
        boolean mayHaveBeenStored;
        synchronized (this) {
            if (isOver) {
                return;
            }
            mayHaveBeenStored = mayBeStored;
            mayBeStored = request.isAppend();
        }
        AtomicLong progressMs = new AtomicLong(nowMs);
        CompletableFuture<Reply> sent = nodes.transport()
                .send(
                        next.node(),
                        variant(next.mayForward(), mayHaveBeenStored),
                        () -> progressMs.set(nodes.time().nowMs()));
        attempt = sent;
        if (result.isDone()) {
            sent.cancel(true); // aborted meanwhile
        }
        Runnable cancelTimeout = cancelIfSilent(sent, progressMs);
        sent.whenComplete((reply, failure) -> {
            cancelTimeout.run();
            long tookMs = nodes.time().nowMs() - nowMs;
            if (failure == null) {
                handleReply(next.node(), reply, tookMs, mayHaveBeenStored);
            } else {
                handleFailure(next.node(), failure, tookMs, mayHaveBeenStored);
            }
        });
    }

    private NodeRequest variant(boolean mayForward, boolean isRepeated) {
        NodeRequest variant = isRepeated ? request.asRepeated() : request;
        return variant.isAppend() && !mayForward ? variant.withRedirect() : variant;
    }

    /**
     * Cancels an attempt when the node has sent nothing for the time-out of one node. A large answer may take longer,
     * as long as parts of the answer keep arriving.
     *
     * @return cancels the time-out
     */
    private Runnable cancelIfSilent(CompletableFuture<Reply> sent, AtomicLong progressMs) {
        long silentMs = nodes.time().nowMs() - progressMs.get();
        return nodes.time().after(nodes.answerTimeoutMs() - silentMs, () -> {
            if (nodes.time().nowMs() - progressMs.get() >= nodes.answerTimeoutMs()) {
                sent.cancel(true);
            } else if (!sent.isDone()) {
                cancelIfSilent(sent, progressMs);
            }
        });
    }

    private void handleFailure(int node, Throwable thrown, long tookMs, boolean mayHaveBeenStored) {
        Throwable failure = unwrap(thrown);
        String why =
                failure instanceof CancellationException ? "no answer within " + tookMs + " ms" : failure.toString();
        nodes.route().failed(node, nodes.time().nowMs(), 0, tookMs);
        retry(node, false, why, mayHaveBeenStored || isSent(failure));
    }

    static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException ? thrown.getCause() : thrown;
    }

    private static boolean isSent(Throwable failure) {
        return !(failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException);
    }

    private void handleReply(int node, Reply reply, long tookMs, boolean mayHaveBeenStored) {
        Route route = nodes.route();
        long nowMs = nodes.time().nowMs();
        switch (reply.status()) {
            case 200 -> {
                route.succeeded(node);
                end();
                result.complete(reply);
            }
            case 202 -> {
                route.succeeded(node);
                retry(node, true, "stored, but not on enough nodes yet: " + reply.body(), true);
            }
            case 307 -> {
                route.redirected(node, nowMs);
                retry(node, true, "not the primary", mayHaveBeenStored);
            }
            default -> {
                ProblemDocument problem = ReplyJson.problem(reply);
                boolean isUnknown = mayHaveBeenStored || !problem.isNothingAppended();
                if (token.isFinal(reply, nowMs)) {
                    refuse(problem, isUnknown);
                } else {
                    route.failed(node, nowMs, reply.retryAfterMs(), tookMs);
                    retry(node, true, problem.toString(), isUnknown);
                }
            }
        }
    }

    /** Fails the call. A refusal concerns only the latest attempt: an earlier attempt may have stored the messages. */
    private void refuse(ProblemDocument problem, boolean isUnknown) {
        end();
        RefusedException refused = RefusedException.of(problem);
        result.completeExceptionally(
                isUnknown && request.isAppend()
                        ? new OutcomeUnknownException(
                                "An earlier attempt may have stored the message; the last attempt was refused: "
                                        + refused.getMessage(),
                                request.since(),
                                refused)
                        : refused);
    }

    private synchronized void end() {
        isOver = true;
    }

    private void retry(int node, boolean isAnswer, String why, boolean isUnknown) {
        synchronized (this) {
            lastFailure = nodes.names().get(node) + ": " + why;
            lastAnswer = isAnswer ? lastFailure : lastAnswer;
            mayBeStored = isUnknown && request.isAppend();
        }
        startAttempt();
    }
}
