package io.replicatedlog.cli.calls;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.cli.calls.AdminCalls.Answer;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.internal.http.History;
import io.replicatedlog.client.internal.http.Survey;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The logs to which the URLs of a command lead. The first call asks the nodes, if there are several. Thread-safe. */
public final class ListedLogs {

    private final List<String> urls;
    private final Function<String, CompletableFuture<Answer>> ask;

    /** {@code null} before the first call. */
    private Survey survey;

    ListedLogs(List<String> urls, Function<String, CompletableFuture<Answer>> ask) {
        this.urls = urls;
        this.ask = ask;
    }

    /**
     * The URLs, without those of logs from which another one was restored.
     *
     * @throws CommandFailure if they lead to unrelated logs
     */
    public List<String> nodes() {
        Map<String, History> ancestors = ancestors();
        return urls.stream().filter(url -> !ancestors.containsKey(url)).toList();
    }

    /** Names a log that still accepts appends, although another one was restored from it. */
    public Optional<String> ancestorThatRuns() {
        return ancestors().entrySet().stream()
                .findFirst()
                .map(node ->
                        node.getKey() + " still runs log " + node.getValue().logId() + ", from which log "
                                + survey().newest().orElseThrow().logId()
                                + " was restored. Clients that reach only its nodes can append there, so stop them");
    }

    private Map<String, History> ancestors() {
        if (urls.size() == 1) {
            return Map.of();
        }
        Map<String, History> logs = survey().logs();
        survey().conflict().ifPresent(conflict -> {
            throw new CommandFailure(conflict);
        });
        survey().newest()
                .ifPresent(newest -> logs.values().removeIf(log -> log.logId().equals(newest.logId())));
        return logs;
    }

    private synchronized Survey survey() {
        if (survey == null) {
            survey = new Survey(
                            urls,
                            node -> ask.apply(urls.get(node)).thenApply(ListedLogs::history),
                            (ms, task) -> CompletableFuture.delayedExecutor(ms, MILLISECONDS, Runnable::run)
                                    .execute(task))
                    .ended()
                    .join();
        }
        return survey;
    }

    private static Optional<History> history(Answer answer) {
        if (!answer.isSuccess() || !(answer.body().get("forks") instanceof JsonArray forks)) {
            return Optional.empty();
        }
        return Optional.of(new History(
                answer.body().getString("logId"),
                forks.getValuesAs((JsonObject fork) ->
                        new History.Fork(fork.getJsonNumber("offset").longValue(), fork.getString("logId")))));
    }
}
