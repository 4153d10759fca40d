package io.replicatedlog.client.internal.http;

import io.replicatedlog.client.internal.threads.Time;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The nodes of the log, and the means to call them.
 *
 * @param names the URLs, for log lines and exceptions
 * @param hasToken true if requests carry a token, which the application can renew
 * @param answerTimeoutMs how long a node may be silent before the client sends the request to another node
 */
public record Nodes(
        List<String> names, Transport transport, Route route, Time time, boolean hasToken, long answerTimeoutMs) {

    /**
     * Sends a request, and cancels it once nothing has moved for a time. A large request or answer may take longer, as long as its parts
     * keep moving.
     */
    public CompletableFuture<Reply> send(int node, NodeRequest request, long silenceMs) {
        AtomicLong movedMs = new AtomicLong(time.nowMs());
        CompletableFuture<Reply> sent = transport.send(node, request, () -> movedMs.set(time.nowMs()));
        cancelIfSilent(sent, movedMs, silenceMs);
        return sent;
    }

    private void cancelIfSilent(CompletableFuture<Reply> sent, AtomicLong movedMs, long silenceMs) {
        long leftMs = movedMs.get() + silenceMs - time.nowMs();
        if (leftMs > 0) {
            Runnable cancelCheck = time.after(leftMs, () -> cancelIfSilent(sent, movedMs, silenceMs));
            sent.whenComplete((reply, failure) -> cancelCheck.run());
        } else if (!sent.isDone()) {
            sent.cancel(true);
        }
    }

    /** Returns the same nodes and route with another transport. */
    public Nodes through(Transport other) {
        return new Nodes(names, other, route, time, hasToken, answerTimeoutMs);
    }
}
