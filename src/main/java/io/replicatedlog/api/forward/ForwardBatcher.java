package io.replicatedlog.api.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.forward.SharedAppend.Kind;
import io.replicatedlog.http.Problem;
import io.replicatedlog.protocol.Failure;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Combines appends into requests to the primary. While {@value #AT_ONCE} requests are in progress, further appends are
 * collected for the next one. So an append does not wait at low load, and costs less the higher the load is. A request
 * that travels to a distant primary, or waits for an unavailable node, delays the others only briefly.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held while requests are sent or answered. The caller limits
 * the number of waiting appends.
 */
final class ForwardBatcher {

    /** Two, so that the primary already has the next request while it answers the last one. */
    private static final int AT_ONCE = 2;

    /**
     * The statuses after which an append was not attempted, and is sent alone: the primary has lower limits, or a neighbour has failed.
     */
    private static final Set<Integer> NOT_ATTEMPTED = Set.of(413, 424);

    private final Sender sender;
    private final Executor executor;
    private final int mostMessages;
    private final long mostBytes;
    private final IntFunction<Duration> slow;

    /** All requests in progress, also the slow ones. */
    private final AtomicInteger open = new AtomicInteger();

    /** Collected appends and the number of requests in progress. */
    private final Map<Kind, Queue> queues = new HashMap<>();

    /** Sends one request with several appends; the returned stage may be cancelled. */
    interface Sender {
        CompletionStage<Answer> send(Kind kind, byte[] lines);
    }

    private record Waiting(
            SharedAppend append, Supplier<CompletableFuture<Answer>> alone, CompletableFuture<Answer> answer) {}

    private static final class Queue {
        private final Deque<Waiting> gathered = new ArrayDeque<>();
        private int underWay;
    }

    /**
     * @param executor sends the next batch; must not refuse a task, or later appends would wait for ever
     * @param mostMessages in one request
     * @param mostBytes of the body of one request
     * @param slow for the number of requests in progress. After this time, the next request is sent although earlier ones are in progress
     */
    ForwardBatcher(Sender sender, Executor executor, int mostMessages, long mostBytes, IntFunction<Duration> slow) {
        this.sender = sender;
        this.executor = executor;
        this.mostMessages = mostMessages;
        this.mostBytes = mostBytes;
        this.slow = slow;
    }

    /** Each request needs a connection, so the time grows with their number: a primary that stalls gets no flood of handshakes. */
    static Duration slowAfter(int requests) {
        return Duration.ofMillis(Math.min(100, 2 + requests / 2));
    }

    /**
     * @param alone forwards the client's own request
     * @return the primary's answer, as if this append had been sent alone; fails if the request fails
     */
    CompletableFuture<Answer> append(SharedAppend append, Supplier<CompletableFuture<Answer>> alone) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        synchronized (this) {
            queues.computeIfAbsent(append.kind(), any -> new Queue()).gathered.add(new Waiting(append, alone, answer));
        }
        sendNext(append.kind());
        return answer;
    }

    private void sendNext(Kind kind) {
        List<Waiting> next = take(kind);
        if (!next.isEmpty()) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            long slowMs = slow.apply(open.incrementAndGet()).toMillis();
            ended.thenRun(open::decrementAndGet)
                    .copy() // so that the time-out does not skip the count
                    .completeOnTimeout(null, slowMs, TimeUnit.MILLISECONDS)
                    .whenCompleteAsync(
                            (done, failure) -> {
                                ended(kind);
                                sendNext(kind);
                            },
                            executor);
            if (next.size() == 1) {
                sendAlone(next.get(0), ended);
            } else {
                send(kind, next, ended);
            }
        }
    }

    private synchronized List<Waiting> take(Kind kind) {
        Queue queue = queues.get(kind);
        List<Waiting> next = new ArrayList<>();
        if (queue == null || queue.underWay == AT_ONCE || queue.gathered.isEmpty()) {
            return next;
        }
        long bytes = 0;
        int messages = 0;
        while (!queue.gathered.isEmpty()) {
            bytes += queue.gathered.peek().append().line().length + 1;
            messages += queue.gathered.peek().append().messages();
            if (!next.isEmpty() && (bytes > mostBytes || messages > mostMessages)) {
                break;
            }
            next.add(queue.gathered.poll());
        }
        queue.underWay++;
        return next;
    }

    private synchronized void ended(Kind kind) {
        Queue queue = queues.get(kind);
        queue.underWay--;
        if (queue.underWay == 0 && queue.gathered.isEmpty()) {
            queues.remove(kind);
        }
    }

    /** @param ended completed when the request has ended, before its client is answered */
    private static void sendAlone(Waiting append, CompletableFuture<Void> ended) {
        CompletionStage<Answer> sent = Failure.staged(append.alone()::get);
        sent.whenComplete((answer, failure) -> {
            ended.complete(null);
            if (failure == null) {
                append.answer().complete(answer);
            } else {
                append.answer().completeExceptionally(failure);
            }
        });
        append.answer()
                .whenComplete((done, failure) -> sent.toCompletableFuture().cancel(true));
    }

    private void send(Kind kind, List<Waiting> appends, CompletableFuture<Void> ended) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        appends.forEach(waiting -> {
            lines.writeBytes(waiting.append().line());
            lines.write('\n');
        });
        CompletionStage<Answer> sent = Failure.staged(() -> sender.send(kind, lines.toByteArray()));
        sent.whenComplete((answer, failure) -> ended.complete(null))
                .thenAccept(answer -> distribute(answer, appends))
                .exceptionally(failure -> {
                    appends.forEach(append -> append.answer().completeExceptionally(failure));
                    return null;
                });
        // Cancels the request if all its clients have disconnected.
        CompletableFuture.allOf(appends.stream().map(Waiting::answer).toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> sent.toCompletableFuture().cancel(true));
    }

    private static void distribute(Answer all, List<Waiting> appends) {
        List<String> lines = new String(all.body(), UTF_8).lines().toList();
        for (int i = 0; i < appends.size(); i++) {
            Answer one = all.status() == 200 ? answerOf(lines.get(i), all) : all;
            if (NOT_ATTEMPTED.contains(one.status())) {
                sendAlone(appends.get(i), new CompletableFuture<>());
            } else {
                appends.get(i).answer().complete(one);
            }
        }
    }

    /** A line of the answer, as the answer to its append alone. Only a problem has a status. */
    private static Answer answerOf(String line, Answer all) {
        int status = line.startsWith("{\"offset\":") ? 200 : Problem.json(line).getInt("status");
        return new Answer(status, Map.of(LogIds.HEADER, all.headers().get(LogIds.HEADER)), line.getBytes(UTF_8));
    }
}
