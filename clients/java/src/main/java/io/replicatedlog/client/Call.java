package io.replicatedlog.client;

import io.replicatedlog.client.UnavailableException.Reason;
import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.PrimarySearch;
import io.replicatedlog.client.internal.http.ProblemDocument;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.http.Route;
import io.replicatedlog.client.internal.http.TokenGracePeriod;
import io.replicatedlog.client.internal.threads.Backoff;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One request with its retries: sent to one node after another until an answer is final or the time-out expires. All
 * attempts of an append have the same key, so the log stores the messages once.
 *
 * <p>Thread-safe: only one attempt is pending at a time, and its end starts the next one. The monitor guards the state
 * that {@link #abort} reads.
 */
final class Call {

    /** The size from which a request may need long to leave the buffers of the network, where the client cannot see it move. */
    private static final int LARGE_BYTES = 64 * 1024;

    /** The client's patience for a large request doubles with each silence, up to this many timeouts. */
    private static final int MAX_PATIENCE = 8;

    private final Nodes nodes;

    /** Creates {@link #request}; {@code null} for a shared request. */
    private final Supplier<NodeRequest> source;

    /** The same for all attempts; {@code null} before {@link #send()}, and for a shared request. */
    private volatile NodeRequest request;

    /** {@code null} for any other request. */
    private final SharedRequest shared;

    private final boolean isAppend;
    private final OptionalLong since;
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

    /** Set once an attempt has got no answer. */
    private volatile boolean hasLostNode;

    /** The number of attempts that ended in silence. */
    private volatile int silences;

    /** The failure of the latest attempt; {@code null} before the first failure. */
    private String lastFailure;

    /**
     * The latest failure that was an answer of a node. Kept because later attempts may reach only nodes that are down,
     * whose failures contain no information about the log.
     */
    private String lastAnswer;

    /** @param deadlineMs the end of the time-out, on the clock of the nodes */
    Call(Nodes nodes, NodeRequest request, long deadlineMs) {
        this(nodes, () -> request, null, request.isAppend(), request.since(), deadlineMs);
    }

    /**
     * Creates the call for one sealed batch. Only {@link #send()} builds the body, which may have megabytes. So the copy needs no
     * lock, and a lack of memory fails the batch like any other failure to send it.
     *
     * @param waitMs how long a node may wait for enough acknowledgements
     */
    Call(Nodes nodes, MessageBatch batch, long waitMs, long deadlineMs) {
        this(nodes, () -> batch.toRequest(waitMs), null, true, batch.since(), deadlineMs);
    }

    /** Creates a call that ends once the first line has an outcome. */
    Call(Nodes nodes, SharedRequest shared, long deadlineMs) {
        this(nodes, null, shared, true, OptionalLong.empty(), deadlineMs);
    }

    private Call(
            Nodes nodes,
            Supplier<NodeRequest> source,
            SharedRequest shared,
            boolean isAppend,
            OptionalLong since,
            long deadlineMs) {
        this.nodes = nodes;
        this.source = source;
        this.shared = shared;
        this.isAppend = isAppend;
        this.since = since;
        this.startedMs = nodes.time().nowMs();
        this.deadlineMs = deadlineMs;
        this.token = new TokenGracePeriod(nodes.hasToken());
    }

    /** @return an answer with status 200; completes exceptionally with a {@link LogException} */
    CompletableFuture<Reply> send() {
        return sendAfter(CompletableFuture.completedFuture(null));
    }

    /** As {@link #send()}. The time-out runs during the wait, too. */
    CompletableFuture<Reply> sendAfter(CompletableFuture<Void> permit) {
        request = shared == null ? source.get() : null;
        Runnable cancelTimeout = nodes.time().after(Math.max(0, deadlineMs - startedMs), this::timeOut);
        result.whenComplete((reply, failure) -> cancelTimeout.run());
        if (permit.isDone()) {
            startAttempt(); // a failure to start reaches the caller
        } else {
            permit.thenRun(this::startAttempt);
        }
        return result;
    }

    private void timeOut() {
        abort(Reason.NODES, lastFailures().isPresent() ? "Timed out" : "Timed out; " + NoAnswer.TIME_OUT);
    }

    /** Fails the call, and cancels the pending attempt. */
    void abort(Reason reason, String why) {
        LogException failure;
        synchronized (this) {
            isOver = true;
            String message = lastFailures().map(last -> why + "; " + last).orElse(why);
            failure = mayBeStored
                    ? new OutcomeUnknownException(message, since, null)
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
        Throwable cause = NoAnswer.unwrap(thrown);
        if (cause instanceof LogException known) {
            return known;
        }
        String message = "Invalid answer: " + cause;
        return isAppend
                ? new OutcomeUnknownException(message, since, cause)
                : new UnavailableException(Reason.NODES, message, cause);
    }

    /** Returns why the call is late; empty before a silent node would have timed out, and after the end of the call. */
    synchronized Optional<String> failure() {
        boolean isLate = nodes.time().nowMs() - startedMs > nodes.answerTimeoutMs();
        return isLate && !isOver ? lastFailures() : Optional.empty();
    }

    synchronized Optional<String> lastFailures() {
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
            // During a fail-over a secondary holds the append, and knows the new primary first.
            send(new Route.Next(next.node(), 0, next.mayForward() || hasLostNode), nowMs);
        }
    }

    private void send(Route.Next next, long nowMs) {
        boolean mayHaveBeenStored;
        synchronized (this) {
            if (isOver) {
                return;
            }
            mayHaveBeenStored = mayBeStored;
            mayBeStored = isAppend;
        }
        NodeRequest variant = variant(next.mayForward(), mayHaveBeenStored);
        long patienceMs = new Backoff(nodes.answerTimeoutMs(), MAX_PATIENCE * nodes.answerTimeoutMs())
                .ms(variant.body().length < LARGE_BYTES ? 0 : silences);
        CompletableFuture<Reply> sent = nodes.send(next.node(), variant, patienceMs);
        attempt = sent;
        if (result.isDone()) {
            sent.cancel(true); // aborted meanwhile
        }
        if (shared != null || isAppend && !request.key().isEmpty()) {
            new PrimarySearch(nodes, sent).start(next.node());
        }
        sent.whenComplete((reply, failure) -> {
            long tookMs = nodes.time().nowMs() - nowMs;
            if (failure == null) {
                handleReply(next, reply, tookMs, mayHaveBeenStored);
            } else {
                handleFailure(next.node(), failure, tookMs, mayHaveBeenStored);
            }
        });
    }

    private NodeRequest variant(boolean mayForward, boolean isRepeated) {
        if (shared != null) {
            return shared.attempt(isRepeated);
        }
        NodeRequest variant = isRepeated ? request.asRepeated() : request;
        return asksForRedirect(mayForward) ? variant.withRedirect() : variant;
    }

    /** Only the route of appends redirects. An erasure, which has no key, is always forwarded. */
    private boolean asksForRedirect(boolean mayForward) {
        return isAppend && shared == null && !request.key().isEmpty() && !mayForward;
    }

    private void handleFailure(int node, Throwable thrown, long tookMs, boolean mayHaveBeenStored) {
        Throwable failure = NoAnswer.unwrap(thrown);
        String why = failure instanceof CancellationException ? NoAnswer.TIME_OUT : NoAnswer.cause(failure);
        hasLostNode = true;
        silences += failure instanceof CancellationException ? 1 : 0;
        nodes.route().failed(node, nodes.time().nowMs(), 0, tookMs);
        retry(node, false, why, mayHaveBeenStored || isSent(failure));
    }

    private static boolean isSent(Throwable failure) {
        return !(failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException);
    }

    private void handleReply(Route.Next target, Reply reply, long tookMs, boolean mayHaveBeenStored) {
        int node = target.node();
        long nowMs = nodes.time().nowMs();
        if (reply.status() == 200) {
            handleSuccess(node, reply, tookMs, mayHaveBeenStored);
        } else if (reply.status() == 307
                && asksForRedirect(target.mayForward())) { // any other redirect comes from a proxy
            nodes.route().redirected(node, nowMs);
            retry(node, true, "not the primary", mayHaveBeenStored);
        } else if (reply.status() == 404 && shared != null) {
            refuse(ProblemDocument.of(reply), mayHaveBeenStored);
        } else {
            ProblemDocument problem = ProblemDocument.of(reply);
            boolean isUnrouted = reply.status() == 404 && isOfConsumers(); // without a type, the node is starting
            boolean isUnknown = mayHaveBeenStored || !problem.isNothingAppended() && !isUnrouted;
            if (token.isFinal(reply, nowMs) || isUnrouted && !problem.type().isEmpty()) {
                refuse(problem, isUnknown);
            } else {
                retryAfter(node, reply, tookMs, isUnknown);
            }
        }
    }

    private void handleSuccess(int node, Reply reply, long tookMs, boolean mayHaveBeenStored) {
        Optional<Reply> openLine;
        try {
            openLine = shared == null ? Optional.empty() : shared.read(reply);
        } catch (RuntimeException e) {
            end();
            result.completeExceptionally(exception(e));
            return;
        }
        if (openLine.isPresent()) {
            retryAfter(
                    node, openLine.get(), tookMs, mayHaveBeenStored); // each line has recorded whether it may be stored
        } else {
            nodes.route().succeeded(node);
            end();
            result.complete(reply);
        }
    }

    private void retryAfter(int node, Reply reply, long tookMs, boolean isUnknown) {
        if (reply.status() == 202) {
            nodes.route().succeeded(node);
            retry(node, true, "stored, but not on enough nodes yet: " + reply.body(), isUnknown);
        } else {
            nodes.route().failed(node, nodes.time().nowMs(), reply.retryAfterMs(), tookMs);
            retry(node, true, ProblemDocument.of(reply).toString(), isUnknown);
        }
    }

    /** Fails the call. A refusal concerns only the latest attempt: an earlier attempt may have stored the messages. */
    private void refuse(ProblemDocument problem, boolean isUnknown) {
        end();
        RefusedException refused = RefusedException.of(problem);
        result.completeExceptionally(isUnknown && isAppend ? OutcomeUnknownException.despite(refused, since) : refused);
    }

    private synchronized void end() {
        isOver = true;
    }

    private void retry(int node, boolean isAnswer, String why, boolean isUnknown) {
        synchronized (this) {
            lastFailure = nodes.names().get(node) + ": " + why;
            lastAnswer = isAnswer ? lastFailure : lastAnswer;
            mayBeStored = isUnknown && isAppend;
        }
        if (isUnknown && isAppend && isOfConsumers()) {
            abort(Reason.NODES, "The change may have been made; look at the consumer before you repeat it");
        } else {
            startAttempt();
        }
    }

    private boolean isOfConsumers() {
        return shared == null && request.isOfConsumers();
    }
}
