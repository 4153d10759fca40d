package io.replicatedlog.api.append;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.protocol.Failure;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.ws.rs.core.HttpHeaders;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Combines appends of one message each into requests to the primary. While {@value #AT_ONCE} requests are in progress,
 * further appends are collected for the next one. So an append does not wait at low load, and costs less the higher the
 * load is. A request that waits for an unavailable node delays the others only briefly.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held while requests are sent or answered. The caller limits
 * the number of waiting appends.
 */
final class ForwardBatcher {

    /** Two, so that the primary already has the next request while it answers the last one. */
    private static final int AT_ONCE = 2;

    /** The longest JSON escape of one character. */
    private static final int MAX_JSON_BYTES_PER_CHAR = 6;

    /** The statuses after which the appends are divided: nothing was stored, and the refusal may concern one of them. */
    private static final Set<Integer> REFUSED_TOGETHER = Set.of(400, 409, 413, 507);

    private static final int OK = 200;
    private static final int ACCEPTED = 202;

    private final Sender sender;
    private final Executor executor;
    private final int mostMessages;
    private final long mostBytes;
    private final Duration slow;

    /** Collected appends and the number of requests in progress. */
    private final Map<Kind, Line> lines = new HashMap<>();

    /**
     * The properties that appends in one request have in common.
     *
     * @param authorization the header's values
     * @param options as {@link SimpleAppend#options}
     */
    record Kind(List<String> authorization, String options) {}

    /** Sends one request; the returned stage may be cancelled. */
    interface Sender {
        CompletionStage<Answer> send(Kind kind, String body);
    }

    private record Waiting(SimpleAppend append, CompletableFuture<Answer> answer) {}

    private static final class Line {
        private final Deque<Waiting> gathered = new ArrayDeque<>();
        private int underWay;
    }

    /**
     * @param executor sends the next batch; must not refuse a task, or later appends would wait for ever
     * @param mostMessages in one request
     * @param mostBytes of the body of one request; a larger message is sent alone
     * @param slow after this time, the next request is sent although earlier ones are in progress
     */
    ForwardBatcher(Sender sender, Executor executor, int mostMessages, long mostBytes, Duration slow) {
        this.sender = sender;
        this.executor = executor;
        this.mostMessages = mostMessages;
        this.mostBytes = mostBytes;
        this.slow = slow;
    }

    /** @return the primary's answer, as if this append had been sent alone; fails if the request fails */
    CompletableFuture<Answer> append(Kind kind, SimpleAppend append) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        synchronized (this) {
            lines.computeIfAbsent(kind, any -> new Line()).gathered.add(new Waiting(append, answer));
        }
        sendNext(kind);
        return answer;
    }

    private void sendNext(Kind kind) {
        List<Waiting> next = take(kind);
        if (!next.isEmpty()) {
            send(kind, next)
                    .whenCompleteAsync(
                            (done, failure) -> {
                                ended(kind);
                                sendNext(kind);
                            },
                            executor);
        }
    }

    private synchronized List<Waiting> take(Kind kind) {
        Line line = lines.get(kind);
        List<Waiting> next = new ArrayList<>();
        if (line == null || line.underWay == AT_ONCE || line.gathered.isEmpty()) {
            return next;
        }
        long bytes = 0;
        while (!line.gathered.isEmpty() && next.size() < mostMessages) {
            bytes += (long) MAX_JSON_BYTES_PER_CHAR
                    * line.gathered.peek().append().message().length();
            if (!next.isEmpty() && bytes > mostBytes) {
                break;
            }
            next.add(line.gathered.poll());
        }
        line.underWay++;
        next.sort(Comparator.comparing(waiting -> waiting.append().stream())); // one entry for each stream
        return next;
    }

    private synchronized void ended(Kind kind) {
        Line line = lines.get(kind);
        line.underWay--;
        if (line.underWay == 0 && line.gathered.isEmpty()) {
            lines.remove(kind);
        }
    }

    /** @return completes when the request is slow, or has ended; in that case before its clients are answered */
    private CompletionStage<?> send(Kind kind, List<Waiting> appends) {
        CompletionStage<Answer> sent = Failure.staged(() -> sender.send(
                kind, SimpleAppend.body(appends.stream().map(Waiting::append).toList())));
        CompletableFuture<Void> ended =
                new CompletableFuture<Void>().completeOnTimeout(null, slow.toMillis(), TimeUnit.MILLISECONDS);
        sent.whenComplete((answer, failure) -> {
            ended.complete(null);
            if (failure != null) {
                appends.forEach(append -> append.answer().completeExceptionally(failure));
            } else {
                distribute(kind, appends, answer);
            }
        });
        // Cancels the request if all its clients have disconnected.
        CompletableFuture.allOf(appends.stream().map(Waiting::answer).toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> sent.toCompletableFuture().cancel(true));
        return ended;
    }

    private void distribute(Kind kind, List<Waiting> appends, Answer answer) {
        boolean isTaken = answer.status() == OK || answer.status() == ACCEPTED;
        if (appends.size() > 1 && isTaken) {
            split(answer, appends);
        } else if (appends.size() > 1 && REFUSED_TOGETHER.contains(answer.status())) {
            int half = appends.size() / 2; // most of the others may be accepted
            send(kind, appends.subList(0, half));
            send(kind, appends.subList(half, appends.size()));
        } else {
            appends.forEach(append -> append.answer().complete(answer));
        }
    }

    /** Answers each of several appends as if it had been sent alone. */
    private static void split(Answer answer, List<Waiting> appends) {
        try (JsonReader reader = Json.createReader(new ByteArrayInputStream(answer.body()))) {
            JsonObject all = reader.readObject();
            long offset = all.getJsonNumber("offset").longValueExact();
            for (Waiting append : appends) {
                AppendAnswer one = new AppendAnswer(
                        offset,
                        all.getJsonNumber("timestamp").longValueExact(),
                        null,
                        all.getInt("w"),
                        all.getInt("acks"),
                        answer.status() == OK ? null : Boolean.FALSE);
                Map<String, String> headers = new LinkedHashMap<>(answer.headers());
                headers.computeIfPresent(HttpHeaders.LOCATION, (name, first) -> AppendAnswer.location(one.offset()));
                append.answer()
                        .complete(new Answer(
                                answer.status(), headers, one.toBody().bytes()));
                offset++;
            }
        } catch (RuntimeException e) {
            appends.forEach(append -> append.answer().completeExceptionally(e)); // no effect on answered ones
        }
    }
}
