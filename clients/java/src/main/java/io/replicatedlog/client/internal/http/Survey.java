package io.replicatedlog.client.internal.http;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Asks all nodes of a list which log they have. {@code clients/scenarios.txt} has the rules. Thread-safe. */
public final class Survey {

    public static final String PATH = "/api/v1/history";

    /** A silent node delays a client's first request by at most these times. Its answer still counts when it comes. */
    private static final long WAIT_MS = 2_000;

    private static final long WAIT_AFTER_FIRST_MS = 500;

    private final List<String> names;
    private final List<CompletableFuture<Optional<History>>> answers;
    private final CompletableFuture<Survey> ended = new CompletableFuture<>();

    /**
     * Begins to ask.
     *
     * @param ask completes with the log of a node; empty for another answer, and exceptionally for none
     * @param timer runs a task after some milliseconds
     */
    public Survey(
            List<String> names,
            IntFunction<CompletableFuture<Optional<History>>> ask,
            BiConsumer<Long, Runnable> timer) {
        this.names = names;
        this.answers = IntStream.range(0, names.size()).mapToObj(ask).toList();
        Runnable end = () -> ended.complete(this);
        timer.accept(WAIT_MS, end);
        answers.forEach(answer -> answer.thenAccept(log -> log.ifPresent(_ -> timer.accept(WAIT_AFTER_FIRST_MS, end))));
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)).whenComplete((_, _) -> end.run());
    }

    /** Completes when a client need not wait any longer. */
    public CompletableFuture<Survey> ended() {
        return ended;
    }

    /** Runs a task after each answer, also after a late one. */
    void afterEachAnswer(Runnable task) {
        answers.forEach(answer -> answer.thenRun(task));
    }

    /** Returns whether every connection has failed, as before the nodes start. */
    boolean hasReachedNone() {
        return answers.stream().allMatch(CompletableFuture::isCompletedExceptionally);
    }

    /** The logs so far, by the URLs of their nodes. */
    public Map<String, History> logs() {
        Map<String, History> logs = new LinkedHashMap<>();
        for (int node = 0; node < names.size(); node++) {
            String name = names.get(node);
            if (answers.get(node).state() == CompletableFuture.State.SUCCESS) {
                answers.get(node).resultNow().ifPresent(log -> logs.put(name, log));
            }
        }
        return logs;
    }

    /** The log that continues all others; empty if none has answered, or there is a {@link #conflict}. */
    public Optional<History> newest() {
        Map<String, History> logs = logs();
        return logs.values().stream()
                .filter(log -> logs.values().stream().allMatch(other -> log.continues(other.logId())))
                .findFirst();
    }

    /** Names the logs if none of them continues all others. */
    public Optional<String> conflict() {
        Map<String, String> nodes = new LinkedHashMap<>();
        logs().forEach((name, log) -> nodes.putIfAbsent(log.logId(), name + " has log " + log.logId()));
        return nodes.size() < 2 || newest().isPresent()
                ? Optional.empty()
                : Optional.of("The URLs lead to different logs, of which none continues the others: "
                        + String.join(", and ", nodes.values()) + ". List the nodes of one log");
    }
}
