package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.PrimarySearch;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.http.Route;
import io.replicatedlog.client.internal.http.Transport;
import io.replicatedlog.client.internal.threads.Callbacks;
import io.replicatedlog.client.internal.threads.Completions;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Nodes whose answers a test chooses, with a clock that the test advances. */
final class ScriptedNodes implements Transport {

    static final long ANSWER_TIMEOUT_MS = 5_000;

    private final VirtualTime clock = new VirtualTime();
    private final Deque<Sent> sent = new ArrayDeque<>();
    private final Nodes nodes;

    /** The requests of a {@link PrimarySearch}. */
    final Deque<Sent> searches = new ArrayDeque<>();

    /** A request of the client. The test answers it. */
    record Sent(
            int node,
            NodeRequest request,
            CompletableFuture<Reply> reply,
            Runnable progress,
            Flow.Subscriber<List<ByteBuffer>> events) {

        void answer(int status, String body) {
            reply.complete(new Reply(status, 0, "", body));
        }

        void stored(long offset) {
            answer(200, storedAt(offset));
        }

        void refuse(int status, String type, String appended) {
            answer(status, problem(status, type, appended));
        }

        /** Answers a shared request. */
        void answerLines(String... lines) {
            answer(200, String.join("\n", lines) + "\n");
        }

        boolean isShared() {
            return request.path().startsWith("/api/v1/appends");
        }

        void fail(Exception failure) {
            reply.completeExceptionally(failure);
        }

        String body() {
            return new String(request.body(), UTF_8);
        }
    }

    static String storedAt(long offset) {
        return "{\"offset\":" + offset + ",\"count\":1,\"w\":2,\"acks\":3}";
    }

    static String problem(int status, String type, String appended) {
        return "{\"type\":\"urn:replicated-log:problem:" + type + "\",\"status\":" + status
                + ",\"detail\":\"says why\",\"appended\":\"" + appended + "\"}";
    }

    ScriptedNodes(int count) {
        this(count, false);
    }

    /** @param hasToken true if the client sends a token, which it can renew */
    ScriptedNodes(int count, boolean hasToken) {
        List<String> names =
                IntStream.range(0, count).mapToObj(i -> "http://n" + i).toList();
        nodes = new Nodes(names, this, new Route(count, new SplittableRandom(1)), clock, hasToken, ANSWER_TIMEOUT_MS);
    }

    /** Runs callbacks at once, on the thread of the caller. */
    Completions completions() {
        return completions(Runnable::run);
    }

    Completions completions(Executor application) {
        return new Completions(new Callbacks(application, Runnable::run), Runnable::run, clock);
    }

    Nodes nodes() {
        return nodes;
    }

    long nowMs() {
        return clock.nowMs();
    }

    void advance(long ms) {
        clock.advance(ms);
    }

    /** Removes and returns the oldest request. */
    Sent next() {
        assertThat(sent).as("requests").isNotEmpty();
        return sent.remove();
    }

    /** Advances the clock until the client sends a request, and returns that request. */
    Sent awaitNext() {
        for (int ms = 0; sent.isEmpty() && ms < 10_000; ms++) {
            advance(1);
        }
        return next();
    }

    boolean isQuiet() {
        return sent.isEmpty();
    }

    @Override
    public CompletableFuture<Reply> send(int node, NodeRequest request, Runnable progress) {
        return sent(node, request, progress, null);
    }

    @Override
    public CompletableFuture<Reply> stream(
            int node, NodeRequest request, Consumer<String> logId, Flow.Subscriber<List<ByteBuffer>> events) {
        return sent(node, request, () -> {}, events);
    }

    private CompletableFuture<Reply> sent(
            int node, NodeRequest request, Runnable progress, Flow.Subscriber<List<ByteBuffer>> events) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        (PrimarySearch.REQUEST.equals(request) ? searches : sent).add(new Sent(node, request, reply, progress, events));
        return reply;
    }
}
