package io.replicatedlog.client.internal.http;

import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.threads.Time;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps a client at one log, whatever its URLs lead to. Each request names the known log, so that a node of an ancestor or of an
 * unrelated log does nothing. A {@link Survey} before the first request, and after such a refusal, finds the log to use. Thread-safe.
 */
public final class OneLog implements Transport {

    private static final String KNOWN = "Log-Known";

    /** The longest life of a request of a survey. */
    private static final long ANSWER_MS = 10_000;

    private final Transport transport;
    private final List<String> names;
    private final Time time;

    /** Empty until a node has named its log. */
    private final AtomicReference<String> known = new AtomicReference<>("");

    /** The surveys that are running, or else the last ones; {@code null} before the first. */
    private final AtomicReference<CompletableFuture<Survey>> surveys = new AtomicReference<>();

    private volatile Survey latest;

    /** Set while requests need no survey. */
    private volatile boolean isSettled;

    public OneLog(Transport transport, List<String> names, Time time) {
        this.transport = transport;
        this.names = names;
        this.time = time;
        this.isSettled = names.size() == 1;
    }

    @Override
    public CompletableFuture<Reply> send(int node, NodeRequest request, Runnable progress) {
        return exchange(request, named -> transport.send(node, named, progress));
    }

    @Override
    public CompletableFuture<Reply> stream(
            int node, NodeRequest request, Consumer<String> logId, Flow.Subscriber<List<ByteBuffer>> events) {
        return exchange(request, named -> transport.stream(node, named, logId.andThen(this::answeredBy), events));
    }

    private CompletableFuture<Reply> exchange(
            NodeRequest request, Function<NodeRequest, CompletableFuture<Reply>> sender) {
        CompletableFuture<Reply> result = new CompletableFuture<>();
        if (isSettled) {
            forward(request, sender, result);
        } else {
            afterSurvey(result, () -> forward(request, sender, result));
        }
        return result;
    }

    private void forward(
            NodeRequest request,
            Function<NodeRequest, CompletableFuture<Reply>> sender,
            CompletableFuture<Reply> result) {
        CompletableFuture<Reply> sent = sender.apply(request.with(KNOWN, known.get()));
        result.whenComplete((_, _) -> sent.cancel(true));
        sent.whenComplete((reply, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (reply.status() == Reply.WRONG_LOG) {
                afterSurvey(result, () -> result.complete(reply));
            } else {
                answeredBy(reply.logId());
                result.complete(reply);
            }
        });
    }

    private void answeredBy(String logId) {
        String before = known.get();
        if (!logId.isEmpty()
                && !logId.equals(before)
                && (before.isEmpty() || History.of(logId).continues(before))) {
            known.compareAndSet(before, logId);
        }
    }

    private void afterSurvey(CompletableFuture<Reply> result, Runnable next) {
        survey().thenAccept(survey -> {
                    survey.conflict().map(OneLog::refusal).ifPresent(result::complete);
                    if (!result.isDone()) {
                        next.run();
                    }
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
    }

    /** A conflict counts only when it is found again, because the log may have been replaced between two answers. */
    private CompletableFuture<Survey> survey() {
        CompletableFuture<Survey> fresh = new CompletableFuture<>();
        CompletableFuture<Survey> current = surveys.updateAndGet(last -> last == null || last.isDone() ? fresh : last);
        if (current == fresh) {
            CompletableFuture.completedFuture(null)
                    .thenCompose(_ -> ask())
                    .thenCompose(first -> first.conflict().isPresent() ? ask() : first.ended())
                    .whenComplete((survey, failure) -> {
                        if (failure == null) {
                            survey.afterEachAnswer(() -> settle(survey));
                            settle(survey);
                            fresh.complete(survey);
                        } else {
                            fresh.completeExceptionally(failure);
                        }
                    });
        }
        return current;
    }

    private CompletableFuture<Survey> ask() {
        Survey survey = new Survey(names, this::askNode, time::after);
        latest = survey;
        return survey.ended();
    }

    private CompletableFuture<Optional<History>> askNode(int node) {
        CompletableFuture<Reply> sent = transport.send(node, NodeRequest.read(Survey.PATH), () -> {});
        Runnable cancelTimer = time.after(ANSWER_MS, () -> sent.cancel(true));
        sent.whenComplete((_, _) -> cancelTimer.run());
        return sent.thenApply(reply -> reply.status() == 200 && !reply.logId().isEmpty()
                ? Optional.of(History.of(reply.logId()))
                : Optional.empty());
    }

    /** A log that has replaced the known one is taken over, but never an ancestor. */
    private void settle(Survey survey) {
        if (survey == latest) {
            survey.newest()
                    .map(History::logId)
                    .ifPresent(found ->
                            known.updateAndGet(before -> History.of(before).continues(found) ? before : found));
            isSettled = names.size() == 1 || survey.conflict().isEmpty() && !survey.hasReachedNone();
        }
    }

    private static Reply refusal(String conflict) {
        return new Reply(
                409,
                0,
                "",
                ClientJson.newObject()
                        .add("type", "several-logs")
                        .add("detail", conflict)
                        .build()
                        .toString());
    }
}
